package io.siterecovery.failover.core.replication;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds nodes whose agent is not reporting and to which DRBD at the other site is not connected.
 *
 * <p>Their API server still shows the VMs on these nodes, and nothing can stop them. Only a user,
 * or the operator that has fenced such a node, can tell whether it is off.
 */
public final class LostHosts {

  /**
   * @param at the site of the hosts
   * @param from the site whose replicas are to take over. A host that is connected to none of them
   *     may still be connected to its neighbours: it is alive, and only its agent and the link
   *     between the sites have failed
   */
  public static Set<String> of(Replication replication, ClusterId at, ClusterId from, Instant now) {
    List<NodeReport> neighbours = reporting(replication, at, now);
    List<NodeReport> remote = reporting(replication, from, now);
    Predicate<String> isReporting =
        host -> neighbours.stream().anyMatch(r -> r.node().equals(host));
    Stream<String> unreachable =
        replication.reports().stream()
            .filter(r -> r.cluster().equals(at))
            .map(NodeReport::node)
            .filter(isReporting.negate());
    Stream<String> neverReported =
        replication.unreportedPeers().stream()
            .filter(host -> host.cluster().equals(at) && !host.isAliveAt(now))
            .map(Host::node);
    return Stream.concat(unreachable, neverReported)
        .filter(host -> connections(host, remote).findAny().isPresent())
        .filter(host -> connections(host, remote).noneMatch(c -> c.is(CONNECTED)))
        .filter(host -> connections(host, neighbours).noneMatch(c -> c.is(CONNECTED)))
        .collect(Collectors.toSet());
  }

  /**
   * The nodes that Kubernetes' out-of-service taint confirms to be off. The taint can be wrong or
   * left over, so a heartbeat or a connection overrides it. DRBD need not list such a node any
   * more: LINSTOR removes a diskless one when Kubernetes detaches the disk.
   */
  public static Set<String> outOfService(
      Replication replication, ClusterId at, ClusterId from, Instant now) {
    if (replication.outOfService().isEmpty() || reporting(replication, from, now).isEmpty()) {
      return Set.of();
    }
    List<NodeReport> current =
        replication.reports().stream().filter(r -> r.isCurrentAt(now, Freshness.PROOF)).toList();
    return replication
        .hosts()
        .filter(host -> host.cluster().equals(at))
        .map(Host::node)
        .filter(replication.outOfService()::contains)
        .filter(host -> areConfirmedLost(replication, Set.of(host), now))
        .filter(host -> connections(host, current).noneMatch(c -> c.is(CONNECTED)))
        .collect(Collectors.toSet());
  }

  /**
   * Whether none of these nodes has reported recently, so that a failover need not wait for them.
   */
  public static boolean areConfirmedLost(Replication replication, Set<String> hosts, Instant now) {
    return replication
        .hosts()
        .filter(host -> hosts.contains(host.node()))
        .map(Host::heartbeat)
        .noneMatch(heartbeat ->
            heartbeat instanceof Heartbeat.Received received
                && Freshness.REPORT.isAlive(received.appendedAt(), now));
  }

  private static List<NodeReport> reporting(Replication replication, ClusterId site, Instant now) {
    return replication.reports().stream()
        .filter(r -> r.cluster().equals(site) && r.isCurrentAt(now, Freshness.PROOF))
        .toList();
  }

  /** The states of the connections that these nodes have to the host. */
  private static Stream<Word<ConnectionState>> connections(String host, List<NodeReport> reports) {
    return reports.stream()
        .flatMap(r -> r.state().peers().stream())
        .filter(peer -> peer.name().equals(host))
        .map(Peer::connection);
  }

  private LostHosts() {}
}
