package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.group.network.KeptAddresses;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Syncs each group's resources to its standby site. Objects are read only when a fact shows that
 * one of the pair has changed. Problems are cached and reported in the group's status.
 */
public final class Definitions implements Capability {

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final TenantView view;
  private final GroupViews views;
  private final DefinitionWrites writes;
  private final PodAffinityCheck companions;
  private final NamespaceLimits limits;
  private final SharedNetworks networks;
  private final NamespaceCopies namespaces;
  private final Consumer<GroupId> onFindingsChanged;
  private final ReconcileQueue<GroupId> queue;
  private final Function<GroupId, Future<Boolean>> guarded;
  private final Map<GroupId, SyncCache> caches = new HashMap<>();
  private final Map<GroupId, SyncCache> reverseCaches = new HashMap<>();
  private final Map<GroupId, SyncCache> failoverCaches = new HashMap<>();
  private final Map<GroupId, SyncResult> problems = new HashMap<>();

  /** For groups whose standby VMs lack a disk, the replicated volumes at their last pass. */
  private final Map<GroupId, List<GroupVolume>> awaitingDisks = new HashMap<>();

  /**
   * @param onFindingsChanged called when the problems of a group have changed
   * @param guarded whether the start guard covers a group, which must precede its sync
   */
  public Definitions(
      DeploymentServices services,
      Consumer<GroupId> onFindingsChanged,
      Function<GroupId, Future<Boolean>> guarded) {
    this.guarded = guarded;
    this.services = services;
    this.runtime = services.runtime();
    this.view = services.view();
    this.views = services.views();
    this.writes = new DefinitionWrites(services.ports());
    this.companions = new PodAffinityCheck(services.ports());
    this.limits = new NamespaceLimits(services.ports());
    this.networks = new SharedNetworks(services.ports());
    this.namespaces = new NamespaceCopies(services.ports());
    this.onFindingsChanged = onFindingsChanged;
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    for (Change change : batch.changes()) {
      if (change instanceof Change.Rewritten vm) {
        views.with(vm).forEach(group -> enqueue(group, vm));
      }
    }
    batch.redefined().forEach(queue::enqueue);
    if (batch.changes().stream().anyMatch(Change.GroupSpec.class::isInstance)) {
      // A policy that is held back may have waited for another group to include policies.
      problems.keySet().stream()
          .filter(this::lacksPolicy)
          .sorted(Comparator.comparing(GroupId::toString))
          .forEach(queue::enqueue);
    }
    batch.groups().stream().filter(this::hasNewVolumes).forEach(queue::enqueue);
  }

  private boolean lacksPolicy(GroupId group) {
    return problems(group).problems().stream()
        .anyMatch(problem ->
            problem instanceof SyncProblem.Missing
                && PodSelection.POLICIES.contains(problem.id().kind()));
  }

  /** The end of a disk's first sync changes no object, so only DRBD's reports show it. */
  private boolean hasNewVolumes(GroupId group) {
    List<GroupVolume> before = awaitingDisks.get(group);
    return before != null
        && !before.equals(
            views.observe(group, runtime.instanceId(), runtime.now()).replication().volumes());
  }

  @Override
  public void enqueue(GroupId group) {
    queue.enqueue(group);
  }

  /** Enqueues the group, unless the change is our own write. */
  private void enqueue(GroupId group, Change.Rewritten vm) {
    SyncCache memory = caches.get(group);
    if (memory == null || memory.needsPass(vm)) {
      queue.enqueue(group);
    }
  }

  public boolean isSyncing(GroupId group) {
    return queue.isRunning(group);
  }

  public SyncResult problems(GroupId group) {
    return problems.getOrDefault(group, SyncResult.NONE);
  }

  private Optional<Instant> reconcile(GroupId group) {
    awaitingDisks.remove(group);
    if (views.isInOperation(group)) {
      limits.forget(group.namespace());
      return createAbsentPolicies(group);
    }
    failoverCaches.remove(group);
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    Optional<Direction> direction = SyncDirection.of(observed);
    if (direction.isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
      if (observed.definition().isEmpty()) {
        caches.remove(group);
        reverseCaches.remove(group);
        problems.remove(group);
        companions.forget(group);
      }
      return Optional.empty();
    }
    if (!observed.replication().omitted().isEmpty()) {
      awaitingDisks.put(group, observed.replication().volumes());
    }
    Optional<SyncProblem> noNamespace = namespaces.ensure(observed, direction.get());
    if (noNamespace.isEmpty()
        && problems(group).problems().stream()
            .anyMatch(problem -> problem.id().kind().equals(ResourceKind.NAMESPACE))) {
      // What was rejected for the lack of the namespace need not wait for its retry.
      caches.remove(group);
    }
    // The writes of the fence and of the members enqueue the group again.
    if ((noNamespace.isEmpty() && !observed.membership().orElseThrow().isSettled())
        || !await(guarded.apply(group))) {
      return Optional.empty();
    }
    IncludedResources included = included(observed, direction.get());
    KeptAddresses addresses = new KeptAddresses(observed, direction.get().from());
    SyncCache memory = memory(group, direction.get(), observed);
    List<List<DefinitionPair>> phases =
        DefinitionPairs.of(view, observed, direction.get(), included.toSync());
    SyncPass pass = new SyncPass(services, writes, group, observed, memory);
    RemainingQuota quota = limits.remaining(observed, direction.get().to());
    List<String> waiting =
        Stream.of(
                companions.waiting(group, observed, direction.get()),
                included.remarks(),
                addresses.remarks())
            .flatMap(List::stream)
            .toList();
    SharedNetworks.Result shared =
        networks.check(observed, direction.get(), problems(group).problems());
    memory.notHalted(
        observed.site(direction.get().to()).stream()
            .flatMap(site -> site.members().stream())
            .filter(member -> member.vm().filter(vm -> !vm.halted()).isPresent())
            .map(Member::name)
            .collect(Collectors.toSet()));
    memory.missingNetworks = shared.missing();
    memory.quota = quota;
    memory.beginPass();
    try {
      for (List<DefinitionPair> phase : phases) {
        if (!pass.sync(phase)) {
          break;
        }
      }
    } finally {
      if (memory.endPass()) {
        queue.enqueue(group);
      }
      updateFindings(
          group,
          memory
              .problems(phases)
              .and(noNamespace.stream().toList())
              .and(shared.missing())
              .and(included.problems())
              .and(addresses.problems())
              .comparedIf(included.isListed())
              .with(waiting, quota));
    }
    phases.forEach(new SyncAnnotations(services, memory)::seal);
    Optional<Instant> back = syncNotRecovered(group, direction.get(), observed);
    return Stream.of(
            memory.requeueAt(runtime.now()),
            back,
            companions.requeueAt(group),
            shared.recheckAt(),
            noNamespace.map(_ -> runtime.now().plus(NamespaceCopies.RETRY)),
            NamespaceLimits.requeueAt(observed, direction.get().to(), quota))
        .flatMap(Optional::stream)
        .min(Comparator.naturalOrder());
  }

  /**
   * Nothing else is synced during a failover, but a planned one waits for a policy that is new or
   * was deleted.
   */
  private Optional<Instant> createAbsentPolicies(GroupId group) {
    if (!includesPolicies(group)) {
      return Optional.empty();
    }
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    if (!(observed.ownership().orElseThrow().ownership().owner()
            instanceof Owner.Moving(var from, var to))
        || !observed.sites().stream().allMatch(GroupObservation.Site::known)
        || observed.frozenBy().isPresent()
        || !runtime.mayActFor(group, observed.ownership())) {
      return Optional.empty();
    }
    SyncCache memory =
        failoverCaches.compute(
            group,
            (_, known) ->
                known != null && known.epoch == epoch(observed)
                    ? known
                    : new SyncCache(new Direction(from, to), false, epoch(observed)));
    List<ObjectRef> policies = included(observed, memory.direction).policiesToCreate();
    new SyncPass(services, writes, group, observed, memory)
        .sync(DefinitionPairs.ofAbsentPolicies(view, observed, memory.direction, policies));
    return memory.requeueAt(runtime.now());
  }

  /**
   * Syncs the resources of VMs that were not recovered to the active site, so that they can be
   * recovered there.
   */
  private Optional<Instant> syncNotRecovered(
      GroupId group, Direction direction, GroupObservation observed) {
    if (observed.notRecoveredAt(direction.from()).isEmpty()) {
      reverseCaches.remove(group);
      return Optional.empty();
    }
    Direction back = new Direction(direction.to(), direction.from());
    SyncCache known = reverseCaches.get(group);
    SyncCache memory =
        known == null || !known.direction.equals(back)
            ? new SyncCache(back, false, epoch(observed))
            : known;
    reverseCaches.put(group, memory);
    SyncPass pass = new SyncPass(services, writes, group, observed, memory);
    for (List<DefinitionPair> phase : DefinitionPairs.ofNotRecovered(view, observed, back)) {
      if (!pass.sync(phase)) {
        break;
      }
    }
    return memory.requeueAt(runtime.now());
  }

  private IncludedResources included(GroupObservation observed, Direction direction) {
    Set<GroupId> groups = includesPolicies(observed.group()) ? views.groups() : Set.of();
    Set<String> withPolicies =
        groups.stream()
            .filter(group -> group.namespace().equals(observed.group().namespace()))
            .filter(this::includesPolicies)
            .flatMap(group -> views.guardedVms(group).stream())
            .collect(Collectors.toSet());
    return new IncludedResources(observed, direction.from(), withPolicies::contains);
  }

  private boolean includesPolicies(GroupId group) {
    return views
        .definition(group)
        .filter(definition -> NetworkFeatures.of(definition.spec()).policies())
        .isPresent();
  }

  private SyncCache memory(GroupId group, Direction direction, GroupObservation observed) {
    boolean repair = observed.definition().map(SyncDirection::correctsDrift).orElse(false);
    SyncCache known = caches.get(group);
    if (known == null
        || !known.direction.equals(direction)
        || known.repairsDrift != repair
        || known.epoch != epoch(observed)) {
      known = new SyncCache(direction, repair, epoch(observed));
      caches.put(group, known);
    }
    return known;
  }

  private static long epoch(GroupObservation observed) {
    return observed.ownership().orElseThrow().ownership().epoch();
  }

  private void updateFindings(GroupId group, SyncResult now) {
    SyncResult before = problems.put(group, now);
    if (!now.equals(before)) {
      onFindingsChanged.accept(group);
    }
  }
}
