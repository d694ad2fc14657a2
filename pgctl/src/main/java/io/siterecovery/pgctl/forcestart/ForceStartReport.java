package io.siterecovery.pgctl.forcestart;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prints the preview of {@code pgctl force-start}, its result, and the remaining steps. */
record ForceStartReport(Terminal terminal, Site survivor, List<ForceStartDecision> decisions) {
  private static final Pattern SHELL_WORD = Pattern.compile("\\w[\\w.-]*");

  void preview() {
    Table table = new Table("GROUP", "VM", "ACTION", "REASON");
    for (ForceStartDecision decision : decisions) {
      decision
          .entries()
          .forEach(one ->
              table.row(decision.at().group().id(), one.vm(), one.action().label, one.reason()));
    }
    table.lines().forEach(terminal::println);
    terminal.println("");
    stages();
    terminal.println(
        "To start on %s: %s. Cannot start: %d. Data loss: unknown"
            .formatted(
                survivor.name(),
                UserText.count(count(ForceStartDecision.Action.START), "VM"),
                count(ForceStartDecision.Action.BLOCKED)));
  }

  private void stages() {
    Map<PlanStage, List<String>> stages =
        new TreeMap<>(
            Comparator.comparing(PlanStage::plan)
                .thenComparingInt(PlanStage::position)
                .thenComparing(PlanStage::stage));
    for (ForceStartDecision decision : decisions) {
      Group group = decision.at().group();
      group
          .planStage()
          .filter(_ -> !decision.takenOver().isEmpty())
          .ifPresent(
              stage -> stages.computeIfAbsent(stage, _ -> new ArrayList<>()).add(group.id()));
    }
    stages.forEach((stage, groups) ->
        terminal.println(
            "Plan %s, stage %d (%s): %s"
                .formatted(
                    stage.plan(),
                    stage.position(),
                    stage.stage(),
                    UserText.names(groups, id -> id))));
    if (!stages.isEmpty()) {
      terminal.warning(
          "The stages start in order. Their hooks, checks and approvals are skipped, because they need the control plane.");
    }
  }

  /**
   * @param again the command that resumes the operation
   */
  void outcome(List<ForcedBoot.Result> results, String again) {
    int running = results.stream().mapToInt(result -> result.running().size()).sum();
    int wanted = count(ForceStartDecision.Action.START);
    String summary =
        "%d of %s started on %s".formatted(running, UserText.count(wanted, "VM"), survivor.name());
    if (running == wanted) {
      terminal.success(summary);
    } else {
      terminal.failure(summary);
      results.forEach(this::notRunning);
      drbdCommands(results);
      terminal.println("  To continue, run:  " + again);
    }
    terminal.println(
        "These groups are now Frozen. When the quorum cluster is back, run: pgctl unfreeze");
  }

  private void notRunning(ForcedBoot.Result result) {
    String group = result.decision().at().group().id();
    result
        .failed()
        .forEach((vm, why) ->
            terminal.failure(
                "%s: %s failed to start%s: %s"
                    .formatted(
                        group,
                        vm,
                        result.halted().containsKey(vm) ? " and was stopped again" : "",
                        why)));
    if (!result.waiting().isEmpty()) {
      terminal.failure(
          "%s: not started because they are later in the boot order: %s"
              .formatted(group, String.join(", ", result.waiting())));
    }
  }

  /**
   * Without the control plane, the operator must check the disks first: a forced promotion would
   * mask any damage.
   */
  private void drbdCommands(List<ForcedBoot.Result> results) {
    List<String> lines = new ArrayList<>();
    for (ForcedBoot.Result result : results) {
      Group group = result.decision().at().group();
      result
          .halted()
          .forEach((vm, node) ->
              resources(group, vm)
                  // They have no quorum to lose.
                  .filter(resource -> !OperatorModel.owns(resource))
                  .forEach(resource ->
                      lines.add(
                          "  on %s: drbdadm primary --force %2$s && drbdadm secondary %2$s"
                              .formatted(node, resource))));
    }
    if (!lines.isEmpty()) {
      terminal.warning(
          "If the LINSTOR controller was lost with the quorum cluster, no LINSTOR disk can be attached. Restore it first. See: pgctl explain \"LINSTOR controller is lost\"");
      terminal.warning(
          "Manual action required if DRBD has lost quorum. Run each command below only if \"drbdsetup status RESOURCE\" on that node shows quorum:no together with disk:UpToDate or disk:Consistent. If it shows disk:Diskless, use the node that has the disk. Never force a disk in any other state.");
      lines.stream().distinct().forEach(terminal::println);
    }
  }

  private static Stream<String> resources(Group group, String vm) {
    return orEmpty(group.status().virtualMachines()).stream()
        .filter(member -> member.name().equals(vm))
        .flatMap(member -> orEmpty(member.volumes()).stream())
        .flatMap(volume -> Stream.ofNullable(volume.drbdResource()))
        .filter(resource -> SHELL_WORD.matcher(resource).matches());
  }

  int exitCode(List<ForcedBoot.Result> results) {
    return count(ForceStartDecision.Action.BLOCKED) == 0
            && results.stream().allMatch(result -> result.failed().isEmpty())
        ? 0
        : Outcome.INCOMPLETE.code();
  }

  private int count(ForceStartDecision.Action action) {
    return decisions.stream().mapToInt(decision -> decision.vms(action).size()).sum();
  }
}
