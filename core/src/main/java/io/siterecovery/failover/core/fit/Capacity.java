package io.siterecovery.failover.core.fit;

import io.siterecovery.failover.core.fit.Obstacle.Cause;
import io.siterecovery.model.RecoveryRunStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Places VMs on nodes. Like the scheduler, it gives each VM the node with the most free memory.
 * Nothing is reserved.
 */
final class Capacity {

  private record Suspendable(String name, Usage.Pod pod) {}

  /** A node, the VMs that have to leave it, and what it lacks even then. */
  private record Option(
      String node, List<Suspendable> stopped, List<String> lacking, long freeMemory) {}

  private static final Comparator<Option> BEST_FIRST =
      Comparator.comparingInt((Option option) -> option.lacking().size())
          .thenComparingInt(option -> option.stopped().size())
          .thenComparing(Option::freeMemory, Comparator.reverseOrder())
          .thenComparing(Option::node);

  /** By node. A resource without an entry has no known limit. */
  private final Map<String, Map<String, Long>> free = new HashMap<>();

  private final List<Suspendable> suspendable = new ArrayList<>();
  private final List<String> suspended = new ArrayList<>();

  Capacity(Nodes nodes, Usage usage) {
    nodes
        .byName()
        .forEach((name, node) -> {
          if (node.allocatable() != null) {
            Map<String, Long> left = new HashMap<>(node.allocatable());
            add(left, usage.requested().getOrDefault(name, Map.of()), -1);
            free.put(name, left);
          }
        });
    for (String name : usage.suspendable()) {
      Usage.Pod pod = usage.vms().get(name);
      if (pod != null) {
        suspendable.add(new Suspendable(name, pod));
      }
    }
    suspendable.sort(
        Comparator.comparingLong(
                (Suspendable vm) -> -vm.pod().requests().getOrDefault(Demand.MEMORY, 0L))
            .thenComparing(Suspendable::name));
  }

  List<String> suspended() {
    return List.copyOf(suspended);
  }

  Set<String> largeEnough(NodeRules vm) {
    return vm.available().stream()
        .filter(node -> lacking(vm, freeOn(node)).isEmpty())
        .collect(Collectors.toSet());
  }

  /** Takes room for a VM that has an available node, or returns why there is none. */
  Optional<Obstacle> place(NodeRules vm) {
    Option best =
        vm.available().stream().map(node -> option(vm, node)).min(BEST_FIRST).orElseThrow();
    if (!best.lacking().isEmpty()) {
      return Optional.of(vm.demand().obstacle(Cause.CAPACITY, shortfall(vm, best)));
    }
    Map<String, Long> left = freeOn(best.node());
    for (Suspendable stopped : best.stopped()) {
      add(left, stopped.pod().requests(), 1);
      suspendable.remove(stopped);
      suspended.add(stopped.name());
    }
    add(left, vm.requests(), -1);
    return Optional.empty();
  }

  private static String shortfall(NodeRules vm, Option best) {
    String amounts =
        best.lacking().stream()
            .map(name -> Demand.shown(name, vm.requests().getOrDefault(name, 0L)))
            .collect(Collectors.joining(" and "));
    String text =
        vm.demand().replicas().isEmpty()
            ? "no node has room for " + amounts
            : "the replica's node %s has no room for %s".formatted(best.node(), amounts);
    return vm.unavailable().map(others -> text + " while " + others).orElse(text);
  }

  private Option option(NodeRules vm, String node) {
    Map<String, Long> left = new HashMap<>(freeOn(node));
    List<Suspendable> stopped = new ArrayList<>();
    for (Suspendable other : suspendable) {
      Map<String, Long> freed = other.pod().requests();
      if (other.pod().node().equals(node)
          && suspended.size() + stopped.size() < RecoveryRunStatus.MAX_SUSPENDED
          && lacking(vm, left).stream().anyMatch(name -> freed.getOrDefault(name, 0L) > 0)) {
        add(left, freed, 1);
        stopped.add(other);
      }
    }
    return new Option(
        node, stopped, lacking(vm, left), left.getOrDefault(Demand.MEMORY, Long.MAX_VALUE));
  }

  private Map<String, Long> freeOn(String node) {
    return free.computeIfAbsent(node, _ -> new HashMap<>());
  }

  private static List<String> lacking(NodeRules vm, Map<String, Long> left) {
    return vm.requests().entrySet().stream()
        .filter(
            need -> need.getValue() > Math.max(0, left.getOrDefault(need.getKey(), Long.MAX_VALUE)))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void add(Map<String, Long> left, Map<String, Long> amounts, int sign) {
    amounts.forEach((name, amount) -> left.computeIfPresent(name, (_, was) -> was + sign * amount));
  }
}
