package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.ALIAS;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdWorld;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Failbacks: a group returns only after its old site has all newer data. */
@Tag("essential")
class FailbackE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "database";
  private static final String VM = "database-primary";
  private static final String HERE = "cluster1-node3";
  private static final String THERE = "cluster2-node3";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor(NAMESPACE, GROUP, VM));

  private final FailoverWorld in;
  private final DrbdWorld drbd;

  FailbackE2E(FailoverWorld in) {
    this.in = in;
    this.drbd = in.world.drbd();
  }

  @Test
  void the_way_back_waits_for_the_resync_and_says_how_long() {
    in.primary.apply(group(ALIAS, NAMESPACE, GROUP, VM));
    healthy(in.primary, NAMESPACE, GROUP);
    in.primary.apply(failover(ALIAS, NAMESPACE, "database-away", GROUP, "dr"));
    completes(in.primary, NAMESPACE, "database-away");
    healthy(in.dr, NAMESPACE, GROUP);

    interrupt(Duration.ofSeconds(4), 7 << 10);
    condition("Reprotecting=True");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(reprotecting()).matches("\\d+ [KM]iB left, about \\d+ (s|min)"));
    in.dr.apply(failover(ALIAS, NAMESPACE, "too-early", GROUP, "primary"));
    assertThat(refusal(in.dr, NAMESPACE, "too-early"))
        .startsWith("production/database is still resyncing: ")
        .contains("database-primary-disk")
        .containsPattern(": [0-9.]+ [KM]iB left, about \\d+ (s|min)\nNext: wait");
    assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");

    interrupt(Duration.ZERO, 200 << 20);
    condition("Reprotecting=False");
    healthy(in.dr, NAMESPACE, GROUP);
    in.dr.apply(failover(ALIAS, NAMESPACE, "database-back", GROUP, "primary"));
    completes(in.dr, NAMESPACE, "database-back");
    healthy(in.primary, NAMESPACE, GROUP);
    assertThat(phase(in.dr, NAMESPACE, VM)).isEmpty();
  }

  /**
   * Interrupts the replication for this time. The guest continues to write, because the tie-breaker
   * preserves the quorum. Then the new data is copied at this speed.
   */
  private void interrupt(Duration cut, long bytesPerSecond) {
    drbd.resyncRate(bytesPerSecond);
    drbd.cutLink(HERE, THERE);
    FailoverWorld.last(cut);
    drbd.healLink(HERE, THERE);
  }

  private void condition(String condition) {
    in.dr.ok(
        "wait", "--for=condition=" + condition, "pg/" + GROUP, "-n", NAMESPACE, "--timeout=300s");
  }

  private String reprotecting() {
    return in.dr.ok(
        "get",
        "pg",
        GROUP,
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.status.conditions[?(@.type==\"Reprotecting\")].message}");
  }
}
