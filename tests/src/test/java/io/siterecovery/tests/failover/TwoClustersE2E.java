package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.FailoverWorld.signal;
import static io.siterecovery.tests.failover.ProtectedVms.NAMESPACE;
import static io.siterecovery.tests.failover.ProtectedVms.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two clusters without a quorum cluster: the control plane runs at the DR site. Each site is lost
 * once, so no other test can have this world.
 */
@Tag("site-loss")
class TwoClustersE2E {

  @Test
  void either_site_can_be_lost_and_no_write_is() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::onTwoClusters)) {
      ProtectedVms vms = ProtectedVms.start(in, "shop");
      vms.protect("shop");
      in.primary.apply(group(CANONICAL, NAMESPACE, "shop", "shop"));
      healthy(in.primary, NAMESPACE, "shop");

      in.world.powerOff("cluster1");
      in.dr.apply(emergency(NAMESPACE, "on-drbds-word", "shop", false));
      assertThat(refusal(in.dr, NAMESPACE, "on-drbds-word"))
          .contains("create a new Failover with force: true");
      in.dr.apply(emergency(NAMESPACE, "on-my-word", "shop", true));
      completes(in.dr, NAMESPACE, "on-my-word");
      in.world.powerOn("cluster1");
      // A failback is refused while the VMI of the guest that lost power is still there.
      await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, "shop"), String::isEmpty);
      healthy(in.dr, NAMESPACE, "shop");
      in.quorum.apply(failover(CANONICAL, QUORUM, "back", "shop", "cluster1"));
      completes(in.quorum, QUORUM, "back");
      in.quorum.apply(failover(CANONICAL, QUORUM, "away", "shop", "cluster2"));
      completes(in.quorum, QUORUM, "away");
      healthy(in.dr, NAMESPACE, "shop");

      long controlPlane = in.world.controlPlanePid();
      signal("STOP", controlPlane);
      in.world.powerOff("cluster2");
      startByHand(in);
      vms.runs(in.primary, "shop");
      assertThat(vms.lost()).isEmpty();

      long returned = System.nanoTime();
      in.world.powerOn("cluster2");
      signal("CONT", controlPlane);
      await()
          .atMost(TIMEOUT)
          .until(() -> owned(in).contains("kubectl patch groupownership ledger.shop"));
      assertThat(phase(in.primary, NAMESPACE, "shop")).isEqualTo("Running");
      String patch = owned(in).replaceFirst("(?s).* -p '([^']+)'.*", "$1");
      in.quorum.ok(
          "patch", "groupownership", "ledger.shop", "-n", QUORUM, "--type=merge", "-p", patch);
      healthy(in.primary, NAMESPACE, "shop");
      // The VMI of the guest that lost power stays until KubeVirt has started there.
      await().atMost(TIMEOUT).until(() -> phase(in.dr, NAMESPACE, "shop"), String::isEmpty);
      assertThat(VmHistories.runs(in.world.apiServer("cluster2")))
          .filteredOn(run -> run.vm().equals(NAMESPACE + "/shop"))
          .isNotEmpty()
          .allMatch(run -> run.from() < returned);

      in.quorum.apply(failover(CANONICAL, QUORUM, "last", "shop", "cluster2"));
      completes(in.quorum, QUORUM, "last");
      in.quorum.ok("delete", "protect", "protect-shop", "-n", QUORUM, "--wait=false");
      await()
          .atMost(TIMEOUT)
          .until(() -> vms.message("shop").contains("remove it from the group first"));
      in.primary.ok("delete", "pg", "shop", "-n", NAMESPACE, "--timeout=60s");
      // The object at the active site outlives its original, and ends the group.
      await()
          .atMost(TIMEOUT)
          .until(() ->
              !in.dr.field("pg", "shop", NAMESPACE, "{.metadata.annotations}").contains("copy-of"));
      in.dr.ok("delete", "pg", "shop", "-n", NAMESPACE, "--timeout=60s");
      in.quorum.ok("wait", "--for=delete", "protect/protect-shop", "-n", QUORUM, "--timeout=300s");
      assertThat(ProtectedVms.claim(in.dr, "shop")).isEqualTo("shop-disk-backing");
      vms.runs(in.dr, "shop");
      assertThat(vms.lost()).isEmpty();
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  /** Starts the group with kubectl alone, as the runbook of earlier releases said. */
  private static void startByHand(FailoverWorld in) {
    in.primary.ok("delete", "validatingadmissionpolicybinding", "site-recovery-fence-operator");
    String[] token =
        in.primary
            .ok(
                "get",
                "vm",
                "shop",
                "-n",
                NAMESPACE,
                "-o",
                "jsonpath={.metadata.annotations.siterecovery\\.trilio\\.io/claim}")
            .split("/", 4);
    long epoch = Long.parseLong(token[2]) + 100;
    boolean isSwitch =
        !in.primary
            .ok("get", "vm", "shop", "-n", NAMESPACE, "-o", "jsonpath={.spec.running}")
            .isEmpty();
    in.primary.ok(
        "patch",
        "vm",
        "shop",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"metadata\": {\"annotations\": {\"siterecovery.trilio.io/claim\": \"%s/%s/%d/1\"}}, \"spec\": {%s}}"
            .formatted(
                token[0],
                token[1],
                epoch,
                isSwitch ? "\"running\": true" : "\"runStrategy\": \"Always\""));
  }

  private static String owned(FailoverWorld in) {
    return in.dr.ok(
        "get",
        "pg",
        "shop",
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.status.conditions[?(@.type==\"Owned\")].message}");
  }
}
