package io.siterecovery.operator.core;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What the node process remembers of a replica. It only limits repetition, so a restart that loses
 * it costs one more attempt.
 *
 * @param attached whether the disk was attached at the last look
 * @param connected whether DRBD was told to connect. A connection that is StandAlone after that was
 *     ended by a split brain or on purpose, and stays so
 * @param failure of the last attempt; empty if there is none to wait for
 */
public record Memory(boolean attached, boolean connected, String failure, Instant retryAt) {

  public static final Memory NONE = new Memory(false, false, "", Instant.EPOCH);

  static final Duration RETRY = Duration.ofSeconds(5);

  /** Each attach of a failing disk starts a resync. */
  static final Duration REATTACH = Duration.ofMinutes(1);

  public Memory seeing(Optional<Replica> replica, Instant now) {
    boolean isAttached = replica.filter(Replica::isAttached).isPresent();
    boolean isConnected = connected && replica.flatMap(Replica::peer).isPresent();
    if (attached && !isAttached && replica.isPresent()) {
      return new Memory(
          false,
          isConnected,
          "DRBD detached the backing disk after an I/O error, for example because no"
              + " space is left; check its storage and the node's kernel log",
          now.plus(REATTACH));
    }
    return new Memory(isAttached, isConnected, now.isBefore(retryAt) ? failure : "", retryAt);
  }

  public Memory failed(String why, Instant now) {
    return new Memory(attached, connected, why, now.plus(RETRY));
  }

  public Memory afterConnect() {
    return new Memory(attached, true, failure, retryAt);
  }

  /** A changed spec is acted on at once. */
  public Memory withoutFailure() {
    return new Memory(attached, connected, "", Instant.EPOCH);
  }
}
