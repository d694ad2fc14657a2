package io.siterecovery.pgctl.deployment;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.replica.ReplicaChanges;
import io.siterecovery.pgctl.replica.ReplicaRepair;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl deployment rebuild-replicas}. The control plane only lists these changes, because
 * removing a node affects every tenant of that node.
 */
@Command(
    name = "rebuild-replicas",
    description = {
      "Create the LINSTOR replicas that a replaced site lacks.",
      "First removes the nodes of the old cluster from LINSTOR. Safe to run again."
    })
final class RebuildReplicasCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
  private String name = "";

  @Option(names = "--dry-run", description = "Only show what would be changed.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt unless data may be lost.")
  private boolean yes;

  @Option(
      names = "--accept-loss",
      description = "Like --yes, even if an old node has the last copy of a volume or snapshot.")
  private boolean acceptLoss;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for the new nodes to join LINSTOR (default: 300).")
  private int timeout = 300;

  private final Connection clusters;

  RebuildReplicasCommand() {
    this(new Connection());
  }

  RebuildReplicasCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Zone zone = zone();
    if (zone.usesOperator()) {
      throw zone.cannotMoveReplicas();
    }
    List<Group> groups = incompleteGroups(zone);
    List<ManualCommand> commands =
        groups.stream().flatMap(RebuildReplicasCommand::commands).toList();
    boolean succeeded = true;
    if (commands.isEmpty()) {
      clusters
          .terminal()
          .println(
              "No group of deployment %s lists a replica to create. To replace a single node, use pgctl node replace."
                  .formatted(name));
    } else {
      succeeded = rebuild(zone, commands);
    }
    List<Group> blocked =
        groups.stream()
            .filter(group -> group.reason(Group.REBUILT).matches("AgentsMissing|NoSourceReplica"))
            .toList();
    blocked.forEach(group ->
        clusters
            .terminal()
            .failure(
                "%s is not rebuilt. Run: pgctl explain %s"
                    .formatted(group.id(), group.reason(Group.REBUILT))));
    return succeeded && blocked.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private Zone zone() {
    return ReplicaRepair.api(clusters, "quorum")
        .list(ResourceKind.PROTECTION_ZONE, "dr-" + name)
        .stream()
        .map(Zone::new)
        .findFirst()
        .orElseThrow(() ->
            new Failure(
                Failure.Kind.NOT_FOUND,
                "deployment %s not found. To list the deployments, run: pgctl status"
                    .formatted(Failure.quoted(name))));
  }

  private List<Group> incompleteGroups(Zone zone) {
    return Stream.of("primary", "dr")
        .map(role -> ReplicaRepair.api(clusters, zone.resolve(role)))
        .flatMap(site ->
            site.list(ResourceKind.PROTECTION_GROUP, null).stream()
                .map(group -> new Group(site.name(), group)))
        .filter(group ->
            zone.covers(group.namespace()) && group.isActiveHere() && group.isFalse(Group.REBUILT))
        .toList();
  }

  private static Stream<ManualCommand> commands(Group group) {
    return group.findings().stream()
        .filter(finding -> finding.reason().equals(Group.REBUILT))
        .flatMap(finding -> Stream.ofNullable(finding.action()))
        .flatMap(action -> orEmpty(action.commands()).stream());
  }

  private boolean rebuild(Zone zone, List<ManualCommand> commands) {
    ReplicaRepair repair = new ReplicaRepair(clusters, zone);
    return repair.explained(() -> {
      Function<String, Set<String>> sameSite = repair.sameSite();
      ReplicaChanges changes =
          repair.plan(replicas -> ReplicaChanges.of(commands, replicas, sameSite));
      if (changes.isEmpty()) {
        clusters.terminal().success("LINSTOR already has the replicas");
        return true;
      }
      repair.print(changes);
      return dryRun
          || (isConfirmed(changes) && repair.apply(changes, sameSite, Duration.ofSeconds(timeout)));
    });
  }

  private boolean isConfirmed(ReplicaChanges changes) {
    Terminal terminal = clusters.terminal();
    boolean lossless = changes.isLossless();
    if (acceptLoss || (yes && lossless)) {
      return true;
    }
    if (!terminal.interactive()) {
      terminal.confirmationRequired(lossless ? "--yes" : "--accept-loss");
      return false;
    }
    return terminal.confirm(
        changes.lostNodes().isEmpty()
            ? "Continue?"
            : "Removing a node cannot be undone. Continue?");
  }
}
