package io.siterecovery.failover.view.facts;

import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The facts of one deployment: the latest state of each object and each DRBD resource.
 *
 * <p>Facts arrive from the topics, and from responses to our own writes, which may arrive first.
 * The fact with the higher resourceVersion wins, unless the API server shows that it has lost that
 * version ({@link #rewind}). Confined to one Vert.x context.
 */
public final class TenantView {

  private final FactStore known = new FactStore();
  private final Map<String, ReachabilityFact> reachability = new HashMap<>();
  private final OvertakenRecords overtaken = new OvertakenRecords();
  private final DrbdReports reports = new DrbdReports();
  private final Heartbeats heartbeats = new Heartbeats();
  private final Map<CollectionKey, Set<String>> heldVms = new HashMap<>();
  private final Map<ClusterId, Set<String>> siteWarnings = new HashMap<>();
  private final Map<GroupId, SnapshotObservation> snapshots = new HashMap<>();
  private final Consumer<Change> changed;
  private final NetworkFacts network;
  private final ViewLag lag;
  private Optional<Outage.Kafka> kafkaOutage = Optional.empty();
  private Set<String> unforcedSyncs = Set.of();
  private boolean heartbeatsAwaited;
  private boolean hasRestoredDisks;
  private long version;
  private long factsVersion;
  private long disksVersion;

  /**
   * @param changed called after each change
   */
  public TenantView(Consumer<Change> changed) {
    this.changed = changed;
    this.network = new NetworkFacts(() -> version++, changed);
    this.lag =
        new ViewLag(() -> changed.accept(new Change.HeartbeatsReceived()), this::timesChanged);
  }

  private void timesChanged() {
    version++;
    factsVersion++;
    disksVersion++;
    changed.accept(new Change.Everything());
  }

  public ViewLag lag() {
    return lag;
  }

  public AgentFacts agents() {
    return new AgentFacts(reports, heartbeats, lag);
  }

  public NetworkFacts network() {
    return network;
  }

  /** Changes with every new fact. */
  public long version() {
    return version;
  }

  /**
   * Changes with each object and DRBD state, and when a cluster's reachability changes. Unlike
   * {@link #version}, it does not change with heartbeats, with the counters of a busy disk, or with
   * the renewed status of the ProtectionZone.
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
    ClusterFact before = known.get(key);
    if (!isOlder(fact, before)) {
      overtaken.caughtUp(key);
      store(key, before, fact);
    } else if (overtaken.skip(key, Objects.requireNonNull(fact))) {
      changed.accept(new Change.Overtaken(CollectionKey.of(key)));
    }
  }

  /**
   * Stores the state of an object that this instance watches itself. Such a watch is never behind.
   */
  public void replace(FactKey key, @Nullable ClusterFact fact) {
    store(key, known.get(key), fact);
  }

  private void reached(String cluster, ReachabilityFact now) {
    ReachabilityFact before = reachability.put(cluster, now);
    if (now.equals(before)) {
      return;
    }
    version++;
    if (before == null
        || before.reachable() != now.reachable()
        || !before.since().equals(now.since())
        || !before.clockAhead().equals(now.clockAhead())) {
      factsVersion++;
    }
    changed.accept(new Change.Everything());
    if (now.reachable() && now.complete()) {
      // The lists are in the topic, so it should have caught up.
      overtaken.collections(cluster).forEach(s -> changed.accept(new Change.Overtaken(s)));
    }
  }

  /** Stores the result of an API call ahead of the topic. */
  private void overtake(FactKey key, @Nullable ClusterFact fact) {
    ClusterFact before = known.get(key);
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
    if (!ChangeDetector.isZoneReport(key, before, fact)) {
      factsVersion++;
    }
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
    ChangeDetector.resized(key, before, fact).filter(edit -> !edit.equals(from)).ifPresent(changed);
    if (network.isNeeded(key)) {
      changed.accept(new Change.Namespace(key.namespace()));
    }
  }

  /** Stores an object from an API response, unless its deletion was reported in the meantime. */
  public void applyResponse(FactKey key, ClusterFact response) {
    Long last = known.tombstones.get(key);
    if (last == null || known.get(key) != null || Facts.version(response) > last) {
      overtake(key, response);
    }
  }

  /**
   * Stores the response to our patch, unless the object's deletion was reported in the meantime.
   */
  public void patched(FactKey key, ClusterFact response) {
    if (known.get(key) != null) {
      overtake(key, response);
    }
  }

  /** A call did not find the object. It is removed unless the view has a newer version. */
  public void notFound(FactKey key, ClusterFact observed) {
    if (observed.equals(known.get(key))) {
      deleted(key);
    }
  }

  /** A call has deleted the object, or has shown that it is gone. */
  public void deleted(FactKey key) {
    overtake(key, null);
  }

  /** The records in a collection for which the view has a newer version. */
  public List<OvertakenRecord> overtaken(CollectionKey collection) {
    return overtaken.of(collection, known::get);
  }

  /** Reverts to the topic's last record, unless the object has changed in the view since. */
  public void rewind(OvertakenRecord record) {
    FactKey key = record.key();
    if (Objects.equals(record.known(), known.get(key)) && overtaken.has(key)) {
      store(key, record.known(), overtaken.caughtUp(key));
    }
  }

  /** Whether any node of a cluster has a taint with one of these keys. */
  public boolean hasTaints(String cluster, Set<String> keys) {
    return known.taints.getOrDefault(cluster, Map.of()).values().stream()
        .anyMatch(on -> on.stream().anyMatch(keys::contains));
  }

  public Optional<FenceFact> fence(String cluster, String namespace) {
    return get(FenceFact.class, cluster, ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE);
  }

  /** The VMs that a namespace's start guard holds. */
  public Set<String> heldVms(String cluster, String namespace) {
    return heldVms.getOrDefault(vmsOf(cluster, namespace), Set.of());
  }

  public void applyHeldVms(String cluster, String namespace, Set<String> vms) {
    if (!vms.equals(heldVms(cluster, namespace))) {
      heldVms.compute(vmsOf(cluster, namespace), (_, _) -> vms.isEmpty() ? null : Set.copyOf(vms));
      version++;
      changed.accept(new Change.Running(namespace, Set.copyOf(vms)));
    }
  }

  /** Scheduled snapshots are on no topic. This instance reads them for the groups that have any. */
  public SnapshotObservation snapshots(GroupId group) {
    return snapshots.getOrDefault(group, SnapshotObservation.NONE);
  }

  public void applySnapshots(GroupId group, SnapshotObservation now) {
    if (!now.equals(snapshots(group))) {
      snapshots.compute(group, (_, _) -> now.equals(SnapshotObservation.NONE) ? null : now);
      version++;
      changed.accept(new Change.Group(group));
    }
  }

  /** The resources on which LINSTOR is known not to force the sync of a restored disk. */
  public Set<String> unforcedSyncs() {
    return unforcedSyncs;
  }

  public void applyUnforcedSyncs(Set<String> resources) {
    if (!resources.equals(unforcedSyncs)) {
      unforcedSyncs = Set.copyOf(resources);
      version++;
      changed.accept(new Change.Everything());
    }
  }

  /** Whether a node has ever reported a disk that {@code pgctl restore} made. */
  public boolean hasRestoredDisks() {
    return hasRestoredDisks;
  }

  public Stream<SnapshotObservation.Snapshot> snapshotsInProgress() {
    return snapshots.values().stream().flatMap(of -> of.inProgress().stream());
  }

  /** What capabilities have found wrong with a site's setup. */
  public Set<String> siteWarnings(ClusterId site) {
    return siteWarnings.getOrDefault(site, Set.of());
  }

  /** Raises or clears a warning, and returns whether that is a change. */
  public boolean siteWarning(ClusterId site, String warning, boolean applies) {
    Set<String> all = siteWarnings.computeIfAbsent(site, _ -> new TreeSet<>());
    return applies ? all.add(warning) : all.remove(warning);
  }

  private static CollectionKey vmsOf(String cluster, String namespace) {
    return new CollectionKey(cluster, ResourceKind.VIRTUAL_MACHINE.qualified(), namespace);
  }

  /** Stores a node's report on a resource. Null: the node no longer has the resource. */
  public void applyDrbd(
      String cluster, String node, String resource, @Nullable RoutedDrbdState state) {
    hasRestoredDisks |= resource.startsWith(Restores.RESOURCE_PREFIX);
    switch (reports.put(cluster, node, resource, state)) {
      case NOTHING -> {}
      case COUNTERS -> {
        version++;
        changed.accept(ChangeDetector.written(known.links.resource(resource)));
      }
      case STATE -> {
        version++;
        factsVersion++;
        disksVersion++;
        changed.accept(ChangeDetector.running(known.links.resource(resource)));
      }
    }
  }

  public void applyHeartbeats(RoutedBeats latest) {
    version++;
    boolean nodesChanged = heartbeats.hasOtherNodes(latest);
    boolean advanced = heartbeats.put(latest);
    if (nodesChanged) {
      disksVersion++;
      changed.accept(new Change.Everything());
    } else if (advanced && heartbeatsAwaited) {
      changed.accept(new Change.HeartbeatsReceived());
    }
    if (advanced) {
      heartbeatsAwaited = false;
    }
  }

  /** Makes the next agent heartbeats count as a change, because a decision is waiting for them. */
  public void awaitHeartbeats() {
    heartbeatsAwaited = true;
  }

  public Optional<ClusterFact> get(FactKey key) {
    return Optional.ofNullable(known.get(key));
  }

  public <T extends ClusterFact> Optional<T> get(
      Class<T> type, String cluster, ResourceKind kind, String namespace, String name) {
    ClusterFact fact = list(cluster, kind, namespace).get(name);
    return type.isInstance(fact) ? Optional.of(type.cast(fact)) : Optional.empty();
  }

  public <S extends Record, T extends Record> Optional<TypedResource<S, T>> resource(
      TypedKind<S, T> type, String cluster, String namespace, String name) {
    return known.get(type, new RequestPolicy.ObjectRef(cluster, type.kind(), namespace, name));
  }

  /** A snapshot of the custom resources of a type in a namespace, sorted by name. */
  public <S extends Record, T extends Record> List<TypedResource<S, T>> resources(
      TypedKind<S, T> type, String cluster, String namespace) {
    return list(cluster, type.kind(), namespace).keySet().stream()
        .flatMap(name -> resource(type, cluster, namespace, name).stream())
        .toList();
  }

  /** The resourceVersion of an object in the last fact; empty if there is none. */
  public String resourceVersion(String cluster, ObjectRef object) {
    return get(ClusterFact.class, cluster, object.kind(), object.namespace(), object.name())
        .map(Facts::meta)
        .map(ObjectMeta::resourceVersion)
        .orElse("");
  }

  /** All facts of a kind in a namespace, by name. */
  public Map<String, ClusterFact> list(String cluster, ResourceKind kind, String namespace) {
    return known.collections.getOrDefault(
        new CollectionKey(cluster, kind.qualified(), namespace), Map.of());
  }

  /** Namespaces that hold a fact of this kind. */
  public Collection<String> namespaces(String cluster, ResourceKind kind) {
    return known.collections.entrySet().stream()
        .filter(e -> !e.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .filter(s -> s.cluster().equals(cluster) && s.kind().equals(kind.qualified()))
        .map(CollectionKey::namespace)
        .toList();
  }

  public Optional<Outage.Kafka> kafkaOutage() {
    return kafkaOutage;
  }

  public void kafkaOutage(Optional<Outage.Kafka> now) {
    if (!now.equals(kafkaOutage)) {
      kafkaOutage = now;
      version++;
      changed.accept(new Change.HeartbeatsReceived());
    }
  }

  public Optional<ReachabilityFact> reachability(String cluster) {
    return Optional.ofNullable(reachability.get(cluster));
  }

  /** PVs that are reserved for a PVC by their {@code claimRef}; usually one. */
  public Set<String> volumesFor(String cluster, String namespace, String pvc) {
    return known.links.reserved(cluster, namespace, pvc);
  }

  public List<LauncherPodFact> launchers(String cluster, String namespace, String vm) {
    return known.links.launchers(cluster, namespace, vm).values().stream()
        .filter(p -> !p.phase().equals("Succeeded") && !p.phase().equals("Failed"))
        .toList();
  }

  /** The uids of a VM's launcher pods, by name. */
  public Map<String, String> launcherUids(String cluster, String namespace, String vm) {
    Map<String, String> uids = new TreeMap<>();
    known
        .links
        .launchers(cluster, namespace, vm)
        .forEach((name, pod) -> uids.put(name, pod.meta().uid()));
    return uids;
  }

  /**
   * VMs in a namespace that carry a group's fencing token, on any cluster.
   *
   * @param owner {@code <deployment>/<namespace>.<group>}
   */
  public Set<String> withFencingToken(String owner, String namespace) {
    return known.links.withFencingToken(owner, namespace);
  }

  /** The number of VMs with one of a deployment's fencing tokens. */
  public int countWithFencingToken(String deployment) {
    return known.links.countWithFencingToken(deployment);
  }

  /** VMs of a cluster that refer to an object. */
  public Set<String> needing(FactKey key) {
    return known.links.needing(key.cluster(), key);
  }

  /** VMs on a cluster that use a PVC. */
  public Set<String> users(String cluster, String namespace, String pvc) {
    return known.links.users(cluster, namespace, pvc);
  }

  /**
   * Another PVC in the same DRBD resource as a volume, as {@code namespace/name}, unless these VMs
   * use it.
   */
  public Optional<String> neighbour(
      String cluster, String volume, String namespace, Collection<String> vms) {
    return known.links.neighbour(cluster, volume, namespace, vms);
  }

  /** The PVCs of a namespace whose volumes at a cluster are of this DRBD resource. */
  public Set<String> claimsOf(String cluster, String namespace, String resource) {
    return known.links.claimsOf(cluster, namespace, resource);
  }

  public FailoverDurations pastFailovers(GroupId group) {
    return known.past.of(group);
  }

  /** The results of the group's TestFailovers whose objects still exist. */
  public List<LastTest> pastTests(GroupId group) {
    return known.tests.of(group);
  }

  /** PVCs that store a VM's TPM and firmware state. */
  public Set<String> stateDisks(String cluster, String namespace, String vm) {
    return known.links.stateDisks(cluster, namespace, vm);
  }

  public boolean attached(String cluster, String volume) {
    return !attachments(cluster, volume).isEmpty();
  }

  /** VolumeAttachments of a volume, by name. */
  public Map<String, VolumeAttachmentFact> attachments(String cluster, String volume) {
    return known.links.attachments(cluster, volume);
  }

  /** Converts a time that a cluster's API server has set to the control plane's clock. */
  public Instant fromClusterClock(String cluster, Instant time) {
    return time.minus(clockAhead(cluster));
  }

  /** How far the clock of a cluster's API server is ahead of the control plane's. */
  public Duration clockAhead(String cluster) {
    return reachability(cluster).map(ReachabilityFact::clockAhead).orElse(Duration.ZERO);
  }

  private static boolean isOlder(@Nullable ClusterFact fact, @Nullable ClusterFact known) {
    return fact != null && known != null && Facts.version(fact) < Facts.version(known);
  }
}
