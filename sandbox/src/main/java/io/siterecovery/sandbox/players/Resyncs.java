package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Copies or compares the data of two connected replicas. */
final class Resyncs {

  /** One extent of the activity log, which a Primary that lost power cannot trust. */
  private static final long ACTIVITY_LOG_KIB = 4096;

  private static final Optional<String> NOT_IDLE =
      Optional.of("State change failed: (-15) Need a connection to start verify or resync");

  private final ReplicatedResource resource;

  Resyncs(ReplicatedResource resource) {
    this.resource = resource;
  }

  /** Copies all data of a replica to its peers, whose data is invalid. */
  void copyAll(Replica replica) {
    for (PeerLink link : replica.links) {
      link.devices.forEach(device -> device.outOfSyncKib = device.volume.sizeKib());
      if (link.connected() && link.peer.diskful) {
        start(link);
      }
    }
  }

  /** Overwrites the peer's data with that of the link's owner. */
  void start(PeerLink source) {
    PeerLink target = source.back();
    Connections connections = resource.connections;
    mergeBitmaps(source, target);
    target.owner.generations.retainAll(source.owner.generations);
    target.owner.contentKib = source.owner.contentKib - source.outOfSyncKib();
    resource.writes.overwritten();
    connections.shakeHands(source, target, "WFBitMapS", "WFBitMapT");
    target.owner.disk = "Outdated";
    target.owner.outdatedOnDisk = true;
    // The source may have been unsure as well, until it met a replica with older data.
    connections.settle(source.owner);
    source.owner.notifyPeers();
    target.owner.notifyPeers();
    resource.event();
    source.callHelper("before-resync-source");
    target.callHelper("before-resync-target");
    source.replication = "SyncSource";
    target.replication = "SyncTarget";
    target.owner.disk = "Inconsistent";
    target.owner.inconsistentOnDisk = true;
    for (int i = 0; i < source.devices.size(); i++) {
      source.devices.get(i).workKib = source.devices.get(i).outOfSyncKib;
      target.devices.get(i).workKib = source.devices.get(i).outOfSyncKib;
    }
    target.owner.notifyPeers();
    resource.event();
    resource.kernel.startWork(resource, source);
  }

  private static void mergeBitmaps(PeerLink source, PeerLink target) {
    long distrusted = target.owner.crashedAsPrimary ? ACTIVITY_LOG_KIB : 0;
    for (int i = 0; i < source.devices.size(); i++) {
      PeerDevice here = source.devices.get(i);
      PeerDevice there = target.devices.get(i);
      long max = Math.max(distrusted, Math.max(here.outOfSyncKib, there.outOfSyncKib));
      here.outOfSyncKib = Math.min(max, here.volume.sizeKib());
      there.outOfSyncKib = here.outOfSyncKib;
    }
  }

  /** {@code verify}: compares with these peers, and marks the blocks that differ. */
  Optional<String> verify(Replica replica, Predicate<PeerLink> peers) {
    List<PeerLink> links = idle(replica, peers);
    for (PeerLink link : links) {
      link.replication = "VerifyS";
      link.back().replication = "VerifyT";
      for (PeerLink side : List.of(link, link.back())) {
        side.devices.forEach(d -> d.workKib = d.volume.sizeKib());
      }
      resource.event();
      resource.kernel.startWork(resource, link);
    }
    return links.isEmpty() ? NOT_IDLE : Optional.empty();
  }

  /** {@code invalidate-remote --reset-bitmap=no}: copies the marked blocks to these peers. */
  Optional<String> copyMarked(Replica replica, Predicate<PeerLink> peers) {
    List<PeerLink> links = idle(replica, peers.and(link -> !link.peer.primary));
    links.forEach(this::start);
    return links.isEmpty() ? NOT_IDLE : Optional.empty();
  }

  private static List<PeerLink> idle(Replica replica, Predicate<PeerLink> peers) {
    return replica
        .liveLinks()
        .filter(peers)
        .filter(l -> l.peer.diskful && l.replication.equals("Established"))
        .toList();
  }

  /** Ends a resync or a verification, unless it was interrupted before. */
  void finish(PeerLink source) {
    if (!source.works() || !source.live()) {
      return;
    }
    PeerLink target = source.back();
    if (source.resyncing()) {
      copied(source, target);
    } else {
      long differentKib = Math.abs(source.owner.contentKib - target.owner.contentKib);
      for (PeerLink side : List.of(source, target)) {
        side.devices.getFirst().outOfSyncKib = differentKib;
      }
    }
    for (PeerLink side : List.of(source, target)) {
      side.replication = "Established";
      side.devices.forEach(d -> d.workKib = 0);
    }
    resource.event();
  }

  private void copied(PeerLink source, PeerLink target) {
    boolean stale =
        resource.kernel.behavior().staleOutOfSync()
            && !source.owner.primary
            && !target.owner.primary
            && source.owner.primaryPeer().isPresent();
    for (int i = 0; i < source.devices.size(); i++) {
      long copied = source.devices.get(i).workKib;
      source.devices.get(i).sentKib += copied;
      target.devices.get(i).receivedKib += copied;
      target.owner.devices.get(i).writtenKib += copied;
      for (PeerLink side : List.of(source, target)) {
        side.devices.get(i).outOfSyncKib = 0;
        side.devices.get(i).staleKib = stale ? copied : 0;
      }
    }
    resource.event(source.owner, target.owner);
    target.callHelper("after-resync-target");
    target.owner.inconsistentOnDisk = false;
    target.owner.crashedAsPrimary = false;
    target.owner.generations = new ArrayList<>(source.owner.generations);
    target.owner.contentKib = source.owner.contentKib;
    target.owner.markUpToDate();
    target.owner.notifyPeers();
  }
}
