package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.util.List;
import java.util.Optional;

/** Bugs in which the control plane writes its own excuse, or writes nothing. */
final class ExcuseMutants {
  static List<Mutant> all() {
    return List.of(
        Mutant.stepping(
            "healthy-vm-not-recovered",
            "a failover lists a healthy VM as not recovered",
            ExcuseMutants::withoutLastVm),
        Mutant.doing(
            "no-ownership",
            "a group never gets a GroupOwnership",
            (observed, actions) -> observed.ownership().isEmpty() ? List.of() : actions),
        Mutant.deciding(
            "only-members-run-twice",
            "only the members of a group are checked for two writers",
            original ->
                AlteredDecisions.withGroupObservation(original, ExcuseMutants::onlyMembers)));
  }

  private static GroupObservation onlyMembers(GroupObservation observed) {
    DeploymentRestrictions all = observed.restrictions();
    return RecordCopy.with(
        observed,
        GroupObservation::restrictions,
        all.with(all.excess(), all.pending(), Optional.empty()));
  }

  private static Decision withoutLastVm(Step original, Active state, Observation observed) {
    if (state instanceof Granting granting
        && state.accepted().notRecovered().isEmpty()
        && observed.source().vms().size() > 1) {
      NotRecovered last = new NotRecovered(observed.source().vms().getLast().name(), "no reason");
      return AlteredDecisions.decision(
          RecordCopy.with(
              granting, Granting::accepted, state.accepted().withNotRecovered(List.of(last))));
    }
    return original.decide(state, observed);
  }

  private ExcuseMutants() {}
}
