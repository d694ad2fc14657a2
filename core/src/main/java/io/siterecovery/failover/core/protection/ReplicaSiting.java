package io.siterecovery.failover.core.protection;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the nodes for the replicas of a VM at one site. The VM can run only where its replicas
 * are, so they are placed as the VM would be if all protected VMs ran at that site.
 *
 * @param vm any text that tells the VM from others
 * @param amounts what the VM needs: {@code memory} in bytes, {@code cpu} in millicores, devices as
 *     a count
 * @param hosts all nodes of the site, by name
 */
public record ReplicaSiting(
    String vm, Map<String, Long> amounts, Map<String, Host> hosts, List<Neighbor> neighbors) {

  /** A node. Without an entry in {@code allocatable}, it has no known limit. */
  public record Host(Map<String, String> labels, Map<String, Long> allocatable) {}

  /**
   * Another VM that runs on a node, or has its replicas there.
   *
   * @param apartBy node labels in which the two VMs must differ
   * @param nearBy node labels that they must share
   */
  public record Neighbor(
      String node, Map<String, Long> amounts, Set<String> apartBy, Set<String> nearBy) {}

  /**
   * The best nodes, the one with the most memory left first; empty if anti-affinity rules out all.
   * A full site still gets the replicas, because it need not run all VMs at once.
   *
   * @param accepted the nodes that could run the VM if they were empty
   */
  public List<String> best(Set<String> accepted) {
    List<String> nodes = accepted.stream().filter(this::keepsApart).toList();
    return ranked(preferring(preferring(nodes, this::isNear), this::hasRoom));
  }

  /** Deployments do not see each other's VMs, so equal nodes have another order for each VM. */
  public List<String> ranked(List<String> nodes) {
    return nodes.stream()
        .sorted(
            Comparator.comparingLong((String node) -> -left(node, "memory"))
                .thenComparingInt(node -> Integer.reverse((node + vm).hashCode()))
                .thenComparing(node -> node))
        .toList();
  }

  private static List<String> preferring(List<String> nodes, Predicate<String> desired) {
    List<String> better = nodes.stream().filter(desired).toList();
    return better.isEmpty() ? nodes : better;
  }

  private boolean keepsApart(String node) {
    return neighbors.stream()
        .noneMatch(other -> other.apartBy().stream().anyMatch(key -> shares(node, other, key)));
  }

  /** As for the scheduler, one matching VM for each topology label is enough. */
  private boolean isNear(String node) {
    return neighbors.stream()
        .flatMap(other -> other.nearBy().stream())
        .distinct()
        .allMatch(key ->
            neighbors.stream()
                .anyMatch(other -> other.nearBy().contains(key) && shares(node, other, key)));
  }

  private boolean hasRoom(String node) {
    return amounts.entrySet().stream()
        .allMatch(need -> left(node, need.getKey()) >= need.getValue());
  }

  private long left(String node, String resource) {
    long offered = host(node).map(host -> host.allocatable().get(resource)).orElse(Long.MAX_VALUE);
    return offered
        - neighbors.stream()
            .filter(other -> other.node().equals(node))
            .mapToLong(other -> other.amounts().getOrDefault(resource, 0L))
            .sum();
  }

  private boolean shares(String node, Neighbor other, String key) {
    return label(node, key).isPresent() && label(node, key).equals(label(other.node(), key));
  }

  private Optional<String> label(String node, String key) {
    return host(node).map(host -> host.labels().get(key));
  }

  private Optional<Host> host(String node) {
    return Optional.ofNullable(hosts.get(node));
  }
}
