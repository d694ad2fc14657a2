package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.diagnosis.Outage;
import io.siterecovery.failover.core.group.PastMoves;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.compact.HibernatingState;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The facts of one deployment: the latest state of each object and each DRBD resource.
 *
 * <p>Facts arrive from the topics, and as answers to our own writes, which may overtake them. Of
 * two facts about one object, the one with the higher resourceVersion is kept, unless the API
 * server shows that it has lost that version ({@link #rewind}). Used from one Vert.x context only.
 */
public final class TenantView {

    private final HibernatingState<FactStore> archive =
            new HibernatingState<>(
                    new FactStore(),
                    FactStore::size,
                    FactStore::heard,
                    heard -> FactStore.of((FactStore.Heard) heard));
    private final Map<String, ReachabilityFact> reachability = new HashMap<>();
    private final OvertakenRecords overtaken = new OvertakenRecords();
    private final ConnectionOutages cuts = new ConnectionOutages();
    private final Heartbeats beats = new Heartbeats();
    private final Map<String, String> entered = new HashMap<>();
    private final Consumer<Change> changed;
    private Optional<Outage.Kafka> kafkaOutage = Optional.empty();
    private boolean beatsAwaited;
    private long version;
    private long factsVersion;
    private long disksVersion;

    /**
     * @param changed called after each change
     */
    public TenantView(Consumer<Change> changed) {
        this.changed = changed;
    }

    /** Changes with every new fact. */
    public long version() {
        return version;
    }

    /**
     * Changes with each object and each DRBD state, and when a cluster falls silent or answers
     * again. Unlike {@link #version}, it does not change with heartbeats.
     */
    public long factsVersion() {
        return factsVersion;
    }

    /** Changes when a node reports a new state of its disks, or is new itself. */
    public long disksVersion() {
        return disksVersion;
    }

    /** Stores a record of the topic. Null: the object is deleted. */
    public void apply(FactKey key, @Nullable ClusterFact fact) {
        if (key.isReachability()) {
            if (fact instanceof ReachabilityFact now) {
                reached(key.cluster(), now);
            }
            return;
        }
        ClusterFact before = archive.read().get(key);
        if (!isOlder(fact, before)) {
            overtaken.caughtUp(key);
            store(key, before, fact);
        } else if (overtaken.passOver(key, Objects.requireNonNull(fact))) {
            changed.accept(new Change.Overtaken(Shelf.of(key)));
        }
    }

    private void reached(String cluster, ReachabilityFact now) {
        ReachabilityFact before = reachability.put(cluster, now);
        if (now.equals(before)) {
            return;
        }
        version++;
        if (before == null
                || before.reachable() != now.reachable()
                || !before.since().equals(now.since())) {
            factsVersion++;
        }
        changed.accept(new Change.Everything());
        if (now.reachable() && now.complete()) {
            // The lists are in the topic, so it should have caught up.
            overtaken.shelves(cluster).forEach(s -> changed.accept(new Change.Overtaken(s)));
        }
    }

    /** Stores what a call has shown before the topic does. */
    private void overtake(FactKey key, @Nullable ClusterFact fact) {
        ClusterFact before = archive.read().get(key);
        if (!isOlder(fact, before) && !Objects.equals(fact, before)) {
            overtaken.overtake(key, before, fact);
            store(key, before, fact);
        }
    }

    private void store(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact fact) {
        // The watch reports our own write again. It is already known.
        if (Objects.equals(fact, before)) {
            return;
        }
        version++;
        factsVersion++;
        FactStore known = archive.write();
        // Computed twice, with the links before the change and with those after it. A new object
        // has no earlier links and a deleted one no later ones. That side is left out: a change
        // without links would count for all groups.
        ChangeDetector changes = new ChangeDetector(known.links, known::nodes);
        Change until = before == null ? null : changes.of(key, before, fact);
        known.put(key, fact);
        Change from = fact == null ? null : changes.of(key, before, fact);
        if (from != null) {
            changed.accept(from);
        }
        if (until != null && !until.equals(from)) {
            changed.accept(until);
        }
        ChangeDetector.resized(key, before, fact)
                .filter(edit -> !edit.equals(from))
                .ifPresent(changed);
    }

    /**
     * Stores an object from an answer of the API server. If its deletion was reported meanwhile, it
     * stays deleted.
     */
    public void answered(FactKey key, ClusterFact answer) {
        FactStore known = archive.read();
        Long last = known.buried.get(key);
        if (last == null || known.get(key) != null || Facts.version(answer) > last) {
            overtake(key, answer);
        }
    }

    /**
     * Stores the answer to our patch. If the deletion of the object was reported meanwhile, it
     * stays deleted.
     */
    public void patched(FactKey key, ClusterFact answer) {
        if (archive.read().get(key) != null) {
            overtake(key, answer);
        }
    }

    /** A call did not find the object. It is removed unless the view has a newer version. */
    public void notFound(FactKey key, ClusterFact seen) {
        if (seen.equals(archive.read().get(key))) {
            deleted(key);
        }
    }

    /** A call has deleted the object, or has shown that it is gone. */
    public void deleted(FactKey key) {
        overtake(key, null);
    }

    /** The records of a shelf to which the view prefers a later state. */
    public List<OvertakenRecord> overtaken(Shelf shelf) {
        return overtaken.of(shelf, key -> archive.read().get(key));
    }

    /**
     * Goes back to the topic's last record, unless the view has learnt more of the object since.
     */
    public void rewind(OvertakenRecord record) {
        FactKey key = record.key();
        if (Objects.equals(record.known(), archive.read().get(key)) && overtaken.has(key)) {
            store(key, record.known(), overtaken.caughtUp(key));
        }
    }

    /** Whether any node of a cluster has a taint with one of these keys. */
    public boolean hasTaints(String cluster, Set<String> keys) {
        return archive.read().taints.getOrDefault(cluster, Map.of()).values().stream()
                .anyMatch(on -> on.stream().anyMatch(keys::contains));
    }

    /** Stores a node's report on a resource. Null: the node no longer has the resource. */
    public void applyDrbd(
            String cluster, String node, String resource, @Nullable RoutedDrbdState state) {
        version++;
        factsVersion++;
        disksVersion++;
        FactStore known = archive.write();
        Map<String, RoutedDrbdState> nodes =
                known.drbd.computeIfAbsent(resource, _ -> new TreeMap<>());
        String place = cluster + "/" + node;
        RoutedDrbdState before = nodes.get(place);
        if (state != null && before != null && isOlder(state, before)) {
            return;
        }
        if (state == null) {
            nodes.remove(place);
            cuts.gone(cluster, node, resource);
        } else {
            nodes.put(place, state);
            if (PeerNames.correct(nodes)) {
                nodes.values().forEach(cuts::said);
            } else {
                cuts.said(state);
            }
        }
        changed.accept(ChangeDetector.running(known.links.resource(resource)));
    }

    public void applyBeats(RoutedBeats heard) {
        version++;
        boolean nodesChanged = beats.hasOtherNodes(heard);
        boolean advanced = beats.put(heard);
        if (nodesChanged) {
            disksVersion++;
            changed.accept(new Change.Everything());
        } else if (advanced && beatsAwaited) {
            changed.accept(new Change.Beats());
        }
        if (advanced) {
            beatsAwaited = false;
        }
    }

    /**
     * From now on, the next heartbeats of the agents count as a change, because a decision waits
     * for them.
     */
    public void awaitBeats() {
        beatsAwaited = true;
    }

    /**
     * An operation enters a step, and that step is being stored. Until {@link #stored}, the step
     * counts as if the operation's object had it.
     */
    public void enters(Ownership.Lock operation, String step, GroupId group) {
        entered.put(operation.uid(), step);
        version++;
        changed.accept(new Change.Operation(operation.failover(), Optional.of(group)));
    }

    /** The step of an operation is stored, or could not be stored: its object counts again. */
    public void stored(Ownership.Lock operation) {
        if (entered.remove(operation.uid()) != null) {
            version++;
        }
    }

    /** The step that an operation enters while that is being stored. */
    public Optional<String> entered(Ownership.Lock operation) {
        return Optional.ofNullable(entered.get(operation.uid()));
    }

    public Optional<ClusterFact> get(FactKey key) {
        return Optional.ofNullable(archive.read().get(key));
    }

    public <T extends ClusterFact> Optional<T> get(
            Class<T> type, String cluster, ResourceKind kind, String namespace, String name) {
        ClusterFact fact = shelf(cluster, kind, namespace).get(name);
        return type.isInstance(fact) ? Optional.of(type.cast(fact)) : Optional.empty();
    }

    /** The resourceVersion of an object in the last fact; empty if there is none. */
    public String resourceVersion(String cluster, Named object) {
        return get(ClusterFact.class, cluster, object.kind(), object.namespace(), object.name())
                .map(Facts::meta)
                .map(ObjectMeta::resourceVersion)
                .orElse("");
    }

    /** All facts of a kind in a namespace, by name. */
    public Map<String, ClusterFact> shelf(String cluster, ResourceKind kind, String namespace) {
        return archive.read()
                .shelves
                .getOrDefault(new Shelf(cluster, kind.qualified(), namespace), Map.of());
    }

    /** Namespaces that hold a fact of this kind. */
    public Collection<String> namespaces(String cluster, ResourceKind kind) {
        return archive.read().shelves.entrySet().stream()
                .filter(e -> !e.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .filter(s -> s.cluster().equals(cluster) && s.kind().equals(kind.qualified()))
                .map(Shelf::namespace)
                .toList();
    }

    public Optional<Outage.Kafka> kafkaOutage() {
        return kafkaOutage;
    }

    public void kafkaOutage(Optional<Outage.Kafka> now) {
        if (!now.equals(kafkaOutage)) {
            kafkaOutage = now;
            version++;
            changed.accept(new Change.Beats());
        }
    }

    public Optional<ReachabilityFact> reachability(String cluster) {
        return Optional.ofNullable(reachability.get(cluster));
    }

    /** Volumes that are reserved for a claim by their {@code claimRef}; usually one. */
    public Set<String> volumesFor(String cluster, String namespace, String claim) {
        return archive.read().links.reserved(cluster, namespace, claim);
    }

    public List<LauncherPodFact> launchers(String cluster, String namespace, String vm) {
        return archive.read().links.launchers(cluster, namespace, vm).values().stream()
                .filter(p -> !p.phase().equals("Succeeded") && !p.phase().equals("Failed"))
                .toList();
    }

    /** The uids of a VM's launcher pods, by name. */
    public Map<String, String> launcherUids(String cluster, String namespace, String vm) {
        Map<String, String> uids = new TreeMap<>();
        archive.read()
                .links
                .launchers(cluster, namespace, vm)
                .forEach((name, pod) -> uids.put(name, pod.meta().uid()));
        return uids;
    }

    /**
     * VMs of a namespace that carry the claim of a group, on any cluster.
     *
     * @param owner {@code <deployment>/<namespace>.<group>}
     */
    public Set<String> claimed(String owner, String namespace) {
        return archive.read().links.claimed(owner, namespace);
    }

    /** The number of VMs with a claim of a deployment. */
    public int claimedBy(String deployment) {
        return archive.read().links.claimedBy(deployment);
    }

    /** VMs of a cluster that refer to an object. */
    public Set<String> needing(FactKey key) {
        return archive.read().links.needing(key.cluster(), key);
    }

    /** VMs of a cluster with a claim among their disks. */
    public Set<String> users(String cluster, String namespace, String claim) {
        return archive.read().links.users(cluster, namespace, claim);
    }

    /**
     * Another claim in the DRBD resource of a volume, as {@code namespace/name}, if it is no disk
     * of these VMs.
     */
    public Optional<String> neighbour(
            String cluster, String volume, String namespace, Collection<String> vms) {
        return archive.read().links.neighbour(cluster, volume, namespace, vms);
    }

    public PastMoves pastMoves(GroupId group) {
        return archive.read().past.of(group);
    }

    /** The results of the group's TestFailovers whose objects still exist. */
    public List<LastTest> pastTests(GroupId group) {
        return archive.read().tests.of(group);
    }

    /** Claims that hold the state of a VM's TPM and firmware. */
    public Set<String> stateDisks(String cluster, String namespace, String vm) {
        return archive.read().links.stateDisks(cluster, namespace, vm);
    }

    public boolean attached(String cluster, String volume) {
        return !attachments(cluster, volume).isEmpty();
    }

    /** VolumeAttachments of a volume, by name. */
    public Map<String, VolumeAttachmentFact> attachments(String cluster, String volume) {
        return archive.read().links.attachments(cluster, volume);
    }

    public Collection<RoutedDrbdState> drbd(String resource) {
        return archive.read().drbd.getOrDefault(resource, Map.of()).values();
    }

    /** The last reports of a cluster's nodes on each of their resources. */
    public List<RoutedDrbdState> drbdOf(String cluster) {
        return archive.read().drbd.values().stream()
                .flatMap(nodes -> nodes.values().stream())
                .filter(said -> said.cluster().equals(cluster))
                .toList();
    }

    /**
     * Since when a connection in a node's last report is interrupted; empty while it is connected.
     */
    public Optional<Instant> cutSince(RoutedDrbdState said, Peer peer) {
        return cuts.since(said, peer);
    }

    /** Nodes of a cluster that have ever reported a resource. */
    public Set<String> nodes(String cluster) {
        Set<String> nodes = new HashSet<>();
        drbdOf(cluster).forEach(said -> nodes.add(said.state().node()));
        beats(cluster).ifPresent(b -> nodes.addAll(b.beats().keySet()));
        return nodes;
    }

    public Optional<RoutedBeats> beats(String cluster) {
        return beats.of(cluster);
    }

    public Optional<RoutedBeats.RoutedBeat> beat(String cluster, String node) {
        return beats.of(cluster).map(b -> b.beats().get(node));
    }

    /**
     * The highest offset of the site's topic that certainly precedes the node's last report. It is
     * the offset that the node's heartbeat acknowledges. The offset of the heartbeat itself proves
     * nothing, because the heartbeat may have been delayed.
     */
    public long seenThrough(String cluster, String node) {
        return beats.seenThrough(cluster, node);
    }

    /**
     * Compresses the facts, unless they were read since the last call. The next read decompresses
     * them.
     *
     * @return whether they are compressed now
     */
    public boolean rest() {
        return archive.rest();
    }

    /** Whether the facts were not read since the last call. They stay as they are. */
    public boolean isIdle() {
        return archive.isIdle();
    }

    /** Whether most reads would decompress the facts. */
    public boolean isAtRest() {
        return archive.isPacked();
    }

    private static boolean isOlder(@Nullable ClusterFact fact, @Nullable ClusterFact known) {
        return fact != null && known != null && Facts.version(fact) < Facts.version(known);
    }

    /**
     * Whether the state is older than the known one, because an instance that was paused forwarded
     * it late. Offsets of a topic that was created again begin at 0.
     */
    private static boolean isOlder(RoutedDrbdState state, RoutedDrbdState known) {
        return state.siteId().equals(known.siteId())
                && state.offset() < known.offset()
                && state.appendedAt().isBefore(known.appendedAt());
    }
}
