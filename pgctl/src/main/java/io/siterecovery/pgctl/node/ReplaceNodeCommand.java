package io.siterecovery.pgctl.node;

import io.siterecovery.common.NodeGuests.Risk;
import io.siterecovery.common.OutOfService;
import io.siterecovery.common.OutOfServiceCheck;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.DownNode;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.replica.ReplicaChanges;
import io.siterecovery.pgctl.replica.ReplicaRepair;
import io.siterecovery.pgctl.resource.Zone;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl node replace}. The control plane only advises it, because removing a node affects
 * every tenant of that node.
 */
@Command(
    name = "replace",
    description = {
      "Remove a node that will never return from LINSTOR, and recreate its replicas on other nodes of its site.",
      "Requires access to LINSTOR's API, and permission to update the Node. Safe to run again."
    })
final class ReplaceNodeCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "NODE", description = "The node that is off.")
  private String name = "";

  @Option(names = "--dry-run", description = "Only show what would be changed.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description =
          "Confirm that the node is off and will never return, instead of entering its name.")
  private boolean force;

  @Option(
      names = {"-y", "--yes"},
      hidden = true)
  boolean yes;

  @Option(
      names = "--accept-loss",
      description =
          "With --force: go on even if the node has the last copy of a volume or snapshot.")
  private boolean acceptLoss;

  @Mixin private final Connection clusters;

  ReplaceNodeCommand() {
    this(new Connection());
  }

  ReplaceNodeCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    // A node has the replicas of all namespaces.
    Overview overview = new Overview(ClusterSurvey.of(clusters, null));
    List<DownNode> reported =
        DownNode.all(overview).stream().filter(one -> one.name().equals(name)).toList();
    if (reported.stream().anyMatch(DownNode::hasVms)) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: VMs are down with %s. Recover them first: %s"
              .formatted(name, NodeRecovery.command(List.of(name))));
    }
    DeadNode node = locate(overview, reported);
    if (node.read().filter(OutOfService::isReady).isPresent()) {
      throw node.stillRunning();
    }
    ReplicaRepair repair = new ReplicaRepair(clusters, zone(overview, node.site(), reported));
    if (repair.explained(() -> repair.linstor().onlineNodes()).contains(name)) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: %s is still running, because LINSTOR is connected to it. Repair its kubelet, or power it off"
              .formatted(name));
    }
    Set<String> site = ReplicaRepair.nodesOf(node.site().api());
    ReplicaChanges changes =
        repair.explained(() ->
            repair.plan(replicas ->
                ReplicaChanges.replacing(
                    name, site, protectedResources(overview, node.site()), replicas)));
    if (changes.isEmpty() && reported.isEmpty()) {
      terminal.success(
          "Nothing to do: LINSTOR has no replicas on %s, and %s lacks none"
              .formatted(name, node.site().name()));
      return 0;
    }
    repair.print(changes);
    List<String> doubts = doubts(overview, node, new NewestWrites(name, site, changes.replicas()));
    doubts.forEach(terminal::warning);
    if (dryRun) {
      return 0;
    }
    boolean lossless = changes.isLossless() && doubts.isEmpty();
    if (!(force && (lossless || acceptLoss))
        && !DeadNode.isConfirmed(
            terminal,
            Question.vouching("This cannot be undone.", name, "it is off and will never return"),
            lossless
                ? "--force to confirm that %s will never return".formatted(name)
                : "--force and --accept-loss")) {
      return ExitCodes.FAILED;
    }
    // The control plane stops waiting for the node's agent only with the taint.
    node.markOutOfService(terminal);
    return repair.explained(() -> repair.apply(changes, _ -> site, Duration.ZERO))
        ? 0
        : ExitCodes.FAILED;
  }

  /**
   * The writes that may be lost although each disk has another replica. The taint and the removal
   * both let VMs start that no status reports as down.
   */
  private static List<String> doubts(Overview overview, DeadNode node, NewestWrites writes) {
    OutOfServiceCheck.Survey survey = node.survey();
    return Stream.of(
            survey.unread().stream(),
            survey.risks().stream().map(Risk::why),
            overview.groups().stream()
                .filter(group -> overview.activeSite(group).map(node.site()::equals).orElse(true))
                .flatMap(group -> writes.warnings(group, overview.isStale(group)).stream()))
        .flatMap(lines -> lines)
        .toList();
  }

  private DeadNode locate(Overview overview, List<DownNode> reported) {
    return reported.stream()
        .flatMap(one -> one.cluster(overview).stream())
        .map(site -> new DeadNode(site, name))
        .findFirst()
        .or(() ->
            overview.replies().stream()
                .filter(reply -> reply.site().hasWorkloads() && reply.failure().isEmpty())
                .map(reply -> new DeadNode(reply.site(), name))
                .filter(node -> node.read().isPresent())
                .findFirst())
        .orElseThrow(() ->
            new Failure(
                Failure.Kind.NOT_FOUND,
                "no reachable site has a node %s. To see what is down, run: pgctl status"
                    .formatted(Failure.quoted(name))));
  }

  /**
   * A node belongs to one LINSTOR controller, so any deployment that uses it there names that
   * controller.
   */
  private static Zone zone(Overview overview, Site site, List<DownNode> reported) {
    List<Zone> zones =
        Stream.concat(
                reported.stream().flatMap(one -> overview.zone(one.group()).stream()),
                overview.zones().stream().filter(zone -> overview.nameIn(zone, site).isPresent()))
            .toList();
    if (!zones.isEmpty() && zones.stream().allMatch(Zone::usesOperator)) {
      throw zones.getFirst().cannotMoveReplicas();
    }
    return zones.stream()
        .filter(zone -> !zone.usesOperator())
        .findFirst()
        .orElseThrow(() ->
            Failure.configuration(
                "you can read no deployment that uses LINSTOR on %s. Register the quorum cluster with pgctl config add-cluster"
                    .formatted(site.name())));
  }

  private static Set<String> protectedResources(Overview overview, Site site) {
    return overview.groups().stream()
        .filter(
            group -> overview.zone(group).flatMap(zone -> overview.nameIn(zone, site)).isPresent())
        .flatMap(group -> Stream.ofNullable(group.status().virtualMachines()))
        .flatMap(List::stream)
        .flatMap(vm -> Stream.ofNullable(vm.volumes()))
        .flatMap(List::stream)
        .flatMap(volume -> Stream.ofNullable(volume.drbdResource()))
        .collect(Collectors.toSet());
  }
}
