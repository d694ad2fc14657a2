package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.RoutedDrbdState;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Maps the peer names in DRBD reports to Node names.
 *
 * <p>Safety: decisions identify a node by name. DRBD uses the hostname, which may include a domain
 * that the Node name lacks. However, all nodes of a resource use the same ID for a peer.
 */
final class PeerNames {

  /**
   * Corrects the names of peers in the last reports on one resource.
   *
   * @param reports one for each node that has the resource
   * @return whether a name was wrong
   */
  static boolean correct(Map<String, RoutedDrbdState> reports) {
    if (reports.size() < 2) {
      return false;
    }
    Set<String> nodes =
        reports.values().stream().map(r -> r.state().node()).collect(Collectors.toSet());
    boolean allKnown =
        reports.values().stream()
            .flatMap(report -> report.state().peers().stream())
            .allMatch(peer -> nodes.contains(peer.name()));
    if (allKnown) {
      return false;
    }
    Map<Integer, String> byId = byId(reports.values());
    List<RoutedDrbdState> before = List.copyOf(reports.values());
    reports.replaceAll((_, report) -> corrected(report, nodes, byId));
    return !before.equals(List.copyOf(reports.values()));
  }

  /**
   * The nodes by their ids in DRBD. A node reports the ids of its peers, so its own id is the one
   * that it does not list. If several ids are missing in its report, its id is unknown.
   */
  private static Map<Integer, String> byId(Collection<RoutedDrbdState> reports) {
    Set<Integer> all = new HashSet<>();
    reports.forEach(report -> all.addAll(ids(report)));
    Map<Integer, String> byId = new HashMap<>();
    for (RoutedDrbdState report : reports) {
      Set<Integer> own = new HashSet<>(all);
      own.removeAll(ids(report));
      if (own.size() == 1) {
        byId.merge(own.iterator().next(), report.state().node(), (_, _) -> "");
      }
    }
    byId.values().removeIf(String::isEmpty);
    return byId;
  }

  private static Set<Integer> ids(RoutedDrbdState report) {
    return report.state().peers().stream().map(Peer::nodeId).collect(Collectors.toSet());
  }

  private static RoutedDrbdState corrected(
      RoutedDrbdState report, Set<String> nodes, Map<Integer, String> byId) {
    DrbdResourceState state = report.state();
    if (state.peers().stream()
        .allMatch(p -> nodes.contains(p.name()) || !byId.containsKey(p.nodeId()))) {
      return report;
    }
    return new RoutedDrbdState(
        report.cluster(),
        report.siteId(),
        report.offset(),
        report.appendedAt(),
        new DrbdResourceState(
            state.node(),
            state.resource(),
            state.incarnation(),
            state.sequence(),
            state.observedAt(),
            state.role(),
            state.suspended(),
            state.forceIoFailures(),
            state.mayPromote(),
            state.promotionScore(),
            state.volumes(),
            state.peers().stream()
                .map(p ->
                    nodes.contains(p.name())
                        ? p
                        : named(p, byId.getOrDefault(p.nodeId(), p.name())))
                .toList(),
            state.options(),
            state.quorumWithoutPeer(),
            state.lastAction(),
            state.bootId(),
            state.crashedBefore()));
  }

  private static Peer named(Peer peer, String name) {
    return new Peer(
        name,
        peer.nodeId(),
        peer.connection(),
        peer.role(),
        peer.apInFlightBytes(),
        peer.volumes(),
        peer.protocol(),
        peer.allowTwoPrimaries(),
        peer.inSync(),
        peer.lastInSyncAt(),
        peer.tiebreaker(),
        peer.interruption());
  }

  private PeerNames() {}
}
