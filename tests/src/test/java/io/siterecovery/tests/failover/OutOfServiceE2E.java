package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The node of a VM dies, and is marked out of service. */
@Tag("shard-4")
class OutOfServiceE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String VM = "web-vm-1";
  private static final String TAINT = "node.kubernetes.io/out-of-service";

  @Test
  void the_taint_confirms_a_dead_source_node_instead_of_force() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withoutQuorum)) {
      in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM));
      healthy(in.primary, NAMESPACE, GROUP);
      String node =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> in.primary.field("vmi", VM, NAMESPACE, "{.status.nodeName}"),
                  name -> !name.isEmpty());
      in.world.powerOffNode(node);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(in.primary.field("pg", GROUP, NAMESPACE, message("ReadyForFailover")))
                      .contains("node " + node + " is unreachable"));
      in.dr.apply(emergency(NAMESPACE, "untainted", GROUP, false));
      assertThat(refusal(in.dr, NAMESPACE, "untainted"))
          .contains("node " + node + " is unreachable");

      in.primary.ok("taint", "node", node, TAINT + "=nodeshutdown:NoExecute");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(in.primary.field("pg", GROUP, NAMESPACE, message("ReadyForFailover")))
                      .doesNotContain("node " + node + " is unreachable"));
      in.dr.apply(emergency(NAMESPACE, "tainted", GROUP, false));
      completes(in.dr, NAMESPACE, "tainted");
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
      assertThat(in.dr.field("failover", "tainted", NAMESPACE, message("SafetyOverridden")))
          .contains(node + " has the taint " + TAINT);
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  private static String message(String condition) {
    return "{.status.conditions[?(@.type==\"%s\")].message}".formatted(condition);
  }
}
