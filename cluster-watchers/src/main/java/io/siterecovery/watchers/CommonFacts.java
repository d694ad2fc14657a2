package io.siterecovery.watchers;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one cluster-scoped kind, by name. Deployments that start in succession share one
 * snapshot, because a copy per deployment would cost as much memory as the deployment's own
 * objects.
 */
final class CommonFacts {

  private final Map<String, ClusterFact> facts = new HashMap<>();

  private @Nullable Listing listing;

  /** The objects at one moment. Any thread may read it. */
  static final class Listing {
    private final Map<String, ClusterFact> byName;
    private final Map<String, List<String>> volumesByNamespace = new HashMap<>();
    private final List<String> others = new ArrayList<>();

    private Listing(Map<String, ClusterFact> objects) {
      byName = new HashMap<>(objects);
      byName.forEach(this::index);
    }

    private void index(String name, ClusterFact fact) {
      if (!(fact instanceof PersistentVolumeFact volume)) {
        others.add(name);
      } else if (volume.claimNamespace() != null) {
        volumesByNamespace
            .computeIfAbsent(volume.claimNamespace(), _ -> new ArrayList<>())
            .add(name);
      }
    }

    @Nullable ClusterFact get(String name) {
      return byName.get(name);
    }

    /** The names of all objects, except volumes whose PVC is not in these namespaces. */
    List<String> namesFor(Predicate<String> namespaces) {
      List<String> names = new ArrayList<>(others);
      volumesByNamespace.forEach((namespace, volumes) -> {
        if (namespaces.test(namespace)) {
          names.addAll(volumes);
        }
      });
      return names;
    }
  }

  Listing listing() {

    Listing known = listing;
    if (known == null) {
      known = new Listing(facts);
      listing = known;
    }
    return known;
  }

  Set<String> names() {
    return facts.keySet();
  }

  /** Stores a fact, and returns whether it differs from the known one. */
  boolean put(String name, ClusterFact fact) {
    return !fact.equals(write().put(name, fact));
  }

  void remove(String name) {
    write().remove(name);
  }

  void clear() {
    write().clear();
  }

  private Map<String, ClusterFact> write() {
    listing = null;
    return facts;
  }
}
