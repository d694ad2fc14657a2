package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Releases disks for which a rebooted node of the target keeps its start-up taint.
 *
 * <p>The node's agent keeps the taint while a disk that was Primary there has met none of its
 * peers, because another node of the site may have run the VM since. The agent cannot know more,
 * and would wait forever for a node that is dead. A failover with {@code force: true} may skip such
 * nodes, and has their last reports. It can also compare the disk with that of a node that is only
 * cut off.
 */
record HeldDisks(AcceptedFailover accepted, Observation observed) {
  List<Effect> releases() {
    if (!accepted.isConfirmed()
        || !observed.target().reachable()
        || observed.target().closedNodes().isEmpty()) {
      return List.of();
    }
    NodeVerdicts nodes = observed.nodes();
    Set<String> waiting =
        observed.target().vms().stream()
            .filter(vm -> !vm.isAsDesired() && vm.remains().down().isEmpty())
            .map(Observation.Vm::name)
            .collect(Collectors.toSet());
    Map<String, Set<String>> byNode = new TreeMap<>();
    observed.replication().of(waiting).volumes().stream()
        .flatMap(volume -> volume.resource().stream())
        .flatMap(resource -> observed.replication().reportsOf(resource, accepted.target()).stream())
        .filter(report ->
            observed.target().closedNodes().contains(report.node()) && isLatest(report, nodes))
        .forEach(report ->
            byNode
                .computeIfAbsent(report.node(), _ -> new TreeSet<>())
                .add(report.state().resource()));
    return byNode.entrySet().stream()
        .<Effect>map(
            node -> new Effect.ReleaseDisks(accepted.target(), node.getKey(), node.getValue()))
        .toList();
  }

  private boolean isLatest(NodeReport own, NodeVerdicts nodes) {
    return own.hasDisk()
        && own.isCurrentAt(observed.now(), Freshness.PROOF)
        && observed.replication().reportsOf(own.state().resource(), accepted.target()).stream()
            .filter(other -> other.hasDisk() && !other.node().equals(own.node()))
            .allMatch(other ->
                !other.isInUse()
                    && (other.isCurrentAt(observed.now(), Freshness.PROOF)
                        ? hasNotWritten(other, own)
                        : nodes.of(other.node()).isDead() && isAccountedFor(other, own)));
  }

  /** Whether DRBD's generations show that a replica has no write that the other lacks. */
  private static boolean hasNotWritten(NodeReport replica, NodeReport since) {
    return replica.state().peers().stream()
        .filter(peer -> peer.name().equals(since.node()) && !peer.volumes().isEmpty())
        .anyMatch(peer ->
            peer.volumes().stream()
                .allMatch(v -> v.generation() != null && !v.generation().hasOwnWrites()));
  }

  /**
   * A transfer has verified this replica, and reported what it may lack. A retry verifies nothing,
   * so the dead node must have been connected to this one until the end.
   */
  private boolean isAccountedFor(NodeReport dead, NodeReport own) {
    return !accepted.isRetry() || dead.isConnectedTo(own.node());
  }
}
