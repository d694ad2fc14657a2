package io.siterecovery.watchers;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.platform.compact.HibernatingState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one cluster-scoped kind, by name. Deployments that start one after the other share
 * one listing of them, because a copy for each would cost as much as its own objects do.
 */
final class CommonFacts {

    @SuppressWarnings("unchecked") // the type that was compressed
    private final HibernatingState<Map<String, ClusterFact>> facts =
            new HibernatingState<>(
                    new HashMap<>(), Map::size, all -> all, all -> (Map<String, ClusterFact>) all);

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

        /** The names of all objects, without volumes that have no claim in these namespaces. */
        List<String> namesFor(Predicate<String> namespaces) {
            List<String> names = new ArrayList<>(others);
            volumesByNamespace.forEach(
                    (namespace, volumes) -> {
                        if (namespaces.test(namespace)) {
                            names.addAll(volumes);
                        }
                    });
            return names;
        }
    }

    Listing listing() {
        Map<String, ClusterFact> all = facts.read();
        Listing known = listing;
        if (known == null) {
            known = new Listing(all);
            listing = known;
        }
        return known;
    }

    Set<String> names() {
        return facts.read().keySet();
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

    /** Compresses the facts if they were not read since the last call. */
    void rest() {
        listing = null;
        facts.rest();
    }

    private Map<String, ClusterFact> write() {
        listing = null;
        return facts.write();
    }
}
