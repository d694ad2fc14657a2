package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import java.util.Set;

/** Selects the VMs that a step of a failover waits for and has to verify. */
public final class StepScope {

  /** The observation without the VMs that are out of the step's scope. */
  public static Observation of(Active state, Observation observed) {
    AcceptedFailover accepted = state.accepted();
    Observation scope =
        switch (state) {
          case RollingBack _ -> observed.without(observed.source().missing());
          case Closing _, StoppingVms _, Proving _, AwaitingOperator _, Granting _
              when accepted.isRecall() ->
              observed.of(accepted.recalled());
          case Closing _,
              StoppingVms _,
              Proving _,
              AwaitingOperator _,
              Granting _,
              RemovingTaints _,
              StartingVms _ ->
              observed;
        };
    Set<String> left = NotRecovered.names(accepted.notRecovered());
    // VMs that an earlier failover did not recover are already stopped at both sites, so this
    // failover neither stops nor verifies them.
    observed
        .ownership()
        .map(o -> o.ownership().notRecoveredAt(accepted.source()))
        .ifPresent(left::addAll);
    if (state instanceof RollingBack) {
      return scope;
    }
    return scope.without(left).withoutHosts(confirmedOff(accepted, observed));
  }

  /** Unreachable source nodes that {@code force: true} or their taint confirms to be off. */
  static Set<String> confirmedOff(AcceptedFailover accepted, Observation observed) {
    if (!accepted.isEmergency() || accepted.isRetry()) {
      return Set.of();
    }
    return accepted.isConfirmed()
        ? observed.nodes().unreachableAt(accepted.source())
        : observed.nodes().at(accepted.source(), NodeVerdict.OUT_OF_SERVICE::equals);
  }

  private StepScope() {}
}
