package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.RoutedDrbdState;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks since when DRBD connections have been down. A disconnected Primary reports new statistics
 * every few seconds, which must not reset that time.
 */
final class ConnectionOutages {

  private record Node(String cluster, String node, String resource) {}

  private record Report(String incarnation, Map<String, Instant> since) {}

  /** The last report of each node that has an interrupted connection. */
  private final Map<Node, Report> last = new HashMap<>();

  void update(RoutedDrbdState now) {
    String incarnation = now.state().incarnation();
    // Events between two runs of a stream are lost, so the earlier time does not count.
    Map<String, Instant> before =
        Optional.ofNullable(last.get(node(now)))
            .filter(report -> report.incarnation().equals(incarnation))
            .map(Report::since)
            .orElse(Map.of());
    Map<String, Instant> since = new HashMap<>();
    for (Peer peer : now.state().peers()) {
      if (!peer.connection().is(ConnectionState.CONNECTED)) {
        since.put(peer.name(), before.getOrDefault(peer.name(), now.appendedAt()));
      }
    }
    if (since.isEmpty()) {
      last.remove(node(now));
    } else {
      last.put(node(now), new Report(incarnation, since));
    }
  }

  void gone(String cluster, String node, String resource) {
    last.remove(new Node(cluster, node, resource));
  }

  /** Since when the connection is interrupted, by the last report; empty while it is connected. */
  Optional<Instant> since(RoutedDrbdState report, Peer peer) {
    return Optional.ofNullable(last.get(node(report))).map(s -> s.since().get(peer.name()));
  }

  private static Node node(RoutedDrbdState report) {
    return new Node(report.cluster(), report.state().node(), report.state().resource());
  }
}
