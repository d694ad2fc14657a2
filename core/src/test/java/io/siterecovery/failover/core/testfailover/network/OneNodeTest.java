package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.fit.Sites.node;
import static io.siterecovery.failover.core.fit.Sites.nodes;
import static io.siterecovery.failover.core.fit.Sites.vm;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.fit.Sites;
import io.siterecovery.failover.core.fit.Usage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OneNodeTest {

  private static final Nodes SITE = nodes(Map.of("a", node(8), "b", node(8), "c", node(16)));

  @Test
  void the_node_with_the_disks_is_chosen_only_if_all_copies_fit_there() {
    assertThat(choose(vm("web", 2), vm("db", 4))).isEqualTo(new OneNode("b", List.of()));
    assertThat(choose(vm("web", 6), vm("db", 6))).isEqualTo(new OneNode("c", List.of()));
  }

  @Test
  void copies_that_fit_only_on_several_nodes_are_refused() {
    assertThat(choose(vm("web", 7), vm("db", 12)).refusal("west").orElseThrow())
        .contains("must run on one node", "no node of west", "room for");
  }

  @Test
  void replicas_on_different_nodes_are_named() {
    Demand web = vm("web", 1).among(Set.of("a"), Map.of());
    Demand db = vm("db", 1).among(Set.of("b"), Map.of());
    assertThat(choose(web, db).refusal("west").orElseThrow())
        .contains("shop/web: its replicas tie it to a");
  }

  @Test
  void a_copy_needs_no_device_of_a_production_network() {
    Demand router =
        Demand.of(
            "shop", "router", Sites.definition(HostNeeds.NONE), Map.of(), List.of("intel.com/vf"));
    assertThat(choose(router).refusal("west")).isEmpty();
  }

  private static OneNode choose(Demand... vms) {
    return OneNode.choose(SITE, Usage.UNREAD, List.of(vms), List.of("b")).orElseThrow();
  }
}
