package io.siterecovery.pgctl.failover;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * Prints a Failover's progress as the five steps in the product documentation. A status may be
 * missed or observed twice, but each line is printed once and in order.
 */
public final class Progress {

    private static final List<String> STEPS =
            List.of(
                    "CheckingSafety",
                    "Closing",
                    "StoppingVMs",
                    "Proving",
                    "AwaitingOperator",
                    "Granting",
                    "RemovingTaints",
                    "StartingVMs");
    private static final int STOPPING = STEPS.indexOf("StoppingVMs");
    private static final int PROVING = STEPS.indexOf("Proving");
    private static final int GRANTING = STEPS.indexOf("Granting");
    private static final int REMOVING = STEPS.indexOf("RemovingTaints");
    private static final int STARTING = STEPS.indexOf("StartingVMs");
    private static final int DONE = STEPS.size();

    private final Terminal terminal;
    private final int drbdWaitSeconds;
    private final Set<String> printed = new HashSet<>();
    private volatile String waiting = "waiting for the control plane";
    private volatile boolean ownershipTransferred;

    /**
     * @param drbdWaitSeconds the timeout for verifying replication
     */
    public Progress(Terminal terminal, int drbdWaitSeconds) {
        this.terminal = terminal;
        this.drbdWaitSeconds = drbdWaitSeconds;
    }

    /** What the failover is currently waiting for. */
    public String waiting() {
        return waiting;
    }

    /** True once ownership has been transferred, after which the failover cannot be cancelled. */
    public boolean ownershipTransferred() {
        return ownershipTransferred;
    }

    /** Prints the lines for this status that have not been printed yet. */
    public void accept(FailoverStatus status) {
        ownershipTransferred |= Outcome.is(status, "Granted");
        if (status.message() != null) {
            waiting = status.message();
        }
        String step = Objects.requireNonNullElse(status.step(), "");
        if (step.equals("RollingBack")) {
            once("rollback", () -> terminal.step("Rolling back to " + source(status)));
            return;
        }
        boolean completed = "Completed".equals(status.state());
        int reached = completed ? DONE : STEPS.indexOf(step);
        if (reached < STOPPING) {
            return;
        }
        stopping(status, reached);
        if (reached >= PROVING) {
            once(
                    "step 2",
                    () ->
                            terminal.step(
                                    "Step 2: Waiting for DRBD locks (" + drbdWaitSeconds + "s)"));
        }
        if (step.equals("AwaitingOperator")) {
            askForCommands(status);
        }
        if (reached >= GRANTING) {
            if (printed.contains("unreachable")) {
                once("verified", () -> terminal.success(Outcome.message(status, "SourceStopped")));
            }
            once("released", () -> terminal.success("Locks released; " + dataLoss(status)));
        }
        if (reached >= REMOVING) {
            starting(status, reached);
        }
    }

    /** The commands can change if nodes fail or return while the operator is running them. */
    private void askForCommands(FailoverStatus status) {
        OperatorCommands commands = OperatorCommands.of(status);
        once("operator " + commands.lines(), () -> commands.print(terminal));
    }

    private void stopping(FailoverStatus status, int reached) {
        String source = source(status);
        once("step 1", () -> terminal.step("Step 1: Stopping VMs on " + source));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(source) && vm.state().equals("Stopped")) {
                once(
                        "stopped " + vm.name(),
                        () -> terminal.success(vm.name() + " stopped" + took(vm)));
            }
        }
        if (Outcome.reason(status, "SourceStopped").equals("P") && !printed.contains("step 2")) {
            // The intermediate states were missed, but all VMs have stopped by now.
            members(status)
                    .forEach(
                            vm ->
                                    once(
                                            "stopped " + vm.name(),
                                            () -> terminal.success(vm.name() + " stopped")));
        }
        if (reached >= PROVING
                && members(status).stream()
                        .anyMatch(
                                vm ->
                                        vm.cluster().equals(source)
                                                && vm.state().equals("Unknown"))) {
            once(
                    "unreachable",
                    () ->
                            terminal.warning(
                                    source
                                            + " is unreachable. Checking with DRBD that it can no longer"
                                            + " write"));
        }
    }

    private void starting(FailoverStatus status, int reached) {
        String target = target(status);
        once("step 3", () -> terminal.step("Step 3: Removing quorum taints on " + target));
        if (reached < STARTING) {
            return;
        }
        String taints = Outcome.message(status, "TaintsRemoved");
        once(
                "taints",
                () ->
                        terminal.success(
                                "Taints removed"
                                        + (taints.isEmpty() ? " (none found)" : ": " + taints)));
        once("step 4", () -> terminal.step("Step 4: Starting VMs on " + target));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(target) && !vm.state().equals("LeftBehind")) {
                once("starting " + vm.name(), () -> terminal.success(vm.name() + " starting..."));
            }
        }
        once("step 5", () -> terminal.step("Step 5: Monitoring startup"));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(target) && vm.state().equals("Running")) {
                once(
                        "running " + vm.name(),
                        () -> terminal.success(vm.name() + " running" + took(vm)));
            }
        }
    }

    private void once(String line, Runnable print) {
        if (printed.add(line)) {
            print.run();
        }
    }

    /** For example "Data loss: none". */
    public static String dataLoss(FailoverStatus status) {
        return DataLossText.sentence(status);
    }

    private static String took(MemberProgress vm) {
        return vm.seconds() == null
                ? ""
                : String.format(Locale.ROOT, " (%.0fs)", Math.ceil(vm.seconds()));
    }

    static String source(FailoverStatus status) {
        return Objects.requireNonNullElse(status.sourceCluster(), "the source");
    }

    static String target(FailoverStatus status) {
        return Objects.requireNonNullElse(status.targetCluster(), "the target");
    }

    private static List<MemberProgress> members(FailoverStatus status) {
        return Objects.requireNonNullElse(status.virtualMachines(), List.of());
    }

    /** The failover's duration in seconds, rounded up. */
    public static long seconds(FailoverStatus status) {
        return status.startedAt() == null || status.finishedAt() == null
                ? 0
                : Math.ceilDiv(
                        Duration.between(status.startedAt(), status.finishedAt()).toMillis(), 1000);
    }
}
