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

/** Selects the VMs that a step of a failover waits for, and for which it needs a proof. */
public final class StepScope {

    /** The same observation without VMs that the step does not concern. */
    public static Observation of(Active state, Observation seen) {
        FailoverPlan plan = state.plan();
        Observation scope =
                switch (state) {
                    case RollingBack _ -> seen.without(seen.source().missing());
                    case Closing _, StoppingVms _, Proving _, AwaitingOperator _, Granting _
                            when plan.isRecall() ->
                            seen.of(plan.recalled());
                    case Closing _,
                            StoppingVms _,
                            Proving _,
                            AwaitingOperator _,
                            Granting _,
                            RemovingTaints _,
                            StartingVms _ ->
                            seen;
                };
        Set<String> left = LeftBehind.names(plan.leftBehind());
        // VMs that an earlier failover left behind are stopped on both sites already: this failover
        // does not stop them, and needs no proof for them.
        seen.ownership()
                .map(o -> o.ownership().leftBehindAt(plan.source()))
                .ifPresent(left::addAll);
        if (state instanceof RollingBack) {
            return scope;
        }
        // With force: true a user has confirmed that a silent host is off.
        return plan.isConfirmed() && !plan.isRetry()
                ? scope.without(left).withoutLostHosts(plan.source(), plan.target())
                : scope.without(left);
    }

    private StepScope() {}
}
