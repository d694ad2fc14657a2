package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ManualAction;
import io.siterecovery.failover.core.refusal.PendingVms;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.StartObstacles;
import io.siterecovery.failover.core.refusal.SuspendedIo;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Messages about single VMs: why they have not stopped or started, or were not recovered. */
public final class VmMessages {

  public static final String API_UNREACHABLE = "the API server is unreachable";

  static String of(PendingVms pending) {
    return pending.reachable()
        ? pending.vms().stream()
            .map(vm -> of(vm, pending.namespace()))
            .collect(Collectors.joining(", "))
        : API_UNREACHABLE;
  }

  private static String of(PendingVms.Vm vm, String namespace) {
    if (!vm.down().isEmpty()) {
      return vm.down().entrySet().stream()
          .map(node ->
              "node "
                  + node.getKey()
                  + (node.getValue().isDead() ? " is down" : " has stopped answering"))
          .sorted()
          .collect(Collectors.joining(", ", vm.name() + " (", ")"));
    }
    if (!vm.waitsFor().isEmpty()) {
      return vm.name() + " (waiting for " + vm.waitsFor() + ")";
    }
    return vm.problem().isEmpty()
        ? vm.name()
        : "%s (KubeVirt: %s; see %s)"
            .formatted(vm.name(), vm.problem(), Commands.describeVmi(vm.name(), namespace));
  }

  /** A clause to append to a list of VMs; empty if there is no obstacle. */
  public static String hint(StartObstacles obstacles) {
    StringBuilder hint = new StringBuilder();
    obstacles
        .misplaced()
        .forEach((vm, nodes) ->
            hint.append(
                "; %s is scheduled on %s, where DRBD cannot open its disks. To reschedule it, %s"
                    .formatted(
                        vm,
                        String.join(", ", nodes),
                        Commands.runOn(
                            obstacles.site(),
                            Commands.reschedule(vm, obstacles.namespace(), nodes)))));
    obstacles.closedNodes().stream()
        .sorted()
        .findFirst()
        .ifPresent(node ->
            hint.append(
                "; node %s accepts no new VMs until its node agent removes the start-up taint. For details, run %s"
                    .formatted(node, Commands.describeNode(node))));
    return hint.toString();
  }

  /** A clause to append to a list of VMs; empty if no I/O is suspended. */
  public static String hint(Optional<SuspendedIo> suspended) {
    if (suspended.isEmpty()) {
      return "";
    }
    SuspendedIo io = suspended.get();
    String cause =
        "; DRBD has lost quorum on %s and suspended I/O, so these VMs cannot stop"
            .formatted(io.source());
    if (!io.emergency()) {
      return cause + "; restore the replication link, or cancel and run an emergency failover";
    }
    return cause
        + io.release()
            .map(action -> "; " + ReplicaMessages.manualAction(action))
            .orElse(" until the node agents have released their disks");
  }

  public static String didNotStop(String vm, String namespace, ClusterId source, ClusterId target) {
    return "it did not stop on %s (see %s there); once it has stopped, %s"
        .formatted(source, Commands.describeVmi(vm, namespace), retry(target));
  }

  public static String unjoined(UnprotectedVm vm, ClusterId target) {
    return "it had not joined the group, and was left as it was (%s). Once pgctl status shows it as a member, %s"
        .formatted(vm.message(), retry(target));
  }

  public static String listedAgain(ClusterId target) {
    return "its disks were not verified with the others, for example because the group did not list it then, so it was not started; "
        + retry(target);
  }

  public static String notJoined(List<String> vms) {
    return "VMs that have not joined the group were not failed over: "
        + UserText.names(vms, vm -> vm);
  }

  public static String notFound() {
    return "neither site has a VM with this name; correct the name in the group, or remove it";
  }

  public static String resourcesMissing(ClusterId target, List<String> missing) {
    return missing(target, missing) + "; once this is fixed, " + retry(target);
  }

  public static String cannotStart(ClusterId target, List<Obstacle> obstacles) {
    return "it cannot start on %s: %s; once this is fixed, %s"
        .formatted(
            target, Message.list(obstacles.stream().map(Obstacle::detail).toList()), retry(target));
  }

  public static String needsManualAction(ManualAction action, ClusterId target) {
    return ReplicaMessages.manualAction(action) + "; then " + retry(target);
  }

  public static String notVerified(List<ReplicaIssue> issues, ClusterId target) {
    return Message.list(ReplicaMessages.of(issues)) + "; once this is fixed, " + retry(target);
  }

  static String missing(ClusterId site, List<String> missing) {
    return site + " is missing " + String.join(", ", missing);
  }

  private static String retry(ClusterId target) {
    return "fail over to " + target + " again";
  }

  private VmMessages() {}
}
