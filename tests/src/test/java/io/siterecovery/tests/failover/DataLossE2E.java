package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdBehavior;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The group, the zone, a dry run and the failover say the same about a loss, and it is true. */
@Tag("data-loss")
class DataLossE2E {

  /** DRBD counts whole blocks, and the simulated guest fills one with fewer writes than this. */
  private static final int WRITES_TO_FILL_A_BLOCK = 20;

  private static final String NAMESPACE = "production";
  private static final String ASYNC = "async";
  private static final String FORCED = "forced";
  private static final Map<String, DiskLayout> VMS =
      Map.of(
          ASYNC, DiskLayout.parse("tiebreaker-dr+protocol-a"),
          FORCED, DiskLayout.parse("diskless-vm"));

  private static final List<String> PRIMARY_NODES =
      List.of("cluster1-node1", "cluster1-node2", "cluster1-node3");
  private static final List<String> OTHER_NODES =
      List.of("cluster2-node1", "cluster2-node2", "cluster2-node3", "third-node1");

  @Test
  void writes_that_were_lost_before_drbd_noticed_are_never_reported_as_none() {
    try (var in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, VMS))) {
      var drbd = in.world.drbd();
      drbd.behave(DrbdBehavior.RECORDED.withPeerTimeout(Duration.ofHours(1)));
      var pgctl = new PgctlPrompt(in.world);
      VMS.keySet()
          .forEach(vm -> in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, vm, vm)));
      VMS.keySet().forEach(vm -> FailoverWorld.healthy(in.primary, NAMESPACE, vm));
      // A guest with protocol A always has writes in flight. Its agent knows a time of the
      // last sync only if it has seen the disk at rest.
      for (Kubectl site : List.of(in.dr, in.primary)) {
        String move = site.equals(in.dr) ? "failover" : "failback";
        Kubectl.Answer moved = pgctl.type(move + " async -n production --yes");
        assertThat(moved.code()).as(moved.text()).isZero();
        FailoverWorld.healthy(site, NAMESPACE, ASYNC);
      }
      eventually(() -> assertThat(forecast(in.primary, ASYNC)).startsWith("Unattended"));
      eventually(() ->
          assertThat(forecast(in.primary, FORCED))
              .startsWith("ConfirmationNeeded")
              .contains("run the VM on a node that has a replica"));
      assertThat(pgctl.type("failover forced -n production --emergency --dry-run").text())
          .contains("production/forced needs confirmation if cluster1 is lost");

      Instant cut = Instant.now();
      drbd.cutLinks(PRIMARY_NODES, OTHER_NODES);
      FailoverWorld.last(Duration.ofMillis(1500));
      in.world.powerOff("cluster1");
      drbd.healLinks(PRIMARY_NODES, OTHER_NODES);
      drbd.admin().expireTimeouts();

      eventually(() ->
          assertThat(forecast(in.dr, ASYNC)).startsWith("Unattended: cluster1 is unreachable"));
      // The API server is missed before the reports of the cut link arrive.
      String since =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> in.dr.field("pg", ASYNC, NAMESPACE, "{.status.dataAtRisk.since}"),
                  time -> !time.isEmpty());
      assertThat(Instant.parse(since)).isBefore(cut);
      String unknown =
          "at most the writes since [-\\d ]*%s UTC, \\d+ (s|min) before cluster1 became unreachable"
              .formatted(since.substring(11, 19));
      assertThat(forecast(in.dr, ASYNC)).containsPattern(unknown);
      assertThat(pgctl.type("get pg -n production -o wide").text()).containsPattern(unknown);
      assertThat(in.quorum.field("pz", "prod", "dr-prod", "{.status.dataAtRisk[*].unknown}"))
          .contains("true");

      String result =
          pgctl.type("failover async -n production --emergency --yes --accept-loss").text();
      assertThat(result).containsPattern("Data loss: " + unknown).doesNotContain("Data loss: none");
      eventually(() -> assertThat(drbd.writes().lost()).isNotEmpty());
    }
  }

  @Test
  void a_power_cut_is_stated_as_a_condition_and_settled_when_the_site_returns() {
    try (var in = new FailoverWorld(EmbeddedWorld::withoutQuorum)) {
      in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, "web", "web-vm-1"));
      FailoverWorld.healthy(in.primary, NAMESPACE, "web");
      in.world.powerOff("cluster1");
      String condition =
          "Data loss: none if cluster1 lost power at .* UTC; if it kept running, its writes since ";
      eventually(() -> assertThat(forecast(in.dr, "web")).containsPattern(condition));

      in.dr.apply(FailoverWorld.emergency(NAMESPACE, "lost", "web", true));
      FailoverWorld.completes(in.dr, NAMESPACE, "lost");
      assertThat(outcome(in.dr, "lost"))
          .startsWith("Moved, data loss Unknown: ")
          .containsPattern(condition);

      in.world.powerOn("cluster1");
      eventually(() ->
          assertThat(outcome(in.dr, "lost"))
              .startsWith("Moved: ")
              .contains("Data loss: none (measured after the site returned)"));
      assertThat(in.world.drbd().writes().lost()).isEmpty();
    }
  }

  @Test
  void a_crash_under_protocol_a_is_reported_until_a_failover_has_said_it() {
    try (var in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, VMS))) {
      var pgctl = new PgctlPrompt(in.world);
      in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, ASYNC, ASYNC));
      FailoverWorld.healthy(in.primary, NAMESPACE, ASYNC);

      in.world.powerOff("cluster1");
      in.world.powerOn("cluster1");
      eventually(() ->
          assertThat(in.primary.field("pg", ASYNC, NAMESPACE, "{.status.findings[*].reason}"))
              .contains("EarlierCrash"));
      FailoverWorld.healthy(in.primary, NAMESPACE, ASYNC);

      Kubectl.Answer there = pgctl.type("failover async -n production --yes");
      assertThat(there.code()).as(there.text()).isZero();
      assertThat(there.text().replaceAll("\\s+", " "))
          .contains("none; async may have lost writes in an earlier crash");
      FailoverWorld.healthy(in.dr, NAMESPACE, ASYNC);

      Kubectl.Answer back = pgctl.type("failback async -n production --yes");
      assertThat(back.code()).as(back.text()).isZero();
      FailoverWorld.healthy(in.primary, NAMESPACE, ASYNC);
      assertThat(pgctl.type("failover async -n production --dry-run").text())
          .contains("Data loss: none")
          .doesNotContain("crash");
    }
  }

  @Test
  void a_user_can_accept_marked_blocks_and_evacuate_a_running_site() {
    try (var in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, VMS))) {
      var drbd = in.world.drbd();
      drbd.behave(DrbdBehavior.RECORDED.withPeerTimeout(Duration.ofHours(1)));
      in.world.setDrbdActions("prod", "Manual");
      in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, ASYNC, ASYNC));
      FailoverWorld.healthy(in.primary, NAMESPACE, ASYNC);

      // The Primary loses its quorum with writes in flight, which DRBD then never copies.
      drbd.cutLinks(PRIMARY_NODES, OTHER_NODES);
      long written = drbd.writes().of(NAMESPACE + "/" + ASYNC);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> drbd.writes().of(NAMESPACE + "/" + ASYNC) > written + WRITES_TO_FILL_A_BLOCK);
      drbd.admin().expireTimeouts();
      eventually(() ->
          assertThat(in.primary.field("pg", ASYNC, NAMESPACE, "{.status.dataAtRisk.bytes}"))
              .isNotEqualTo("0"));
      drbd.healLinks(PRIMARY_NODES, OTHER_NODES);
      eventually(() ->
          assertThat(in.primary.field("pg", ASYNC, NAMESPACE, "{.status.conditions[*].message}"))
              .contains("drbdadm verify"));

      in.dr.apply(FailoverWorld.emergency(NAMESPACE, "evacuate", ASYNC, true));
      FailoverWorld.completes(in.dr, NAMESPACE, "evacuate");
      assertThat(outcome(in.dr, "evacuate"))
          .containsPattern("Data loss: about \\d+ .iB, possibly more");
      assertThat(
              in.dr.field(
                  "failover",
                  "evacuate",
                  NAMESPACE,
                  "{.status.conditions[?(@.type==\"SafetyOverridden\")].message}"))
          .contains("data is out of sync");
      assertThat(FailoverWorld.phase(in.dr, NAMESPACE, ASYNC)).isEqualTo("Running");
      assertThat(drbd.doubleUses()).isEmpty();
    }
  }

  private static String outcome(Kubectl cluster, String failover) {
    return cluster.field("failover", failover, NAMESPACE, "{.status.result}: {.status.message}");
  }

  private static String forecast(Kubectl cluster, String group) {
    String condition = ".status.conditions[?(@.type==\"ReadyForEmergency\")]";
    return cluster.field(
        "pg", group, NAMESPACE, "{%s.reason}: {%s.message}".formatted(condition, condition));
  }

  private static void eventually(Runnable assertion) {
    await()
        .pollInterval(Duration.ofMillis(500))
        .atMost(TIMEOUT.dividedBy(3))
        .untilAsserted(assertion::run);
  }
}
