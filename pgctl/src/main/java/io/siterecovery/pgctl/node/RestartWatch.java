package io.siterecovery.pgctl.node;

import io.siterecovery.model.Availability;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.DownNode;
import io.siterecovery.pgctl.resource.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Waits for the VMs that restart at their own site once their nodes are out of service.
 *
 * @param isSiteChosen whether the user chose the site, instead of following the control plane's
 *     advice
 */
record RestartWatch(NodeRecovery plan, List<String> nodes, boolean isSiteChosen) {

  /** Returns the exit code. */
  int await(Connection clusters, int timeout) {
    Terminal terminal = clusters.terminal();
    List<Group> groups = plan.restarts().stream().map(DownNode::group).distinct().toList();
    List<Group> waiting = new ArrayList<>();
    List<Group> stuck = new ArrayList<>();
    try (ProgressPrinter printer =
        new ProgressPrinter(terminal, "waiting for the VMs to restart")) {
      for (Group group : groups) {
        Set<String> vms =
            plan.restarts().stream()
                .filter(one -> one.group().equals(group))
                .flatMap(one -> one.finding().subjects().stream())
                .map(Finding.Subject::name)
                .collect(Collectors.toSet());
        Duration left = Duration.ofSeconds(Math.max(1, timeout - printer.elapsed().toSeconds()));
        Optional<Group> end =
            new ObjectWatch(
                    plan.site().api(),
                    ResourceKind.PROTECTION_GROUP,
                    group.namespace(),
                    group.name())
                .until(
                    now ->
                        isBack(new Group(group.cluster(), now), vms)
                            || isStuck(new Group(group.cluster(), now)),
                    printer::update,
                    left)
                .map(now -> new Group(group.cluster(), now));
        if (end.isEmpty()) {
          waiting.add(group);
        } else if (!isBack(end.get(), vms)) {
          stuck.add(group);
        }
      }
    }
    if (!stuck.isEmpty()) {
      terminal.failure(
          "The VMs of %s cannot restart on %s after all. To fail them over, run again: %s"
              .formatted(
                  UserText.names(stuck, Group::id),
                  plan.site().name(),
                  clusters.scoped(NodeRecovery.command(nodes))));
      return Outcome.INCOMPLETE.code();
    }
    if (!waiting.isEmpty()) {
      terminal.failure(
          "Timed out waiting for the VMs of %s. To see why, run pgctl status. To fail them over instead, add --to with the other site"
              .formatted(UserText.names(waiting, Group::id)));
      return Outcome.TIMED_OUT.code();
    }
    terminal.success(
        "%s restarted on %s"
            .formatted(
                UserText.count(
                    plan.restarts().stream().mapToInt(one -> one.finding().count()).sum(), "VM"),
                plan.site().name()));
    return 0;
  }

  /**
   * Whether the control plane has changed its advice, which a user who chose the site has overruled
   * already.
   */
  private boolean isStuck(Group group) {
    return !isSiteChosen
        && DownNode.of(group)
            .anyMatch(one -> nodes.contains(one.name()) && one.hasVms() && !one.restartsHere());
  }

  /** A finding lists only the first of its VMs, so it must be gone too. */
  private boolean isBack(Group group, Set<String> vms) {
    return group.findings().stream()
            .noneMatch(one ->
                one.severity().equals(Finding.CRITICAL)
                    && one.about() != null
                    && nodes.contains(one.about().name()))
        && Stream.ofNullable(group.status().virtualMachines())
            .flatMap(List::stream)
            .filter(vm -> vms.contains(vm.name()))
            .allMatch(vm -> vm.availability() == Availability.RUNNING);
  }
}
