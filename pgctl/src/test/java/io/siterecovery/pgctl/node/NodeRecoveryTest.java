package io.siterecovery.pgctl.node;

import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.overview;
import static io.siterecovery.pgctl.ClusterReplies.quorum;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.Finding;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.overview.Overview;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeRecoveryTest {

  private final Overview overview =
      overview(
          reachable(
              PRIMARY,
              down("web", "n1", "cluster1"),
              down("db", "n1", "cluster2").finding(finding("n2", "ReplaceNode", null))),
          reachable(DR),
          quorum("Healthy", "Healthy"));

  @Test
  void each_group_goes_where_the_control_plane_advises_unless_the_user_chooses() {
    NodeRecovery advised = NodeRecovery.of(overview, List.of("n1", "n2"), null);
    assertThat(advised.site()).isEqualTo(PRIMARY);
    assertThat(advised.restarts()).extracting(one -> one.group().name()).containsExactly("web");
    assertThat(advised.failovers()).extracting(one -> one.group().name()).containsExactly("db");
    assertThat(NodeRecovery.of(overview, List.of("n1", "n2"), DR).restarts()).isEmpty();
    assertThat(NodeRecovery.of(overview, List.of("n1"), PRIMARY).failovers()).isEmpty();
  }

  @Test
  void confirming_one_node_never_forces_a_failover_past_another() {
    assertThatThrownBy(() -> NodeRecovery.of(overview, List.of("n1"), null))
        .hasMessageContaining("pgctl node recover n1 n2");
  }

  @Test
  void a_mistyped_node_is_an_error() {
    assertThatThrownBy(() -> NodeRecovery.of(overview, List.of("n3"), null))
        .hasMessageContaining("\"n3\"");
  }

  private static ClusterReplies.Draft down(String name, String node, String target) {
    return group(name, "cluster1").vm("Running").finding(finding(node, "RecoverNode", target));
  }

  private static Finding finding(String node, String action, @Nullable String target) {
    return Finding.of(Finding.CRITICAL, "HostLost", Finding.Subject.node(node), "down")
        .withAction(new Finding.Action(action, target, "cluster1", null, true, null));
  }
}
