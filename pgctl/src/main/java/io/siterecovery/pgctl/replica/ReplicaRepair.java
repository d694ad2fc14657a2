package io.siterecovery.pgctl.replica;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Zone;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes {@link ReplicaChanges} in the LINSTOR controller of a deployment, with the user's own
 * permissions.
 */
public final class ReplicaRepair {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Connection clusters;
  private final Zone zone;

  public ReplicaRepair(Connection clusters, Zone zone) {
    this.clusters = clusters;
    this.zone = zone;
  }

  /** Runs calls to LINSTOR, and says who may make them if they are rejected. */
  public <T> T explained(Supplier<T> calls) {
    try {
      return calls.get();
    } catch (Failure e) {
      throw e.isRejection()
          ? new Failure(
              e.kind(),
              e.sentence().replace(ApiServer.ROLE_HINT, "")
                  + ". This command needs access to LINSTOR's API. Run it as a cluster administrator, or run the linstor commands that pgctl status lists")
          : e;
    }
  }

  public static Set<String> nodesOf(ApiServer cluster) {
    return cluster.listMetadata(ResourceKind.NODE, null).stream()
        .map(node -> node.path("name").asText())
        .collect(Collectors.toSet());
  }

  public Function<String, Set<String>> sameSite() {
    List<Set<String>> sites = Stream.of("primary", "dr").map(role -> nodesOf(site(role))).toList();
    return node ->
        sites.stream().filter(nodes -> nodes.contains(node)).findFirst().orElse(Set.of(node));
  }

  public LinstorClient linstor() {
    return new LinstorClient(LinstorRoute.of(clusters, zone));
  }

  /**
   * Plans changes, and finds out what they would give up.
   *
   * @param plan is given all replicas that LINSTOR has
   */
  public ReplicaChanges plan(Function<List<Replica>, ReplicaChanges> plan) {
    LinstorClient linstor = linstor();
    List<Replica> replicas = linstor.replicas();
    return plan.apply(replicas).against(replicas, linstor.snapshots(), linstor.nodes());
  }

  public void print(ReplicaChanges changes) {
    Terminal terminal = clusters.terminal();
    changes
        .lostNodes()
        .forEach(node ->
            terminal.println(
                "Remove the lost node %s, with %s of all deployments"
                    .formatted(node, UserText.count(changes.replicasOn(node), "replica"))));
    changes
        .creations()
        .forEach(one ->
            terminal.println(
                "Create a replica of %s on %s"
                    .formatted(
                        one.resource(),
                        changes.lostNodes().contains(one.node())
                            ? "another node of its site"
                            : one.location())));
    if (!changes.lastCopies().isEmpty()) {
      terminal.warning(
          "These volumes have no usable, up-to-date replica on another node, so their data is given up: "
              + String.join(", ", changes.lastCopies()));
    }
    printSnapshots(changes);
  }

  private void printSnapshots(ReplicaChanges changes) {
    List<Snapshot> last = changes.lastSnapshots();
    List<Snapshot> others =
        changes.snapshots().stream().filter(one -> !last.contains(one)).toList();
    if (!others.isEmpty()) {
      clusters
          .terminal()
          .warning(
              "The new replicas get no snapshots, so only the other nodes keep %s. Groups with a schedule take a new snapshot after the sync"
                  .formatted(described(others)));
    }
    if (!last.isEmpty()) {
      clusters.terminal().warning("This gives up the last copy of %s".formatted(described(last)));
    }
  }

  private static String described(List<Snapshot> snapshots) {
    return "%s of %s"
        .formatted(
            UserText.count(snapshots.size(), "snapshot"),
            UserText.names(
                snapshots.stream().map(Snapshot::resource).distinct().sorted().toList(),
                resource -> resource));
  }

  /**
   * One full pool or missing node does not keep the other disks from being replicated.
   *
   * @param wait how long new nodes may take to join
   */
  public boolean apply(
      ReplicaChanges changes, Function<String, Set<String>> sameSite, Duration wait) {
    Terminal terminal = clusters.terminal();
    LinstorClient linstor = linstor();
    for (String node : changes.lostNodes()) {
      // The confirmation may have taken hours, and removing a node resumes pending deletions.
      if (!plan(_ -> changes).losesNoMoreThan(changes)) {
        throw new Failure(
            Failure.Kind.REFUSED,
            "%s was not removed, because it now has the last copy of more data than was shown. Run this command again"
                .formatted(node));
      }
      linstor.loseNode(node);
      terminal.success("Removed the lost node " + node);
    }
    var placed = changes.placed(awaitPools(changes, linstor, sameSite, wait), sameSite);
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
  private List<Pool> awaitPools(
      ReplicaChanges changes,
      LinstorClient linstor,
      Function<String, Set<String>> sameSite,
      Duration wait) {
    try (ProgressPrinter printer =
        new ProgressPrinter(clusters.terminal(), "waiting for the new nodes to join LINSTOR")) {
      while (true) {
        Set<String> online = linstor.onlineNodes();
        List<Pool> pools = linstor.usablePools();
        if (changes.placed(pools, sameSite).entrySet().stream()
                .allMatch(one -> online.contains(one.getKey().node()) && one.getValue().isPresent())
            || printer.elapsed().compareTo(wait) >= 0) {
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
  private ApiServer site(String role) {
    return api(clusters, zone.resolve(role));
  }

  public static ApiServer api(Connection clusters, String cluster) {
    return clusters
        .site(cluster)
        .orElseThrow(() ->
            Failure.configuration(
                "the cluster %s is not registered. Register all three clusters with pgctl config add-cluster, under the names that the deployment uses"
                    .formatted(Failure.quoted(cluster))))
        .api();
  }
}
