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
import java.util.Set;

/** Selects the VMs that a step of a failover waits for and has to verify. */
public final class StepScope {

    /** The observation without the VMs that are out of the step's scope. */
    public static Observation of(Active state, Observation observed) {
        FailoverPlan plan = state.plan();
        Observation scope =
                switch (state) {
                    case RollingBack _ -> observed.without(observed.source().missing());
                    case Closing _, StoppingVms _, Proving _, AwaitingOperator _, Granting _
                            when plan.isRecall() ->
                            observed.of(plan.recalled());
                    case Closing _,
                            StoppingVms _,
                            Proving _,
                            AwaitingOperator _,
                            Granting _,
                            RemovingTaints _,
                            StartingVms _ ->
                            observed;
                };
        Set<String> left = NotRecovered.names(plan.notRecovered());
        // VMs that an earlier failover did not recover are already stopped at both sites, so this
        // failover neither stops nor verifies them.
        observed.ownership()
                .map(o -> o.ownership().notRecoveredAt(plan.source()))
                .ifPresent(left::addAll);
        if (state instanceof RollingBack) {
            return scope;
        }
        // With force: true a user has confirmed that an unreachable node is off.
        return plan.isConfirmed() && !plan.isRetry()
                ? scope.without(left).withoutLostHosts(plan.source(), plan.target())
                : scope.without(left);
    }

    private StepScope() {}
}
