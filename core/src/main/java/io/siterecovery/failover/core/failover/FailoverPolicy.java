package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.ReadTopicEnds;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.TryFence;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Freshness;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides the next step of one failover. Pure: no clock, no network, no log.
 *
 * <p>Safety: Close comes before the stop, and Grant needs a proof of which every part was observed
 * after Close. Only the GroupOwnership decides which site holds the group, never the state stored
 * here.
 *
 * <p>Progress: a state transition has no effects that change anything. While a failover stays in a
 * state, its effects are repeated, so an effect lost in a crash is carried out later.
 */
public final class FailoverPolicy {

    public static Decision decide(Active state, Observation seen, String deployment) {
        return new FailoverPolicy(state.plan(), StepScope.of(state, seen), deployment)
                .decide(state);
    }

    /** The DRBD commands that the step waits for. */
    static Optional<PendingCommands> pending(
            AwaitingOperator state, Observation seen, String deployment) {
        ProofSteps steps =
                new FailoverPolicy(state.plan(), StepScope.of(state, seen), deployment).proofSteps;
        return seen.ownership().map(current -> steps.pending(state, current.ownership()));
    }

    private final FailoverPlan plan;
    private final Observation seen;
    private final String deployment;
    private final FailureRefusals refusals;
    private final AfterGrant afterGrant;
    private final Rollback rollback;
    private final ProofSteps proofSteps;

    private FailoverPolicy(FailoverPlan plan, Observation seen, String deployment) {
        this.plan = plan;
        this.seen = seen;
        this.deployment = deployment;
        this.refusals = new FailureRefusals(plan, deployment);
        this.afterGrant = new AfterGrant(plan, seen);
        this.rollback = new Rollback(plan, seen, refusals, afterGrant);
        this.proofSteps = new ProofSteps(plan, seen, deployment, refusals, rollback, afterGrant);
    }

    private Decision decide(Active state) {
        if (seen.ownership().isEmpty()) {
            return moveTo(new Failed(refusals.ownershipGone(), false));
        }
        OwnershipSeen current = seen.ownership().get();
        Ownership ownership = current.ownership();
        boolean lockedByUs = ownership.isLockedBy(plan.uid());
        if (!lockedByUs && !mayTakeLock(state, ownership)) {
            return moveTo(new Failed(refusals.lockLost(ownership), false));
        }
        if (seen.frozen().isPresent()) {
            return seen.isPast(state.deadline())
                    ? moveTo(
                            new Failed(
                                    FailureRefusals.frozen(plan.group(), seen.frozen().get()),
                                    false))
                    : stay(state);
        }
        if (lockedByUs && !ownership.actsFor(seen.instanceId())) {
            Active renewed = withRenewedDeadline(state);
            return renewed.equals(state)
                    ? stay(state, new WriteOwnership(current, ownership.takenBy(seen.instanceId())))
                    : moveTo(renewed);
        }
        return switch (state) {
            case Proving s when proofSteps.isGrantedEarly(ownership) ->
                    moveTo(new Granting(plan, s.proofFrom(), Rule.P, s.deadline()));
            case Closing _ when !lockedByUs && seen.cancelled() ->
                    moveTo(new Failed(FailureRefusals.CANCELLED_BEFORE, false));
            case Closing s when !lockedByUs -> close(s, current);
            case Closing _, StoppingVms _, Proving _, AwaitingOperator _ when seen.cancelled() ->
                    rollback.begin(FailureRefusals.CANCELLED);
            case Closing _, StoppingVms _, Proving _, AwaitingOperator _
                    when plan.hasLost(seen.source()) ->
                    rollback.begin(refusals.sourceLost());
            case Closing s -> fence(s, ownership);
            case StoppingVms s -> stop(s);
            case Proving s ->
                    inCurrentTopics(s, s.proofFrom(), () -> proofSteps.prove(s, ownership));
            case AwaitingOperator s ->
                    inCurrentTopics(s, s.proofFrom(), () -> proofSteps.awaitOperator(s, ownership));
            case Granting s -> proofSteps.grant(s, current);
            case RemovingTaints s -> afterGrant.removeTaints(s);
            case StartingVms s when !lockedByUs -> takeLock(s, current);
            case StartingVms s -> afterGrant.start(s);
            case RollingBack s -> rollback.next(s, current);
        };
    }

    /**
     * After Kafka has lost a topic, its offsets begin at 0 again, and no report would ever reach
     * the stored end. Any end that is read after Close serves as well.
     */
    private Decision inCurrentTopics(
            Active state, Map<String, Long> stored, Supplier<Decision> step) {
        if (seen.topicEnds().isEmpty()) {
            boolean behind =
                    seen.replication().reports().stream()
                            .anyMatch(
                                    r ->
                                            r.countsAt(seen.now(), Freshness.PROOF)
                                                    && r.seenThrough()
                                                            < stored.getOrDefault(r.siteId(), 0L));
            return behind && !seen.isPast(state.deadline())
                    ? stay(state, new ReadTopicEnds())
                    : step.get();
        }
        Map<String, Long> ends = seen.topicEnds().get();
        boolean recreated =
                ends.entrySet().stream()
                        .anyMatch(end -> end.getValue() < stored.getOrDefault(end.getKey(), 0L));
        return recreated
                ? moveTo(new Proving(plan, ends, seen.now().plus(plan.limits().data())))
                : step.get();
    }

    /**
     * Whether this state may begin without the lock. A move takes the lock with Close, and a retry
     * when it begins to start VMs. All other states need the lock.
     */
    private boolean mayTakeLock(Active state, Ownership ownership) {
        return switch (state) {
            case Closing _ -> true;
            case StartingVms _ -> plan.isRetry() && !ownership.hasCarriedOut(plan.uid());
            case StoppingVms _,
                    Proving _,
                    AwaitingOperator _,
                    Granting _,
                    RemovingTaints _,
                    RollingBack _ ->
                    false;
        };
    }

    private Decision takeLock(StartingVms s, OwnershipSeen current) {
        Ownership ownership = current.ownership();
        if (seen.cancelled()) {
            return moveTo(new Failed(FailureRefusals.CANCELLED_BEFORE, false));
        }
        if (ownership.lock().isPresent()) {
            return moveTo(new Failed(FailureRefusals.lockHeld(plan.group(), ownership), false));
        }
        if (!ownership.holder().isAt(plan.target())) {
            return moveTo(new Failed(refusals.sourceLostTheGroup(ownership), false));
        }
        if (seen.isPast(s.deadline())) {
            return moveTo(new Failed(refusals.tooLate("lock " + plan.group()), false));
        }
        return ownership.actsFor(seen.instanceId())
                ? stay(
                        s,
                        new WriteOwnership(current, ownership.lockedBy(plan.lock(), plan.record())))
                : stay(s, new WriteOwnership(current, ownership.takenBy(seen.instanceId())));
    }

    /**
     * Extends a deadline that passed while no instance was running, so that the next instance
     * observes the clusters before the step fails.
     */
    private Active withRenewedDeadline(Active state) {
        if (!seen.isPast(state.deadline())) {
            return state;
        }
        Instant data = Limits.earlier(seen.now().plus(plan.limits().data()), plan.deadline());
        return switch (state) {
            case Closing _, StoppingVms _, AwaitingOperator _ -> state;
            case Proving s when seen.isPast(data) -> s;
            case Proving s -> new Proving(plan, s.proofFrom(), data);
            case Granting s when seen.isPast(data) -> s;
            case Granting s -> new Granting(plan, s.proofFrom(), s.by(), s.passedOver(), data);
            case RemovingTaints s -> new RemovingTaints(plan, afterGrant.withNewWindow(s.work()));
            case StartingVms s ->
                    new StartingVms(
                            plan,
                            s.work().map(afterGrant::withNewWindow),
                            s.waiting(),
                            seen.stepEnds(seen.target(), plan.limits()));
            case RollingBack s -> new RollingBack(plan, s.why(), s.waiting(), rollback.deadline());
        };
    }

    private Decision close(Closing s, OwnershipSeen current) {
        Ownership ownership = current.ownership();
        if (ownership.lock().isPresent()) {
            return moveTo(new Failed(FailureRefusals.lockHeld(plan.group(), ownership), false));
        }
        if (ownership.hasCarriedOut(plan.uid())) {
            return moveTo(new Failed(refusals.closedBefore(), false));
        }
        if (!isAtSource(ownership)) {
            return moveTo(new Failed(refusals.sourceLostTheGroup(ownership), false));
        }
        if (seen.isPast(s.deadline())) {
            return moveTo(
                    new Failed(refusals.tooLate("take the group from " + plan.source()), false));
        }
        if (!ownership.actsFor(seen.instanceId())) {
            return stay(s, new WriteOwnership(current, ownership.takenBy(seen.instanceId())));
        }
        Ownership closed =
                plan.isRecall()
                        ? ownership.recall(plan.lock(), plan.record(), plan.recalled())
                        : ownership.close(
                                plan.source(),
                                plan.target(),
                                plan.lock(),
                                plan.record(),
                                seen.source().meant());
        return stay(s, new WriteOwnership(current, closed));
    }

    /**
     * Whether the group is still where this failover takes it from. An emergency may also begin
     * with a group that an earlier operation left between the sites.
     */
    private boolean isAtSource(Ownership ownership) {
        return switch (ownership.holder()) {
            case Holder.At(var at) -> at.equals(plan.isRecall() ? plan.target() : plan.source());
            case Holder.Moving(var from, _) ->
                    plan.isEmergency() && !plan.isRecall() && from.equals(plan.source());
            case Holder.Unclaimed _ -> false;
        };
    }

    private Decision fence(Closing s, Ownership ownership) {
        if (!(ownership.holder() instanceof Holder.Moving || plan.isRecall())) {
            return moveTo(new Failed(refusals.sourceLostTheGroup(ownership), false));
        }
        if (seen.isPast(s.deadline())) {
            return rollback.begin(
                    Refusal.of(
                            "SourceNotFenced",
                            "%s did not accept the fence and the claims of %s within %d s",
                            plan.source(),
                            plan.group(),
                            plan.limits().failover().toSeconds()));
        }
        if (plan.isEmergency() && !seen.source().reachable()) {
            // The control plane cannot fence or stop VMs at a silent site: DRBD or a user has to
            // prove that they do not write.
            return seen.topicEnds().isEmpty()
                    ? stay(s, new ReadTopicEnds())
                    : proofSteps.begin(seen.topicEnds().get());
        }
        if (!seen.source().heldUnder(ownership.claim(deployment, plan.group()))) {
            return stay(s);
        }
        return seen.fence() == Fence.UNTRIED
                ? stay(s, new TryFence(plan.source()))
                : new Decision(
                        new StoppingVms(plan, stopDeadline(s.deadline())),
                        List.of(new ReadTopicEnds()));
    }

    /**
     * If VMs that do not stop may be left behind, the stop ends early enough to prove the others.
     */
    private Instant stopDeadline(Instant deadline) {
        Instant early = deadline.minus(plan.limits().data());
        return plan.mayPart() && seen.now().isBefore(early) ? early : deadline;
    }

    private Decision stop(StoppingVms s) {
        boolean down =
                seen.source().allStopped() || (plan.isEmergency() && !seen.source().reachable());
        if (down && seen.topicEnds().isPresent()) {
            return proofSteps.begin(seen.topicEnds().get());
        }
        if (seen.isPast(s.deadline()) && down) {
            return rollback.begin(
                    refusals.notProven(List.of("Kafka does not say where the agents' topics end")));
        }
        if (seen.isPast(s.deadline()) && plan.mayPart() && seen.source().anyIs(Power.DOWN)) {
            return moveTo(new StoppingVms(plan.leavingAlso(notStopped()), plan.deadline()));
        }
        if (seen.isPast(s.deadline())) {
            return rollback.begin(
                    Refusal.of(
                            "SourceDidNotStop",
                            "not all VMs stopped on %s: %s%s",
                            plan.source(),
                            seen.source().stillUp(plan.group()),
                            PendingCommands.frozenSource(plan, seen)));
        }
        List<Effect> effects = new ArrayList<>();
        if (seen.topicEnds().isEmpty()) {
            effects.add(new ReadTopicEnds());
        }
        // VMs are stopped first. The group's desiredState follows, for users and tools that read
        // it.
        boolean writesDesiredState = !seen.desiredStateShown() && !plan.isRecall();
        if (!down && writesDesiredState && !seen.source().allAre(Power.UP)) {
            effects.add(new SetDesiredState(plan.source(), false));
        }
        return new Decision(s, effects);
    }

    private List<LeftBehind> notStopped() {
        return seen.source().vms().stream()
                .filter(vm -> vm.power() != Power.DOWN)
                .map(
                        vm ->
                                new LeftBehind(
                                        vm.name(),
                                        ("it did not stop on %s: see kubectl describe vmi %s -n %s there;"
                                                        + " when it is gone, order again to %s")
                                                .formatted(
                                                        plan.source(),
                                                        vm.name(),
                                                        plan.group().namespace(),
                                                        plan.target())))
                .toList();
    }

    private static Decision moveTo(FailoverState next) {
        return Decision.of(next);
    }

    private static Decision stay(FailoverState same, Effect... effects) {
        return Decision.of(same, effects);
    }
}
