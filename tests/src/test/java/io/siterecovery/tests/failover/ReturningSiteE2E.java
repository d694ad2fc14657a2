package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.vertx.core.json.JsonArray;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A site is lost, and returns while no process of Site Recovery runs. Its API server still intends
 * to run the VM that has failed over, and DRBD accepts a second Primary for a ReadWriteMany disk.
 */
@Tag("critical")
class ReturningSiteE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "shop";
  private static final String VM = "shop";

  /** The name of its pod begins like that of the protected VM's pod. */
  private static final String UNPROTECTED = "shop-stage";

  private static final List<String> NODES =
      List.of("cluster1-node1", "cluster1-node2", "cluster1-node3");

  @Test
  void a_site_that_returns_without_agents_or_control_plane_starts_only_unprotected_vms() {
    DiskLayout layout = DiskLayout.parse("two-at-dr");
    Map<String, DiskLayout> vms = Map.of(VM, layout, UNPROTECTED, layout);
    try (FailoverWorld in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, vms))) {
      DrbdHosts drbd = in.world.hosts();
      in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM));
      healthy(in.primary, NAMESPACE, GROUP);
      await()
          .atMost(TIMEOUT)
          .until(() -> phase(in.primary, NAMESPACE, UNPROTECTED), "Running"::equals);
      assertThat(claim(in, "{.spec.accessModes[*]}")).isEqualTo("ReadWriteMany");
      String disk = claim(in, "{.spec.volumeName}");
      String before = in.primary.field("vmi", UNPROTECTED, NAMESPACE, "{.metadata.uid}");

      loseAndRecover(in);
      long written = writtenAtOldSite(drbd, disk);
      in.world.controlPlane().kill();
      in.world.switchAgents("cluster1", false);
      in.world.powerOn("cluster1");

      await()
          .atMost(TIMEOUT)
          .until(() -> !whyUnscheduled(in).isEmpty() || !drbd.doubleUses().isEmpty());
      assertThat(drbd.doubleUses()).as("open at both sites").isEmpty();
      assertThat(whyUnscheduled(in)).contains("the protected VM cannot start");
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  in.primary.field(
                      "vmi", UNPROTECTED, NAMESPACE, "{.status.phase} {.metadata.uid}"),
              now -> now.startsWith("Running") && !now.endsWith(before));
      assertThat(in.primary.ok("get", "nodes", "-o", "jsonpath={..taints[*].key}"))
          .as("no agent has started")
          .doesNotContain("siterecovery.trilio.io/not-ready");
      assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Scheduling");
      assertThat(roles(drbd, disk)).containsOnly("Secondary");

      in.world.controlPlane().revive();
      in.world.switchAgents("cluster1", true);
      await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, VM).isEmpty());
      assertThat(writtenAtOldSite(drbd, disk)).isEqualTo(written);
      failBack(in);
      assertThat(drbd.doubleUses()).isEmpty();
      assertThat(drbd.lostBytes(disk)).isZero();
    }
  }

  /** The other site's open disk stands for an old guest that has resumed when its link returned. */
  @Test
  void no_guest_boots_on_a_disk_that_the_other_site_uses_while_the_control_plane_is_down() {
    Map<String, DiskLayout> vms = Map.of(VM, DiskLayout.parse("two-at-dr"));
    try (FailoverWorld in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, vms))) {
      DrbdHosts drbd = in.world.hosts();
      in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM));
      healthy(in.primary, NAMESPACE, GROUP);
      awaitReady(in.dr);
      String disk = claim(in, "{.spec.volumeName}");
      String remote =
          Stream.of("cluster2-node1", "cluster2-node2", "cluster2-node3")
              .filter(node -> drbd.hasDisk(node, disk))
              .findFirst()
              .orElseThrow();
      in.world.controlPlane().kill();
      power(in, false);
      await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, VM).isEmpty());
      assertThat(drbd.open(remote, disk)).isEmpty();

      power(in, true);
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  in.primary.ok("get", "pods", "-n", NAMESPACE, "-l", "vm.kubevirt.io/name=" + VM),
              pods -> pods.contains("Running"));
      assertThat(in.primary.ok("describe", "nodes"))
          .contains("drbd-dual-primary: " + NAMESPACE + "/" + VM + "-disk");
      assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Scheduling");

      drbd.close(remote, disk);
      await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, VM), "Running"::equals);
    }
  }

  private static void power(FailoverWorld in, boolean on) {
    String spec = "{\"spec\":{\"runStrategy\":null,\"running\":%s}}".formatted(on);
    in.primary.ok("patch", "vm", VM, "-n", NAMESPACE, "--type=merge", "-p", spec);
  }

  private static void loseAndRecover(FailoverWorld in) {
    awaitReady(in.dr);
    in.world.powerOff("cluster1");
    awaitVerdict(in, "SiteDown");
    in.dr.apply(emergency(NAMESPACE, "recover", GROUP, false));
    completes(in.dr, NAMESPACE, "recover");
    assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
  }

  private static void failBack(FailoverWorld in) {
    awaitVerdict(in, "Healthy");
    healthy(in.dr, NAMESPACE, GROUP);
    awaitReady(in.dr);
    in.dr.apply(failover(CANONICAL, NAMESPACE, "back", GROUP, "primary"));
    completes(in.dr, NAMESPACE, "back");
    assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
    assertThat(phase(in.dr, NAMESPACE, VM)).isEmpty();
  }

  private static void awaitReady(Kubectl site) {
    String ready = "{.status.conditions[?(@.type==\"ReadyForFailover\")].status}";
    await().atMost(TIMEOUT).until(() -> site.field("pg", GROUP, NAMESPACE, ready), "True"::equals);
  }

  private static void awaitVerdict(FailoverWorld in, String verdict) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.quorum.field("pz", "prod", "dr-prod", "{.status.sites[0].verdict}"),
            verdict::equals);
  }

  private static String claim(FailoverWorld in, String path) {
    return in.primary.field("pvc", VM + "-disk", NAMESPACE, path);
  }

  private static String whyUnscheduled(FailoverWorld in) {
    String message = "jsonpath={.status.conditions[?(@.type==\"PodScheduled\")].message}";
    return in.primary.ok("get", "vmi", VM, "-n", NAMESPACE, "--ignore-not-found", "-o", message);
  }

  private static long writtenAtOldSite(DrbdHosts drbd, String disk) {
    return replicas(drbd, disk).stream()
        .mapToLong(node -> drbd.acknowledgedBytes(node, disk))
        .sum();
  }

  private static List<String> roles(DrbdHosts drbd, String disk) {
    return replicas(drbd, disk).stream()
        .map(node -> drbd.run(node, List.of("drbdsetup", "status", disk, "--json")).stdout())
        .map(lines -> new JsonArray(String.join("\n", lines)).getJsonObject(0).getString("role"))
        .toList();
  }

  private static List<String> replicas(DrbdHosts drbd, String disk) {
    return NODES.stream().filter(node -> drbd.hasDisk(node, disk)).toList();
  }
}
