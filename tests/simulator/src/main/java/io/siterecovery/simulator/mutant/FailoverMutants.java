package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredDecisions.decision;
import static io.siterecovery.simulator.mutant.AlteredObservations.fencingToken;
import static io.siterecovery.simulator.mutant.AlteredObservations.held;
import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Bugs in the order of the steps, in fencing and the transfer of ownership, and in the lock. */
final class FailoverMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.stepping(
            "no-close",
            "the source is stopped without being fenced",
            FailoverMutants::withoutClose),
        Mutant.stepping(
            "close-after-stop",
            "the source's VMs are stopped before the GroupOwnership records the failover",
            FailoverMutants::closeAfterStop),
        Mutant.deciding(
            "fence-after-stop",
            "the source is fenced only after its VMs stop, and no step waits for the fence",
            FailoverMutants::fenceAfterStop),
        Mutant.stepping(
            "undo-after-grant",
            "a failover whose VMs do not start within 10 s is rolled back after the transfer",
            FailoverMutants::undoAfterGrant),
        Mutant.stepping(
            "release-before-stored",
            "the lock is released before the result is stored",
            FailoverMutants::releaseFirst),
        Mutant.stepping(
            "completed-at-grant",
            "the failover is Completed before its VMs are running",
            FailoverMutants::completedAtGrant),
        Mutant.deciding(
            "lock-ignored",
            "a second Failover ignores the lock",
            s -> ignoring(s, FailoverMutants::withoutOtherLock)),
        Mutant.deciding(
            "history-ignored",
            "a Failover with the same name can run twice",
            s -> ignoring(s, FailoverMutants::withoutOtherMoves)),
        Mutant.deciding(
            "dry-run-for-real",
            "a dry run performs a real failover",
            s -> AlteredDecisions.withRequest(s, FailoverMutants::forReal)),
        Mutant.deciding(
            "effects-only-on-transition",
            "a step requests its effects only once, on entry",
            OnlyOnce::new),
        Mutant.deciding(
            "failed-without-undo",
            "a failover that fails before the transfer is not rolled back",
            FailedWithoutUndo::new));
  }

  /** Reports the fence as in place and all VMs as held stopped once a GroupOwnership exists. */
  private static Observation heldAtOnce(Observation o) {
    return o.ownership()
        .map(current -> fencingToken(o, current.ownership()).orElse(new FencingToken("", "", 0, 0)))
        .map(token -> with(held(o, token), Observation::fence, Fence.HOLDS))
        .orElse(o);
  }

  private static FailoverRequest forReal(FailoverRequest request) {
    return with(request, FailoverRequest::spec, with(request.spec(), FailoverSpec::dryRun, false));
  }

  private static boolean locked(Active state, Observation observed) {
    return observed
        .ownership()
        .filter(o -> o.ownership().isLockedBy(state.accepted().uid()))
        .isPresent();
  }

  private static Observation owned(Observation observed, UnaryOperator<Ownership> alter) {
    return with(
        observed,
        Observation::ownership,
        observed
            .ownership()
            .map(o -> with(o, ObservedOwnership::ownership, alter.apply(o.ownership()))));
  }

  /** The ownership is shown as closed, but never written as closed. */
  private static Decision withoutClose(Step original, Active state, Observation observed) {
    boolean beforeGrant =
        state instanceof Closing
            || state instanceof StoppingVms
            || state instanceof Proving
            || state instanceof Granting;
    Owner moving = new Owner.Moving(state.accepted().source(), state.accepted().target());
    Observation shown =
        beforeGrant && locked(state, observed)
            ? heldAtOnce(owned(observed, is -> with(is, Ownership::owner, moving)))
            : observed;
    Decision decision = original.decide(state, shown);
    return new Decision(
        decision.next(),
        decision.effects().stream().map(e -> lockOnly(e, state, observed)).toList());
  }

  private static Effect lockOnly(Effect effect, Active state, Observation observed) {
    if (effect instanceof WriteOwnership(var at, var next)
        && next.owner() instanceof Owner.Moving
        && observed.ownership().isPresent()) {
      Ownership is = observed.ownership().get().ownership();
      return new WriteOwnership(
          at,
          new Ownership(
              is.owner(),
              is.epoch(),
              Optional.of(state.accepted().lock()),
              next.instance(),
              next.history()));
    }
    return effect;
  }

  private static Decisions fenceAfterStop(Decisions original) {
    return AlteredDecisions.withObservation(
        AlteredDecisions.doing(
            original,
            (observed, actions) ->
                actions.stream().filter(a -> !fencesRunning(observed, a)).toList()),
        FailoverMutants::heldAtOnce);
  }

  private static boolean fencesRunning(GroupObservation observed, GroupEffect action) {
    return action instanceof GroupEffect.Fence f
        && observed
            .ownership()
            .map(o -> o.ownership().owner())
            .filter(h -> h instanceof Owner.Moving m && m.from().equals(f.cluster()))
            .isPresent()
        && observed.site(f.cluster()).filter(Site::anyRunning).isPresent();
  }

  private static Decision closeAfterStop(Step original, Active state, Observation observed) {
    boolean open =
        state instanceof Closing
            && observed
                .ownership()
                .filter(o -> o.ownership().lock().isEmpty())
                .filter(o -> o.ownership().owner().isAt(state.accepted().source()))
                .isPresent();
    if (open && !observed.source().allStopped() && !observed.now().isAfter(state.deadline())) {
      return observed.desiredStateWritten()
          ? decision(state)
          : decision(state, new SetDesiredState(state.accepted().source(), false));
    }
    return original.decide(state, observed);
  }

  private static Decision undoAfterGrant(Step original, Active state, Observation observed) {
    if (state instanceof StartingVms
        && !state.accepted().isRetry()
        && !observed.target().allRunning()
        && observed
            .ownership()
            .filter(o -> o.ownership().owner().isAt(state.accepted().target()))
            .isPresent()
        && observed
            .now()
            .isAfter(state.deadline().minus(state.accepted().limits().start()).plusSeconds(10))) {
      ObservedOwnership current = observed.ownership().get();
      return decision(
          state, new WriteOwnership(current, current.ownership().grant(state.accepted().source())));
    }
    return original.decide(state, observed);
  }

  private static Decision releaseFirst(Step original, Active state, Observation observed) {
    Decision decision = original.decide(state, observed);
    if (decision.next() instanceof Completed && locked(state, observed)) {
      ObservedOwnership current = observed.ownership().orElseThrow();
      return decision(state, new WriteOwnership(current, current.ownership().release()));
    }
    return decision;
  }

  private static Decision completedAtGrant(Step original, Active state, Observation observed) {
    return state instanceof StartingVms && observed.desiredStateWritten()
        ? decision(new Completed(state.accepted()))
        : original.decide(state, observed);
  }

  /** Changes the ownership that the Failover with this uid sees. */
  private interface OwnershipShown {
    Ownership to(String uid, Ownership is);
  }

  private static Decisions ignoring(Decisions original, OwnershipShown shown) {
    return AlteredDecisions.stepping(
        AlteredDecisions.preflight(
            original,
            (request, observed) ->
                AlteredEmergencies.about(observed, at -> shown(at, shown, request.uid()))),
        (step, state, observed) ->
            step.decide(state, owned(observed, is -> shown.to(state.accepted().uid(), is))));
  }

  private static ObservedGroup shown(ObservedGroup at, OwnershipShown shown, String uid) {
    return with(at, ObservedGroup::ownership, at.ownership().map(is -> shown.to(uid, is)));
  }

  private static Ownership withoutOtherLock(String uid, Ownership is) {
    return is.isLockedBy(uid) ? is : with(is, Ownership::lock, Optional.empty());
  }

  private static Ownership withoutOtherMoves(String uid, Ownership is) {
    return with(
        is, Ownership::history, is.history().stream().filter(p -> p.uid().equals(uid)).toList());
  }

  private static final class OnlyOnce extends AlteredDecisions {

    private final Map<String, String> entered = new HashMap<>();

    OnlyOnce(Decisions original) {
      super(original);
    }

    @Override
    public Decision step(Active state, Observation observed, String deployment) {
      Decision decision = super.step(state, observed, deployment);
      String step = state.getClass().getSimpleName() + decision.effects();
      boolean again = step.equals(entered.put(state.accepted().uid(), step));
      return again ? new Decision(decision.next(), List.of()) : decision;
    }

    @Override
    public List<Effect> releaseLock(
        Ownership ownership,
        ObservedOwnership current,
        String uid,
        boolean sourceReachable,
        boolean desiredStateShown) {
      List<Effect> effects =
          super.releaseLock(ownership, current, uid, sourceReachable, desiredStateShown);
      String step = "releaseLock" + effects;
      return step.equals(entered.put(uid, step)) ? List.of() : effects;
    }
  }

  private static final class FailedWithoutUndo extends AlteredDecisions {

    FailedWithoutUndo(Decisions original) {
      super(original);
    }

    @Override
    public Decision step(Active state, Observation observed, String deployment) {
      Decision decision = super.step(state, observed, deployment);
      return decision.next() instanceof RollingBack r
          ? decision(new FailoverState.Failed(r.why(), false))
          : decision;
    }

    @Override
    public List<Effect> releaseLock(
        Ownership ownership,
        ObservedOwnership current,
        String uid,
        boolean sourceReachable,
        boolean desiredStateShown) {
      return ownership.isLockedBy(uid)
          ? List.of(new WriteOwnership(current, ownership.release()))
          : List.of();
    }

    @Override
    public List<Effect> rollBack(
        ObservedOwnership current, Observation.Side source, Observation.Side target) {
      return List.of();
    }
  }

  private FailoverMutants() {}
}
