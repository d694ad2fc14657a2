package io.siterecovery.failover.core.replication;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives each node one {@link NodeVerdict}, from its agent, its DRBD peers and its Node. Every step
 * of a failover, the status and the advice use it, so that they cannot disagree about a node.
 *
 * <p>A sign of life outranks what Kubernetes says: a kubelet can fail while its guests go on
 * writing, and a taint can be wrong or left over.
 */
public final class NodeVerdicts {
  private final Replication replication;
  private final Instant now;
  private final Map<String, Host> hosts = new TreeMap<>();
  private final Map<String, NodeVerdict> verdicts = new HashMap<>();

  public NodeVerdicts(Replication replication, Instant now) {
    this.replication = replication;
    this.now = now;
    replication.hosts().forEach(host -> hosts.put(host.node(), host));
  }

  public NodeVerdict of(String node) {
    return verdicts.computeIfAbsent(node, this::decide);
  }

  /** The nodes of a site that DRBD knows, and that have such a verdict. */
  public Set<String> at(ClusterId site, Predicate<NodeVerdict> which) {
    return hosts.values().stream()
        .filter(host -> host.cluster().equals(site) && which.test(of(host.node())))
        .map(Host::node)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * The nodes of a site that {@code force: true} confirms to be off. Unless a node is dead, the
   * other site has to report that it is not connected, because silence alone may be Kafka's.
   */
  public Set<String> unreachableAt(ClusterId site) {
    Set<String> nodes = at(site, verdict -> !verdict.isAlive());
    nodes.removeIf(node ->
        reportsFromOutside(site)
            .noneMatch(report -> of(node).isDead() || peers(report, node).findAny().isPresent()));
    return nodes;
  }

  private NodeVerdict decide(String node) {
    Host host = hosts.get(node);
    NodeState state = replication.nodes().get(node);
    if (host != null && host.isAliveAt(now)) {
      return NodeVerdict.REPORTING;
    }
    if (isConnected(node)) {
      return state == NodeState.READY ? NodeVerdict.AGENT_DOWN : NodeVerdict.ONLY_DRBD;
    }
    if (host != null
        && host.heartbeat() instanceof Heartbeat.Received last
        && Freshness.REPORT.isAlive(last.appendedAt(), now)) {
      return NodeVerdict.LATE;
    }
    return switch (state) {
      case null -> NodeVerdict.UNREAD;
      case READY -> hasLostLink(node) ? NodeVerdict.SUSPECTED : NodeVerdict.SILENT;
      case NOT_READY -> NodeVerdict.DEAD;
      // The taint lets VMs start elsewhere, so the other site must be able to contradict it.
      case OUT_OF_SERVICE ->
          host != null && reportsFromOutside(host.cluster()).findAny().isPresent()
              ? NodeVerdict.OUT_OF_SERVICE
              : NodeVerdict.DEAD;
    };
  }

  /** Any disk of the deployment counts, whichever group it belongs to. */
  private boolean isConnected(String node) {
    return Stream.concat(replication.reports().stream(), replication.signsOfLife().stream())
        .anyMatch(
            report -> report.isCurrentAt(now, Freshness.REPORT) && report.isConnectedTo(node));
  }

  /** Whether a peer is trying to restore a link that worked for as long as the node reported. */
  private boolean hasLostLink(String node) {
    return replication.reports().stream()
        .filter(report -> report.isCurrentAt(now, Freshness.REPORT))
        .filter(report ->
            peers(report, node)
                .anyMatch(peer -> !peer.connection().is(ConnectionState.STAND_ALONE)))
        .anyMatch(report ->
            replication.reportsOf(report.state().resource()).stream()
                .filter(last -> last.node().equals(node))
                .allMatch(last -> last.isConnectedTo(report.node())));
  }

  private Stream<NodeReport> reportsFromOutside(ClusterId site) {
    return replication.reports().stream()
        .filter(
            report -> !report.cluster().equals(site) && report.isCurrentAt(now, Freshness.PROOF));
  }

  private static Stream<Peer> peers(NodeReport report, String node) {
    return report.state().peers().stream().filter(peer -> peer.name().equals(node));
  }
}
