package io.siterecovery.sandbox.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.sandbox.players.DrbdWorld;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLayoutTest {

  /** As measured on DRBD 9.3.3. */
  @ParameterizedTest
  @CsvSource({
    "no-quorum,              cluster1-node1, true,  true",
    "tiebreaker-dr,          cluster1-node1, true,  false",
    "two-at-dr,              cluster1-node1, true,  false",
    "tiebreaker-primary,     cluster1-node1, false, true",
    "tiebreaker-third,       cluster1-node1, true,  true",
    "diskless-vm,            cluster1-node2, false, true",
    "diskless-vm-no-vote,    cluster1-node2, true,  true",
    "tiebreaker-unreachable, cluster1-node1, false, false"
  })
  void the_layout_decides_which_site_can_write_alone(
      String layout, String vmNode, boolean drOpens, boolean productionRunsOn) {
    try (DrbdWorld world = running(layout, vmNode)) {
      world.powerOff(Role.PRIMARY.nodes());
      assertThat(world.open("cluster2-node1", "r0").isEmpty()).isEqualTo(drOpens);
      world.close("cluster2-node1", "r0");
      world.admin().force("cluster2-node1", "r0");
      assertThat(world.open("cluster2-node1", "r0")).isEmpty();
      assertThat(world.writes().lost()).isEmpty();
    }
    try (DrbdWorld world = running(layout, vmNode)) {
      world.powerOff(Role.DR.nodes());
      assertThat(world.canWrite(vmNode, "r0")).isEqualTo(productionRunsOn);
    }
    try (DrbdWorld world = running(layout, vmNode)) {
      world.cutLinks(Role.PRIMARY.nodes(), Role.DR.nodes());
      assertThat(world.canWrite(vmNode, "r0")).isEqualTo(productionRunsOn);
    }
  }

  @Test
  void an_option_sets_the_layout_of_one_vm_or_of_all() {
    DiskLayout first = DiskLayout.of(Replicas.ONE_EACH);
    TenantLayout tenants =
        TenantLayout.onboarded(Map.of("a", first, "b", first))
            .withLayout("two-at-dr")
            .withLayout("production/b=tiebreaker-dr+suspend-io+protocol-a");

    assertThat(tenants.machines())
        .extracting(m -> Map.entry(m.name(), m.layout()))
        .containsExactlyInAnyOrder(
            Map.entry("a", Optional.of(DiskLayout.of(Replicas.TWO_AT_DR))),
            Map.entry(
                "b",
                Optional.of(
                    DiskLayout.of(Replicas.TIE_BREAKER_AT_DR).withProtocolA().withSuspendIo())));
    assertThatThrownBy(() -> tenants.withLayout("production/c=auto"))
        .hasMessageContaining("no VM \"production/c\"");
    for (String invalid : List.of("", "dr", "auto+", "auto+protocol-b")) {
      assertThatThrownBy(() -> tenants.withLayout(invalid))
          .hasMessageContaining("Use one of no-quorum, auto");
    }
  }

  private static DrbdWorld running(String layout, String vmNode) {
    DrbdWorld world = DrbdWorld.start();
    for (Role site : List.of(Role.PRIMARY, Role.DR)) {
      site.nodes().forEach(node -> world.addNode(site.cluster(), node));
    }
    world.addNode("third", Replicas.THIRD_SITE_NODE);
    world.addNode("third", Replicas.UNREACHABLE_NODE);
    world.powerOff(Replicas.UNREACHABLE_NODE);
    world.resources().create(DiskLayout.parse(layout).define("r0", 0));
    assertThat(world.open(vmNode, "r0")).isEmpty();
    assertThat(world.canWrite(vmNode, "r0")).isTrue();
    return world;
  }
}
