package io.siterecovery.failover.core.fit;

import io.siterecovery.events.cluster.NodeFact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Whether a site has enough nodes for VMs with required anti-affinity.
 *
 * <p>An obstacle refuses a failover, so only VMs that definitely compete for a node count. VMs with
 * anti-affinity often accept different nodes, for example one per zone.
 */
final class AntiAffinity {

  private record Rule(String namespace, String text) {}

  private final Nodes nodes;

  /** The topology domains that each of the VMs placed so far accepts. */
  private final Map<Rule, List<Set<String>>> placed = new HashMap<>();

  AntiAffinity(Nodes nodes) {
    this.nodes = nodes;
  }

  /** Takes a topology domain for a VM, or returns that other VMs take all that it accepts. */
  Optional<Obstacle> place(NodeRules vm) {
    Demand demand = vm.demand();
    for (String rule : demand.apart()) {
      String topology = rule.split(" ", 2)[0];
      // A node without the label is in no domain, so it accepts any number of VMs.
      if (vm.available().stream().anyMatch(node -> domain(node, topology).isEmpty())) {
        continue;
      }
      Set<String> accepted = domains(vm.available(), topology);
      Set<String> free = new HashSet<>(accepted);
      free.removeAll(domains(demand.taken().getOrDefault(rule, Set.of()), topology));
      List<Set<String>> earlier =
          placed.computeIfAbsent(new Rule(demand.namespace(), rule), _ -> new ArrayList<>());
      if (free.size() <= earlier.stream().filter(accepted::containsAll).count()) {
        String detail = vm.unavailable().map(", and "::concat).orElse("");
        return Optional.of(demand.obstacle(Obstacle.Cause.ANTI_AFFINITY, shown(rule) + detail));
      }
      earlier.add(accepted);
    }
    return Optional.empty();
  }

  private Set<String> domains(Set<String> names, String topology) {
    Set<String> domains = new HashSet<>();
    names.forEach(node -> domain(node, topology).ifPresent(domains::add));
    return domains;
  }

  private Optional<String> domain(String node, String topology) {
    return Optional.ofNullable(nodes.byName().get(node))
        .map(NodeFact::labels)
        .map(labels -> labels.get(topology));
  }

  private static String shown(String rule) {
    String[] parts = rule.split(" ", 2);
    return "requires a node with no other VM%s in the same %s (required podAntiAffinity)"
        .formatted(parts.length < 2 ? "" : " matching " + parts[1], parts[0]);
  }
}
