package io.siterecovery.pgctl.failover;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.pgctl.operation.OperatorCommands;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Prints a Failover's progress as the five steps in the product documentation. A status may be
 * missed or observed twice, but each line is printed once and in order.
 */
public final class FailoverSteps {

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
  private final ProgressPrinter printer;
  private volatile String waiting = ProgressPrinter.NO_STATUS;
  private volatile boolean ownershipTransferred;

  /**
   * @param drbdWaitSeconds the timeout for verifying replication
   */
  public FailoverSteps(ProgressPrinter printer, int drbdWaitSeconds) {
    this.printer = printer;
    this.terminal = printer.terminal();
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
      printer.once("rollback", () -> terminal.step("Rolling back to " + source(status)));
      return;
    }
    boolean completed = "Completed".equals(status.state());
    int reached = completed ? DONE : STEPS.indexOf(step);
    if (reached < STOPPING) {
      return;
    }
    stopping(status, reached);
    if (reached >= PROVING) {
      printer.once(
          "step 2",
          () -> terminal.step("Step 2: Waiting for DRBD locks (" + drbdWaitSeconds + "s)"));
    }
    if (step.equals("AwaitingOperator")) {
      askForCommands(status);
    }
    if (reached >= GRANTING) {
      if (printer.hasPrinted("unreachable")) {
        printer.once("verified", () -> terminal.success(Outcome.message(status, "SourceStopped")));
      }
      printer.once(
          "released", () -> terminal.success("Locks released; " + DataLossText.sentence(status)));
    }
    if (reached >= REMOVING) {
      starting(status, reached);
    }
  }

  /** The commands can change if nodes fail or return while the operator is running them. */
  private void askForCommands(FailoverStatus status) {
    OperatorCommands commands = OperatorCommands.of(status);
    printer.once("operator " + commands.lines(), () -> commands.print(terminal));
  }

  private void stopping(FailoverStatus status, int reached) {
    String source = source(status);
    printer.once("step 1", () -> terminal.step("Step 1: Stopping VMs on " + source));
    for (MemberProgress vm : members(status)) {
      if (vm.cluster().equals(source) && vm.state().equals("Stopped")) {
        printer.once(
            "stopped " + vm.name(), () -> terminal.success(vm.name() + " stopped" + took(vm)));
      }
    }
    if (Outcome.reason(status, "SourceStopped").equals("P") && !printer.hasPrinted("step 2")) {
      // The intermediate states were missed, but all VMs have stopped by now.
      members(status)
          .forEach(vm ->
              printer.once("stopped " + vm.name(), () -> terminal.success(vm.name() + " stopped")));
    }
    if (reached >= PROVING
        && members(status).stream()
            .anyMatch(vm -> vm.cluster().equals(source) && vm.state().equals("Unknown"))) {
      printer.once(
          "unreachable",
          () ->
              terminal.warning(
                  source + " is unreachable. Checking with DRBD that it can no longer" + " write"));
    }
  }

  private void starting(FailoverStatus status, int reached) {
    String target = target(status);
    printer.once("step 3", () -> terminal.step("Step 3: Removing quorum taints on " + target));
    if (reached < STARTING) {
      return;
    }
    String taints = Outcome.message(status, "TaintsRemoved");
    printer.once(
        "taints",
        () ->
            terminal.success(
                "Taints removed" + (taints.isEmpty() ? " (none found)" : ": " + taints)));
    printer.once("step 4", () -> terminal.step("Step 4: Starting VMs on " + target));
    for (MemberProgress vm : members(status)) {
      if (vm.cluster().equals(target) && !vm.state().equals("LeftBehind")) {
        printer.once("starting " + vm.name(), () -> terminal.success(vm.name() + " starting..."));
      }
    }
    printer.once("step 5", () -> terminal.step("Step 5: Monitoring startup"));
    for (MemberProgress vm : members(status)) {
      if (vm.cluster().equals(target) && vm.state().equals("Running")) {
        printer.once(
            "running " + vm.name(), () -> terminal.success(vm.name() + " running" + took(vm)));
      }
    }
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
}
