package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.internal.WriteCounters;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last report of each node on each DRBD resource of a deployment. */
final class DrbdReports {

  /** What a report has changed. */
  enum Update {
    NOTHING,
    COUNTERS,
    STATE
  }

  /** By resource, then by cluster and node. */
  private final Map<String, Map<String, RoutedDrbdState>> reports = new LinkedHashMap<>();

  /** The replicas that report {@code suspended:user}, as {@code <cluster>/<node>/<resource>}. */
  private final Set<String> paused = new HashSet<>();

  /** When each replica last changed by more than its counters, by the same key. */
  private final Map<String, Instant> changedAt = new HashMap<>();

  private final ConnectionOutages cuts = new ConnectionOutages();

  /**
   * @param report null: the node no longer has the resource
   */
  Update put(String cluster, String node, String resource, @Nullable RoutedDrbdState report) {
    Map<String, RoutedDrbdState> nodes = reports.computeIfAbsent(resource, _ -> new TreeMap<>());
    String key = cluster + "/" + node;
    if (report == null) {
      Optional.ofNullable(nodes.remove(key)).map(DrbdReports::replica).ifPresent(changedAt::remove);
      paused.remove(key + "/" + resource);
      cuts.gone(cluster, node, resource);
      return Update.STATE;
    }
    RoutedDrbdState before = nodes.get(key);
    if (before != null && isOlder(report, before)) {
      return Update.NOTHING;
    }
    nodes.put(key, report);
    if (report.state().suspended().contains("user")) {
      paused.add(key + "/" + resource);
    } else if (!paused.isEmpty()) {
      paused.remove(key + "/" + resource);
    }
    if (before != null
        && report.siteId().equals(before.siteId())
        && WriteCounters.areAllThatChanged(before.state(), report.state())) {
      return Update.COUNTERS;
    }
    changedAt.put(replica(report), report.appendedAt());
    if (PeerNames.correct(nodes)) {
      nodes.values().forEach(cuts::update);
    } else {
      cuts.update(report);
    }
    return Update.STATE;
  }

  boolean isAnyPaused() {
    return !paused.isEmpty();
  }

  Collection<RoutedDrbdState> on(String resource) {
    return reports.getOrDefault(resource, Map.of()).values();
  }

  List<RoutedDrbdState> from(String cluster) {
    return reports.values().stream()
        .flatMap(nodes -> nodes.values().stream())
        .filter(report -> report.cluster().equals(cluster))
        .toList();
  }

  Instant stateSince(RoutedDrbdState report) {
    return changedAt.getOrDefault(replica(report), report.appendedAt());
  }

  private static String replica(RoutedDrbdState report) {
    return report.cluster() + "/" + report.state().node() + "/" + report.state().resource();
  }

  Optional<Instant> cutSince(RoutedDrbdState report, Peer peer) {
    return cuts.since(report, peer);
  }

  /**
   * Whether the state is older than the known one, because an instance that was paused forwarded it
   * late. Offsets of a topic that was created again begin at 0.
   */
  private static boolean isOlder(RoutedDrbdState state, RoutedDrbdState known) {
    return state.siteId().equals(known.siteId())
        && state.offset() < known.offset()
        && state.appendedAt().isBefore(known.appendedAt());
  }
}
