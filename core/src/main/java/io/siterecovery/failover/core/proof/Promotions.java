package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Predicts whether a node agent's guard allows a forced promotion. A command that the guard refuses
 * is no safer when an administrator runs it, so it must not be advised either.
 */
final class Promotions {

  /** Why the replica must not be promoted now, as a clause; empty if it may be. */
  static Optional<String> obstacle(NodeReport replica) {
    List<Volume> disks = replica.state().volumes();
    List<Peer> connected =
        replica.state().peers().stream().filter(p -> p.connection().is(CONNECTED)).toList();
    if (replica.isInUse()) {
      return Optional.of("its disk is in use");
    }
    if (connected.stream().anyMatch(peer -> !peer.role().is(SECONDARY))) {
      return Optional.of("a connected node may be writing");
    }
    if (disks.stream().allMatch(v -> v.disk().is(UP_TO_DATE))) {
      return disks.stream().anyMatch(v -> Boolean.FALSE.equals(v.quorum()))
          ? Optional.empty()
          : Optional.of("it has not lost quorum");
    }
    // A forced disk overwrites its peers.
    boolean newerPeer =
        connected.stream()
            .flatMap(p -> p.volumes().stream())
            .anyMatch(v -> v.peerDisk().is(UP_TO_DATE));
    return !newerPeer
            && disks.stream().allMatch(v -> v.disk().is(UP_TO_DATE) || v.disk().is(CONSISTENT))
        ? Optional.empty()
        : Optional.of("its disk is not UpToDate");
  }

  /** The chosen replica or, if it must not be promoted, a connected one that may be. */
  static NodeReport instead(NodeReport chosen, TargetReplicas replicas) {
    return Stream.concat(
            Stream.of(chosen),
            replicas.usable().stream().filter(other -> LostPeers.isConnected(chosen, other.node())))
        .filter(replica -> obstacle(replica).isEmpty())
        .findFirst()
        .orElse(chosen);
  }

  private Promotions() {}
}
