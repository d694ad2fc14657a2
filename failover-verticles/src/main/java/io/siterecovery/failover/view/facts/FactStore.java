package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The latest fact about each object of a deployment, and the data that is derived from them. */
final class FactStore {

  /**
   * The number of tombstones to keep. A response is delayed by at most one call timeout, and fewer
   * objects are deleted in that time.
   */
  private static final int MAX_TOMBSTONES = 1_000;

  final Map<CollectionKey, Map<String, ClusterFact>> collections = new LinkedHashMap<>();

  /** Tombstones: the resourceVersion at which each object was deleted, oldest first. */
  final Map<FactKey, Long> tombstones = new LinkedHashMap<>();

  final FactIndex links = new FactIndex();
  final PastFailovers past = new PastFailovers();
  final PastTests tests = new PastTests();
  final Map<String, Map<String, List<String>>> taints = new HashMap<>();

  private final Map<FactKey, TypedResource<?, ?>> typed = new HashMap<>();

  @Nullable ClusterFact get(FactKey key) {
    Map<String, ClusterFact> collection = collections.get(CollectionKey.of(key));
    return collection == null ? null : collection.get(key.name());
  }

  @SuppressWarnings("unchecked") // The key names the kind, and a kind has one type.
  <S extends Record, T extends Record> Optional<TypedResource<S, T>> get(
      TypedKind<S, T> type, ObjectRef ref) {
    FactKey key = Facts.key(ref);
    if (!(get(key) instanceof CustomResourceFact fact)) {
      return Optional.empty();
    }
    return Optional.of(
        (TypedResource<S, T>)
            typed.computeIfAbsent(key, _ -> new TypedResource<>(type, ref, fact)));
  }

  Collection<ClusterFact> nodes(String cluster) {
    return collections
        .getOrDefault(new CollectionKey(cluster, ResourceKind.NODE.qualified(), ""), Map.of())
        .values();
  }

  /** Stores a fact. Null: the object is deleted. */
  void put(FactKey key, @Nullable ClusterFact fact) {
    Map<String, ClusterFact> collection =
        collections.computeIfAbsent(CollectionKey.of(key), _ -> new TreeMap<>());
    ClusterFact before =
        fact == null ? collection.remove(key.name()) : collection.put(key.name(), fact);
    typed.remove(key);
    derive(key, before, fact);
    if (fact == null && before != null) {
      addTombstone(key, Facts.version(before));
    }
  }

  /** Updates the derived data after a change of a fact. */
  private void derive(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact fact) {
    if (key.kind().equals(ResourceKind.NODE.qualified())) {
      recordTaints(key, fact);
    }
    links.update(key, before, fact);
    past.update(key, fact);
    tests.update(key, fact);
  }

  private void addTombstone(FactKey key, long version) {
    tombstones.remove(key);
    tombstones.put(key, version);
    if (tombstones.size() > MAX_TOMBSTONES) {
      tombstones.remove(tombstones.keySet().iterator().next());
    }
  }

  private void recordTaints(FactKey key, @Nullable ClusterFact fact) {
    Map<String, List<String>> nodes = taints.computeIfAbsent(key.cluster(), _ -> new HashMap<>());
    if (fact instanceof NodeFact node && !node.taints().isEmpty()) {
      nodes.put(key.name(), node.taintKeys());
    } else {
      nodes.remove(key.name());
    }
  }
}
