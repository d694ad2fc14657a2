package io.siterecovery.failover.core.status;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.FindingActionBuilder;
import io.siterecovery.model.FindingBuilder;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The findings about single nodes. Each group raises its own, and the deployment merges those about
 * one node.
 */
final class NodeFindings {

  private static final String SUSPECTED =
      "Its node agent and its replicas have stopped answering, but Kubernetes still shows it as ready. It may be running, so do not recover its VMs yet. Check the node and its drbd-agent pod";

  /**
   * @param other the group's other site, if VMs can fail over to it
   */
  static Optional<Finding> of(ReportedGroup group, DownNode node, Optional<String> other) {
    if (!node.vms().isEmpty()) {
      return Optional.of(withVms(group, node, other));
    }
    if (!node.confirmed() || !node.hasReplica()) {
      return Optional.empty();
    }
    Finding finding =
        headlined(
            FindingType.REPLICA_NODE_LOST,
            Subject.node(node.name()),
            List.of(group.subject()),
            1,
            List.of(
                "Power it on if you can. Until it returns or is replaced, these groups have one copy less on %s, and their planned failovers are refused"
                        .formatted(node.site())
                    + (node.replaceable()
                        ? ""
                        : ". If it will never return, delete its Node, and run: "
                            + OperatorModel.PROTECT_AGAIN)));
    return Optional.of(
        node.replaceable()
            ? finding.withAction(action(Action.REPLACE_NODE, node.site(), null))
            : finding);
  }

  private static Finding withVms(ReportedGroup group, DownNode node, Optional<String> other) {
    if (!node.confirmed()) {
      return hostLost(group, node, SUSPECTED);
    }
    if (node.splitBrain() && node.restartObstacle().isPresent()) {
      return hostLost(
          group,
          node,
          "%s had StandAlone replicas, as after a split brain, so a failover or the out-of-service taint would start its VMs on stale data. Power the node on. If it will never return, see: %s"
              .formatted(group.id(), Commands.explain("WasStandAlone")));
    }
    String advice =
        node.restartObstacle()
            .map(why ->
                other
                    .map(site ->
                        "%s has to fail over to %s, because %s".formatted(group.id(), site, why))
                    .orElse("%s cannot restart, because %s".formatted(group.id(), why)))
            .orElse("VMs can restart on other nodes of " + node.site());
    Optional<String> target = node.restartObstacle().isEmpty() ? Optional.of(node.site()) : other;
    return hostLost(group, node, advice)
        .withAction(
            target.map(site -> action(Action.RECOVER_NODE, node.site(), site)).orElse(null));
  }

  private static Finding hostLost(ReportedGroup group, DownNode node, String advice) {
    List<Subject> vms =
        node.vms().stream().map(vm -> Subject.vm(group.id().namespace(), vm)).toList();
    return headlined(
        FindingType.HOST_LOST, Subject.node(node.name()), vms, vms.size(), List.of(advice));
  }

  static Finding stillOutOfService(Replication.Host host) {
    return FindingType.OUT_OF_SERVICE
        .raise(
            Subject.node(host.node()),
            host.node() + " is running again, but is still marked as out of service")
        .withDetails(
            List.of(
                "To use it again, run on %s: %s"
                    .formatted(host.cluster(), Commands.returnToService(host.node()))));
  }

  static Finding drained(Replication.Host host) {
    return FindingType.REPLICA_NODE_DRAINED
        .raise(
            Subject.node(host.node()),
            host.node() + " is drained, so the VMs with a replica on it have only one copy")
        .withDetails(
            List.of(
                "When its maintenance is done, run on %s: kubectl uncordon %s"
                    .formatted(host.cluster(), host.node())));
  }

  static boolean isAboutNode(Finding finding) {
    return finding.about() != null && finding.about().equals(Subject.node(finding.about().name()));
  }

  /** One finding for each node: its worst, for all groups that have it. */
  static List<Finding> merged(List<Finding> ofGroups) {
    Map<String, List<Finding>> byNode = new TreeMap<>();
    ofGroups.stream()
        .sorted(FindingLists.URGENCY)
        .forEach(one ->
            byNode
                .computeIfAbsent(Objects.requireNonNull(one.about()).name(), _ -> new ArrayList<>())
                .add(one));
    return byNode.values().stream().map(NodeFindings::merge).toList();
  }

  private static Finding merge(List<Finding> ofNode) {
    Finding worst = ofNode.getFirst();
    FindingType type = FindingType.of(worst);
    if (type == FindingType.OUT_OF_SERVICE || type == FindingType.REPLICA_NODE_DRAINED) {
      return worst;
    }
    List<Finding> same =
        ofNode.stream().filter(one -> one.reason().equals(worst.reason())).toList();
    List<Action> actions =
        same.stream().flatMap(one -> Stream.ofNullable(one.action())).distinct().toList();
    // The taint restarts every VM of the node, so one group that it would harm vetoes it.
    boolean isVetoed =
        type == FindingType.HOST_LOST && same.stream().anyMatch(one -> one.action() == null);
    return headlined(
            type,
            Objects.requireNonNull(worst.about()),
            same.stream().flatMap(one -> one.subjects().stream()).toList(),
            same.stream().mapToInt(Finding::count).sum(),
            same.stream()
                .sorted(Comparator.comparing(one -> one.action() != null))
                .flatMap(one -> one.details().stream())
                .distinct()
                .limit(UserText.MAX_NAMED)
                .toList())
        .withAction(
            actions.isEmpty() || isVetoed
                ? null
                : actions.size() == 1
                    ? actions.getFirst()
                    : FindingActionBuilder.builder(actions.getFirst()).target(null).build());
  }

  /**
   * @param subjects the first of {@code count}
   */
  private static Finding headlined(
      FindingType type, Subject node, List<Subject> subjects, int count, List<String> details) {
    List<String> named = subjects.stream().limit(UserText.MAX_NAMED).map(Subject::id).toList();
    String message =
        "%s %s, with %s: %s%s"
            .formatted(
                node.name(),
                details.contains(SUSPECTED) ? "has stopped answering" : "is down",
                type == FindingType.HOST_LOST
                    ? UserText.count(count, "VM")
                    : "replicas of " + UserText.count(count, "group"),
                String.join(", ", named),
                count > named.size() ? " and %d more".formatted(count - named.size()) : "");
    return FindingBuilder.builder(type.raise(node, message))
        .subjects(subjects)
        .count(count)
        .details(details)
        .build();
  }

  private static Action action(String type, String site, @Nullable String target) {
    return FindingActionBuilder.builder()
        .type(type)
        .name(site)
        .target(target)
        .confirm(true)
        .build();
  }

  private NodeFindings() {}
}
