package io.siterecovery.failover.failovers;

import io.siterecovery.failover.core.failover.BlockingReason;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.LeftBehind;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.VmProgress;
import io.siterecovery.failover.core.group.DryRunForecast;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.LossEstimate;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.model.FailoverStatus.Operation;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports the progress of a failover within its step. */
record ProgressReports(FailoverObserver observer, String tenant) {

    static Progress waiting(Stored stored, Preflight.Seen seen) {
        return Progress.waiting(BlockingReason.of(stored.order(), seen));
    }

    /** The progress of a running failover. */
    Progress of(
            Stored stored,
            Active state,
            FailoverState next,
            GroupObservation group,
            Observation seen,
            FailoverMemory memory) {
        Operation operation = stored.status().operation();
        Instant since = operation == null ? null : operation.stepSince();
        boolean stays = next.equals(state);
        return new Progress(
                VmProgress.of(
                        state,
                        since == null ? seen.now() : since,
                        next,
                        seen,
                        stored.status().virtualMachines()),
                group.ownership()
                        .flatMap(o -> o.ownership().closedBy(state.plan().uid()))
                        .orElse(null),
                fenceWord(memory.fence),
                stays ? null : loss(next, group),
                stays ? BlockingReason.of(state, seen, tenant) : "",
                memory.orderer,
                null);
    }

    /** The expected result of a dry run, also of one that is refused. */
    Progress dryRun(FailoverOrder order, Preflight.Seen seen, FailoverState result) {
        if (order.isReprotect() || !(seen.subject() instanceof Preflight.Subject.Known known)) {
            return Progress.NONE;
        }
        GroupObservation group = observer.group(known.group(), seen.now());
        return DryRunForecast.of(order, seen, result, group)
                .map(
                        forecast ->
                                new Progress(
                                        forecast.members(),
                                        null,
                                        null,
                                        forecast.widestPlan()
                                                .filter(plan -> !plan.isRetry())
                                                .map(plan -> wouldLose(plan, group))
                                                .orElse(null),
                                        ""))
                .orElse(Progress.NONE);
    }

    /**
     * The rule is the one that the proof would apply: {@code force: true} alone does not decide.
     */
    private static LossEstimate wouldLose(FailoverPlan plan, GroupObservation group) {
        Replication moved = moved(plan, group);
        Situation situation =
                new Situation(
                        moved,
                        plan.source(),
                        plan.target(),
                        Optional.empty(),
                        FailoverObserver.side(plan.source(), group).reachable(),
                        Optional.empty(),
                        plan.isConfirmed(),
                        group.now());
        Rule rule = plan.isEmergency() ? EmergencyProof.judge(situation).rule() : Rule.P;
        return LossEstimate.of(rule, moved, plan.source(), plan.target(), group.now());
    }

    /**
     * The estimated data loss. It is computed before the grant, because replicas that answer later
     * overwrite the source's own data, and its extent would be unknown.
     */
    private static @Nullable LossEstimate loss(FailoverState next, GroupObservation group) {
        boolean moving =
                group.ownership()
                        .filter(o -> o.ownership().holder() instanceof Holder.Moving)
                        .isPresent();
        // By rule P nothing is lost, so the estimate is the same after Grant.
        return next instanceof Granting(var plan, _, var by, _, _)
                        && (moving || plan.isRecall() || by == Rule.P)
                ? LossEstimate.of(by, moved(plan, group), plan.source(), plan.target(), group.now())
                : null;
    }

    private static Replication moved(FailoverPlan plan, GroupObservation group) {
        Replication moved = group.replication().without(LeftBehind.names(plan.leftBehind()));
        return plan.isRecall() ? moved.of(plan.recalled()) : moved;
    }

    private static @Nullable String fenceWord(Fence fence) {
        return switch (fence) {
            case UNTRIED -> null;
            case HOLDS -> "Admission";
            case REACTIVE -> "Reactive";
        };
    }
}
