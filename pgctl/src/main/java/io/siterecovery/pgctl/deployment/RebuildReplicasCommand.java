package io.siterecovery.pgctl.deployment;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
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

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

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
      description = "Like --yes, even if an old node has the last copy of a volume.")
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
    List<Group> groups = incompleteGroups(zone);
    List<ManualCommand> commands =
        groups.stream().flatMap(RebuildReplicasCommand::commands).toList();
    boolean succeeded = true;
    if (commands.isEmpty()) {
      clusters
          .terminal()
          .println("No group of deployment %s lists a replica to create.".formatted(name));
    } else {
      succeeded = rebuild(zone, commands);
    }
    List<Group> blocked =
        groups.stream()
            .filter(group -> group.reason(Group.REBUILT).matches("AgentsMissing|NoSourceReplica"))
            .toList();
    blocked.forEach(
        group ->
            clusters
                .terminal()
                .failure(
                    "%s is not rebuilt. Run: pgctl explain %s"
                        .formatted(group.id(), group.reason(Group.REBUILT))));
    return succeeded && blocked.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private Zone zone() {
    return api("quorum").list(ResourceKind.PROTECTION_ZONE, "dr-" + name).stream()
        .map(Zone::new)
        .findFirst()
        .orElseThrow(
            () ->
                new Failure(
                    Failure.Kind.NOT_FOUND,
                    "deployment %s not found. To list the deployments, run: pgctl status"
                        .formatted(Failure.quoted(name))));
  }

  private List<Group> incompleteGroups(Zone zone) {
    return Stream.of("primary", "dr")
        .map(role -> site(zone, role))
        .flatMap(
            site ->
                site.list(ResourceKind.PROTECTION_GROUP, null).stream()
                    .map(group -> new Group(site.name(), group)))
        .filter(
            group ->
                zone.covers(group.namespace())
                    && group.isActiveHere()
                    && group.isFalse(Group.REBUILT))
        .toList();
  }

  private static Stream<ManualCommand> commands(Group group) {
    return group.findings().stream()
        .filter(finding -> finding.reason().equals(Group.REBUILT))
        .flatMap(finding -> Stream.ofNullable(finding.action()))
        .flatMap(action -> orEmpty(action.commands()).stream());
  }

  private boolean rebuild(Zone zone, List<ManualCommand> commands) {
    try {
      LinstorClient linstor = linstor(zone);
      Function<String, Set<String>> sameSite = sameSite(zone);
      ReplicaChanges changes = ReplicaChanges.of(commands, linstor.replicas(), sameSite);
      if (changes.isEmpty()) {
        clusters.terminal().success("LINSTOR already has the replicas");
        return true;
      }
      print(changes);
      return dryRun || (isConfirmed(changes) && apply(changes, linstor, sameSite));
    } catch (Failure e) {
      throw e.isRejection()
          ? new Failure(
              e.kind(),
              e.sentence().replace(ApiServer.ROLE_HINT, "")
                  + ". This command needs access to LINSTOR's API. Run it as a cluster administrator, or run the linstor commands that pgctl status lists")
          : e;
    }
  }

  private Function<String, Set<String>> sameSite(Zone zone) {
    List<Set<String>> sites =
        Stream.of("primary", "dr")
            .map(
                role ->
                    site(zone, role).listMetadata(ResourceKind.NODE, null).stream()
                        .map(node -> node.path("name").asText())
                        .collect(Collectors.toSet()))
            .toList();
    return node ->
        sites.stream().filter(nodes -> nodes.contains(node)).findFirst().orElse(Set.of(node));
  }

  private LinstorClient linstor(Zone zone) {
    Optional<LinstorService> service = Optional.ofNullable(zone.spec().linstor());
    Optional<String> url = service.map(LinstorService::url);
    return url.isPresent()
        ? LinstorClient.at(
            url.get(),
            api("quorum")
                .find(ApiServer.path(ResourceKind.SECRET, zone.namespace(), LinstorClient.SECRET)))
        : LinstorClient.through(
            site(zone, service.map(LinstorService::cluster).orElse("quorum")),
            service.map(LinstorService::namespace).orElse("piraeus-datastore"),
            service.map(LinstorService::service).orElse("linstor-controller:3370"));
  }

  private void print(ReplicaChanges changes) {
    Terminal terminal = clusters.terminal();
    changes
        .lostNodes()
        .forEach(
            node ->
                terminal.println(
                    "Remove the lost node %s, with %s of all deployments"
                        .formatted(node, UserText.count(changes.replicasOn(node), "replica"))));
    changes
        .creations()
        .forEach(
            one ->
                terminal.println(
                    "Create a replica of %s on %s".formatted(one.resource(), one.location())));
    if (!changes.lastCopies().isEmpty()) {
      terminal.warning(
          "These volumes have no up-to-date replica on another node, so their data is given up: "
              + String.join(", ", changes.lastCopies()));
    }
  }

  private boolean isConfirmed(ReplicaChanges changes) {
    Terminal terminal = clusters.terminal();
    boolean lossless = changes.lastCopies().isEmpty();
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

  /** One full pool or missing node does not keep the other disks from being replicated. */
  private boolean apply(
      ReplicaChanges changes, LinstorClient linstor, Function<String, Set<String>> sameSite) {
    Terminal terminal = clusters.terminal();
    for (String node : changes.lostNodes()) {
      linstor.loseNode(node);
      terminal.success("Removed the lost node " + node);
    }
    var placed = changes.placed(awaitPools(changes, linstor, sameSite), sameSite);
    boolean complete = true;
    for (var creation : placed.entrySet()) {
      complete &= create(creation.getKey(), creation.getValue(), linstor);
    }
    terminal.println(
        complete
            ? "Follow the sync with:  pgctl status"
            : "Fix the errors above, then run this command again.");
    return complete;
  }

  /** A new node with the name of an old one can register only after that one was removed. */
  private List<LinstorClient.Pool> awaitPools(
      ReplicaChanges changes, LinstorClient linstor, Function<String, Set<String>> sameSite) {

    try (ProgressPrinter printer =
        new ProgressPrinter(clusters.terminal(), "waiting for the new nodes to join LINSTOR")) {
      while (true) {
        List<String> online = linstor.onlineNodes();
        List<LinstorClient.Pool> pools = linstor.onlinePools();
        if (changes.placed(pools, sameSite).entrySet().stream()
                .allMatch(one -> online.contains(one.getKey().node()) && one.getValue().isPresent())
            || printer.elapsed().toSeconds() >= timeout) {
          return pools;
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private boolean create(
      ReplicaChanges.Creation wanted,
      Optional<ReplicaChanges.Creation> placed,
      LinstorClient linstor) {
    Terminal terminal = clusters.terminal();
    if (placed.isEmpty()) {
      terminal.failure(
          "%s: %s is not online in LINSTOR or has no room, and no other node of its site can take the replica. Register the node and its storage pool, or extend the pool"
              .formatted(wanted.resource(), wanted.location()));
      return false;
    }
    ReplicaChanges.Creation one = placed.get();
    try {
      linstor.createReplica(one.node(), one.resource(), one.pool());
    } catch (Failure e) {
      if (e.isRejection() || e.kind() == Failure.Kind.UNREACHABLE) {
        throw e;
      }
      terminal.failure(one.resource() + ": " + e.sentence());
      return false;
    }
    terminal.success("Created a replica of %s on %s".formatted(one.resource(), one.node()));
    return true;
  }

  /**
   * By the deployment's name for the site: a cluster with the same role may be another tenant's.
   */
  private ApiServer site(Zone zone, String role) {
    return api(zone.resolve(role));
  }

  private ApiServer api(String cluster) {
    return clusters
        .site(cluster)
        .orElseThrow(
            () ->
                Failure.configuration(
                    "the cluster %s is not registered. Register all three clusters with pgctl config add-cluster, under the names that the deployment uses"
                        .formatted(Failure.quoted(cluster))))
        .api();
  }
}
