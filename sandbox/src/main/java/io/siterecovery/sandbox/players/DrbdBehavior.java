package io.siterecovery.sandbox.players;

import java.time.Duration;

/**
 * The delays and defects of real DRBD that a test can do without.
 *
 * @param peerTimeout how long a connection stays {@code Connected} after its link was cut or its
 *     peer died
 * @param promotion how long {@code drbdsetup primary} runs after the node has become Primary
 * @param staleOutOfSync whether a resync between two Secondaries leaves a non-zero {@code
 *     out-of-sync} while a third node is Primary
 * @param forgetsWrites whether a Primary that has lost its quorum with {@code io-error} reconnects
 *     without copying the writes that protocol A had in flight
 */
public record DrbdBehavior(
    Duration peerTimeout, Duration promotion, boolean staleOutOfSync, boolean forgetsWrites) {

  public static final DrbdBehavior IDEAL =
      new DrbdBehavior(Duration.ZERO, Duration.ZERO, false, false);

  /** DRBD 9.3.3 with default timeouts noticed a loss after 5 to 18 s. */
  public static final DrbdBehavior RECORDED =
      new DrbdBehavior(Duration.ofSeconds(10), Duration.ofMillis(500), true, true);

  public DrbdBehavior withPeerTimeout(Duration timeout) {
    return new DrbdBehavior(timeout, promotion, staleOutOfSync, forgetsWrites);
  }
}
