package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.Departure;
import io.siterecovery.failover.core.group.Departure.Answer;
import io.siterecovery.failover.core.group.Departure.Step;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.PowerNotice;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases VMs that were taken out of a group, and groups without a definition. */
public final class Departures implements Capability {

    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
    private static final Duration BETWEEN_STEPS = Duration.ofMillis(300);

    private final TenantRuntime runtime;
    private final GroupViews views;
    private final DepartureEffects effects;
    private final PowerEvents events;
    private final OwnershipStore ownerships;
    private final ReconcileQueue<GroupId> queue;
    private final Map<GroupId, Instant> goneSince = new HashMap<>();

    /**
     * Groups that are not finished, with the VMs that they still have to release. Facts about these
     * VMs no longer concern the group.
     */
    private final Map<GroupId, Set<String>> unfinished = new HashMap<>();

    public Departures(DeploymentServices services) {
        this.runtime = services.runtime();
        this.views = services.views();
        this.effects =
                new DepartureEffects(
                        services.ports(),
                        services.view(),
                        services.ownerships(),
                        services.fences());
        this.events = new PowerEvents(services.ports(), services.afterwards());
        this.ownerships = services.ownerships();
        this.queue = runtime.queue(_ -> Urgency.TELLS, this::look);
    }

    @Override
    public void changed(ChangeBatch batch) {
        batch.groups().stream().filter(unfinished::containsKey).forEach(queue::wake);
        batch.redefined().forEach(queue::wake);
        for (Change change : batch.changes()) {
            if (change instanceof Change.Machines(var namespace, var vms)) {
                releasing(namespace, vms).forEach(queue::wake);
            } else if (change instanceof Change.Running(var namespace, var vms)) {
                releasing(namespace, vms).forEach(queue::wake);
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
    public void lookAt(GroupId group) {
        queue.wake(group);
    }

    @Override
    public void close() {
        queue.close();
    }

    private Optional<Instant> look(GroupId group) {
        if (views.isInOperation(group)) {
            return Optional.empty();
        }
        GroupObservation seen = views.observe(group, runtime.instanceId(), runtime.now());
        if (seen.definition().isPresent() || !seen.hubComplete()) {
            goneSince.remove(group);
        } else {
            goneSince.putIfAbsent(group, seen.now());
        }
        if (views.leaving(group)) {
            // A deployment is removed by an explicit order, so there is no waiting time.
            goneSince.put(group, Instant.EPOCH);
        }
        if (seen.ownership().isEmpty()) {
            goneSince.remove(group);
            unfinished.remove(group);
            return Optional.empty();
        }
        Optional<Instant> since = Optional.ofNullable(goneSince.get(group));
        Departure.Seen departing = views.departing(seen, since);
        if (departing.leavers().isEmpty()
                && departing.fencedAndGone().isEmpty()
                && since.isEmpty()) {
            unfinished.remove(group);
        } else {
            Set<String> vms = new HashSet<>(departing.fencedAndGone());
            departing.leavers().forEach(leaver -> vms.add(leaver.name()));
            unfinished.put(group, vms);
        }
        Answer answer = Departure.decide(departing);
        if (answer.steps().isEmpty() || !runtime.mayActFor(group, seen.ownership())) {
            return answer.lookAgain();
        }
        Set<Used> inUse = await(effects.inUse(group, answer.steps()));
        if (!stillHolds(group, seen)) {
            return Optional.empty();
        }
        List<Future<?>> running = new ArrayList<>();
        for (Step step : answer.steps()) {
            LOG.atInfo()
                    .addKeyValue("tenant", runtime.tenant())
                    .addKeyValue("group", group)
                    .addKeyValue("step", said(step))
                    .log("VMs leave their group");
            running.add(effects.carryOut(group, step, inUse).onSuccess(_ -> tellStops(seen, step)));
        }
        await(Future.join(running));
        // Not every step is followed by a fact about the group or these VMs.
        return Optional.of(runtime.now().plus(BETWEEN_STEPS));
    }

    private void tellStops(GroupObservation seen, Step step) {
        if (step instanceof Step.Hold hold) {
            for (GroupEffect effect : hold.effects()) {
                if (effect instanceof GroupEffect.PatchVm vm) {
                    events.tell(seen.group(), vm, PowerNotice.of(seen, vm));
                }
            }
        }
    }

    private boolean stillHolds(GroupId group, GroupObservation seen) {
        Optional<Ownership> now = await(ownerships.read(group)).map(OwnershipSeen::ownership);
        return now.equals(seen.ownership().map(OwnershipSeen::ownership));
    }

    private static String said(Step step) {
        return switch (step) {
            case Step.Hold h -> "fence and halt on " + h.at();
            case Step.Delete d -> "delete the copies for " + d.vm().name() + " on " + d.at();
            case Step.Unclaim u -> "take the claim off " + u.vm() + " on " + u.at();
            case Step.Unfence u -> "unfence " + u.vms() + " on " + u.at();
            case Step.UnfenceLast u -> "unfence " + u.vms() + " on " + u.at();
            case Step.ForgetLeftBehind f -> "forget that these were left behind: " + f.vms();
            case Step.RetireOwnership _ -> "keep only the history of the ownership";
            case Step.ForgetOwnership _ -> "forget the ownership";
        };
    }
}
