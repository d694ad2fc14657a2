package io.siterecovery.sandbox.players;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** {@code connect} and {@code disconnect} on one node. */
final class ConnectionCommands {

  static final String CONFIGURED = "Failure: (125) Device has a net-config (use disconnect first)";
  static final String DISCARD_AT_PRIMARY =
      "Failure: (123) --discard-my-data not allowed when primary.";

  /**
   * Connects to these peers. DRBD refuses that for each connection that is not StandAlone, and
   * drbdadm goes on with the next one.
   *
   * @param discard replaces the data here by that of the peers
   */
  static Optional<String> connect(Replica replica, Predicate<PeerLink> to, boolean discard) {
    if (discard && replica.primary) {
      return Optional.of(DISCARD_AT_PRIMARY);
    }
    List<PeerLink> links = replica.links.stream().filter(to).toList();
    List<PeerLink> alone = links.stream().filter(l -> l.standAlone).toList();
    for (PeerLink link : alone) {
      link.standAlone = false;
      link.discards = discard;
      for (String state : List.of("Unconnected", "Connecting")) {
        link.connection = state;
        replica.resource.event();
      }
    }
    replica.resource.connections.connectAll(replica);
    return alone.size() < links.size() ? Optional.of(CONFIGURED) : Optional.empty();
  }

  static Optional<String> disconnect(Replica replica, Predicate<PeerLink> from) {
    List<PeerLink> links = replica.links.stream().filter(from).toList();
    List<PeerLink> peers = links.stream().filter(PeerLink::connected).map(PeerLink::back).toList();
    for (PeerLink link : links) {
      link.lost("StandAlone");
      link.path = false;
      link.standAlone = true;
      link.discards = false;
    }
    if (!peers.isEmpty()) {
      replica.setQuorum(QuorumCount.holds(replica));
    }
    replica.resource.event();
    replica.resource.connections.left(peers);
    replica.resource.writes.completePending(replica);
    return Optional.empty();
  }

  private ConnectionCommands() {}
}
