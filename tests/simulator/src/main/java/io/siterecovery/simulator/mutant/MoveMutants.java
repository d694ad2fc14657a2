package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredDecisions.decision;
import static io.siterecovery.simulator.mutant.AlteredObservations.claim;
import static io.siterecovery.simulator.mutant.AlteredObservations.held;
import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Bugs in the order of the steps, in Close and Grant, and in the lock. */
final class MoveMutants {

    static List<Mutant> all() {
        return List.of(
                Mutant.stepping(
                        "no-close",
                        "Close is left out: the group is only stopped at the source",
                        MoveMutants::withoutClose),
                Mutant.stepping(
                        "close-after-stop",
                        "the source's VMs are stopped first, then the group is closed",
                        MoveMutants::closeAfterStop),
                Mutant.deciding(
                        "fence-after-stop",
                        "the source is fenced once its VMs have stopped, and no step waits for it",
                        MoveMutants::fenceAfterStop),
                Mutant.stepping(
                        "undo-after-grant",
                        "a failover that does not start in 10 s is given back after Grant",
                        MoveMutants::undoAfterGrant),
                Mutant.stepping(
                        "release-before-stored",
                        "the lock is released before the result is stored",
                        MoveMutants::releaseFirst),
                Mutant.stepping(
                        "completed-at-grant",
                        "the failover is Completed when its VMs were told to start, not when they"
                                + " run",
                        MoveMutants::completedAtGrant),
                Mutant.deciding(
                        "lock-ignored",
                        "a second Failover does not look at the lock",
                        s -> ignoring(s, MoveMutants::withoutOtherLock)),
                Mutant.deciding(
                        "history-ignored",
                        "a name may be carried out twice",
                        s -> ignoring(s, MoveMutants::withoutOtherMoves)),
                Mutant.deciding(
                        "dry-run-for-real",
                        "a dry run is carried out",
                        s -> AlteredDecisions.ordering(s, MoveMutants::forReal)),
                Mutant.deciding(
                        "effects-only-on-transition",
                        "a step asks for its effects once, when it is entered",
                        OnlyOnce::new),
                Mutant.deciding(
                        "failed-without-undo",
                        "a failover that fails before Grant does not give the group back",
                        FailedWithoutUndo::new));
    }

    /** Shows the fence as in place and all VMs as held, as soon as there is an ownership. */
    private static Observation heldAtOnce(Observation o) {
        return o.ownership()
                .map(current -> claim(o, current.ownership()).orElse(new Claim("", "", 0, 0)))
                .map(claim -> with(held(o, claim), Observation::fence, Fence.HOLDS))
                .orElse(o);
    }

    private static FailoverOrder forReal(FailoverOrder order) {
        return with(order, FailoverOrder::spec, with(order.spec(), FailoverSpec::dryRun, false));
    }

    private static boolean locked(Active state, Observation seen) {
        return seen.ownership()
                .filter(o -> o.ownership().isLockedBy(state.plan().uid()))
                .isPresent();
    }

    private static Observation owned(Observation seen, UnaryOperator<Ownership> alter) {
        return with(
                seen,
                Observation::ownership,
                seen.ownership()
                        .map(o -> with(o, OwnershipSeen::ownership, alter.apply(o.ownership()))));
    }

    /** The ownership is shown as closed, but never written as closed. */
    private static Decision withoutClose(Step sound, Active state, Observation seen) {
        boolean beforeGrant =
                state instanceof Closing
                        || state instanceof StoppingVms
                        || state instanceof Proving
                        || state instanceof Granting;
        Holder moving = new Holder.Moving(state.plan().source(), state.plan().target());
        Observation shown =
                beforeGrant && locked(state, seen)
                        ? heldAtOnce(owned(seen, is -> with(is, Ownership::holder, moving)))
                        : seen;
        Decision decision = sound.decide(state, shown);
        return new Decision(
                decision.next(),
                decision.effects().stream().map(e -> lockOnly(e, state, seen)).toList());
    }

    private static Effect lockOnly(Effect effect, Active state, Observation seen) {
        if (effect instanceof WriteOwnership(var at, var next)
                && next.holder() instanceof Holder.Moving
                && seen.ownership().isPresent()) {
            Ownership is = seen.ownership().get().ownership();
            return new WriteOwnership(
                    at,
                    new Ownership(
                            is.holder(),
                            is.epoch(),
                            Optional.of(state.plan().lock()),
                            next.instance(),
                            next.history()));
        }
        return effect;
    }

    private static Decisions fenceAfterStop(Decisions sound) {
        return AlteredDecisions.seeing(
                AlteredDecisions.doing(
                        sound,
                        (seen, actions) ->
                                actions.stream().filter(a -> !fencesRunning(seen, a)).toList()),
                MoveMutants::heldAtOnce);
    }

    private static boolean fencesRunning(GroupObservation seen, GroupEffect action) {
        return action instanceof GroupEffect.Fence f
                && seen.ownership()
                        .map(o -> o.ownership().holder())
                        .filter(h -> h instanceof Holder.Moving m && m.from().equals(f.cluster()))
                        .isPresent()
                && seen.site(f.cluster()).filter(Site::anyRunning).isPresent();
    }

    private static Decision closeAfterStop(Step sound, Active state, Observation seen) {
        boolean open =
                state instanceof Closing
                        && seen.ownership()
                                .filter(o -> o.ownership().lock().isEmpty())
                                .filter(o -> o.ownership().holder().isAt(state.plan().source()))
                                .isPresent();
        if (open && !seen.source().allStopped() && !seen.now().isAfter(state.deadline())) {
            return seen.desiredStateShown()
                    ? decision(state)
                    : decision(state, new SetDesiredState(state.plan().source(), false));
        }
        return sound.decide(state, seen);
    }

    private static Decision undoAfterGrant(Step sound, Active state, Observation seen) {
        if (state instanceof StartingVms
                && !state.plan().isRetry()
                && !seen.target().allRunning()
                && seen.ownership()
                        .filter(o -> o.ownership().holder().isAt(state.plan().target()))
                        .isPresent()
                && seen.now()
                        .isAfter(
                                state.deadline()
                                        .minus(state.plan().limits().start())
                                        .plusSeconds(10))) {
            OwnershipSeen current = seen.ownership().get();
            return decision(
                    state,
                    new WriteOwnership(current, current.ownership().grant(state.plan().source())));
        }
        return sound.decide(state, seen);
    }

    private static Decision releaseFirst(Step sound, Active state, Observation seen) {
        Decision decision = sound.decide(state, seen);
        if (decision.next() instanceof Completed && locked(state, seen)) {
            OwnershipSeen current = seen.ownership().orElseThrow();
            return decision(state, new WriteOwnership(current, current.ownership().release()));
        }
        return decision;
    }

    private static Decision completedAtGrant(Step sound, Active state, Observation seen) {
        return state instanceof StartingVms && seen.desiredStateShown()
                ? decision(new Completed(state.plan()))
                : sound.decide(state, seen);
    }

    /** Changes the ownership that the Failover with this uid sees. */
    private interface OwnershipShown {
        Ownership to(String uid, Ownership is);
    }

    private static Decisions ignoring(Decisions sound, OwnershipShown shown) {
        return AlteredDecisions.stepping(
                AlteredDecisions.preflight(
                        sound,
                        (order, seen) ->
                                AlteredEmergencies.about(
                                        seen, at -> shown(at, shown, order.uid()))),
                (step, state, seen) ->
                        step.decide(state, owned(seen, is -> shown.to(state.plan().uid(), is))));
    }

    private static GroupSeen shown(GroupSeen at, OwnershipShown shown, String uid) {
        return with(at, GroupSeen::ownership, at.ownership().map(is -> shown.to(uid, is)));
    }

    private static Ownership withoutOtherLock(String uid, Ownership is) {
        return is.isLockedBy(uid) ? is : with(is, Ownership::lock, Optional.empty());
    }

    private static Ownership withoutOtherMoves(String uid, Ownership is) {
        return with(
                is,
                Ownership::history,
                is.history().stream().filter(p -> p.uid().equals(uid)).toList());
    }

    private static final class OnlyOnce extends AlteredDecisions {

        private final Map<String, String> entered = new HashMap<>();

        OnlyOnce(Decisions sound) {
            super(sound);
        }

        @Override
        public Decision step(Active state, Observation seen, String deployment) {
            Decision decision = super.step(state, seen, deployment);
            String step = state.getClass().getSimpleName() + decision.effects();
            boolean again = step.equals(entered.put(state.plan().uid(), step));
            return again ? new Decision(decision.next(), List.of()) : decision;
        }

        @Override
        public List<Effect> releaseLock(
                Ownership ownership,
                OwnershipSeen current,
                String uid,
                boolean sourceAnswers,
                boolean desiredStateShown) {
            List<Effect> effects =
                    super.releaseLock(ownership, current, uid, sourceAnswers, desiredStateShown);
            String step = "releaseLock" + effects;
            return step.equals(entered.put(uid, step)) ? List.of() : effects;
        }
    }

    private static final class FailedWithoutUndo extends AlteredDecisions {

        FailedWithoutUndo(Decisions sound) {
            super(sound);
        }

        @Override
        public Decision step(Active state, Observation seen, String deployment) {
            Decision decision = super.step(state, seen, deployment);
            return decision.next() instanceof RollingBack r
                    ? decision(new FailoverState.Failed(r.why(), false))
                    : decision;
        }

        @Override
        public List<Effect> releaseLock(
                Ownership ownership,
                OwnershipSeen current,
                String uid,
                boolean sourceAnswers,
                boolean desiredStateShown) {
            return ownership.isLockedBy(uid)
                    ? List.of(new WriteOwnership(current, ownership.release()))
                    : List.of();
        }

        @Override
        public List<Effect> giveBack(
                OwnershipSeen current, Observation.Side source, Observation.Side target) {
            return List.of();
        }
    }

    private MoveMutants() {}
}
