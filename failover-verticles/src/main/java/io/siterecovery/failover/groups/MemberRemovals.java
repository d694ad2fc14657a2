package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Decision;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.PowerNotice;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.groups.MemberRemovalEffects.Writes;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases VMs that were removed from a group, and groups whose ProtectionGroup was deleted. */
public final class MemberRemovals implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(MemberRemovals.class);
  private static final Duration BETWEEN_STEPS = Duration.ofMillis(300);

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final MemberRemovalEffects effects;
  private final PowerEvents events;
  private final OwnershipStore ownerships;
  private final GroupObjects groupObjects;
  private final Predicate<GroupId> isSyncing;
  private final ReconcileQueue<GroupId> queue;
  private final Map<GroupId, Instant> goneSince = new HashMap<>();
  private final Map<GroupId, Instant> lastRemoval = new HashMap<>();

  /**
   * Groups with a removal in progress, and the VMs still to release. Tracked here because changes
   * to these VMs no longer map to the group.
   */
  private final Map<GroupId, Set<String>> unfinished = new HashMap<>();

  public MemberRemovals(DeploymentServices services, Predicate<GroupId> isSyncing) {
    this.isSyncing = isSyncing;
    this.runtime = services.runtime();
    this.views = services.views();
    this.effects =
        new MemberRemovalEffects(
            services.ports(), services.view(), services.ownerships(), services.fences());
    this.events = new PowerEvents(services.ports(), services.deferred());
    this.ownerships = services.ownerships();
    this.groupObjects = new GroupObjects(services.ports(), services.view());
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().stream().filter(unfinished::containsKey).forEach(queue::enqueue);
    batch.redefined().forEach(queue::enqueue);
    for (Change change : batch.changes()) {
      if (change instanceof Change.Machines(var namespace, var vms)) {
        releasing(namespace, vms).forEach(queue::enqueue);
      } else if (change instanceof Change.Running(var namespace, var vms)) {
        releasing(namespace, vms).forEach(queue::enqueue);
      }
    }
  }

  private List<GroupId> releasing(String namespace, Set<String> vms) {
    return unfinished.entrySet().stream()
        .filter(group -> group.getKey().namespace().equals(namespace))
        .filter(group -> !Collections.disjoint(group.getValue(), vms))
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public void enqueue(GroupId group) {
    queue.enqueue(group);
  }

  private Optional<Instant> reconcile(GroupId group) {
    if (views.isInOperation(group)) {
      return Optional.empty();
    }
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    if (observed.definition().isPresent() || !observed.quorumClusterListed()) {
      goneSince.remove(group);
    } else {
      goneSince.putIfAbsent(group, observed.now());
    }
    if (views.leaving(group)) {
      // Removing a deployment is an explicit request, so there is no grace period.
      goneSince.put(group, Instant.EPOCH);
    }
    if (observed.ownership().isEmpty()) {
      goneSince.remove(group);
      unfinished.remove(group);
      lastRemoval.remove(group);
      return Optional.empty();
    }
    Optional<Instant> since = Optional.ofNullable(goneSince.get(group));
    MemberRemoval.Observed departing = views.memberRemoval(observed, since);
    if (departing.removedVms().isEmpty()
        && departing.fencedAndGone().isEmpty()
        && since.isEmpty()) {
      unfinished.remove(group);
      lastRemoval.remove(group);
    } else {
      Set<String> vms = new HashSet<>(departing.fencedAndGone());
      departing.removedVms().forEach(leaver -> vms.add(leaver.name()));
      if (!unfinished.getOrDefault(group, Set.of()).containsAll(vms)) {
        lastRemoval.put(group, observed.now());
      }
      unfinished.put(group, vms);
    }
    Decision decision = MemberRemoval.decide(departing);
    Instant removedAt = lastRemoval.get(group);
    if (removedAt != null && observed.definition().isPresent()) {
      // A selector may be about to add the VM again.
      boolean selects = observed.definition().get().spec().selector() != null;
      if (selects || decision.steps().stream().anyMatch(Step.Delete.class::isInstance)) {
        decision =
            decision.afterGracePeriod(
                removedAt.plus(
                    selects
                        ? MemberRemoval.DELETION_GRACE_PERIOD
                        : MemberRemoval.REMOVAL_GRACE_PERIOD),
                observed.now());
      }
    }
    if (decision.steps().isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
      return decision.requeueAt();
    }
    // A sync that began before the removal can still create a copy, which must find its fence.
    if (isSyncing.test(group)
        && decision.steps().stream().anyMatch(Step.UnfenceLast.class::isInstance)) {
      return Optional.of(runtime.now().plus(BETWEEN_STEPS));
    }
    Set<Used> inUse = await(effects.inUse(group, decision.steps()));
    Map<Step, Future<Writes>> prepared = new LinkedHashMap<>();
    decision.steps().forEach(step -> prepared.put(step, effects.prepare(group, step, inUse)));
    // A step that could not be prepared fails below, and does not hold up the others.
    await(Future.join(List.copyOf(prepared.values())).otherwiseEmpty());
    if (!isOwnershipUnchanged(group, observed)) {
      return Optional.empty();
    }
    if (decision.steps().stream().anyMatch(Step.Delete.class::isInstance)
        && !areMembersUnchanged(group, observed)) {
      return Optional.of(runtime.now().plus(BETWEEN_STEPS));
    }
    List<Future<?>> running = new ArrayList<>();
    for (Map.Entry<Step, Future<Writes>> entry : prepared.entrySet()) {
      Step step = entry.getKey();
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("group", group)
          .addKeyValue("step", describe(step))
          .log("releasing VMs from group");
      running.add(
          entry.getValue().compose(Writes::send).onSuccess(_ -> reportStops(observed, step)));
    }
    await(Future.join(running));
    // Not every step is followed by a fact about the group or these VMs.
    return Optional.of(runtime.now().plus(BETWEEN_STEPS));
  }

  private void reportStops(GroupObservation observed, Step step) {
    if (step instanceof Step.Hold hold) {
      for (GroupEffect effect : hold.effects()) {
        if (effect instanceof GroupEffect.PatchVm vm) {
          events.report(observed.group(), vm, PowerNotice.of(observed, vm));
        }
      }
    }
  }

  private boolean isOwnershipUnchanged(GroupId group, GroupObservation observed) {
    Optional<Ownership> now = await(ownerships.read(group)).map(ObservedOwnership::ownership);
    return now.equals(observed.ownership().map(ObservedOwnership::ownership));
  }

  /**
   * Asks the sites themselves. The grace period also passes while the view lags or this instance is
   * paused, and a VM may have been added again in that time. {@link RemovedCopies} covers the time
   * after this check.
   */
  private boolean areMembersUnchanged(GroupId group, GroupObservation observed) {
    await(
        Future.all(
            observed.sites().stream()
                .map(site -> groupObjects.refresh(site.cluster(), group))
                .toList()));
    return views
        .observe(group, runtime.instanceId(), runtime.now())
        .desiredMembers()
        .equals(observed.desiredMembers());
  }

  private static String describe(Step step) {
    return switch (step) {
      case Step.Hold h -> "fence and halt on " + h.at();
      case Step.Delete d -> "delete the synced resources of " + d.vm().name() + " on " + d.at();
      case Step.RemoveToken t -> "remove the fencing token from " + t.vm() + " on " + t.at();
      case Step.Unfence u -> "unfence " + u.entries() + " on " + u.at();
      case Step.UnfenceLast u -> "unfence " + u.vms() + " on " + u.at();
      case Step.Forget f -> "remove " + f.vms() + " from the GroupOwnership";
      case Step.RetireOwnership _ -> "retire the GroupOwnership, keeping its history";
      case Step.ForgetOwnership _ -> "delete the GroupOwnership";
    };
  }
}
