package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.RemoveTaints;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintRemovalPlan;
import io.siterecovery.failover.core.taint.TaintSafety;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps after Grant: DRBD's taints are removed from the target's nodes, and the VMs
 * start in their boot order. Grant cannot be undone, so these steps wait for obstacles.
 */
final class AfterGrant {

    private final FailoverPlan plan;
    private final Observation seen;

    AfterGrant(FailoverPlan plan, Observation seen) {
        this.plan = plan;
        this.seen = seen;
    }

    /**
     * If removing a taint would affect other groups, this step waits for them and does not refuse:
     * Grant cannot be undone. When the window has ended, the VMs are started anyway, and KubeVirt
     * keeps them pending until a node takes them.
     */
    Decision removeTaints(RemovingTaints s) {
        if (seen.taints().isEmpty() || seen.isPast(s.deadline())) {
            return Decision.of(starting(Optional.of(s.work())));
        }
        TaintRemovalPlan next = next(s.work());
        return next.equals(s.work())
                ? new Decision(s, removal(s.work()))
                : Decision.of(new RemovingTaints(plan, next));
    }

    RemovingTaints removing() {
        return new RemovingTaints(plan, next(TaintRemovalPlan.until(windowEnd())));
    }

    StartingVms starting(Optional<TaintRemovalPlan> work) {
        return new StartingVms(plan, work, seen.stepEnds(seen.target(), plan.limits()));
    }

    /** The same work with a new window, for an instance that has taken over. */
    TaintRemovalPlan withNewWindow(TaintRemovalPlan work) {
        return new TaintRemovalPlan(windowEnd(), work.removed(), work.despite(), work.waitsFor());
    }

    private Instant windowEnd() {
        return seen.now().plus(plan.limits().taints());
    }

    private TaintRemovalPlan next(TaintRemovalPlan work) {
        return TaintSafety.next(
                work,
                seen.taints(),
                seen.replication(),
                plan.target(),
                plan.group().namespace(),
                plan.forced(),
                seen.now());
    }

    private List<Effect> removal(TaintRemovalPlan work) {
        List<NodeTaint> ready =
                TaintSafety.ready(seen.taints(), seen.replication(), plan.target(), seen.now())
                        .stream()
                        .filter(work::covers)
                        .toList();
        return ready.isEmpty() || !TaintSafety.asks(seen.taints(), work, seen.now())
                ? List.of()
                : List.of(new RemoveTaints(plan.target(), ready, work));
    }

    Decision start(StartingVms s) {
        if (seen.target().allRunning()) {
            return Decision.of(completed());
        }
        if (seen.target().reachable() && seen.target().vms().isEmpty() && !unproven().isEmpty()) {
            return Decision.of(
                    new Failed(
                            Refusal.of(
                                    "TargetDidNotStart",
                                    "%s holds the group, but no VM was started there: %s",
                                    plan.target(),
                                    LeftBehind.shown(unproven())),
                            false));
        }
        if (seen.target().movesOn(s.waiting())) {
            return Decision.of(
                    new StartingVms(
                            plan,
                            s.work(),
                            Optional.of(seen.target().waiting()),
                            seen.stepEnds(seen.target(), plan.limits())));
        }
        if (seen.isPast(s.deadline()) || seen.target().lost()) {
            return Decision.of(
                    new Failed(
                            Refusal.of(
                                    "TargetDidNotStart",
                                    "%s holds the group, but not all VMs run there: %s%s%s; a new"
                                            + " Failover to %s tries again",
                                    plan.target(),
                                    seen.target().notUp(plan.group()),
                                    remainingTaints(s),
                                    NextStep.onAnotherHost(plan, seen)
                                            + NextStep.closedNode(seen.target()),
                                    plan.target()),
                            false));
        }
        List<Effect> effects = new ArrayList<>(PendingCommands.toStart(s, seen).effects());
        if (!seen.taints().isEmpty()) {
            if (s.work().isEmpty()) {
                return Decision.of(removing());
            }
            TaintRemovalPlan work = s.work().get();
            if (!seen.isPast(work.until())) {
                TaintRemovalPlan next = next(work);
                if (!next.equals(work)) {
                    return Decision.of(
                            new StartingVms(plan, Optional.of(next), s.waiting(), s.deadline()));
                }
                effects.addAll(removal(work));
            }
        }
        if (!seen.desiredStateShown() && !seen.target().allAre(Power.DOWN)) {
            effects.add(new SetDesiredState(plan.target(), true));
        }
        return new Decision(s, effects);
    }

    /**
     * A retry checks no disks: the group does not change its site, so its VMs use the disks that
     * they have there.
     */
    private FailoverState completed() {
        List<ProofGap> strange =
                plan.isRetry() ? List.of() : MismatchedVolumes.of(seen.replication());
        return strange.isEmpty()
                ? new Completed(plan.leavingAlso(unproven()))
                : new Failed(
                        Refusal.of(
                                "OtherDisk",
                                "VMs run on %s from another disk than the one that was proven: %s;"
                                        + " stop them there before they write more, and look at which"
                                        + " volume is theirs",
                                plan.target(),
                                String.join("; ", strange.stream().map(ProofGap::what).toList())),
                        false);
    }

    private List<LeftBehind> unproven() {
        String why =
                ("it joined the group or lost its annotations during the failover, so nothing"
                                + " proves that it is off at the other site; order again to %s")
                        .formatted(plan.target());
        return seen.target().unproven().stream().map(vm -> new LeftBehind(vm, why)).toList();
    }

    /**
     * Names the taints that may have kept VMs from starting. DRBD's agent sets a taint again while
     * its cause lasts.
     */
    private String remainingTaints(StartingVms s) {
        if (seen.taints().isEmpty()) {
            return "";
        }
        String waits = s.work().map(TaintRemovalPlan::waitsFor).orElse("");
        return ", kept from their nodes by "
                + seen.taints().described()
                + (waits.isEmpty() ? "" : " (" + waits + ")");
    }
}
