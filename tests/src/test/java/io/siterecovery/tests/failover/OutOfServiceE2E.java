package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The node of a VM dies, and is marked out of service. */
@Tag("nodes")
class OutOfServiceE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String VM = "web-vm-1";
  private static final String TAINT = "node.kubernetes.io/out-of-service";

  @Test
  @Tag("critical")
  void node_recover_restarts_a_vm_at_its_site_once_the_user_confirms() {
    try (FailoverWorld in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(
                folder, home, stop, boot, Map.of(VM, DiskLayout.parse("two-at-dr"))))) {
      String node = protectAndPowerOffNode(in);
      PgctlPrompt pgctl = new PgctlPrompt(in.world);
      String recover = "node recover " + node;
      eventually(() -> pgctl.type("status").text(), "pgctl " + recover);
      eventually(() -> pgctl.type(recover + " --yes").text(), "restart on cluster1", "--force");
      assertThat(in.primary.field("node", node, NAMESPACE, "{.spec.taints}")).doesNotContain(TAINT);

      // The advice must stay current for as long as the user takes.
      Supplier<String> reportedAt =
          () -> in.primary.field("pg", GROUP, NAMESPACE, "{.status.reportedAt}");
      String first = reportedAt.get();
      await().atMost(TIMEOUT.plusSeconds(30)).until(reportedAt::get, at -> !at.equals(first));

      Kubectl.Answer recovered = pgctl.type(recover + " --force");

      assertThat(recovered.code()).as(recovered.text()).isZero();
      assertThat(recovered.text()).contains("1 VM restarted on cluster1");
      assertThat(in.primary.field("vmi", VM, NAMESPACE, "{.status.phase} {.status.nodeName}"))
          .startsWith("Running cluster1-")
          .doesNotContain(node);
      assertThat(in.world.drbd().writes().lost()).isEmpty();
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  @Test
  void the_taint_confirms_a_dead_source_node_instead_of_force() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withoutQuorum)) {
      String node = protectAndPowerOffNode(in);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(in.primary.field("pg", GROUP, NAMESPACE, message("ReadyForFailover")))
                  .contains("node " + node + " is unreachable"));
      in.dr.apply(emergency(NAMESPACE, "untainted", GROUP, false));
      assertThat(refusal(in.dr, NAMESPACE, "untainted"))
          .contains("node " + node + " is unreachable");

      in.primary.ok("taint", "node", node, TAINT + "=nodeshutdown:NoExecute");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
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

  private static String protectAndPowerOffNode(FailoverWorld in) {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM));
    healthy(in.primary, NAMESPACE, GROUP);
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, VM), "Running"::equals);
    String node = in.primary.field("vmi", VM, NAMESPACE, "{.status.nodeName}");
    in.world.powerOffNode(node);
    return node;
  }
}
