package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.status.AutomaticResponse;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** The decisions of the product. A mutant overrides the one that it changes. */
public class AlteredDecisions implements Decisions {

  private final Decisions original;

  public AlteredDecisions(Decisions original) {
    this.original = original;
  }

  @Override
  public FailoverState preflight(
      Pending pending, FailoverRequest request, Preflight.Observed observed) {
    return original.preflight(pending, request, observed);
  }

  @Override
  public RunDecision run(Run run, RunObservation observed) {
    return original.run(run, observed);
  }

  @Override
  public Decision step(Active state, Observation observed, String deployment) {
    return original.step(state, observed, deployment);
  }

  @Override
  public List<Effect> releaseLock(
      Ownership ownership,
      ObservedOwnership current,
      String uid,
      boolean sourceReachable,
      boolean desiredStateShown) {
    return original.releaseLock(ownership, current, uid, sourceReachable, desiredStateShown);
  }

  @Override
  public List<Effect> rollBack(ObservedOwnership current, Side source, Side target) {
    return original.rollBack(current, source, target);
  }

  @Override
  public GroupDecision group(GroupObservation observed) {
    return original.group(observed);
  }

  @Override
  public BootRelease release(
      GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard) {
    return original.release(observed, cluster, vms, isNewGuard);
  }

  @Override
  public AutomaticResponse.Result respond(AutomaticResponse.Observed observed) {
    return original.respond(observed);
  }

  /** Failovers decide from an altered observation. */
  static Decisions withObservation(Decisions original, UnaryOperator<Observation> alter) {
    return stepping(original, (step, state, observed) -> step.decide(state, alter.apply(observed)));
  }

  /** Alters the decisions of some failover steps. */
  static Decisions stepping(Decisions original, Steps alter) {
    return new AlteredDecisions(original) {
      @Override
      public Decision step(Active state, Observation observed, String deployment) {
        return alter.decide((s, o) -> super.step(s, o, deployment), state, observed);
      }
    };
  }

  interface Steps {
    /**
     * @param original the product's decision
     */
    Decision decide(Step original, Active state, Observation observed);
  }

  interface Step {
    Decision decide(Active state, Observation observed);
  }

  /** Preflight evaluates an altered request. */
  static Decisions withRequest(Decisions original, UnaryOperator<FailoverRequest> alter) {
    return new AlteredDecisions(original) {
      @Override
      public FailoverState preflight(
          Pending pending, FailoverRequest request, Preflight.Observed observed) {
        return super.preflight(pending, alter.apply(request), observed);
      }
    };
  }

  /** Preflight evaluates an altered observation. */
  static Decisions preflight(
      Decisions original,
      BiFunction<FailoverRequest, Preflight.Observed, Preflight.Observed> alter) {
    return new AlteredDecisions(original) {
      @Override
      public FailoverState preflight(
          Pending pending, FailoverRequest request, Preflight.Observed observed) {
        return super.preflight(pending, request, alter.apply(request, observed));
      }
    };
  }

  /** Groups decide from an altered observation. */
  static Decisions withGroupObservation(Decisions original, UnaryOperator<GroupObservation> alter) {
    return new AlteredDecisions(original) {
      @Override
      public GroupDecision group(GroupObservation observed) {
        return super.group(alter.apply(observed));
      }
    };
  }

  /** Alters the effects that were decided for a group. */
  static Decisions doing(Decisions original, GroupActions alter) {
    return new AlteredDecisions(original) {
      @Override
      public GroupDecision group(GroupObservation observed) {
        GroupDecision decision = super.group(observed);
        return new GroupDecision(alter.instead(observed, decision.actions()), decision.report());
      }
    };
  }

  interface GroupActions {
    List<GroupEffect> instead(GroupObservation observed, List<GroupEffect> actions);
  }

  static Decision decision(FailoverState next, Effect... effects) {
    return new Decision(next, List.of(effects));
  }
}
