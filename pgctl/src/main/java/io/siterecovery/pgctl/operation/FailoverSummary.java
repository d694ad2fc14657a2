package io.siterecovery.pgctl.operation;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Prints the result of a failover: where the group runs, the data loss, and the next step. */
public final class FailoverSummary {

  private final Terminal terminal;
  private final GroupName group;
  private final FailoverRequest request;
  private final FailoverLocation location;

  public FailoverSummary(
      Terminal terminal, GroupName group, FailoverRequest request, FailoverLocation location) {
    this.terminal = terminal;
    this.group = group;
    this.request = request;
    this.location = location;
  }

  /** Builds a pgctl command for the Failover's namespace. */
  public String command(String arguments) {
    return "pgctl " + arguments + " -n " + location.namespace();
  }

  private String onGroup(String arguments) {
    // Without --deployment, the command could hit a group with the same name in another
    // deployment.
    String deployment =
        location.isOnQuorumCluster() ? " --deployment " + location.deployment().orElseThrow() : "";
    return "pgctl " + arguments + " -n " + group.namespace() + deployment;
  }

  public int ended(FailoverStatus status) {
    if (Outcome.isCompleted(status)) {
      return completed(status);
    }
    Outcome outcome = Outcome.of(status);
    return switch (outcome) {
      case SUCCEEDED -> completed(status);
      case REFUSED -> refused(status);
      case ROLLED_BACK, INCOMPLETE, TIMED_OUT, WAITING -> failed(status, outcome);
    };
  }

  private int completed(FailoverStatus status) {
    String target = Objects.requireNonNullElse(status.targetCluster(), request.target());
    List<FailoverStatus.MemberProgress> left = Outcome.notRecovered(status);
    List<FailoverStatus.MemberProgress> all =
        Objects.requireNonNullElse(status.virtualMachines(), List.of());
    List<String> off =
        all.stream()
            .filter(vm -> vm.state().equals("Stopped"))
            .map(FailoverStatus.MemberProgress::name)
            .toList();
    if (left.isEmpty()) {
      terminal.success("Failover completed successfully!");
    } else {
      terminal.warning(
          "Failover partially completed: %d of %d VMs not recovered"
              .formatted(left.size(), all.size()));
    }

    if (!off.isEmpty()) {
      terminal.println(
          "Still powered off, as before the failover: " + UserText.names(off, name -> name));
    }
    terminal.println(
        (left.isEmpty() && off.isEmpty()
                ? "All VMs now running on "
                : "All other VMs now running on ")
            + target
            + " ("
            + seconds(status)
            + " s; "
            + DataLossText.sentence(status)
            + ")");
    printDataWarnings(terminal, group.namespace(), status);
    left.forEach(vm -> printNotRecovered(terminal, vm));
    terminal.println(
        (request.target().equals("primary") ? "To fail over again, run: " : "To fail back, run: ")
            + onGroup(
                (request.target().equals("primary") ? "failover " : "failback ") + group.name()));
    return Outcome.of(status).code();
  }

  /** Prints the data loss and the per-VM findings of a dry run, before the user confirms. */
  public static void forecast(Terminal terminal, GroupName group, FailoverStatus dryRun) {
    List<FailoverStatus.MemberProgress> left = Outcome.notRecovered(dryRun);
    List<VmPreview> vms = VmPreview.of(dryRun, List.of());
    boolean movesNoData = Outcome.isCompleted(dryRun) && dryRun.dataLoss() == null;
    terminal.sentence(
        "", "  ", movesNoData ? DataLossText.LABEL + "none" : DataLossText.sentence(dryRun));
    if (!left.isEmpty() && !vms.isEmpty()) {
      terminal.failure("%d of %d VMs will not be recovered".formatted(left.size(), vms.size()));
    }
    left.forEach(vm ->
        terminal.warning(
            vm.name() + " cannot be recovered, and will not be started: " + reason(vm)));
    warn(terminal, group.namespace(), vms);
  }

  /** Reports the VMs whose disks may be from different times, or may lack other writes. */
  public static void printDataWarnings(Terminal terminal, String namespace, FailoverStatus status) {
    DataLossText.warnings(status.dataLoss())
        .forEach(text -> terminal.warning(namespace + "/" + text));
  }

  /** Reports a VM that was not recovered, with the cause and the next step. */
  public static void printNotRecovered(Terminal terminal, FailoverStatus.MemberProgress vm) {
    terminal.warning(vm.name() + " was not recovered: " + reason(vm));
  }

  private static String reason(FailoverStatus.MemberProgress vm) {
    return Objects.requireNonNullElse(vm.reason(), "");
  }

  /** Prints why the failover was refused. */
  public int refused(FailoverStatus status) {
    String reason = Outcome.reason(status);
    String message = plain(status);
    if (status.taintConflict() != null) {
      unsafe(status.taintConflict(), message);
    } else {
      terminal.failure(message);
    }
    hint(reason);
    terminal.error("ERROR: Failover aborted; nothing was changed");
    return Outcome.REFUSED.code();
  }

  /** Why it failed, without the remark that it was a dry run. */
  public static String plain(FailoverStatus status) {
    return status.failure() != null
        ? status.failure()
        : Objects.requireNonNullElse(status.message(), "refused");
  }

  /** Prints the refusal exactly as the product documentation shows it. */
  private void unsafe(FailoverStatus.TaintConflict conflict, String message) {
    terminal.warning(
        "SAFETY CHECK: Other Protection Groups have running VMs on " + conflict.cluster() + ":");
    conflict.groups().forEach(one -> terminal.println("    - " + one));
    message.lines().forEach(terminal::println);
    terminal.println("This could cause scheduling issues for those VMs");
    if (conflict.canForce()) {
      terminal.println("To override this safety check, use --force flag (NOT RECOMMENDED)");
    }
  }

  private void hint(String reason) {
    String name = group.name();

    String next =
        switch (reason) {
          case "AlreadyThere" ->
              onGroup((request.target().equals("primary") ? "failover " : "failback ") + name);
          case "NotAnswering", "SourceLost" -> "pgctl status";

          case "LockHeld" -> onGroup("list failovers");
          default -> "";
        };
    if (!next.isEmpty()) {
      terminal.println("  Next:  " + next);
    }
    if (!reason.isEmpty()) {
      terminal.println("  Details:  pgctl explain " + reason);
    }
  }

  private int failed(FailoverStatus status, Outcome outcome) {
    terminal.failure(plain(status));
    if (outcome == Outcome.INCOMPLETE) {
      String target = Objects.requireNonNullElse(status.targetCluster(), request.target());
      List<FailoverStatus.MemberProgress> vms =
          Objects.requireNonNullElse(status.virtualMachines(), List.of());
      terminal.println(
          "  %s is now the active site. %d of %d VMs are running. %s"
              .formatted(
                  target,
                  vms.stream().filter(vm -> vm.state().equals("Running")).count(),
                  vms.size(),
                  DataLossText.sentence(status)));
      printDataWarnings(terminal, group.namespace(), status);
    }
    // A command in the result fits the state of the sites, in which a retry cannot succeed.
    if (!plain(status).contains("run: pgctl ")) {
      terminal.println(
          "  Retry:    "
              + onGroup(
                  "failover "
                      + group.name()
                      + " --to "
                      + request.target()
                      + (request.emergency() ? " --emergency" : "")));
    }
    terminal.println("  Details:  pgctl explain " + Outcome.reason(status));
    return outcome.code();
  }

  public int timedOut(String failover, String waiting) {
    terminal.failure("Timed out waiting, but the failover continues: " + waiting);
    terminal.println("  Watch progress:  " + command("watch " + failover));
    return Outcome.TIMED_OUT.code();
  }

  public void interrupted(String failover, boolean granted) {
    terminal.error("The failover continues. To watch it, run: " + command("watch " + failover));
    if (!granted) {
      terminal.error("To cancel it, run: " + command("cancel " + failover));
    }
  }

  /** The failover's duration in seconds, rounded up. */
  private static long seconds(FailoverStatus status) {
    return status.startedAt() == null || status.finishedAt() == null
        ? 0
        : Math.ceilDiv(Duration.between(status.startedAt(), status.finishedAt()).toMillis(), 1000);
  }

  /** Warnings are never truncated, because each concerns a VM that is about to start. */
  public static void warn(Terminal terminal, String namespace, List<VmPreview> vms) {
    vms.stream()
        .filter(vm -> !vm.warning().isEmpty())
        .forEach(vm -> terminal.warning(namespace + "/" + vm.name() + " " + vm.warning()));
  }
}
