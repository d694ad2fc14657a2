package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What keeps working while Kafka, the control plane or the quorum cluster is down. */
@Tag("shard-3")
class OutagesE2E {
  private static final String NAMESPACE = "production";
  private static final String VM = "shop";

  /** Admission comes before the lookup of the pod. */
  private static final String ADMITTED = "not found";

  @Test
  void a_vm_restarts_at_its_own_site_after_a_reboot_whatever_else_is_down() {
    try (FailoverWorld in =
        new FailoverWorld(
            (folder, home, stop, boot) ->
                EmbeddedWorld.withLayouts(
                    folder, home, stop, boot, Map.of(VM, DiskLayout.parse("two-at-dr"))))) {
      PgctlPrompt pgctl = new PgctlPrompt(in.world);
      in.primary.apply(group(CANONICAL, NAMESPACE, VM, VM));
      healthy(in.primary, NAMESPACE, VM);
      await().atMost(TIMEOUT).until(() -> in.dr.run("get", "vm", VM, "-n", NAMESPACE).code() == 0);

      in.world.stopKafka();
      keepsRunning(in);
      awaitRestart(in, reboot(in));
      assertThat(scheduleMigration(in)).contains(ADMITTED);

      in.world.controlPlane().kill();
      keepsRunning(in);
      String before = reboot(in);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> pgctl.type("status").text(),
              text -> text.contains("1 VM cannot start on cluster1: production/shop"));
      assertThat(pgctl.type("status -o jsonpath={.findings[0].command}").text())
          .contains("pgctl release cluster1");
      assertThat(scheduleMigration(in)).contains("the protected VM cannot start");
      in.world.controlPlane().revive();
      awaitRestart(in, before);

      in.world.controlPlane().kill();
      in.world.apiServer("cluster3").stop();
      assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
      before = reboot(in);
      in.world.apiServer("cluster2").stop();
      Kubectl.Answer unchecked = pgctl.type("release cluster1");
      assertThat(unchecked.code()).as(unchecked.text()).isEqualTo(4);
      assertThat(unchecked.text()).contains("the other site cannot be checked", "--force");
      in.world.apiServer("cluster2").resume();
      Kubectl.Answer released = pgctl.type("release cluster1");
      assertThat(released.code()).as(released.text()).isZero();
      assertThat(released.text()).contains("Released 1 VM in production: shop");
      awaitRestart(in, before);
      assertThat(in.world.hosts().doubleUses()).isEmpty();
    }
  }

  /** A restart and a new disk need nothing of Site Recovery, as long as no node has booted. */
  private static void keepsRunning(FailoverWorld in) {
    assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
    assertThat(scheduleMigration(in)).contains(ADMITTED);
    String before = instance(in, "{.metadata.uid}");
    in.primary.ok("delete", "vmi", VM, "-n", NAMESPACE, "--wait=false");
    awaitRestart(in, before);
    String other = "new-" + before.substring(0, 8);
    in.world.addVm(NAMESPACE, other, DiskLayout.parse("two-at-dr"));
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, other), "Running"::equals);
  }

  /**
   * The sandbox has no live migration. Its only step that our policies see is the scheduling of the
   * target pod, so this asks for that, and returns the answer.
   */
  private static String scheduleMigration(FailoverWorld in) {
    String pod = "virt-launcher-" + VM + "-abcde";
    String binding =
        """
        {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "%s"}, "target": {"name": "node"}}"""
            .formatted(pod);
    String path = "/api/v1/namespaces/%s/pods/%s/binding".formatted(NAMESPACE, pod);
    return in.primary.feed(binding, "create", "--raw", path, "-f", "-").text();
  }

  /** Returns the UID of the VMI that was lost. */
  private static String reboot(FailoverWorld in) {
    String uid = instance(in, "{.metadata.uid}");
    String node = instance(in, "{.status.nodeName}");
    String boot = in.primary.field("node", node, NAMESPACE, "{.status.nodeInfo.bootID}");
    in.world.powerOffNode(node);
    in.world.powerOnNode(node);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                !in.primary
                    .field("node", node, NAMESPACE, "{.status.nodeInfo.bootID}")
                    .equals(boot));
    return uid;
  }

  private static void awaitRestart(FailoverWorld in, String before) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                in.primary
                    .run(
                        "get",
                        "vmi",
                        VM,
                        "-n",
                        NAMESPACE,
                        "-o",
                        "jsonpath={.status.phase} {.metadata.uid}")
                    .text()
                    .strip(),
            now -> now.startsWith("Running") && !now.endsWith(before));
  }

  private static String instance(FailoverWorld in, String path) {
    return in.primary.field("vmi", VM, NAMESPACE, path);
  }
}
