package io.siterecovery.failover.core.fit;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.core.fit.CsiDriver.Controller;
import io.siterecovery.failover.core.fit.Demand.Ignored;
import io.siterecovery.failover.core.fit.Storage.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two VMs have their replicas on node a. The tainted control plane node has no driver. */
class AttachCheckTest {

  private static final NodeFact CONTROL_PLANE =
      new NodeFact(
          Sites.META,
          true,
          false,
          List.of("node-role.kubernetes.io/control-plane:NoSchedule"),
          Sites.RUNS_VMS,
          null,
          null,
          null);
  private static final Nodes NODES =
      Sites.nodes(Map.of("a", Sites.node(8), "b", Sites.node(8), "master", CONTROL_PLANE));

  private Controller controller = Controller.READY;
  private Set<String> pods = Set.of("a", "b");
  private Set<String> replicas = Set.of("a");
  private Map<String, Boolean> satellites = Map.of("a", true, "b", true);
  private Set<String> missing = Set.of();
  private Set<String> sharedBlock = Set.of();
  private List<String> unknown = List.of();
  private boolean detachesNothing;
  private Ignored ignored = Ignored.NOTHING;

  @Test
  void a_working_driver_gives_neither_obstacle_nor_remark() {
    assertThat(obstacles()).isEmpty();
    assertThat(check().remarks("west")).isEmpty();
  }

  @Test
  void a_resource_that_linstor_lacks_keeps_all_vms_running_whatever_is_overridden() {
    missing = Set.of("pvc-db");
    ignored = Ignored.ALL;
    assertThat(obstacles())
        .containsExactly(
            "UNKNOWN_RESOURCE db: LINSTOR does not know the resource pvc-db of PVC db");
    assertThat(check().narrowedTo("web"::equals).obstacles()).hasSize(1);
  }

  @Test
  void a_linstor_that_knows_no_node_of_the_site_proves_nothing() {
    missing = Set.of("pvc-db", "pvc-web");
    satellites = Map.of("elsewhere", true);
    assertThat(obstacles()).isEmpty();
    assertThat(check().remarks("west"))
        .singleElement()
        .asString()
        .contains("unknown", "spec.linstor");
  }

  @Test
  void both_sites_need_their_csi_controller() {
    controller = Controller.DOWN;
    assertThat(obstacles())
        .contains("CSI_CONTROLLER db: the target's CSI controller has no ready pod");
    controller = Controller.READY;
    detachesNothing = true;
    assertThat(obstacles()).hasSize(2).allMatch(line -> line.contains("cannot be detached"));
  }

  @Test
  void a_node_without_the_driver_is_an_obstacle_if_the_vm_is_drawn_to_it_or_has_no_other() {
    pods = Set.of("b");
    assertThat(obstacles()).contains("STORAGE_NODE db: the CSI driver is not ready on a");

    replicas = Set.of("b");
    assertThat(obstacles()).isEmpty();
    assertThat(check().remarks("west"))
        .singleElement()
        .asString()
        .contains("not ready on a", "cordon");

    replicas = Set.of();
    satellites = Map.of("a", true, "b", false);
    assertThat(obstacles())
        .contains(
            "STORAGE_NODE db: the CSI driver is not ready on a, and the LINSTOR satellite is offline on b");
  }

  @Test
  void a_shared_block_device_needs_a_driver_that_allows_it() {
    sharedBlock = Set.of("shop/iso");
    assertThat(obstacles())
        .hasSize(2)
        .allMatch(line -> line.endsWith("PVC iso, because several VMs use it: shop/db, shop/web"));
    assertThat(Obstacle.remedy(check().obstacles())).contains("--disable-rwx-block-validation");

    controller = Controller.READY_FOR_SHARED_DISKS;
    assertThat(obstacles()).isEmpty();

    controller = Controller.UNKNOWN;
    assertThat(obstacles()).isEmpty();
    assertThat(check().remarks("west")).singleElement().asString().contains("PVC iso");
  }

  @Test
  void what_was_not_read_is_said_and_refuses_nothing() {
    unknown = List.of("no answer");
    assertThat(obstacles()).isEmpty();
    assertThat(check().remarks("west"))
        .containsExactly(
            "on west, it is unknown whether the disks can be attached, because no answer");
  }

  private List<String> obstacles() {
    return check().obstacles().stream()
        .map(one -> "%s %s: %s".formatted(one.cause(), one.vm(), one.detail()))
        .toList();
  }

  private StartCheck check() {
    Storage storage =
        new Storage(
            Map.of(
                "shop/db",
                List.of(volume("db"), volume("iso")),
                "shop/web",
                List.of(volume("web"), volume("iso"))),
            new Storage.Controller(Optional.empty(), Optional.of(satellites), missing),
            new CsiDriver(controller, Optional.of(pods), Map.of("master", false)),
            detachesNothing,
            sharedBlock,
            unknown);
    return StartCheck.of(
        NODES, Usage.UNREAD.withStorage(storage), List.of(List.of(vm("db"), vm("web"))));
  }

  private Demand vm(String name) {
    return Sites.vm(name, 1).with(Optional.empty(), ignored);
  }

  private Volume volume(String claim) {
    return new Volume("shop", claim, "pvc-" + claim, replicas);
  }
}
