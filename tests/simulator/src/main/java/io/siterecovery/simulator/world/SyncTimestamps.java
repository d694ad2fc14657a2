package io.siterecovery.simulator.world;

import io.siterecovery.agent.core.TrafficWatch;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The times at which each peer last had every write, as the agent of a node notes them in one run.
 */
final class SyncTimestamps {

  private final Set<Link> inSync = new HashSet<>();
  private final Map<Link, Instant> last = new HashMap<>();

  private final Map<Link, TrafficWatch> writes = new HashMap<>();

  /** Notes the state of a replica with each report. */
  void observe(Replica replica, Instant now) {
    for (Link link : replica.links) {
      writes
          .computeIfAbsent(link, _ -> new TrafficWatch())
          .observe(carriesWrites(link), counters(link), now);
      boolean was = inSync.remove(link);
      if (isInSync(link)) {
        inSync.add(link);
      }
      if (was || inSync.contains(link)) {
        last.put(link, now);
      }
    }
  }

  /** All counters have been read. */
  void sampled(Instant now) {
    writes.values().forEach(watch -> watch.sampled(now));
  }

  /** Whether a link of the replica has stopped carrying writes since it was last observed. */
  boolean isJustInterrupted(Replica replica) {
    return replica.links.stream()
        .filter(link -> !carriesWrites(link))
        .flatMap(link -> watch(link).stream())
        .anyMatch(TrafficWatch::carriesWrites);
  }

  private static boolean carriesWrites(Link link) {
    return link.connected()
        && link.established()
        && link.owner.disk != DiskState.OUTDATED
        && link.peerDisk() != DiskState.OUTDATED;
  }

  private static TrafficWatch.Traffic counters(Link link) {
    return new TrafficWatch.Traffic(
        link.received * WriteLog.BLOCK_BYTES,
        (link.confirmed + link.inFlight + link.unsent) * WriteLog.BLOCK_BYTES,
        (link.inFlight + link.unsent) * WriteLog.BLOCK_BYTES);
  }

  void forget() {
    writes.clear();
    inSync.clear();
    last.clear();
  }

  /** The report with these notes, which alone are no reason for a new one. */
  DrbdResourceState on(Replica replica, DrbdResourceState report) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < replica.links.size(); i++) {
      peers.add(withTimestamps(replica.links.get(i), report.peers().get(i)));
    }
    return report.withPeers(peers);
  }

  private Peer withTimestamps(Link link, Peer peer) {
    boolean now = inSync.contains(link);
    boolean hasData = !link.owner.diskless && !link.peer.diskless;
    return new Peer(
        peer.name(),
        peer.nodeId(),
        peer.connection(),
        peer.role(),
        peer.apInFlightBytes(),
        peer.volumes(),
        peer.protocol(),
        peer.allowTwoPrimaries(),
        hasData ? now : null,
        now ? null : last.get(link),
        peer.tiebreaker(),
        watch(link).map(TrafficWatch::interruption).orElse(null));
  }

  private Optional<TrafficWatch> watch(Link link) {
    return Optional.ofNullable(writes.get(link));
  }

  private static boolean isInSync(Link link) {
    return link.connected()
        && link.established()
        && link.outOfSync == 0
        && link.inFlight == 0
        && link.owner.disk == DiskState.UP_TO_DATE
        && link.peerDisk() == DiskState.UP_TO_DATE;
  }
}
