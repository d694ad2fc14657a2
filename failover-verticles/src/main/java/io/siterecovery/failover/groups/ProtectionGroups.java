package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.power.PowerConflict;
import io.siterecovery.failover.core.group.power.PowerNotice;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.SiteLiveness.ReportingAgent;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, stops and fences each group's VMs according to its ownership and desired state, and
 * updates its status. No other class changes their power state.
 */
public final class ProtectionGroups implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(ProtectionGroups.class);

  /** How long a prefetched ownership stays valid: about the duration of a read. */
  private static final Duration PREFETCH_TTL = Duration.ofMillis(50);

  /** An ownership read that was started while unfencing, because the VMs are started next. */
  private record Prefetch(Instant at, Future<Optional<ObservedOwnership>> result) {}

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final Function<GroupId, Future<Boolean>> guarded;
  private final GroupEffects effects;
  private final PowerEvents events;
  private final OwnershipStore ownerships;
  private final GroupObjects groupObjects;
  private final RecentDecisions decisions;
  private final ReconcileQueue<GroupId> actions;
  private final ReconcileQueue<GroupAt> calls;
  private final GroupStatuses statuses;
  private final ReplicaRepairs repairs;
  private final ReconcileLoop agents;
  private final NewGroupLimiter newGroups;
  private final ReconcileLoop slowGroups;
  private Set<ReportingAgent> reportingAgents = Set.of();

  private final Map<GroupId, Prefetch> prefetched = new HashMap<>();

  /**
   * @param guarded whether the start guard covers a group, which must precede its first active site
   */
  public ProtectionGroups(DeploymentServices services, Function<GroupId, Future<Boolean>> guarded) {
    this.guarded = guarded;
    this.runtime = services.runtime();
    this.views = services.views();
    this.effects =
        new GroupEffects(
            services.ports(),
            services.view(),
            services.ownerships(),
            services.fences(),
            services.groupObjects());
    this.events = new PowerEvents(services.ports(), services.deferred());
    this.ownerships = services.ownerships();
    this.groupObjects = services.groupObjects();
    this.decisions = new RecentDecisions(services.decisions());

    this.actions = runtime.queue(views::urgency, this::reconcile);
    this.calls = runtime.queue(at -> views.urgency(at.group()), this::reconcileSite);
    this.statuses = new GroupStatuses(runtime, views, effects, decisions);
    this.repairs = new ReplicaRepairs(services, statuses::enqueue);
    this.agents = runtime.loop("agents", this::reconcileAgents);
    this.newGroups =
        new NewGroupLimiter(group -> calls.enqueue(new GroupAt(group, Optional.empty())));
    this.slowGroups = runtime.loop("new groups", () -> newGroups.expire(runtime.now()));
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      agents.enqueue();
    }
    for (GroupId group : batch.groups()) {
      actions.enqueue(group);
      enqueueStatus(group);
    }
    for (Change change : batch.changes()) {
      if (change instanceof Change.GroupStatus(var group)) {
        statuses.statusChanged(group);
      } else if (change instanceof Change.Written written) {
        views.with(written).forEach(statuses::enqueueWithAll);
      } else if (change instanceof Change.Resource plan && plan.is(ResourceKind.RECOVERY_PLAN)) {
        statuses.plansChanged();
      } else if (change instanceof Change.Resource(_, var group)) {
        group.ifPresent(this::enqueueStatus);
      }
    }
  }

  @Override
  public void enqueue(GroupId group) {
    actions.enqueue(group);
    statuses.enqueueWithAll(group);
  }

  /** Called when the sync findings of a group have changed. */
  public void compared(GroupId group) {
    newGroups.release(group, runtime.now());
    enqueueStatus(group);
  }

  /** Schedules a status update without reconciling the group. */
  public void enqueueStatus(GroupId group) {
    statuses.enqueue(group);
  }

  /**
   * Updates all statuses when the set of reporting node agents changes, because only their reports
   * count.
   */
  private Optional<Instant> reconcileAgents() {
    Instant now = runtime.now();
    Set<ReportingAgent> agentsNow = views.reportingAgents(now);
    if (!agentsNow.equals(reportingAgents)) {
      reportingAgents = agentsNow;
      views.groups().forEach(statuses::enqueueWithAll);
      views.groups().forEach(repairs::enqueue);
    }
    return Optional.of(views.nextAgentCheck(now));
  }

  /** Enqueues each cluster that has effects. An unreachable site delays only its own calls. */
  private Optional<Instant> reconcile(GroupId group) {
    GroupObservation observed = observe(group);
    if (observed.definition().isEmpty()) {
      newGroups.release(group, observed.now());
    }
    decisions.of(observed).actionsWithUrgentStatuses().stream()
        .map(effect -> new GroupAt(group, effect.site()))
        .distinct()
        .forEach(calls::enqueue);
    repairs.enqueueIfNeeded(observed);
    return PowerConflict.nextDue(observed);
  }

  private GroupObservation observe(GroupId group) {
    return views.observe(group, runtime.instanceId(), runtime.now());
  }

  private Optional<Instant> reconcileSite(GroupAt at) {
    GroupId group = at.group();
    boolean isUnclaimed =
        views
            .ownership(group)
            .filter(o -> o.ownership().owner() instanceof Owner.Unclaimed)
            .isPresent();
    if (at.site().isEmpty() && isUnclaimed && !await(guarded.apply(group))) {
      return Optional.empty();
    }
    GroupObservation observed = observe(group);
    List<GroupEffect> wanted =
        decisions.of(observed).actionsWithUrgentStatuses().stream()
            .filter(effect -> effect.site().equals(at.site()))
            .toList();
    if (wanted.isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
      return Optional.empty();
    }
    if (wanted.stream().anyMatch(ProtectionGroups::assignsFirstSite) && !mayBegin(observed)) {
      return Optional.empty();
    }
    if (wanted.stream().anyMatch(effect -> addsMembers(effect, observed))
        && !await(guarded.apply(group))) {
      return Optional.empty();
    }
    if (wanted.stream().anyMatch(e -> starts(e) || e instanceof GroupEffect.DeleteCopy)
        && !isOwnershipUnchanged(group, observed)) {
      return Optional.empty();
    }
    if (stopsActiveSite(wanted, observed) && !isSpecUnchanged(observed)) {
      return Optional.empty();
    }
    if (wanted.stream().anyMatch(GroupEffect.Unfence.class::isInstance)) {
      prefetched.put(group, new Prefetch(runtime.now(), ownerships.read(group)));
    }
    List<Future<?>> running = new ArrayList<>();
    for (GroupEffect effect : wanted) {
      log(group, effect);
      Future<?> done = effects.execute(group, effect);
      if (effect instanceof PatchVm vm && PowerNotice.isDue(vm)) {
        done.onSuccess(_ -> events.report(group, vm, PowerNotice.of(observed, vm)));
      }
      // Failed status writes are retried by the status loop.
      running.add(effect instanceof WriteStatus ? done.otherwiseEmpty() : done);
    }
    await(Future.join(running));
    return Optional.empty();
  }

  /** Whether a group gets its first active site, which triggers all other work on a new group. */
  private static boolean assignsFirstSite(GroupEffect effect) {
    return effect instanceof GroupEffect.WriteOwnership write
        && write.observed().ownership().owner() instanceof Owner.Unclaimed;
  }

  /**
   * A VM that is fenced at the standby site can fail over, so the start guard has to list it first.
   */
  private static boolean addsMembers(GroupEffect effect, GroupObservation observed) {
    return effect instanceof GroupEffect.Fence fence
        && observed
            .membership()
            .filter(members -> members.ownership().lock().isEmpty() && members.active().known())
            .filter(members -> members.joining().anyMatch(fence.entries()::contains))
            .isPresent();
  }

  private boolean mayBegin(GroupObservation observed) {
    // A paused group syncs nothing, so it needs no permit.
    if (observed.definition().filter(Definition::paused).isPresent()
        || newGroups.tryAcquire(observed.group(), observed.now())) {
      return true;
    }
    slowGroups.enqueue();
    return false;
  }

  /**
   * Whether the ownership is unchanged since the decision. Every start needs this linearizable
   * read, because the view may lag.
   */
  private boolean isOwnershipUnchanged(GroupId group, GroupObservation observed) {
    Optional<Ownership> decidedOn = observed.ownership().map(ObservedOwnership::ownership);
    Prefetch before = prefetched.remove(group);
    Future<Optional<ObservedOwnership>> result =
        before != null && runtime.now().isBefore(before.at().plus(PREFETCH_TTL))
            ? before.result()
            : ownerships.read(group);
    return await(result).map(ObservedOwnership::ownership).equals(decidedOn);
  }

  private static boolean stopsActiveSite(List<GroupEffect> wanted, GroupObservation observed) {
    return observed.ownership().flatMap(o -> o.ownership().lock()).isEmpty()
        && wanted.stream()
            .anyMatch(e ->
                e instanceof PatchVm vm
                    && vm.power() == Power.STOP
                    && vm.site().equals(observed.activeSite()));
  }

  /**
   * An instance that takes over just after a failover can see the new ownership together with the
   * {@code desiredState: stopped} from when the site was on standby.
   */
  private boolean isSpecUnchanged(GroupObservation observed) {
    ClusterId site = observed.activeSite().orElseThrow();
    await(groupObjects.refresh(site, observed.group()));
    GroupObservation current = observe(observed.group());
    return current
        .site(site)
        .flatMap(current::specAt)
        .equals(observed.site(site).flatMap(observed::specAt));
  }

  private static boolean starts(GroupEffect effect) {
    return effect instanceof PatchVm vm && vm.power() == Power.START;
  }

  private void log(GroupId group, GroupEffect effect) {
    String what =
        switch (effect) {
          case PatchVm vm -> vm.power() + " " + vm.name() + " on " + vm.cluster();
          case GroupEffect.SwitchDisks s ->
              "switch the disks of " + s.name() + " on " + s.cluster();
          case GroupEffect.UnpinRevisions u ->
              "unpin " + u.fields() + " of " + u.name() + " on " + u.cluster();
          case GroupEffect.Fence f -> "fence " + f.entries() + " on " + f.cluster();
          case GroupEffect.Unfence f -> "unfence " + f.entries() + " on " + f.cluster();
          case GroupEffect.CreateOwnership _ -> "create ownership";
          case GroupEffect.WriteOwnership w ->
              "ownership " + w.next().owner() + " epoch " + w.next().epoch();
          case GroupEffect.MakeCopy c -> "copy the group to " + c.cluster();
          case GroupEffect.UpdateCopy c -> "update the copy on " + c.cluster();
          case GroupEffect.SetRunning r -> "set desiredState to running on " + r.cluster();
          case GroupEffect.Settle s ->
              "reconcile user edits on "
                  + s.cluster().map(ClusterId::name).orElse(FactKey.QUORUM)
                  + ": "
                  + s.annotations();
          case GroupEffect.RecordOrigin c ->
              (c.origin().isEmpty()
                      ? "promote the copy to original on "
                      : "record the origin of the copy on ")
                  + c.cluster();
          case GroupEffect.RecordLabels c -> "record the labels on the copy on " + c.cluster();
          case GroupEffect.SealCopy c -> "seal the copy on " + c.cluster();
          case GroupEffect.DeleteCopy c -> "delete the copy on " + c.cluster();
          case WriteStatus _ -> "write status";
        };
    LOG.atInfo()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("group", group)
        .addKeyValue("action", what)
        .log("group action");
  }
}
