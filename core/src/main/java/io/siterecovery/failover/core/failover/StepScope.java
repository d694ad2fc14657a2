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
import io.siterecovery.failover.core.proof.LostHosts;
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
        return scope.without(left).withoutHosts(confirmedOff(plan, observed));
    }

    /** Unreachable source nodes that {@code force: true} or their taint confirms to be off. */
    private static Set<String> confirmedOff(FailoverPlan plan, Observation observed) {
        if (!plan.isEmergency() || plan.isRetry()) {
            return Set.of();
        }
        return plan.isConfirmed()
                ? observed.lostHosts(plan.source(), plan.target())
                : LostHosts.outOfService(
                        observed.replication(), plan.source(), plan.target(), observed.now());
    }

    private StepScope() {}
}
