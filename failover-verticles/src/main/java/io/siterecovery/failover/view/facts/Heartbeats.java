package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The last heartbeats of each cluster's node agents, and the offsets that they acknowledge. */
final class Heartbeats {

    private final Map<String, RoutedBeats> beats = new HashMap<>();
    private final Map<String, Long> seenThrough = new HashMap<>();

    /** Whether these heartbeats are of other nodes than the last ones of their cluster. */
    boolean hasOtherNodes(RoutedBeats heard) {
        RoutedBeats before = beats.get(heard.cluster());
        return before == null || !before.beats().keySet().equals(heard.beats().keySet());
    }

    /** Stores heartbeats. Returns whether one of them acknowledges a later offset. */
    boolean put(RoutedBeats heard) {
        RoutedBeats before = beats.put(heard.cluster(), heard);
        if (before != null && !before.siteId().equals(heard.siteId())) {
            // Another cluster has the role. Its nodes may have the old names, but not the old
            // topic.
            seenThrough.keySet().removeIf(place -> place.startsWith(heard.cluster() + "/"));
        }
        boolean advanced = false;
        for (var entry : heard.beats().entrySet()) {
            Long acknowledged = entry.getValue().acknowledgedOffset();
            String place = heard.cluster() + "/" + entry.getKey();
            RoutedBeats.RoutedBeat last =
                    before == null ? null : before.beats().get(entry.getKey());
            if (last != null && entry.getValue().offset() < last.offset()) {
                // The site's topic was created again, so earlier offsets are not comparable.
                seenThrough.remove(place);
            }
            if (acknowledged != null && acknowledged > seenThrough.getOrDefault(place, -1L)) {
                seenThrough.put(place, acknowledged);
                advanced = true;
            }
        }
        return advanced;
    }

    Optional<RoutedBeats> of(String cluster) {
        return Optional.ofNullable(beats.get(cluster));
    }

    long seenThrough(String cluster, String node) {
        return seenThrough.getOrDefault(cluster + "/" + node, -1L);
    }
}
