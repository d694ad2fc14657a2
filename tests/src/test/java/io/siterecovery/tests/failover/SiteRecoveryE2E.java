package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With the example plan in place, a user at a terminal recovers a lost site by doing only what
 * {@code pgctl status} prints. The tests share a world, and each begins with a failback.
 */
@Stepwise
@Tag("plans")
class SiteRecoveryE2E {

  private static final String EXAMPLE = "../sandbox/src/main/resources/example/";
  private static final String RECOVER = "failover --all --from cluster1 --emergency";
  private static final String APPROVE = "plan approve";

  /** {@code explain} and {@code watch} only print. */
  private static final Pattern NEXT_STEP =
      Pattern.compile("(?m)^  \\S.*:  pgctl (?!explain |(?:plan )?watch )(.+?)\\s*$");

  private static final List<String> DATA = List.of("default/vm-database", "default/vm-web-server");
  private static final List<String> APP = List.of("default/prod-vm-1", "default/prod-vm-2");
  private static final List<String> WEB = List.of("production/web-vm-1", "production/web-vm-2");
  private static final List<String> WITHOUT_PLAN = List.of("production/database-primary");

  private final FailoverWorld in = new FailoverWorld(EmbeddedWorld::onboarded);
  private final PgctlPrompt pgctl = new PgctlPrompt(in.world);
  private final PlanRuns runs = new PlanRuns(in.quorum);
  private boolean primaryIsOff;
  private long began;

  @BeforeAll
  void the_example_plan_is_in_place() {
    in.world.setDrbdActions("prod", "Agent");
    in.primary.ok("apply", "-f", EXAMPLE + "shop-groups.yaml");
    in.primary.apply(FailoverWorld.group(CANONICAL, "production", "rest", "database-primary"));
    awaitReady();
    in.quorum.ok("apply", "-f", EXAMPLE + "shop-plan.yaml");
    runs.waitFor("recoveryplan/shop", "{.status.groupCount}", "3");
  }

  @BeforeEach
  void everything_runs_at_the_primary_site() {
    if (primaryIsOff) {
      in.world.powerOn("cluster1");
      primaryIsOff = false;
      awaitPrimary("Healthy");
      Kubectl.Answer back = pgctl.type("failback --all --yes");
      assertThat(back.code()).as(back.text()).isZero();
      assertThat(back.text()).contains("7 of 7 VMs failed back");
    }
    awaitReady();
    began = System.nanoTime();
  }

  @AfterEach
  void no_disk_was_open_at_both_sites() {
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  @AfterAll
  void close() {
    in.close();
  }

  @Test
  @Order(1)
  @Tag("critical")
  void a_lost_site_is_recovered_by_its_plan() {
    losePrimary();

    assertThat(pgctl.type("status").text()).contains("Plan shop");
    assertThat(followStatus()).startsWith(RECOVER, APPROVE);
  }

  @Test
  @Order(2)
  void the_source_is_lost_after_a_planned_run_has_committed() {
    assertThat(pgctl.type("plan run shop --name evacuate --yes").code()).isEqualTo(6);
    losePrimary();

    assertThat(followStatus()).contains(RECOVER, APPROVE);
    assertThat(runs.end("evacuate")).startsWith("Completed");
  }

  @Test
  @Order(3)
  void the_source_is_lost_before_a_planned_run_has_committed() {
    in.primary.ok(
        "annotate", "vmi", "vm-database", "-n", "default", WorkloadPlayers.HANGS + "=yes");
    assertThat(pgctl.type("plan run shop --name too-late --yes --no-wait").code()).isZero();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("vm", "vm-database", "default", "{.status.printableStatus}"),
            "Stopping"::equals);
    losePrimary();

    Kubectl.Answer alone = pgctl.confirm("failover rest -n production --emergency");
    assertThat(alone.text())
        .contains("Recover 1 VM on cluster2? Enter cluster1 to confirm that it is off: ");
    assertThat(alone.code()).as(alone.text()).isZero();

    assertThat(followStatus()).startsWith(RECOVER, APPROVE);
  }

  @Test
  @Order(4)
  void the_plan_is_followed_after_a_restart_with_an_empty_kafka() {
    in.world.controlPlane().kill();
    in.world.powerOff("cluster1");
    primaryIsOff = true;
    in.world.stopKafka();
    in.world.startEmptyKafka();
    in.world.controlPlane().revive();
    awaitPrimary("SiteDown");

    assertThat(followStatus()).startsWith(RECOVER, APPROVE);
  }

  @Test
  @Order(5)
  void force_start_follows_the_stages_without_the_quorum_cluster() {
    in.dr.ok(
        "wait",
        "pg",
        "--all",
        "-A",
        "--for=jsonpath={.status.activeCluster}=cluster1",
        "--timeout=240s");
    in.world.apiServer("cluster3").stop();
    in.world.powerOff("cluster1");

    String message = pgctl.type("force-start --from cluster1 --accept-loss --timeout 60").text();

    assertThat(message)
        .containsSubsequence(
            "Plan shop, stage 1 (data): default/crm",
            "Plan shop, stage 2 (app): default/shop",
            "Plan shop, stage 3 (web): production/front",
            "hooks, checks and approvals are skipped");
    assertThat(starts(WEB)).as(message).isNotEmpty();
    assertThat(lastStart(DATA)).as(message).isLessThan(firstStart(APP));
    assertThat(lastStart(APP)).as(message).isLessThan(firstStart(WEB));
  }

  /** Types at most two commands and the approval, and returns them without the names of runs. */
  private List<String> followStatus() {
    List<String> typed = new ArrayList<>();
    StringBuilder transcript = new StringBuilder();
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .untilAsserted(() -> {
          String status = pgctl.type("status").text();
          Optional<String> next =
              NEXT_STEP.matcher(status).results().map(step -> step.group(1)).findFirst();
          if (next.isPresent() && typed.size() < 3) {
            String message = pgctl.confirm(next.get()).text();
            transcript.append(
                "$ pgctl status\n%s$ pgctl %s\n%s".formatted(status, next.get(), message));
            typed.add(next.get().replaceFirst("^(plan approve) .*", "$1"));
          }
          assertThat(runningAtDr()).as("%s%s", transcript, status).hasSize(7);
        });
    assertThat(lastStart(DATA)).as("%s", transcript).isLessThan(firstStart(APP));
    assertThat(lastStart(APP)).as("%s", transcript).isLessThan(firstStart(WEB));
    assertThat(starts(WITHOUT_PLAN)).hasSize(1);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                in.quorum.ok(
                    "get",
                    "recoveryruns",
                    "-n",
                    "dr-prod",
                    "-o",
                    "jsonpath={range .items[*]}[{.status.state}]{end}"),
            states -> !states.contains("[]"));
    assertThat(typed).containsOnly(RECOVER, APPROVE).containsOnlyOnce(APPROVE);
    return typed;
  }

  private List<VmHistories.Run> runningAtDr() {
    return VmHistories.runs(in.world.apiServer("cluster2")).stream()
        .filter(run -> run.from() > began && run.to() == Long.MAX_VALUE)
        .toList();
  }

  private List<Long> starts(List<String> vms) {
    return runningAtDr().stream()
        .filter(run -> vms.contains(run.vm()))
        .map(VmHistories.Run::from)
        .sorted()
        .toList();
  }

  private long firstStart(List<String> vms) {
    return starts(vms).getFirst();
  }

  private long lastStart(List<String> vms) {
    return starts(vms).getLast();
  }

  private void losePrimary() {
    in.world.powerOff("cluster1");
    primaryIsOff = true;
    awaitPrimary("SiteDown");
  }

  private void awaitPrimary(String verdict) {
    runs.waitFor("protectionzone/prod", "{.status.sites[0].verdict}", verdict);
  }

  private void awaitReady() {
    in.primary.ok(
        "wait", "pg", "--all", "-A", "--for=condition=ReadyForFailover", "--timeout=240s");
  }
}
