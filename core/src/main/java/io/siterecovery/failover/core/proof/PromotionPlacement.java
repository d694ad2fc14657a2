package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses the node on which a disk must accept writes. A VM needs all its disks on one node. */
final class PromotionPlacement {

  private final Situation situation;
  private final Map<String, TargetReplicas> resources;
  private final Set<String> hosts;
  private final Map<String, Instant> lostAt;

  /**
   * @param hosts nodes on which the waiting VMs are scheduled; empty if none is
   */
  PromotionPlacement(
      Situation situation, Map<String, TargetReplicas> resources, Set<String> hosts) {
    this.situation = situation;
    this.resources = resources;
    this.hosts = hosts;
    this.lostAt = lostAt();
  }

  /** Prefers the node that can already write most disks of the VM, so the choice is stable. */
  Optional<NodeReport> bestFor(String resource) {
    List<NodeReport> fit = replicas(resource).usable();
    List<String> disks = situation.replication().usedWith(resource);
    List<NodeReport> withAll =
        fit.stream()
            .filter(
                report -> disks.stream().allMatch(disk -> fitOn(report.node(), disk).isPresent()))
            .toList();
    List<String> counted = withAll.isEmpty() ? List.of(resource) : disks;
    return onHostsOfVms(latest(resource, withAll.isEmpty() ? fit : withAll, counted), counted)
        .stream()
        .min(
            Comparator.<NodeReport>comparingLong(report -> -writable(report.node(), counted))
                .thenComparing(NodeReport::node));
  }

  /**
   * Drops replicas that probably lack writes of another one, to which they are not connected. The
   * measures are per node, so that all disks of a VM can be written on the same one.
   */
  private List<NodeReport> latest(String resource, List<NodeReport> among, List<String> disks) {
    Comparator<NodeReport> recency =
        Comparator.<NodeReport>comparingLong(report -> -marked(report.node(), disks))
            .thenComparing(report -> lostAt.getOrDefault(report.node(), Instant.EPOCH));
    DataAge age = age(resource);
    Predicate<NodeReport> isLatest =
        report ->
            among.stream()
                .filter(other -> !DataAge.areConnected(report, other))
                .filter(other -> !age.hasCaughtUp(report, other))
                .noneMatch(other -> recency.compare(other, report) > 0);
    // A restart of the chosen node's agent must not cause a second promotion on another node.
    Predicate<NodeReport> wasChosen =
        report -> age.mayHaveBeenInSyncLonger(report) && writable(report.node(), disks) > 0;
    return among.stream().filter(isLatest.or(wasChosen)).toList();
  }

  private long marked(String node, List<String> disks) {
    return disks.stream().mapToLong(disk -> age(disk).markedAsMissingOn(node)).sum();
  }

  private DataAge age(String resource) {
    return DataAge.of(situation, resource);
  }

  private long writable(String node, List<String> disks) {
    return disks.stream()
        .filter(disk -> fitOn(node, disk).filter(replicas(disk)::acceptsWrites).isPresent())
        .count();
  }

  private Optional<NodeReport> fitOn(String node, String resource) {
    return replicas(resource).usable().stream()
        .filter(report -> report.node().equals(node))
        .findFirst();
  }

  private TargetReplicas replicas(String resource) {
    return Objects.requireNonNull(resources.get(resource));
  }

  /** When each node of the target was last in sync with the source, over all its disks. */
  private Map<String, Instant> lostAt() {
    Map<String, Instant> lostAt = new HashMap<>();
    for (NodeReport report : situation.replication().reports()) {
      if (report.cluster().equals(situation.target())) {
        age(report.state().resource())
            .lastInSync(report)
            .ifPresent(last -> lostAt.merge(report.node(), last, (a, b) -> a.isAfter(b) ? a : b));
      }
    }
    return lostAt;
  }

  /** A host that is cut off from a node that was chosen earlier is not promoted as well. */
  private List<NodeReport> onHostsOfVms(List<NodeReport> fit, List<String> disks) {
    Predicate<NodeReport> wouldDiverge =
        host ->
            fit.stream()
                .filter(other -> !DataAge.areConnected(host, other))
                .anyMatch(other -> writable(other.node(), disks) > writable(host.node(), disks));
    List<NodeReport> there =
        fit.stream().filter(r -> hosts.contains(r.node())).filter(wouldDiverge.negate()).toList();
    return there.isEmpty() ? fit : there;
  }
}
