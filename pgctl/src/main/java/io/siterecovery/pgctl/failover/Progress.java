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
 * Tells the states of one Failover as the five steps that the product's pages describe. A state may
 * be missed or seen twice; each line is printed once, in its order.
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
    private final int proofSeconds;
    private final Set<String> told = new HashSet<>();
    private volatile String waiting = "waiting for the control plane to take it on";
    private volatile boolean granted;

    /**
     * Tells on a terminal.
     *
     * @param proofSeconds the longest that DRBD is waited for
     */
    public Progress(Terminal terminal, int proofSeconds) {
        this.terminal = terminal;
        this.proofSeconds = proofSeconds;
    }

    /** The names of the VMs for which the failover waits now. */
    public String waiting() {
        return waiting;
    }

    /** True once there is no way back. */
    public boolean granted() {
        return granted;
    }

    /** Prints what is new. */
    public void accept(FailoverStatus status) {
        granted |= Outcome.is(status, "Granted");
        if (status.message() != null) {
            waiting = status.message();
        }
        String step = Objects.requireNonNullElse(status.step(), "");
        if (step.equals("RollingBack")) {
            once("back", () -> terminal.step("Giving the group back to " + source(status)));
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
                    () -> terminal.step("Step 2: Waiting for DRBD locks (" + proofSeconds + "s)"));
        }
        if (step.equals("AwaitingOperator")) {
            askForCommands(status);
        }
        if (reached >= GRANTING) {
            if (told.contains("silent")) {
                once("proof", () -> terminal.good(Outcome.message(status, "SourceStopped")));
            }
            once("released", () -> terminal.good("Locks released; " + cost(status)));
        }
        if (reached >= REMOVING) {
            starting(status, reached);
        }
    }

    /** The commands change if hosts fail or return while a user types. */
    private void askForCommands(FailoverStatus status) {
        List<String> commands =
                OperatorCommands.in(List.of(Objects.requireNonNullElse(status.message(), "")))
                        .lines();
        once(
                "operator " + commands,
                () -> {
                    terminal.warning(
                            "Now it is your turn: DRBD on "
                                    + target(status)
                                    + " waits for commands that only a person may give. Type on"
                                    + " each node:");
                    commands.forEach(line -> terminal.say("  " + line));
                });
    }

    private void stopping(FailoverStatus status, int reached) {
        String source = source(status);
        once("step 1", () -> terminal.step("Step 1: Stopping VMs on " + source));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(source) && vm.state().equals("Stopped")) {
                once(
                        "stopped " + vm.name(),
                        () -> terminal.good(vm.name() + " stopped" + took(vm)));
            }
        }
        if (Outcome.reason(status, "SourceStopped").equals("P") && !told.contains("step 2")) {
            // The states in between were missed, and by now all of them have stopped.
            members(status)
                    .forEach(
                            vm ->
                                    once(
                                            "stopped " + vm.name(),
                                            () -> terminal.good(vm.name() + " stopped")));
        }
        if (reached >= PROVING
                && members(status).stream()
                        .anyMatch(
                                vm ->
                                        vm.cluster().equals(source)
                                                && vm.state().equals("Unknown"))) {
            once(
                    "silent",
                    () ->
                            terminal.warning(
                                    source
                                            + " does not answer: DRBD has to prove that it cannot"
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
                        terminal.good(
                                "Taints removed"
                                        + (taints.isEmpty()
                                                ? ": none was in the way"
                                                : ": " + taints)));
        once("step 4", () -> terminal.step("Step 4: Starting VMs on " + target));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(target) && !vm.state().equals("LeftBehind")) {
                once("starting " + vm.name(), () -> terminal.good(vm.name() + " starting..."));
            }
        }
        once("step 5", () -> terminal.step("Step 5: Monitoring startup"));
        for (MemberProgress vm : members(status)) {
            if (vm.cluster().equals(target) && vm.state().equals("Running")) {
                once(
                        "running " + vm.name(),
                        () -> terminal.good(vm.name() + " running" + took(vm)));
            }
        }
    }

    private void once(String line, Runnable print) {
        if (told.add(line)) {
            print.run();
        }
    }

    /** For example "Data loss: none". */
    public static String cost(FailoverStatus status) {
        return DataLossText.sentence(status);
    }

    /** A size in binary units. */
    public static String bytes(long bytes) {
        return DataLossText.bytes(bytes);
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

    /** Whole seconds from the start of the work to its end. */
    public static long seconds(FailoverStatus status) {
        return status.startedAt() == null || status.finishedAt() == null
                ? 0
                : Math.ceilDiv(
                        Duration.between(status.startedAt(), status.finishedAt()).toMillis(), 1000);
    }
}
