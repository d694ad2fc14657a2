package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.stream.Stream;

/**
 * Decides whether a replica has quorum, as DRBD does. Replicas with a disk vote. One without a disk
 * decides only between two equal halves, and can preserve a quorum but not restore it.
 */
final class QuorumCount {

  private QuorumCount() {}

  static boolean holds(Replica replica) {
    ReplicatedResource resource = replica.resource;
    if (resource.options.quorum() == Quorum.OFF) {
      return true;
    }
    if (keepsStaleQuorum(replica)) {
      return true;
    }
    long voters = resource.replicas.stream().filter(r -> r.diskful).count();
    long present = present(replica, true);
    boolean allOthersOutdated =
        replica.links.stream()
            .filter(l -> l.peer.diskful && !l.connected())
            .allMatch(l -> l.peerDisk.equals("Outdated"));
    if (present > 0 && allOthersOutdated) {
      return true;
    }
    if (present > voters / 2) {
      return true;
    }
    long ties = resource.replicas.stream().filter(r -> !r.diskful && r.votes).count();
    return present * 2 == voters && replica.quorum && present(replica, false) > ties / 2;
  }

  /**
   * A diskless Primary has quorum through a disk that has. If it notices an outage before that disk
   * does, DRBD 9.3.3 never counts again. The model always takes this worse order.
   */
  private static boolean keepsStaleQuorum(Replica replica) {
    return !replica.diskful
        && replica.primary
        && replica.quorum
        && replica.connectedLinks().anyMatch(l -> l.peerDisk.equals("UpToDate"));
  }

  /** The kernel's explanation of a missing quorum. */
  static String votes(Replica replica) {
    long voters = replica.resource.replicas.stream().filter(r -> r.diskful).count();
    return "%d of %d nodes visible, need %d for quorum"
        .formatted(present(replica, true), voters, voters / 2 + 1);
  }

  /** Of those with a disk, or without one, how many this replica sees, itself included. */
  private static long present(Replica replica, boolean diskful) {
    return Stream.concat(Stream.of(replica), replica.connectedLinks().map(l -> l.peer))
        .filter(r -> r.diskful == diskful && r.votes)
        .count();
  }
}
