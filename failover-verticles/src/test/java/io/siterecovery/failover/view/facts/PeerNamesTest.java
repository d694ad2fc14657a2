package io.siterecovery.failover.view.facts;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.peers;
import static io.siterecovery.failover.core.Fixtures.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The machines of n1 (id 0) and n2 (id 1) have a domain in their host names. */
class PeerNamesTest {

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void a_peer_has_the_name_of_its_node() {
    emit("cluster1", "n1", peer(1, "n2.example.com"));
    assertThat(peersOf("n1")).as("n2 was not heard yet").containsExactly("n2.example.com");
    emit("cluster2", "n2", peer(0, "n1.example.com"));
    assertThat(peersOf("n1")).containsExactly("n2");
    assertThat(peersOf("n2")).containsExactly("n1");
    RoutedDrbdState first = report("n1");
    assertThat(view.agents().cutSince(first, first.state().peers().getFirst())).contains(NOW);
  }

  @Test
  void a_host_without_an_agent_keeps_its_name() {
    emit("cluster1", "n1", peer(1, "n2"), peer(2, "tie-breaker"));
    emit("cluster2", "n2", peer(0, "n1"), peer(2, "tie-breaker"));
    assertThat(peersOf("n1")).containsExactly("n2", "tie-breaker");
  }

  /** DRBD connects no two nodes without a disk, so neither lists the other one. */
  @Test
  void an_ambiguous_node_id_is_ignored() {
    emit("cluster1", "n1", peer(1, "n2"), peer(2, "a.example.com"), peer(3, "b.example.com"));
    emit("cluster2", "n2", peer(0, "n1"), peer(2, "a.example.com"), peer(3, "b.example.com"));
    emit("cluster2", "a", peer(0, "n1"), peer(1, "n2"));
    assertThat(peersOf("n1")).containsExactly("n2", "a.example.com", "b.example.com");
  }

  private static Peer peer(int id, String name) {
    return new Peer(
        name, id, Word.of(ConnectionState.CONNECTING), Word.of(Role.UNKNOWN), 0L, List.of());
  }

  private void emit(String cluster, String node, Peer... peers) {
    view.applyDrbd(
        cluster,
        node,
        RESOURCE,
        new RoutedDrbdState(cluster, cluster, 1, NOW, peers(state(node, "?"), List.of(peers))));
  }

  private RoutedDrbdState report(String node) {
    return view.agents().drbd(RESOURCE).stream()
        .filter(report -> report.state().node().equals(node))
        .findFirst()
        .orElseThrow();
  }

  private List<String> peersOf(String node) {
    return Stream.of(report(node))
        .flatMap(r -> r.state().peers().stream())
        .map(Peer::name)
        .toList();
  }
}
