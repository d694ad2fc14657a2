package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.last;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Automatic failovers: groups of a lost site move if their deployment permits it. They never move
 * if neither site answers.
 */
@Tag("critical")
class AutomaticE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String VM = "web-vm-1";
  private static final Duration DELAY = Duration.ofMinutes(1);

  /**
   * The outage is longer than the longest wait for a failover: the delay, and the 30 seconds in
   * which more disks can be verified.
   */
  @Test
  void one_lost_site_fails_over_after_the_delay_and_two_unreachable_sites_do_not() {
    cutOffBothThenLoseOne(DELAY.multipliedBy(2));
  }

  @Test
  @Tag("campaign")
  void two_sites_that_are_unreachable_for_ten_minutes_do_not_fail_over() {
    cutOffBothThenLoseOne(Duration.ofMinutes(10));
  }

  private static void cutOffBothThenLoseOne(Duration cutOff) {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withQuorumAtDr)) {
      in.quorum.ok(
          "patch",
          "protectionzone",
          "prod",
          "-n",
          "dr-prod",
          "--type",
          "merge",
          "-p",
          "{\"spec\": {\"failureResponse\": \"Automatic\"}}");
      in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM, "web-vm-2"));
      healthy(in.primary, NAMESPACE, GROUP);

      in.world.isolate("cluster1");
      in.world.isolate("cluster2");
      await()
          .atMost(FailoverWorld.TIMEOUT)
          .untilAsserted(() -> assertThat(zone(in)).contains("the status of cluster1 is unknown"));
      last(cutOff);
      assertThat(requests(in)).isEmpty();
      in.world.reach("cluster1");
      in.world.reach("cluster2");
      healthy(in.primary, NAMESPACE, GROUP);

      in.world.powerOff("cluster1");
      await()
          .between(DELAY, FailoverWorld.TIMEOUT)
          .untilAsserted(() -> assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running"));
      assertThat(requests(in)).startsWith("auto-production.web-tier-");
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  private static String zone(FailoverWorld in) {
    return in.quorum.ok("describe", "protectionzone", "prod", "-n", "dr-prod");
  }

  private static String requests(FailoverWorld in) {
    return in.quorum.ok(
        "get", "failovers", "-n", "dr-prod", "-o", "jsonpath={.items[*].metadata.name}");
  }
}
