package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import io.siterecovery.failover.core.group.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.PowerNotice;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.SiteLiveness.Speaker;
import io.siterecovery.failover.view.facts.Change;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, stops and fences the VMs of each group by its ownership and desired state, and updates
 * its status. No other class patches VMs.
 */
public final class ProtectionGroups implements Capability {

    private static final Logger LOG = LoggerFactory.getLogger(ProtectionGroups.class);

    /** How long an ownership that was read counts as current. A read may take as long. */
    private static final Duration COUNTS_FOR = Duration.ofMillis(50);

    /**
     * A read of the ownership that began while the fence was opened, because the VMs are started
     * next.
     */
    private record Asked(Instant at, Future<Optional<OwnershipSeen>> answer) {}

    private final TenantRuntime runtime;
    private final GroupViews views;
    private final GroupEffects effects;
    private final PowerEvents events;
    private final OwnershipStore ownerships;
    private final RecentDecisions decisions;
    private final ReconcileQueue<GroupId> actions;
    private final ReconcileQueue<GroupAt> calls;
    private final GroupStatuses statuses;
    private final ReturnedNodes returned;
    private final ReplicaRepairs repairs;
    private final ReconcileLoop agents;
    private final NewGroupLimiter newGroups;
    private final ReconcileLoop slowGroups;
    private final BooleanSupplier isAdmitted;
    private final BooleanSupplier statusesWait;
    private Set<Speaker> speaking = Set.of();

    private final Map<GroupId, Asked> asked = new HashMap<>();

    /**
     * @param statusesWait whether only changes of a group renew its status now; all groups are
     *     looked at afterwards
     */
    public ProtectionGroups(DeploymentServices services, BooleanSupplier statusesWait) {
        this.statusesWait = statusesWait;
        this.runtime = services.runtime();
        this.views = services.views();
        this.effects =
                new GroupEffects(
                        services.ports(),
                        services.view(),
                        services.ownerships(),
                        services.fences(),
                        services.groupObjects());
        this.events = new PowerEvents(services.ports(), services.afterwards());
        this.ownerships = services.ownerships();
        this.decisions = new RecentDecisions(services.decisions());
        this.isAdmitted = services.isAdmitted();
        this.actions = runtime.queue(views::urgency, this::act);
        this.calls = runtime.queue(at -> views.urgency(at.group()), this::call);
        this.statuses = new GroupStatuses(runtime, views, effects, decisions);
        this.returned = new ReturnedNodes(services);
        this.repairs = new ReplicaRepairs(services, statuses::renew);
        this.agents = runtime.loop("agents", this::listen);
        this.newGroups =
                new NewGroupLimiter(group -> calls.wake(new GroupAt(group, Optional.empty())));
        this.slowGroups = runtime.loop("new groups", () -> newGroups.expire(runtime.now()));
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()) {
            agents.wake();
        }
        for (GroupId group : batch.groups()) {
            actions.wake(group);
            tell(group);
        }
        for (Change change : batch.changes()) {
            if (change instanceof Change.Told(var group)) {
                statuses.statusChanged(group);
            } else if (change instanceof Change.Test(_, var group)) {
                group.ifPresent(this::tell);
            }
        }
    }

    @Override
    public void lookAt(GroupId group) {
        actions.wake(group);
        returned.lookAt(group);
        if (!statusesWait.getAsBoolean()) {
            statuses.renewWithAll(group);
        }
    }

    /** The definitions of a group were compared or copied, with another result than before. */
    public void compared(GroupId group) {
        newGroups.leave(group, runtime.now());
        if (!statusesWait.getAsBoolean()) {
            tell(group);
        }
    }

    /** The status of a group may be outdated. Nothing else has to be done for it. */
    public void tell(GroupId group) {
        statuses.renew(group);
    }

    public boolean isAnyStatusDue() {
        return statuses.isAnyDue();
    }

    @Override
    public void rest() {
        decisions.forget(runtime.now());
    }

    @Override
    public void close() {
        actions.close();
        calls.close();
        statuses.close();
        returned.close();
        repairs.close();
        agents.close();
        slowGroups.close();
    }

    /**
     * Renews all statuses when other node agents are heard than before, because only their reports
     * count.
     */
    private Optional<Instant> listen() {
        Instant now = runtime.now();
        Set<Speaker> heard = views.speaking(now);
        if (!heard.equals(speaking) && !statusesWait.getAsBoolean() && isAdmitted.getAsBoolean()) {
            speaking = heard;
            views.groups().forEach(statuses::renewWithAll);
            views.groups().forEach(repairs::enqueue);
        }
        return Optional.of(views.listenAgain(now));
    }

    /** Wakes a loop for each cluster with effects. A silent site delays only its own calls. */
    private Optional<Instant> act(GroupId group) {
        GroupObservation seen = observe(group);
        if (seen.definition().isEmpty()) {
            newGroups.leave(group, seen.now());
        }
        decisions.of(seen).together().stream()
                .map(effect -> new GroupAt(group, effect.site()))
                .distinct()
                .forEach(calls::wake);
        repairs.enqueueIfNeeded(seen);
        return Optional.empty();
    }

    private GroupObservation observe(GroupId group) {
        return views.observe(group, runtime.instanceId(), runtime.now());
    }

    private Optional<Instant> call(GroupAt at) {
        GroupId group = at.group();
        GroupObservation seen = observe(group);
        List<GroupEffect> wanted =
                decisions.of(seen).together().stream()
                        .filter(effect -> effect.site().equals(at.site()))
                        .toList();
        if (wanted.isEmpty() || !runtime.mayActFor(group, seen.ownership())) {
            return Optional.empty();
        }
        if (wanted.stream().anyMatch(ProtectionGroups::takesOn) && !mayBegin(seen)) {
            return Optional.empty();
        }
        if (wanted.stream().anyMatch(e -> starts(e) || e instanceof GroupEffect.DeleteCopy)
                && !stillHolds(group, seen)) {
            return Optional.empty();
        }
        if (wanted.stream().anyMatch(GroupEffect.Unfence.class::isInstance)) {
            asked.put(group, new Asked(runtime.now(), ownerships.read(group)));
        }
        List<Future<?>> running = new ArrayList<>();
        for (GroupEffect effect : wanted) {
            say(group, effect);
            Future<?> done = effects.carryOut(group, effect);
            if (effect instanceof PatchVm vm && PowerNotice.isDue(vm)) {
                done.onSuccess(_ -> events.tell(group, vm, PowerNotice.of(seen, vm)));
            }
            // The loop for statuses repeats failed status writes.
            running.add(effect instanceof WriteStatus ? done.otherwiseEmpty() : done);
        }
        await(Future.join(running));
        return Optional.empty();
    }

    /** Whether a group gets its first holder. All other work on a new group follows from that. */
    private static boolean takesOn(GroupEffect effect) {
        return effect instanceof GroupEffect.WriteOwnership write
                && write.seen().ownership().holder() instanceof Holder.Unclaimed;
    }

    private boolean mayBegin(GroupObservation seen) {
        // Nothing is copied while a group is paused.
        if (seen.definition().filter(Definition::paused).isPresent()
                || newGroups.enter(seen.group(), seen.now())) {
            return true;
        }
        slowGroups.wake();
        return false;
    }

    /**
     * Whether the ownership is still the one of the decision. Every start needs this linearizable
     * read, because the view may be behind.
     */
    private boolean stillHolds(GroupId group, GroupObservation seen) {
        Optional<Ownership> decidedOn = seen.ownership().map(OwnershipSeen::ownership);
        Asked before = asked.remove(group);
        Future<Optional<OwnershipSeen>> answer =
                before != null && runtime.now().isBefore(before.at().plus(COUNTS_FOR))
                        ? before.answer()
                        : ownerships.read(group);
        return await(answer).map(OwnershipSeen::ownership).equals(decidedOn);
    }

    private static boolean starts(GroupEffect effect) {
        return effect instanceof PatchVm vm && vm.power() == Power.START;
    }

    private void say(GroupId group, GroupEffect effect) {
        String what =
                switch (effect) {
                    case PatchVm vm -> vm.power() + " " + vm.name() + " on " + vm.cluster();
                    case GroupEffect.UnpinRevisions u ->
                            "unpin " + u.fields() + " of " + u.name() + " on " + u.cluster();
                    case GroupEffect.Fence f -> "fence " + f.vms() + " on " + f.cluster();
                    case GroupEffect.Unfence f -> "unfence " + f.vms() + " on " + f.cluster();
                    case GroupEffect.CreateOwnership _ -> "create ownership";
                    case GroupEffect.WriteOwnership w ->
                            "ownership " + w.next().holder() + " epoch " + w.next().epoch();
                    case GroupEffect.MakeCopy c -> "copy the group to " + c.cluster();
                    case GroupEffect.UpdateCopy c -> "update the copy on " + c.cluster();
                    case GroupEffect.Settle s ->
                            "settle on "
                                    + s.cluster().map(ClusterId::name).orElse(FactKey.QUORUM)
                                    + " what people changed: "
                                    + s.notes();
                    case GroupEffect.RecordOrigin c ->
                            (c.origin().isEmpty()
                                            ? "make the copy the original on "
                                            : "record the origin of the copy on ")
                                    + c.cluster();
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
