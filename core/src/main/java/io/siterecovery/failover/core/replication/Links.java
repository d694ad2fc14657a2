package io.siterecovery.failover.core.replication;

import static io.siterecovery.events.drbd.ReplicationState.VERIFY_S;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_T;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import java.time.Duration;
import java.util.Objects;

/** Reads what a replica reports about its link to one peer. */
public final class Links {

  /**
   * DRBD calls a dead link Connected for up to two ping intervals and a ping timeout: 20.5 s with
   * its defaults. The agent's figures are up to 5 s old.
   */
  public static final Duration NOTICED_WITHIN = Duration.ofSeconds(30);

  /** The bytes that are marked out of sync, over all volumes. */
  public static long outOfSync(Peer peer) {
    return peer.volumes().stream()
        .mapToLong(v -> Objects.requireNonNullElse(v.outOfSyncBytes(), 0L))
        .sum();
  }

  /** Whether an online verify is running. */
  public static boolean isVerified(PeerVolume at) {
    return at.replication().is(VERIFY_S) || at.replication().is(VERIFY_T);
  }

  private Links() {}
}
