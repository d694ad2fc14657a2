package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the links between the sites that were StandAlone when they were last reported.
 *
 * <p>{@link SplitBrainRepair} needs current reports from both ends. But a split brain does not end
 * when an agent or a node falls silent, and that is just when a failover to its stale side looks
 * right. So an old report counts here, until the other end reports that the link is connected.
 */
public record RefusedLinks(Replication replication, Instant now) {

  /** The nodes at the ends of such links whose agents are not reporting. */
  public List<String> unreportedNodes() {
    return replicas()
        .filter(replica -> !isCurrent(replica) && isCutOff(replica))
        .map(NodeReport::node)
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether every replica that the site has of some disk is at the end of such a link. */
  public boolean isolate(ClusterId site) {
    return replicas()
        .filter(replica -> replica.cluster().equals(site))
        .anyMatch(one ->
            replication.reportsOf(one.state().resource(), site).stream()
                .filter(NodeReport::hasDisk)
                .allMatch(this::isCutOff));
  }

  /** A part of a group keeps the reports of the whole group, so they are filtered here. */
  private Stream<NodeReport> replicas() {
    return replication.volumes().stream()
        .flatMap(volume -> volume.resource().stream())
        .distinct()
        .flatMap(resource -> replication.reportsOf(resource).stream())
        .filter(NodeReport::hasDisk);
  }

  private boolean isCutOff(NodeReport replica) {
    return replication.reportsOf(replica.state().resource()).stream()
        .filter(other -> other.hasDisk() && !other.cluster().equals(replica.cluster()))
        .anyMatch(other -> refuses(replica, other) || refuses(other, replica));
  }

  private boolean refuses(NodeReport one, NodeReport other) {
    return sees(one, other, STAND_ALONE) && !(isCurrent(other) && sees(other, one, CONNECTED));
  }

  private static boolean sees(NodeReport one, NodeReport other, ConnectionState state) {
    return one.state().peers().stream()
        .anyMatch(peer -> peer.name().equals(other.node()) && peer.connection().is(state));
  }

  private boolean isCurrent(NodeReport report) {
    return report.isCurrentAt(now, Freshness.REPORT);
  }
}
