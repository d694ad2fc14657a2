package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The second half of the table of {@link StatusE2E}: faults of nodes, and of a site that two
 * deployments share. Only the commands that {@code pgctl status} prints bring the VMs back.
 */
@Tag("nodes")
class SharedSiteStatusE2E {

  private static final String NAMESPACE = "production";

  /** In the order of their nodes, so that the first and the last share one. */
  private static final List<String> VMS = List.of("shop", "async", "staging/web", "staging/db");

  @TempDir Path folder;

  private FailoverWorld in;
  private StatusViews views;

  @BeforeAll
  static void the_tools_are_installed() {
    StatusViews.assumeTools();
  }

  @BeforeEach
  void start() throws IOException {
    Map<String, DiskLayout> layouts = new LinkedHashMap<>();
    VMS.forEach(vm ->
        layouts.put(
            vm, DiskLayout.parse(vm.equals("async") ? "two-at-dr+protocol-a" : "two-at-dr")));
    in =
        new FailoverWorld((state, home, stop, boot) ->
            EmbeddedWorld.withLayouts(state, home, stop, boot, layouts));
    for (String vm : VMS) {
      String namespace = vm.startsWith("staging/") ? "staging" : NAMESPACE;
      String name = vm.replace("staging/", "");
      in.primary.apply(FailoverWorld.group(FailoverWorld.CANONICAL, namespace, name, name));
      FailoverWorld.healthy(in.primary, namespace, name);
    }
    views = new StatusViews(in, folder, NAMESPACE + "/shop", Duration.ofSeconds(3));
  }

  @AfterEach
  void close() {
    views.close();
    in.close();
  }

  @Test
  void the_first_finding_names_the_cause_and_its_command_brings_the_vms_back() throws Exception {
    views.expect("healthy", 4, "");
    pausedGuest();
    deadStandbyNode();
    deadNodeWhoseWritesMayBeLost();
    heldVms();
    nodeWithVmsThatRestartAndVmsThatFailOver();
    deadAndRetiredNode();
    lostSite();
    assertThat(in.world.drbd().doubleUses())
        .as("the live migration")
        .hasSize(1)
        .allMatch(use -> use.node().startsWith("cluster1-"));
    views.finish();
  }

  private void pausedGuest() {
    in.primary.ok(
        "patch",
        "vmi",
        "shop",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        """
        {"status": {"conditions": [{"type": "Paused", "status": "True", "reason": "PausedIOError"}]}}\
        """);
    views.expect("a guest is paused", 3, "CannotWrite", "CannotWrite");
    views.follow("failover shop -n production --to cluster2 --emergency");
    views.expect("it runs at the other site", 4, "");
    views.follow("failback --all");
  }

  private void deadStandbyNode() {
    in.world.powerOffNode("cluster2-node1");
    views.expect("a standby node is down", 4, "ReplicaNodeLost");
    assertThat(views.pgctl.type("status").text())
        .contains("cluster2-node1 is down", "pgctl node replace cluster2-node1");
    in.world.powerOnNode("cluster2-node1");
    awaitReady();
  }

  private void deadNodeWhoseWritesMayBeLost() {
    String node = hostOf("async");
    in.world.powerOffNode(node);
    views.expect("the node of an asynchronous disk is down", 3, "HostLost", "HostLost");
    assertThat(views.follow("node recover " + node))
        .contains("may lack recent writes", "1 of 1 VM recovered on cluster2");
    in.world.powerOnNode(node);
    views.follow("failback --all");
    awaitReady();
  }

  /** Neither the console nor the metrics work without the control plane. */
  private void heldVms() {
    String node = hostOf("shop");
    in.world.controlPlane().kill();
    in.world.powerOffNode(node);
    in.world.powerOnNode(node);
    views.sample(
        "VMs are held",
        () ->
            assertThat(views.pgctl.type("status").text())
                .startsWith("✗ 2 VMs cannot start on cluster1")
                .containsPattern("production/shop .* [0?]/1 .* VmsHeld"));
    views.follow("release cluster1");
    views.sample("they are released", () -> assertThat(views.writingVms("-A")).isEqualTo(4));
    in.world.controlPlane().revive();
    awaitReady();
  }

  private void nodeWithVmsThatRestartAndVmsThatFailOver() {
    String node = hostOf("async");
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachineInstanceMigration
        metadata: {name: join, namespace: production}
        spec: {vmiName: shop}
        """);
    await().atMost(FailoverWorld.TIMEOUT).until(() -> hostOf("shop"), node::equals);
    views.expect("a VM has migrated", 4, "");
    in.world.powerOffNode(node);
    views.expect("their node is down", 2, "HostLost", "HostLost");

    // Without LINSTOR, the failover cannot finish.
    in.world.linstor().die();
    assertThat(
            views.pgctl.type("node recover " + node + " --force --accept-loss --timeout 5").text())
        .containsPattern("production/shop +shop +restart on cluster1")
        .contains("fail over the whole group", "The other VMs were not restarted");
    assertThat(in.primary.field("node", node, NAMESPACE, "{.spec.taints}"))
        .doesNotContain("out-of-service");
    in.world.linstor().revive();
    views.expect("the failover has finished", 3, "HostLost", "HostLost");
    assertThat(views.follow("node recover " + node)).contains("1 VM restarted on cluster1");

    in.world.powerOnNode(node);
    await()
        .atMost(FailoverWorld.TIMEOUT)
        .until(
            () -> views.pgctl.type("status").text(),
            text ->
                text.contains(
                    "kubectl taint node " + node + " node.kubernetes.io/out-of-service-"));
    in.primary.ok("taint", "node", node, "node.kubernetes.io/out-of-service-");
    views.follow("failback --all");
    awaitReady();
  }

  private void deadAndRetiredNode() throws IOException {
    String node = hostOf("shop");
    long died = System.nanoTime();
    in.world.powerOffNode(node);
    assertThat(views.pager.awaitAlert("NodeDown", Map.of("node", node), "firing"))
        .endsWith("pgctl node recover " + node);
    System.out.printf("paged after %d s%n", Duration.ofNanos(System.nanoTime() - died).toSeconds());
    views.expect("a node is down", 2, "HostLost", "HostLost");
    assertThat(views.pgctl.type("status").text())
        .startsWith("✗ " + node + " is down, with 2 VMs in 2 deployments");
    assertThat(views.pgctl.type("node recover " + node + " --yes --accept-loss").code())
        .as("only --force vouches")
        .isOne();
    assertThat(views.follow("node recover " + node)).contains("2 VMs restarted on cluster1");

    views.expect("the node is retired", 4, "ReplicaNodeLost");
    views.follow("node replace " + node);
    awaitReady();
    assertThat(
            in.world
                .drbd()
                .hasDisk(
                    hostOf("shop"),
                    in.primary.field("pvc", "shop-disk", NAMESPACE, "{.spec.volumeName}")))
        .isTrue();
    in.primary.ok("delete", "node", node);
  }

  private void lostSite() throws IOException {
    in.world.powerOff("cluster1");
    views.expect("the site is lost", 0, "SiteDown", "SiteDown");
    assertThat(views.pgctl.type("status").text())
        .startsWith("✗ cluster1 is down, with 4 VMs in 2 deployments");
    // Each deployment detects the site loss independently.
    views.sample(
        "the banner counts both deployments",
        () ->
            assertThat(views.console("").path("banner").asText())
                .contains("4 protected VMs must be recovered"));
    assertThat(views.follow("failover --all --from cluster1 --emergency"))
        .as("the retired node is no obstacle")
        .containsPattern("production/shop +prod +1 ready +none")
        .contains("4 of 4 VMs recovered");
    views.expect("the site is recovered", 4, "SiteDown");
    assertThat(views.pgctl.type("status").text())
        .doesNotContain("✗")
        .contains(
            "[prod] 2 VMs are running on cluster2", "[staging] 2 VMs are running on cluster2");

    in.world.cutReplication();
    in.world.powerOn("cluster1");
    views.expect("the site is returning", 4, "Returning");
    in.world.healReplication();
    views.follow("failback --all");
    views.expect("failed back", 4, "");
  }

  private void awaitReady() {
    await()
        .atMost(FailoverWorld.TIMEOUT)
        .untilAsserted(() ->
            assertThat(views.status().findValuesAsText("readyForFailover")).containsOnly("Ready"));
  }

  private String hostOf(String vm) {
    return in.primary.field("vmi", vm, NAMESPACE, "{.status.nodeName}");
  }
}
