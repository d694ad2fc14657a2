package io.siterecovery.pgctl.replica;

import io.siterecovery.common.linstor.Node;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What remains to be done in LINSTOR to replace a site or a node. The status of groups may lag, so
 * it is compared with LINSTOR's own state. Pure.
 *
 * @param replicas all that LINSTOR has, also those of other deployments
 * @param snapshots the restorable ones on the lost nodes. New replicas do not get them
 * @param remainingNodes all other nodes
 */
public record ReplicaChanges(
    List<String> lostNodes,
    List<Creation> creations,
    List<Replica> replicas,
    List<Snapshot> snapshots,
    List<Node> remainingNodes) {

  private ReplicaChanges(List<String> lostNodes, List<Creation> creations, List<Replica> replicas) {
    this(lostNodes, creations, replicas, List.of(), List.of());
  }

  public record Creation(String node, String resource, @Nullable String pool) {

    String location() {
      return pool == null ? node : "%s (storage pool %s)".formatted(node, pool);
    }
  }

  /**
   * Recreates every replica of a node. LINSTOR forgets them with the node, so after an interrupted
   * attempt only the protected resources that the site lacks are known.
   *
   * @param site the nodes of its cluster
   */
  public static ReplicaChanges replacing(
      String node, Set<String> site, Set<String> protectedResources, List<Replica> replicas) {
    boolean isKnown = replicas.stream().anyMatch(replica -> replica.node().equals(node));

    List<Creation> creations = new ArrayList<>();
    replicas.stream()
        .collect(Collectors.groupingBy(Replica::resource, TreeMap::new, Collectors.toList()))
        .forEach((resource, all) -> {
          Optional<Replica> source =
              all.stream().filter(one -> one.isUsable() && !one.node().equals(node)).findFirst();
          Optional<Replica> lost =
              all.stream().filter(one -> one.hasDisk() && one.node().equals(node)).findFirst();
          boolean isMissing =
              protectedResources.contains(resource)
                  && all.stream().noneMatch(one -> one.isInService() && site.contains(one.node()));
          if (source.isPresent() && (lost.isPresent() || isMissing)) {
            // A VM that has restarted without a disk gets one on its new node.
            String preferred =
                all.stream()
                    .filter(one -> one.inUse() && !one.hasDisk() && site.contains(one.node()))
                    .map(Replica::node)
                    .findFirst()
                    .orElse(node);
            String pool = lost.orElse(source.get()).pool();
            creations.add(new Creation(preferred, resource, pool.isEmpty() ? null : pool));
          }
        });
    return new ReplicaChanges(isKnown ? List.of(node) : List.of(), creations, replicas);
  }

  /**
   * @param sameSite the nodes of a node's cluster, including itself
   * @throws Failure if a command is unknown, or a disk would have nothing to sync from
   */
  public static ReplicaChanges of(
      List<ManualCommand> commands,
      List<Replica> replicas,
      Function<String, Set<String>> sameSite) {
    Set<String> lost = new TreeSet<>();
    List<Creation> creations = new ArrayList<>();
    for (ManualCommand command :
        commands.stream()
            .distinct()
            .sorted(Comparator.comparing(ManualCommand::command))
            .toList()) {
      ManualCommand.LinstorChange change = command.linstor();
      if (change != null && change.type().equals(ManualCommand.LinstorChange.REMOVE_NODE)) {
        lost.add(change.node());
      } else if (change != null
          && change.type().equals(ManualCommand.LinstorChange.ADD_REPLICA)
          && change.resource() != null) {
        creations.add(new Creation(change.node(), change.resource(), change.pool()));
      } else {
        throw new Failure(
            Failure.Kind.REFUSED,
            "nothing was changed: a group lists the unknown command %s. Upgrade pgctl, the CRDs and the control plane to the same release"
                .formatted(Failure.quoted(command.command())));
      }
    }
    lost.retainAll(replicas.stream().map(Replica::node).collect(Collectors.toSet()));
    ReplicaChanges listed = new ReplicaChanges(List.copyOf(lost), creations, replicas);
    creations.forEach(listed::requireSource);
    return new ReplicaChanges(
        listed.lostNodes,
        creations.stream()
            .filter(creation ->
                listed
                    .remaining(creation.resource)
                    .filter(Replica::isInService)
                    .noneMatch(replica -> sameSite.apply(creation.node).contains(replica.node())))
            .toList(),
        replicas);
  }

  /**
   * Finds a node for each replica. Only LINSTOR knows the pools, so the listed node may lack the
   * pool or the room. The replica then goes to the node of the same site with the most room.
   *
   * @return empty for a replica that fits nowhere
   */
  Map<Creation, Optional<Creation>> placed(
      List<Pool> pools, Function<String, Set<String>> sameSite) {
    Map<Pool, Long> free = new LinkedHashMap<>();
    pools.forEach(pool -> free.put(pool, pool.freeKib()));
    Map<String, String> substitutes = new HashMap<>();
    Map<Creation, Optional<Creation>> placed = new LinkedHashMap<>();
    for (Creation wanted : creations) {
      long needed = remaining(wanted.resource).mapToLong(Replica::allocatedKib).max().orElse(0);
      // Disks that were to share a node, as those of one VM do, still share one.
      String preferred = substitutes.getOrDefault(wanted.node, wanted.node);
      Optional<Pool> best =
          pools.stream()
              .filter(pool -> sameSite.apply(wanted.node).contains(pool.node()))
              .filter(pool -> wanted.pool == null || wanted.pool.equals(pool.name()))
              .filter(pool ->
                  remaining(wanted.resource)
                      .noneMatch(replica -> replica.node().equals(pool.node())))
              .filter(pool -> free.getOrDefault(pool, 0L) > needed)
              .max(
                  Comparator.comparing((Pool pool) -> pool.node().equals(preferred))
                      .thenComparing(pool -> free.getOrDefault(pool, 0L)));
      best.ifPresent(pool -> {
        free.merge(pool, -needed, Long::sum);
        substitutes.put(wanted.node, pool.node());
      });
      placed.put(wanted, best.map(pool -> new Creation(pool.node(), wanted.resource, pool.name())));
    }
    return placed;
  }

  /** The same changes, with what they give up if LINSTOR is in this state. */
  public ReplicaChanges against(List<Replica> current, List<Snapshot> all, List<Node> nodes) {
    return new ReplicaChanges(
        lostNodes,
        creations,
        current,
        all.stream()
            .filter(one -> one.isRestorable() && one.nodes().stream().anyMatch(lostNodes::contains))
            .toList(),
        nodes.stream().filter(node -> !lostNodes.contains(node.name())).toList());
  }

  /** The snapshots that no other node can restore. */
  List<Snapshot> lastSnapshots() {
    return snapshots.stream().filter(one -> !one.survivesOn(remainingNodes)).toList();
  }

  /** Whether this gives up nothing beyond what a user has accepted. */
  boolean losesNoMoreThan(ReplicaChanges accepted) {
    return accepted.lastCopies().containsAll(lastCopies())
        && ids(accepted.lastSnapshots()).containsAll(ids(lastSnapshots()));
  }

  private static Set<String> ids(List<Snapshot> snapshots) {
    return snapshots.stream()
        .map(one -> one.resource() + "/" + one.name())
        .collect(Collectors.toSet());
  }

  public boolean isLossless() {
    return lastCopies().isEmpty() && lastSnapshots().isEmpty();
  }

  public boolean isEmpty() {
    return lostNodes.isEmpty() && creations.isEmpty();
  }

  long replicasOn(String node) {
    return replicas.stream()
        .filter(replica -> replica.hasDisk() && replica.node().equals(node))
        .count();
  }

  /** The volumes that have no usable replica outside the lost nodes. */
  public List<String> lastCopies() {
    return replicas.stream()
        .filter(replica -> replica.hasDisk() && lostNodes.contains(replica.node()))
        .map(Replica::resource)
        .distinct()
        .filter(resource -> remaining(resource).noneMatch(Replica::isUsable))
        .sorted()
        .toList();
  }

  private void requireSource(Creation creation) {
    if (remaining(creation.resource).noneMatch(Replica::isUsable)) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: LINSTOR has no up-to-date replica of %s to sync from. Check that the satellites of the surviving site are online, that their replicas are not inactive or being deleted or evacuated, and that spec.linstor in the ProtectionZone names their controller"
              .formatted(creation.resource));
    }
  }

  private Stream<Replica> remaining(String resource) {
    return replicas.stream()
        .filter(replica ->
            replica.resource().equals(resource)
                && replica.hasDisk()
                && !lostNodes.contains(replica.node()));
  }
}
