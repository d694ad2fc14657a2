package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds source nodes that the target's replicas of one resource have lost.
 *
 * @param reporting the current reports of these replicas
 */
public record LostPeers(Situation at, String resource, List<NodeReport> reporting) {

  /** Source nodes that are confirmed to be off, unreachable, and not connected to the target. */
  Stream<NodeReport> cutOff() {
    return at.replication().reportsOf(resource, at.source()).stream()
        .filter(r -> at.isConfirmedOff(r.node()) && !r.isCurrentAt(at.now(), Freshness.PROOF))
        .filter(r -> reporting.stream().noneMatch(here -> isConnected(here, r.node())));
  }

  /**
   * Peers that are confirmed to be off, are not connected, and never reported the disk, because
   * they were off when it was created.
   */
  Set<String> peersWithoutReport() {
    return reporting.stream()
        .flatMap(here -> here.state().peers().stream())
        .map(Peer::name)
        .filter(at::isConfirmedOff)
        .filter(name -> reporting.stream().noneMatch(here -> isConnected(here, name)))
        .filter(name ->
            at.replication().reports().stream()
                .filter(r -> r.state().resource().equals(resource))
                .noneMatch(r -> r.node().equals(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** What the failover accepts about source nodes only because they are confirmed to be off. */
  Stream<ReplicaIssue> overridden() {
    if (!at.confirmed()) {
      return at.outOfService().stream()
          .map(node -> new ReplicaIssue.OnNode(node, NodeProblem.OUT_OF_SERVICE));
    }
    return Stream.concat(
        cutOff().map(r -> r.whyNotCurrent(at.now(), Freshness.PROOF)),
        peersWithoutReport().stream()
            .map(node ->
                new ReplicaIssue.OnNode(node, NodeProblem.DISCONNECTED_AND_NEVER_REPORTED)));
  }

  /**
   * Kubernetes deletes the pods of an out-of-service node without stopping them, so its API server
   * does not show a VM that still runs there. Unless the node is off, DRBD has to show that it has
   * closed the disk.
   */
  Stream<ReplicaIssue> mayStillWrite() {
    return at.replication().reportsOf(resource, at.source()).stream()
        .filter(r -> at.replication().nodes().get(r.node()) == NodeState.OUT_OF_SERVICE)
        .filter(r ->
            r.isCurrentAt(at.now(), Freshness.PROOF) ? r.isInUse() : !at.isConfirmedOff(r.node()))
        .map(r -> r.issue(NodeProblem.OUT_OF_SERVICE_BUT_ALIVE));
  }

  /**
   * Whether a host of the source is off, as a user has confirmed. DRBD at the target may not know
   * whether that host had newer data.
   */
  boolean areMissing() {
    return cutOff().findAny().isPresent() || lostHostWithoutReport();
  }

  /**
   * Whether a host that is not connected was Primary in its last report. A host that never reported
   * the disk may have been Primary, too.
   */
  boolean lostAPrimary() {
    return cutOff().anyMatch(r -> r.state().role().is(PRIMARY)) || lostHostWithoutReport();
  }

  /**
   * Whether an unreachable source node is a peer of this resource and never reported it. Its agent
   * has reported other disks of the group, or none.
   */
  private boolean lostHostWithoutReport() {
    Stream<String> unreachable =
        at.replication().reports().stream()
            .filter(r -> r.cluster().equals(at.source()))
            .filter(r -> !r.isCurrentAt(at.now(), Freshness.PROOF))
            .map(NodeReport::node);
    Stream<String> unreported =
        at.replication().unreportedPeers().stream()
            .filter(host -> host.cluster().equals(at.source()))
            .filter(host -> !host.isAliveAt(at.now()))
            .map(Host::node);
    return Stream.concat(unreachable, unreported).anyMatch(peersWithoutReport()::contains);
  }

  public static boolean isConnected(NodeReport report, String node) {
    return report.state().peers().stream()
        .anyMatch(p -> p.name().equals(node) && p.connection().is(CONNECTED));
  }
}
