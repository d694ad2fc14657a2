package io.siterecovery.failover.core.fit;

import io.siterecovery.failover.core.fit.Obstacle.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Whether VMs can start at a site. Readiness, dry runs, preflight and recovery runs all ask here,
 * so they can differ only in what they have read. Pure.
 *
 * @param obstacles what would keep VMs from starting
 * @param ignored obstacles that a user has overridden
 * @param suspend the VMs to stop, which are only as many as make room for another VM
 * @param unknown what could not be checked. It is never an obstacle
 * @param storageRemarks what is unknown or in doubt about attaching the disks
 */
public record StartCheck(
    List<Obstacle> obstacles,
    List<Obstacle> ignored,
    List<String> suspend,
    List<String> unknown,
    List<String> storageRemarks) {

  public static final StartCheck CLEAR =
      new StartCheck(List.of(), List.of(), List.of(), List.of(), List.of());

  /** VMs with few nodes to choose from go first, so that others do not take their room. */
  private static final Comparator<NodeRules> HARDEST_FIRST =
      Comparator.comparingInt((NodeRules vm) -> vm.available().size())
          .thenComparingLong(vm -> -vm.requests().getOrDefault(Demand.MEMORY, 0L))
          .thenComparing(vm -> vm.demand().qualifiedName());

  /**
   * @param stages the VMs, in the order in which they start
   */
  public static StartCheck of(Nodes nodes, Usage usage, List<List<Demand>> stages) {
    Capacity capacity = new Capacity(nodes, usage);
    AttachCheck attach = new AttachCheck(nodes, usage.storage());
    AntiAffinity antiAffinity = new AntiAffinity(nodes);
    Map<String, List<Demand>> byNamespace = new TreeMap<>();
    Map<String, Demand.Ignored> ignored = new HashMap<>();
    List<Obstacle> found = new ArrayList<>();
    for (List<Demand> stage : stages) {
      for (NodeRules vm : toPlace(stage, nodes, usage)) {
        Demand demand = vm.demand();
        ignored.put(demand.qualifiedName(), demand.ignored());
        byNamespace.computeIfAbsent(demand.namespace(), _ -> new ArrayList<>()).add(demand);
        found.addAll(attach.obstacles(demand, vm.available()));
        if (!nodes.byName().isEmpty()) {
          vm.obstacle()
              .or(() -> antiAffinity.place(vm))
              .or(() -> capacity.place(vm))
              .ifPresent(found::add);
        }
      }
    }
    List<String> unknown = new ArrayList<>(usage.unknown());
    byNamespace.forEach((namespace, vms) -> {
      RemainingQuota quota = usage.quotas().getOrDefault(namespace, RemainingQuota.UNLIMITED);
      found.addAll(quota.exceededBy(vms));
      quota.unknown().ifPresent(unknown::add);
    });
    Predicate<Obstacle> overridden =
        one ->
            ignored.getOrDefault(one.qualifiedName(), Demand.Ignored.NOTHING).covers(one.cause());
    return new StartCheck(
        found.stream().filter(overridden.negate()).toList(),
        found.stream().filter(overridden).toList(),
        capacity.suspended(),
        unknown,
        attach.remarks());
  }

  /** A VM that already has a node is part of the usage. */
  private static List<NodeRules> toPlace(List<Demand> stage, Nodes nodes, Usage usage) {
    return stage.stream()
        .filter(vm -> !usage.vms().containsKey(vm.qualifiedName()))
        .map(vm -> new NodeRules(vm, nodes))
        .sorted(HARDEST_FIRST)
        .toList();
  }

  /** The nodes that could take a VM now, if they were empty. */
  public static Set<String> nodesFor(Nodes nodes, Demand vm) {
    return new Capacity(nodes, Usage.UNREAD).largeEnough(new NodeRules(vm, nodes));
  }

  /** What keeps a VM from starting even on empty nodes. Other VMs do not count. */
  public static Optional<Obstacle> alone(Nodes nodes, Demand vm) {
    return of(nodes, Usage.UNREAD, List.of(List.of(vm))).obstacles().stream()
        .filter(one -> one.cause() != Cause.ANTI_AFFINITY)
        .findFirst();
  }

  /**
   * What would keep a running VM from starting again. It frees its own room, but every taint
   * counts, because only a failover removes any.
   */
  public static Optional<Obstacle> onRestart(Nodes nodes, Demand vm) {
    return nodes.byName().isEmpty()
        ? Optional.empty()
        : new NodeRules(vm, nodes, _ -> false).obstacle();
  }

  /**
   * The obstacle that a VM has only because of an edit. Nodes that are cordoned or not ready must
   * not hide it, so both definitions are also checked as if those nodes had returned.
   */
  public static Optional<Obstacle> addedByEdit(
      Nodes nodes, Usage usage, Demand previous, Demand edited) {
    return Stream.of(NodeRules.inService(nodes), nodes)
        .filter(site -> of(site, usage, List.of(List.of(previous))).obstacles().isEmpty())
        .flatMap(site -> of(site, usage, List.of(List.of(edited))).obstacles().stream())
        .findFirst()
        // Nor must a quota that is used up.
        .or(() ->
            usage.equals(Usage.UNREAD)
                ? Optional.empty()
                : addedByEdit(nodes, Usage.UNREAD, previous, edited));
  }

  /**
   * The result for some VMs of one namespace. Checking them again without the others would give
   * each the room that the others take.
   */
  public StartCheck narrowedTo(Predicate<String> vm) {
    return new StartCheck(
        obstacles.stream().filter(one -> vm.test(one.vm()) || one.cause().stopsGroup()).toList(),
        ignored.stream().filter(one -> vm.test(one.vm())).toList(),
        suspend,
        unknown,
        storageRemarks);
  }

  /** Adds obstacles that do not depend on the nodes. */
  public StartCheck and(List<Obstacle> more, Demand.Ignored override) {
    List<Obstacle> blocking = new ArrayList<>(obstacles);
    List<Obstacle> overridden = new ArrayList<>(ignored);
    more.forEach(one -> (override.covers(one.cause()) ? overridden : blocking).add(one));
    return new StartCheck(blocking, overridden, suspend, unknown, storageRemarks);
  }

  /** What a user should know of a check that refuses nothing. */
  public List<String> remarks(String site) {
    List<String> remarks = new ArrayList<>();
    Obstacle.describe(ignored, Obstacle::qualifiedName)
        .forEach(line -> remarks.add("ignored on %s: %s".formatted(site, line)));
    unknown.forEach(
        why -> remarks.add("the capacity of %s was checked only in part: %s".formatted(site, why)));
    storageRemarks.forEach(remark -> remarks.add("on %s, %s".formatted(site, remark)));
    return remarks;
  }
}
