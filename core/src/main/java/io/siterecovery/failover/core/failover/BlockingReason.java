package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.proof.DrbdCommands;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Says in words why a failover stays in its present step: the reason for which it would fail if its
 * deadline had passed. Empty if the step itself says enough.
 */
public final class BlockingReason {

    private static final int MOST_NAMES = 5;

    public static String of(FailoverOrder order, Preflight.Seen seen) {
        FailoverState atTheDeadline = Preflight.judge(new Pending(Instant.MIN), order, seen);
        Optional<String> why =
                atTheDeadline instanceof Failed failed
                        ? Optional.of(failed.why().soFar())
                        : seen.leaving().or(seen::crowded);
        return why.map(w -> "waiting: " + w).orElse("");
    }

    public static String of(Active state, Observation seen, String deployment) {
        return switch (state) {
            case StoppingVms s ->
                    namesOfVmsNot(Power.DOWN, seen.source())
                            + PendingCommands.frozenSource(s.plan(), StepScope.of(s, seen));
            case StartingVms s ->
                    namesOfVmsNot(Power.UP, seen.target())
                            + manualAction(PendingCommands.toStart(s, seen))
                            + NextStep.onAnotherHost(s.plan(), seen)
                            + NextStep.closedNode(seen.target());
            case RollingBack _ -> namesOfVmsNot(Power.UP, seen.source());
            case Proving s -> {
                Proving late = new Proving(s.plan(), s.proofFrom(), Instant.MIN);
                yield late(s, FailoverPolicy.decide(late, seen, deployment).next());
            }
            case AwaitingOperator s -> besidesCommands(s, seen, deployment);
            case Closing _, Granting _, RemovingTaints _ -> "";
        };
    }

    /** Says why the commands are manual, or what is still missing after they were run. */
    private static String besidesCommands(AwaitingOperator s, Observation seen, String deployment) {
        Optional<PendingCommands> pending =
                FailoverPolicy.pending(s, seen, deployment).filter(p -> !p.all().isEmpty());
        if (pending.isPresent()) {
            return pending.get().awaitsAgents()
                    ? ""
                    : "no node agent runs them: " + pending.get().whyManual();
        }
        AwaitingOperator late =
                new AwaitingOperator(s.plan(), s.proofFrom(), s.commands(), Instant.MIN);
        return FailoverPolicy.decide(late, seen, deployment).next() instanceof RollingBack undone
                ? "waiting: " + undone.why().soFar()
                : "";
    }

    private static String manualAction(PendingCommands pending) {
        return pending.manual().isEmpty() ? "" : "; " + DrbdCommands.manualAction(pending.manual());
    }

    private static String late(Proving now, FailoverState then) {
        return switch (then) {
            case RollingBack undone -> "waiting: " + undone.why().soFar();
            case Failed failed -> "waiting: " + failed.why().soFar();
            case Granting(var plan, _, _, _, _) when !plan.equals(now.plan()) ->
                    "waiting: "
                            + LeftBehind.shown(
                                    plan.leftBehind().stream()
                                            .filter(l -> !now.plan().leftBehind().contains(l))
                                            .toList());
            default -> "";
        };
    }

    private static String namesOfVmsNot(Power end, Side side) {
        if (!side.reachable()) {
            return "its API does not answer";
        }
        List<String> names =
                side.vms().stream().filter(vm -> vm.power() != end).map(Vm::name).toList();
        if (names.isEmpty()) {
            return "";
        }
        String shown = String.join(", ", names.subList(0, Math.min(MOST_NAMES, names.size())));
        int more = names.size() - MOST_NAMES;
        return "not yet: " + shown + (more > 0 ? " and " + more + " more" : "");
    }

    private BlockingReason() {}
}
