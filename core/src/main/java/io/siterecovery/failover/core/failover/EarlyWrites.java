package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import java.util.List;

/**
 * Decides which writes are made while their step is being stored. Each saves one round trip.
 *
 * <p>Close and Grant of a planned failover are guarded writes to the GroupOwnership, which records
 * them itself. If the step is not stored, for example because the instance dies, the next look
 * finds the write there and stores the step. Everything that only the step records must be stored
 * first: what a user confirmed, VMs that are left behind, and taints that have to be removed before
 * VMs start.
 *
 * <p>The source's VMs are stopped as soon as the fence was tried. If the step is not stored, the
 * group is still closed. The next look tries the fence again and goes on, or an undo starts the VMs
 * again.
 */
public final class EarlyWrites {

    /**
     * @param next the step that is about to be stored
     * @param first what is decided in that step, from the present observation
     * @return the effects to carry out while the step is being stored
     */
    public static List<Effect> of(Active next, Decision first, Observation seen) {
        boolean begins =
                switch (next) {
                    case Closing _, Granting _ -> true;
                    case StoppingVms _,
                            Proving _,
                            AwaitingOperator _,
                            RemovingTaints _,
                            StartingVms _,
                            RollingBack _ ->
                            false;
                };
        return begins
                        && mayHave(next.plan())
                        && seen.taints().isEmpty()
                        && first.next().equals(next)
                        && first.effects().stream().allMatch(effect -> changesHolder(effect, seen))
                ? first.effects()
                : List.of();
    }

    /** Whether the VMs of the source are stopped while this step is being stored. */
    public static boolean stopVms(FailoverState next) {
        return next instanceof StoppingVms;
    }

    /** Whether a failover may have written Close or Grant before its step was stored. */
    static boolean mayHave(FailoverPlan plan) {
        return !plan.mayPart() && !plan.isRetry() && !plan.forced() && plan.leftBehind().isEmpty();
    }

    /** An instance that takes over a group first writes itself into the GroupOwnership. */
    private static boolean changesHolder(Effect effect, Observation seen) {
        return effect instanceof WriteOwnership(var current, var next)
                && current.ownership().actsFor(seen.instanceId())
                && !next.holder().equals(current.ownership().holder());
    }

    private EarlyWrites() {}
}
