package io.siterecovery.failover.core.testfailover.network;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Usage;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the node for all copies of a test whose networks are bridges, which end at their node.
 * Pod affinity would not do: the scheduler would place the first copy without regard to the others.
 *
 * @param node the best one, even if the copies do not fit there
 * @param obstacles what would keep copies from starting on it
 */
public record OneNode(String node, List<Obstacle> obstacles) {

  /**
   * Empty if the nodes are not known.
   *
   * @param disks the node of each copied disk; elsewhere, a guest reads it over the network
   */
  public static Optional<OneNode> choose(
      Nodes nodes, Usage usage, List<Demand> vms, List<String> disks) {
    List<Demand> copies = vms.stream().map(OneNode::copy).toList();
    return nodes.byName().entrySet().stream()
        .map(node ->
            new OneNode(
                node.getKey(),
                StartCheck.of(
                        new Nodes(Map.ofEntries(node), nodes.passedTaints()),
                        usage,
                        List.of(copies))
                    .obstacles()
                    .stream()
                    .map(obstacle -> reworded(obstacle, copies, node.getKey()))
                    .toList()))
        .min(
            Comparator.comparingInt((OneNode one) -> one.obstacles().size())
                .thenComparingInt(one -> -Collections.frequency(disks, one.node()))
                .thenComparing(OneNode::node));
  }

  /** Why the test cannot run; empty if all copies fit. */
  public Optional<String> refusal(String cluster) {
    return Obstacle.describe(obstacles, Obstacle::qualifiedName).stream()
        .findFirst()
        .map(why ->
            "with keepNetworks, all test VMs must run on one node, and no node of %s can take them. The closest is %s (%s). Make room on one node, or test fewer VMs at once"
                .formatted(cluster, node, why));
  }

  /** The check saw one node only, so it takes the node of a VM's replicas for gone. */
  private static Obstacle reworded(Obstacle obstacle, List<Demand> copies, String node) {
    return copies.stream()
        .filter(vm -> vm.qualifiedName().equals(obstacle.qualifiedName()))
        .filter(vm -> vm.replicas().size() == 1 && !vm.replicas().contains(node))
        .findFirst()
        .map(vm ->
            new Obstacle(
                vm.namespace(),
                vm.name(),
                obstacle.cause(),
                "its replicas tie it to " + String.join("", vm.replicas())))
        .orElse(obstacle);
  }

  /** A copy has no devices of the host or of production's networks, and no pod affinity. */
  private static Demand copy(Demand vm) {
    Map<String, Long> amounts = new HashMap<>(vm.amounts());
    amounts.keySet().removeIf(resource -> resource.contains("/"));
    HostNeeds needs = vm.needs();
    return new Demand(
        vm.namespace(),
        vm.name(),
        vm.selectors(),
        new HostNeeds(
            needs.processor(),
            needs.tolerations(),
            amounts,
            null,
            null,
            needs.launcher(),
            needs.vcpus()),
        amounts,
        vm.size(),
        vm.replicas(),
        Map.of(),
        vm.ignored());
  }
}
