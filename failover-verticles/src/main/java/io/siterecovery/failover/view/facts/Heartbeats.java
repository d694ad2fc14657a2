package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The last heartbeats of each cluster's node agents, and the offsets that they acknowledge. */
final class Heartbeats {

  private final Map<String, RoutedBeats> heartbeats = new HashMap<>();
  private final Map<String, Long> acknowledgedOffset = new HashMap<>();
  private final Map<String, Instant> lastComplete = new HashMap<>();
  private final Map<String, NodeClock> clocks = new HashMap<>();

  /** Whether these heartbeats are of other nodes than the last ones of their cluster. */
  boolean hasOtherNodes(RoutedBeats latest) {
    RoutedBeats before = heartbeats.get(latest.cluster());
    return before == null || !before.beats().keySet().equals(latest.beats().keySet());
  }

  /** Stores heartbeats. Returns whether one of them acknowledges a later offset. */
  boolean put(RoutedBeats latest) {
    RoutedBeats before = heartbeats.put(latest.cluster(), latest);
    if (before != null && !before.siteId().equals(latest.siteId())) {
      // Another cluster has the role. Its nodes may have the old names, but not the old
      // topic.
      acknowledgedOffset.keySet().removeIf(key -> key.startsWith(latest.cluster() + "/"));
    }
    boolean advanced = false;
    for (var entry : latest.beats().entrySet()) {
      Long acknowledged = entry.getValue().acknowledgedOffset();
      String key = latest.cluster() + "/" + entry.getKey();
      RoutedBeats.RoutedBeat last = before == null ? null : before.beats().get(entry.getKey());
      clocks.computeIfAbsent(key, _ -> new NodeClock()).observe(entry.getValue());
      if (entry.getValue().complete()) {
        lastComplete.remove(key);
      } else if (last != null && last.complete()) {
        lastComplete.put(key, last.appendedAt());
      }
      if (last != null && entry.getValue().offset() < last.offset()) {
        // The site's topic was created again, so earlier offsets are not comparable.
        acknowledgedOffset.remove(key);
      }
      if (acknowledged != null && acknowledged > acknowledgedOffset.getOrDefault(key, -1L)) {
        acknowledgedOffset.put(key, acknowledged);
        advanced = true;
      }
    }
    return advanced;
  }

  Optional<RoutedBeats> of(String cluster) {
    return Optional.ofNullable(heartbeats.get(cluster));
  }

  /** For an agent that is reloading DRBD's state, its last heartbeat before that. */
  Optional<Instant> reloadingSince(String cluster, String node) {
    return Optional.ofNullable(lastComplete.get(cluster + "/" + node));
  }

  long acknowledgedOffset(String cluster, String node) {
    return acknowledgedOffset.getOrDefault(cluster + "/" + node, -1L);
  }

  /** How far a node's clock is behind Kafka's; empty if its heartbeats do not say. */
  Optional<Duration> clockBehind(String cluster, String node) {
    return Optional.ofNullable(clocks.get(cluster + "/" + node)).flatMap(NodeClock::behind);
  }
}
