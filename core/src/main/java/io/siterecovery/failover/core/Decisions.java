package io.siterecovery.failover.core;

import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverPolicy;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.LockRelease;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.GroupPolicy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.run.RunPolicy;
import io.siterecovery.failover.core.status.AutomaticResponse;
import java.util.List;
import java.util.Set;

/** The decisions that the simulator can replace one by one, to plant a bug in each. */
public interface Decisions {

  FailoverState preflight(Pending pending, FailoverRequest request, Preflight.Observed observed);

  Decision step(Active state, Observation observed, String deployment);

  List<Effect> releaseLock(
      Ownership ownership,
      ObservedOwnership current,
      String uid,
      boolean sourceReachable,
      boolean desiredStateShown);

  List<Effect> rollBack(ObservedOwnership current, Side source, Side target);

  GroupDecision group(GroupObservation observed);

  /** See {@link BootRelease#of}. */
  BootRelease release(
      GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard);

  AutomaticResponse.Result respond(AutomaticResponse.Observed observed);

  RunDecision run(Run run, RunObservation observed);

  /** The decisions of the product. */
  record Core() implements Decisions {

    @Override
    public FailoverState preflight(
        Pending pending, FailoverRequest request, Preflight.Observed observed) {
      return Preflight.evaluate(pending, request, observed);
    }

    @Override
    public Decision step(Active state, Observation observed, String deployment) {
      return FailoverPolicy.decide(state, observed, deployment);
    }

    @Override
    public List<Effect> releaseLock(
        Ownership ownership,
        ObservedOwnership current,
        String uid,
        boolean sourceReachable,
        boolean desiredStateShown) {
      return LockRelease.releaseLock(ownership, current, uid, sourceReachable, desiredStateShown);
    }

    @Override
    public List<Effect> rollBack(ObservedOwnership current, Side source, Side target) {
      return LockRelease.rollBack(current, source, target);
    }

    @Override
    public GroupDecision group(GroupObservation observed) {
      return GroupPolicy.decide(observed);
    }

    @Override
    public BootRelease release(
        GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard) {
      return BootRelease.of(observed, cluster, vms, isNewGuard);
    }

    @Override
    public AutomaticResponse.Result respond(AutomaticResponse.Observed observed) {
      return AutomaticResponse.evaluate(observed);
    }

    @Override
    public RunDecision run(Run run, RunObservation observed) {
      return RunPolicy.decide(run, observed);
    }
  }
}
