package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps the topic's last record for each object of which the view has a newer version. */
final class OvertakenRecords {

  /** A null value: the topic does not have the object. */
  private final Map<FactKey, @Nullable ClusterFact> records = new LinkedHashMap<>();

  /** Records that the view replaced a version with one that did not come from the topic. */
  void overtake(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact now) {
    ClusterFact record = records.getOrDefault(key, before);
    if (isSameVersion(record, now)) {
      records.remove(key);
    } else {
      records.put(key, record);
    }
  }

  private static boolean isSameVersion(@Nullable ClusterFact one, @Nullable ClusterFact other) {
    return (one == null || other == null)
        ? Objects.equals(one, other)
        : (Facts.version(one) == Facts.version(other));
  }

  /** Records that the view skipped a record. Returns whether it is older than its predecessor. */
  boolean skip(FactKey key, ClusterFact record) {
    boolean first = !records.containsKey(key);
    ClusterFact before = records.put(key, record);
    return first || (before != null && Facts.version(record) < Facts.version(before));
  }

  /** Records that the topic has caught up with the view. Returns the record that was kept. */
  @Nullable ClusterFact caughtUp(FactKey key) {
    return records.remove(key);
  }

  boolean has(FactKey key) {
    return records.containsKey(key);
  }

  List<CollectionKey> collections(String cluster) {
    return records.keySet().stream()
        .filter(key -> key.cluster().equals(cluster))
        .map(CollectionKey::of)
        .distinct()
        .toList();
  }

  List<OvertakenRecord> of(
      CollectionKey collection, Function<FactKey, @Nullable ClusterFact> known) {
    List<OvertakenRecord> found = new ArrayList<>();
    records.forEach((key, record) -> {
      if (CollectionKey.of(key).equals(collection)) {
        found.add(new OvertakenRecord(key, record, known.apply(key)));
      }
    });
    return found;
  }
}
