package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a replica to the state that its node's agent publishes. */
final class ReplicaReport {

  private static final long BLOCK = WriteLog.BLOCK_BYTES;

  /**
   * @param quorumWithoutPeer what the agent derived from the history of the quorum
   */
  static DrbdResourceState of(
      Replica replica, String incarnation, Instant now, @Nullable Boolean quorumWithoutPeer) {
    List<Peer> peers = new ArrayList<>();

    for (Link link : replica.links) {
      boolean there = link.connected();
      peers.add(
          new Peer(
              link.peer.node,
              link.peer.id,
              Word.of(link.connection),
              Word.of(!there ? Role.UNKNOWN : link.peerIsPrimary() ? Role.PRIMARY : Role.SECONDARY),
              link.inFlight * BLOCK,
              List.of(
                  new PeerVolume(
                      0,
                      Word.of(link.replication),
                      Word.of(link.peerDisk()),
                      List.of("no"),
                      null,
                      link.outOfSync * BLOCK,
                      0L,
                      0L,
                      link.peer.diskless ? true : null,
                      null,
                      !there && link.carriesData() ? replica.generation(link.peer) : null)),
              link.isAsynchronous() ? "A" : "C",
              false,
              null,
              null,
              link.peer.votes ? null : false));
    }
    return new DrbdResourceState(
        replica.node,
        replica.resource.name(),
        incarnation,
        0,
        now,
        Word.of(replica.primary ? Role.PRIMARY : Role.SECONDARY),
        List.of(suspension(replica)),
        false,
        replica.mayPromote(),
        null,
        List.of(
            new Volume(
                0,
                Word.of(replica.disk),
                replica.quorum,
                replica.open,
                1L << 30,
                0L,
                replica.diskless ? true : null)),
        peers,
        new Options(
            replica.resource.options().majority() ? "majority" : "off",
            replica.resource.has(Quirk.SUSPENDS_IO) ? "suspend-io" : "io-error"),
        quorumWithoutPeer);
  }

  private static String suspension(Replica replica) {
    if (replica.suspended) {
      return "user";
    }
    return !replica.isFrozen() ? "no" : replica.quorum ? "no-data" : "quorum";
  }

  /** Whether two states are equal for readers. */
  static boolean same(DrbdResourceState a, DrbdResourceState b) {
    return a.role().equals(b.role())
        && a.suspended().equals(b.suspended())
        && java.util.Objects.equals(a.mayPromote(), b.mayPromote())
        && java.util.Objects.equals(a.lastAction(), b.lastAction())
        && a.volumes().equals(b.volumes())
        && a.peers().equals(b.peers());
  }

  static DrbdResourceState numbered(DrbdResourceState s, long sequence) {
    return s.recorded(s.resource(), sequence, s.observedAt());
  }

  private ReplicaReport() {}
}
