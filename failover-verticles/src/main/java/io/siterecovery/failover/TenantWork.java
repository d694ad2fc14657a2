package io.siterecovery.failover;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.adapter.DrbdActionLog;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.NamespaceWatches;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.definitions.Definitions;
import io.siterecovery.failover.failovers.Failovers;
import io.siterecovery.failover.groups.EvictionExemptions;
import io.siterecovery.failover.groups.InvalidGroupReports;
import io.siterecovery.failover.groups.LeftoverFences;
import io.siterecovery.failover.groups.MemberRemovals;
import io.siterecovery.failover.groups.ProtectionGroups;
import io.siterecovery.failover.groups.ReplicaAffinities;
import io.siterecovery.failover.groups.Selectors;
import io.siterecovery.failover.groups.SpecRevisions;
import io.siterecovery.failover.guard.StartGuards;
import io.siterecovery.failover.history.History;
import io.siterecovery.failover.network.DnsRecords;
import io.siterecovery.failover.network.NetworkWatcher;
import io.siterecovery.failover.plans.MeasuredLosses;
import io.siterecovery.failover.plans.RecoveryPlans;
import io.siterecovery.failover.plans.RecoveryRuns;
import io.siterecovery.failover.plans.ScheduledRuns;
import io.siterecovery.failover.pools.StoragePools;
import io.siterecovery.failover.protection.ProtectionRequests;
import io.siterecovery.failover.requests.Requests;
import io.siterecovery.failover.restores.RestoredClusters;
import io.siterecovery.failover.runtime.ChangeWindow;
import io.siterecovery.failover.runtime.Debouncer;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.snapshots.ForcedSyncs;
import io.siterecovery.failover.snapshots.PausedWrites;
import io.siterecovery.failover.snapshots.RestoredReplicas;
import io.siterecovery.failover.snapshots.ScheduledSnapshots;
import io.siterecovery.failover.status.FenceCheck;
import io.siterecovery.failover.status.FenceRepair;
import io.siterecovery.failover.status.OutageReads;
import io.siterecovery.failover.status.SilenceCheck;
import io.siterecovery.failover.status.Zones;
import io.siterecovery.failover.testfailovers.ScheduledTests;
import io.siterecovery.failover.testfailovers.TestFailovers;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.UnprotectedVms;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Wires a deployment's view to its capabilities and dispatches changes to them. Runs on the
 * deployment's serial executor.
 */
public final class TenantWork {

  /** Interval of the periodic resync, which catches missed changes. */
  private static final Duration RESYNC_INTERVAL = Duration.ofMinutes(5);

  /** Debounce window: the writes for one group and their watch events arrive in bursts. */
  private static final Duration DEBOUNCE = Duration.ofMillis(20);

  /** Changes that affect all groups arrive in bursts, for example when a site returns. */
  private static final Duration ALL_GROUPS_DELAY = Duration.ofMillis(250);

  /** Reconciling before the sites are listed would have to be repeated moments later. */
  private static final Duration INITIAL_LIST_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration ONE_SECOND = Duration.ofSeconds(1);

  private final Ports ports;
  private final WriterFilter writers;
  private final TenantExecutor executor;
  private final TenantRuntime runtime;
  private final TenantView view = new TenantView(this::changed);
  private final GroupViews views;
  private final OwnershipStore ownerships;
  private final FencePolicies policies;
  private final Definitions definitions;
  private final Failovers failovers;
  private final Zones zones;
  private final NamespaceWatches watches;

  /** Changes are dispatched in this order. */
  private final List<Capability> capabilities;

  private final ReconcileQueue<KubernetesApi> policyQueue;
  private final ReconcileLoop startup;
  private final Debouncer delayedDispatch;
  private final Debouncer allGroups;
  private final Debouncer resync;
  private Set<Change> dirty = new LinkedHashSet<>();
  private Consumer<List<PoolReading>> poolListener = _ -> {};
  private boolean scheduled;
  private boolean started;

  /** Deadline until which the initial reconcile of all groups waits for the sites to be listed. */
  private Instant initialListDeadline = Instant.EPOCH;

  /**
   * @param jitter randomizes retry delays
   */
  public TenantWork(
      Ports ports, TenantExecutor executor, Decisions decisions, RandomGenerator jitter) {
    this.ports = ports;
    this.writers = new WriterFilter(ports.instanceId());
    this.executor = executor;
    Tenant tenant = ports.tenant();
    runtime = new TenantRuntime(ports, executor, jitter);
    policies = new FencePolicies(tenant);
    views = new GroupViews(view, tenant, policies::isEnforced, this::syncProblems);
    ownerships = new OwnershipStore(ports.quorum(), tenant.namespace(), view);
    DeploymentServices services =
        new DeploymentServices(
            ports,
            runtime,
            decisions,
            view,
            views,
            ownerships,
            policies,
            new FenceWrites(ports, view),
            new GroupObjects(ports, view),
            new DrbdRequests(ports, new DrbdActionLog(ports, this::defer), ownerships::read),
            this::defer,
            this::everythingChanged);
    StartGuards guards = new StartGuards(services);
    ProtectionGroups groups = new ProtectionGroups(services, guards::covering);
    definitions = new Definitions(services, groups::compared, guards::covering);
    failovers = new Failovers(services);
    zones = new Zones(services);
    watches = new NamespaceWatches(ports, view, executor);
    // Failovers come first because users are waiting for them.
    capabilities =
        List.of(
            failovers,
            new SilenceCheck(runtime, view.lag(), ports.writer()),
            zones,
            new OutageReads(services),
            new FenceRepair(services),
            new FenceCheck(services),
            guards,
            groups,
            new DnsRecords(services),
            new NetworkWatcher(services, watches),
            definitions,
            new Selectors(services, watches),
            new MemberRemovals(services, definitions::isSyncing),
            new LeftoverFences(services, definitions::isSyncing),
            new SpecRevisions(services),
            new ReplicaAffinities(services),
            new EvictionExemptions(services),
            new Requests(services),
            new TestFailovers(services),
            new ProtectionRequests(services),
            new ScheduledTests(services),
            new ScheduledSnapshots(services),
            new PausedWrites(services),
            new StoragePools(services, this::poolsRead),
            new RestoredReplicas(services),
            new ForcedSyncs(services),
            new InvalidGroupReports(services),
            new RecoveryRuns(services),
            new RecoveryPlans(services),
            new MeasuredLosses(services),
            new ScheduledRuns(services),
            new History(services),
            new RestoredClusters(services));
    policyQueue = runtime.queue(_ -> Urgency.NORMAL, this::installPolicies);
    startup = runtime.loop("startup", this::readOwnerships);
    delayedDispatch = runtime.debouncer(this::dispatchDebounced);
    allGroups = runtime.debouncer(this::enqueueAllGroups);
    resync = runtime.debouncer(this::resync);
  }

  /** Handles a record from {@code dr-<d>.clusters}. */
  public void fact(ReceivedEvent event) {
    view.lag().factRead(event.offset(), event.appendedAt(), runtime.now());
    if (event.data() == null || event.data() instanceof ClusterFact) {
      FactKey key = FactKey.parse(event.key());
      // During the initial read, compaction may have left only another instance's record.
      if (writers.accepts(event)
          || (!started && !key.isReachability() && view.get(key).isEmpty())) {
        view.apply(key, (ClusterFact) event.data());
      }
    }
  }

  /** Handles a record from {@code dr-<d>.drbd}. */
  public void drbd(ReceivedEvent event) {
    String[] key = event.key().split("/", 3);
    if (event.data() instanceof RoutedBeats heartbeats) {
      view.applyHeartbeats(heartbeats);
      view.lag().onHeartbeats(heartbeats, runtime.now());
    } else if (key.length == 3) {
      view.applyDrbd(key[0], key[1], key[2], (RoutedDrbdState) event.data());
    }
  }

  /**
   * Starts all loops. Call only after both topics have been read to the end, so that no decision
   * uses a partial view.
   */
  public void start() {
    started = true;
    initialListDeadline = runtime.now().plus(INITIAL_LIST_TIMEOUT);
    sites().forEach(policyQueue::enqueue);
    resync.schedule(RESYNC_INTERVAL);
    startup.enqueue();
  }

  /**
   * The number of unprotected VMs by reason; empty while the count would be wrong, or would delay a
   * failover.
   */
  Optional<Map<String, Integer>> unprotectedVms() {
    return started && views.isQuorumListed() && !views.isBeingListed() && !failovers.isAnyOpen()
        ? Optional.of(new UnprotectedVms(view, views, ports.tenant()).byReason())
        : Optional.empty();
  }

  void onStatus(Consumer<ProtectionZoneStatus> listener) {
    zones.onStatus(listener);
  }

  void onPools(Consumer<List<PoolReading>> listener) {
    poolListener = listener;
  }

  private void poolsRead(List<PoolReading> readings) {
    zones.poolsRead(readings);
    poolListener.accept(readings);
  }

  /** Reads all ownerships. No loop may act on a group until this completes. */
  private Optional<Instant> readOwnerships() {
    runtime.start(await(ownerships.readAll()));
    everythingChanged();
    return Optional.empty();
  }

  public void close() {
    started = false;
    runtime.close();
    capabilities.forEach(Capability::close);
    watches.close();
  }

  /**
   * Each site has its own loop, so that an unreachable site does not delay fencing at the other.
   */
  private Optional<Instant> installPolicies(KubernetesApi site) {
    await(policies.install(site, views.namespaces()));
    everythingChanged();
    return Optional.empty();
  }

  private void defer(Runnable work) {
    executor.after(ONE_SECOND, work);
  }

  private SyncResult syncProblems(GroupId group) {
    return definitions.problems(group);
  }

  private List<KubernetesApi> sites() {
    return List.of(ports.primary(), ports.dr());
  }

  private void resync() {
    if (started) {
      resync.schedule(RESYNC_INTERVAL);
      views.dropCaches();
      Change everything = new Change.Everything();
      views.changed(everything);
      capabilities.forEach(capability -> capability.changed(ChangeBatch.EVERYTHING));
      List<GroupId> all = List.copyOf(views.groups());
      enqueue(all, 1 + all.size() / (int) RESYNC_INTERVAL.toSeconds());
    }
  }

  /** Spreads the groups over the resync interval, so that other work is not delayed. */
  private void enqueue(List<GroupId> left, int eachSecond) {
    if (!started) {
      return;
    }
    int now = Math.min(eachSecond, left.size());
    left.subList(0, now).forEach(this::enqueue);
    if (now < left.size()) {
      executor.after(ONE_SECOND, () -> enqueue(left.subList(now, left.size()), eachSecond));
    }
  }

  private void everythingChanged() {
    changed(new Change.Everything());
  }

  private void changed(Change change) {
    views.changed(change);
    // The initial reconcile covers all other kinds of change.
    if (started || change instanceof Change.Overtaken || change instanceof Change.Operation) {
      dirty.add(change);
    }
    if (!started || scheduled) {
      return;
    }
    Duration window = canDebounce(change) ? DEBOUNCE : ChangeWindow.of(views.groupSize(change));
    if (window.isZero()) {
      scheduled = true;
      executor.execute(this::dispatch);
    } else {
      delayedDispatch.schedule(window);
    }
  }

  /**
   * Whether a change can be debounced. While a failover is in progress, only large groups are
   * debounced, by their {@link ChangeWindow}.
   */
  private boolean canDebounce(Change change) {
    return switch (change) {
      case Change.Machines _,
          Change.Running _,
          Change.Written _,
          Change.Namespace _,
          Change.Group _,
          Change.GroupSpec _,
          Change.GroupStatus _ ->
          !failovers.isAnyOpen();
      case Change.Everything _,
          Change.Rewritten _,
          Change.Operation _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _,
          Change.Resource _ ->
          false;
    };
  }

  private void dispatchDebounced() {
    if (!scheduled && !dirty.isEmpty()) {
      dispatch();
    }
  }

  private void dispatch() {
    scheduled = false;
    if (!started) {
      return;
    }
    Set<Change> changes = dirty;
    dirty = new LinkedHashSet<>();
    boolean everything = changes.remove(new Change.Everything());
    if (!everything && changes.isEmpty()) {
      return;
    }
    List<GroupId> concerned = views.affected(changes);
    List<Change> besidesPower =
        changes.stream()
            .filter(
                change -> !(change instanceof Change.Running || change instanceof Change.Written))
            .toList();
    ChangeBatch batch =
        new ChangeBatch(
            everything,
            List.copyOf(changes),
            concerned,
            besidesPower.size() == changes.size() ? concerned : views.affected(besidesPower));
    capabilities.forEach(capability -> capability.changed(batch));
    sites().stream().filter(this::hasStalePolicies).forEach(policyQueue::enqueue);
    if (everything) {
      allGroups.schedule(ALL_GROUPS_DELAY);
    }
  }

  /** Whether the deployment's namespaces have changed since the site's policies were installed. */
  private boolean hasStalePolicies(KubernetesApi site) {
    List<String> now = Objects.requireNonNullElse(views.namespaces(), List.of());
    return policies
        .installedFor(new ClusterId(site.name()))
        .filter(before -> !before.equals(now))
        .isPresent();
  }

  private void enqueueAllGroups() {
    if (!started) {
      return;
    }
    if (runtime.now().isBefore(initialListDeadline)
        && views.isBeingListed()
        && !failovers.isAnyOpen()) {
      allGroups.schedule(ALL_GROUPS_DELAY);
      return;
    }
    views.retainOnly(views.groups());
    views.affected(Set.of(new Change.Everything())).forEach(this::enqueue);
  }

  private void enqueue(GroupId group) {
    capabilities.forEach(capability -> capability.enqueue(group));
  }
}
