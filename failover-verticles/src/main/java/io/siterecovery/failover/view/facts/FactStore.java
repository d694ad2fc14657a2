package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest fact about each object and each DRBD resource of a deployment, and the data that is
 * derived from them. They take most of the memory of a deployment.
 */
final class FactStore {

    /**
     * The number of deleted objects that are remembered. An answer is late by one call's deadline
     * at most, and fewer objects are deleted in that time.
     */
    private static final int BURIED = 1_000;

    final Map<Shelf, Map<String, ClusterFact>> shelves = new LinkedHashMap<>();

    /** DRBD states by resource, then by cluster and node. */
    final Map<String, Map<String, RoutedDrbdState>> drbd = new LinkedHashMap<>();

    /** The resourceVersion at which an object was deleted, the latest last. */
    final Map<FactKey, Long> buried = new LinkedHashMap<>();

    /** Each shelf once, so that the keys in the index share its strings. */
    private final Map<Shelf, Shelf> places = new HashMap<>();

    private final SharedJson json = new SharedJson();
    final FactIndex links = new FactIndex();
    final PastFailovers past = new PastFailovers();
    final PastTests tests = new PastTests();
    final Map<String, Map<String, List<String>>> taints = new HashMap<>();

    /** The facts from which all other data is derived. */
    record Heard(
            List<Content> shelves,
            Map<String, Map<String, RoutedDrbdState>> drbd,
            Map<FactKey, Long> buried) {}

    /** A shelf as two lists, which are decompressed faster than a map. */
    record Content(Shelf shelf, List<String> names, List<ClusterFact> facts) {}

    Heard heard() {
        List<Content> contents = new ArrayList<>();
        shelves.forEach(
                (shelf, facts) ->
                        contents.add(
                                new Content(
                                        shelf,
                                        new ArrayList<>(facts.keySet()),
                                        new ArrayList<>(facts.values()))));
        return new Heard(contents, drbd, buried);
    }

    static FactStore of(Heard heard) {
        FactStore known = new FactStore();
        for (Content content : heard.shelves()) {
            Map<String, ClusterFact> shelf = new TreeMap<>();
            known.shelves.put(content.shelf(), shelf);
            for (int i = 0; i < content.names().size(); i++) {
                String name = content.names().get(i);
                ClusterFact fact = content.facts().get(i);
                shelf.put(name, fact);
                known.derive(content.shelf().key(name), null, fact);
            }
        }
        heard.drbd().forEach((name, nodes) -> known.drbd.put(name, new TreeMap<>(nodes)));
        known.buried.putAll(heard.buried());
        return known;
    }

    /** The number of objects. */
    int size() {
        return shelves.values().stream().mapToInt(Map::size).sum();
    }

    @Nullable ClusterFact get(FactKey key) {
        Map<String, ClusterFact> shelf = shelves.get(Shelf.of(key));
        return shelf == null ? null : shelf.get(key.name());
    }

    Collection<ClusterFact> nodes(String cluster) {
        return shelves.getOrDefault(new Shelf(cluster, ResourceKind.NODE.qualified(), ""), Map.of())
                .values();
    }

    /** Stores a fact. Null: the object is deleted. */
    void put(FactKey key, @Nullable ClusterFact fact) {
        store(key, fact instanceof CustomResourceFact resource ? json.of(resource) : fact);
    }

    private void store(FactKey parsed, @Nullable ClusterFact fact) {
        Shelf place = places.computeIfAbsent(Shelf.of(parsed), first -> first);
        FactKey key = place.key(parsed.name());
        Map<String, ClusterFact> shelf = shelves.computeIfAbsent(place, _ -> new TreeMap<>());
        ClusterFact before = fact == null ? shelf.remove(key.name()) : shelf.put(key.name(), fact);
        derive(key, before, fact);
        if (fact == null && before != null) {
            bury(key, Facts.version(before));
        }
    }

    /** Updates the derived data after a change of a fact. */
    private void derive(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact fact) {
        if (key.kind().equals(ResourceKind.NODE.qualified())) {
            noteTaints(key, fact);
        }
        links.moved(key, before, fact);
        past.moved(key, fact);
        tests.moved(key, fact);
    }

    private void bury(FactKey key, long version) {
        buried.remove(key);
        buried.put(key, version);
        if (buried.size() > BURIED) {
            buried.remove(buried.keySet().iterator().next());
        }
    }

    private void noteTaints(FactKey key, @Nullable ClusterFact fact) {
        Map<String, List<String>> nodes =
                taints.computeIfAbsent(key.cluster(), _ -> new HashMap<>());
        if (fact instanceof NodeFact node && !node.taints().isEmpty()) {
            nodes.put(key.name(), node.taintKeys());
        } else {
            nodes.remove(key.name());
        }
    }
}
