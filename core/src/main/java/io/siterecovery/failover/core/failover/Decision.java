package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import java.util.List;

/** The next state. A transition is stored and has no effects; an unchanged state may have some. */
public record Decision(FailoverState next, List<Effect> effects) {

  static Decision of(FailoverState next, Effect... effects) {
    return new Decision(next, List.of(effects));
  }

  /** Whether the next heartbeats of the node agents may change this decision. */
  public boolean awaitsHeartbeats(Observation observed) {
    boolean readsAgents =
        switch (next) {
          // A run holds hundreds of groups at once. DRBD's reports still wake them, and
          // each is verified again at its release.
          case Proving s -> !s.held();
          case AwaitingOperator _, Granting _ -> true;
          // An emergency failover depends on which agents of the source are still
          // reporting.
          case StoppingVms s -> s.accepted().isEmergency();
          case RollingBack s ->
              s.accepted().isEmergency() || observed.source().anyIs(Power.UNKNOWN);
          // A report of a lost quorum or an open disk may count only after the next heartbeat.
          case StartingVms s -> s.accepted().mayPromote() || observed.target().anyIs(Power.UNKNOWN);
          case Pending _, Closing _, RemovingTaints _, Finished _ -> false;
        };
    return readsAgents
        || effects.stream().anyMatch(Effect.RequestDrbdActions.class::isInstance)
        || !observed.taints().isEmpty()
        // Once the target owns the group, it does not matter whether the source is lost.
        || (!observed.source().reachable() && !(next instanceof StartingVms))
        || !observed.target().reachable();
  }
}
