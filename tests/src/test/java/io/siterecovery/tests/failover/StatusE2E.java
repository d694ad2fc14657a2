package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one deployment through a table of situations. In each, pgctl, the console and the metrics
 * must agree with each other and with the sandbox.
 */
@Tag("status")
class StatusE2E {

  /** Some faults show only over time, such as a reconnect that passes for fresh data. */
  private static final Duration SAMPLED = Duration.ofSeconds(Long.getLong("status.seconds", 30));

  /** Its VM loses quorum with the link. */
  private static final String FREEZES = "tiebreaker-dr";

  /** Its VM writes on without the link. */
  private static final String DIVERGES = "no-quorum";

  @TempDir Path folder;

  private SiteDrill drill;
  private EmbeddedWorld world;
  private PgctlPrompt pgctl;
  private StatusViews views;
  private Pager pager;

  @BeforeAll
  static void the_tools_are_installed() {
    StatusViews.assumeTools();
  }

  @BeforeEach
  void start() throws IOException {
    drill = new SiteDrill(List.of(FREEZES, DIVERGES));
    world = drill.in.world;
    drill.protect();
    views = new StatusViews(drill.in, folder, SiteDrill.NAMESPACE + "/" + DIVERGES, SAMPLED);
    pgctl = views.pgctl;
    pager = views.pager;
    drill.in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryPlan
        metadata: {name: shop, namespace: dr-prod}
        spec:
          stages:
            - name: data
              groups: [{namespace: %1$s, name: %2$s}]
              after:
                - name: dba
                  when: {types: [planned]}
                  approval: {users: [admin], instructions: Check the last order}
            - {name: web, groups: [{namespace: %1$s, name: %3$s}]}
        """
            .formatted(SiteDrill.NAMESPACE, DIVERGES, FREEZES));
  }

  @AfterEach
  void close() {
    views.close();
    drill.close();
  }

  @Test
  void every_view_is_accurate_and_an_alert_fires() throws Exception {
    views.expect("healthy", 2, "");
    views.console("healthy");
    smallFaults();
    siteLoss();
    returnOfTheSite();
    blindControlPlane();
    views.finish();
  }

  private void smallFaults() {
    patch(FREEZES, "\"desiredState\":\"stopped\"");
    views.expect("a VM is stopped on purpose", 1, "");
    nodes("cordon");
    patch(FREEZES, "\"desiredState\":\"running\"");
    views.expect("a VM cannot start", 1, "NotRunning", "NotRunning");
    pager.awaitAlert("VmsDown", "firing");
    nodes("uncordon");
    world.switchAgents("cluster2", false);
    views.expect("the standby site's agents are off", 2, "AgentsDown");
    world.switchAgents("cluster2", true);
    world.apiServer("cluster1").stop();
    views.expectUnknown("only an API server is down", "ApiOnlyDown", "API server unreachable");
    world.apiServer("cluster1").resume();
  }

  private void siteLoss() throws IOException {
    patch(DIVERGES, "\"rpoSeconds\":5");
    world.cutReplication();
    views.expect("the link is cut", 1, "CannotWrite", "CannotWrite", "RecoveryPointMissed");
    views.console("degraded");
    assertThat(type(0, "status"))
        .containsPattern(FREEZES + " .* 0/1 +InSync .* CannotWrite")
        .contains("pgctl failover " + FREEZES);
    pager.awaitAlert("VmsCannotWrite", "firing");
    pager.awaitAlert("RecoveryPointMissed", "firing");
    patch(DIVERGES, "\"rpoSeconds\":86400");
    drill.in.dr.ok(
        "wait",
        "pg",
        DIVERGES,
        "-n",
        SiteDrill.NAMESPACE,
        "--for=jsonpath={.spec.rpoSeconds}=86400");

    long lost = System.nanoTime();
    world.powerOff("cluster1");
    String next = pager.awaitAlert("SiteDown", "firing");
    System.out.printf("paged after %d s%n", Duration.ofNanos(System.nanoTime() - lost).toSeconds());
    views.expect("the site is lost", 0, "SiteDown", "SiteDown");
    views.console("lost");
    Kubectl.Answer recovery = pgctl.confirm(next.replaceFirst(".*run: pgctl ", ""));
    assertThat(recovery.code()).as(recovery.text()).isZero();
    views.expect("the VMs are recovered", 2, "SiteDown");
  }

  private void returnOfTheSite() throws IOException {
    world.powerOn("cluster1");
    world.healReplication();
    views.expect("split brain", 2, "SplitBrainSuspected", "SplitBrainSuspected");
    pager.awaitAlert("SplitBrain", "firing");
    new PlanRuns(drill.in.quorum)
        .waitFor("recoveryplan/shop", "{.status.conditions[0].reason}", "GroupsNotReady");
    assertThat(drill.in.dr.field("pg", DIVERGES, SiteDrill.NAMESPACE, "{..volumes[0].standby}"))
        .isEqualTo("Diverged");
    type(
        0,
        "reprotect " + DIVERGES + " -n " + SiteDrill.NAMESPACE + " --discard --yes --accept-loss");
    views.expect("repaired", 2, "");
    assertThat(
            drill
                .in
                .quorum
                .ok("get", "failovers", "-n", "dr-prod", "-o", "jsonpath={..discardedBytes}")
                .strip())
        .matches("[1-9]\\d*");

    assertThat(type(6, "plan run shop --name back --to primary --yes"))
        .contains("Check the last order")
        .doesNotContain("RecoveryDecision");
    views.expect("a run waits", 1, "RunWaiting", "RunWaiting");
    pager.awaitAlert("ApprovalWaiting", "firing");
    type(0, "plan approve back");
    views.expect("failed back", 2, "");
    List.of("SiteDown", "SplitBrain", "VmsCannotWrite", "VmsDown")
        .forEach(alert -> pager.awaitAlert(alert, "resolved"));

    Process events =
        new ProcessBuilder(
                "../bin/events",
                "prod",
                "--topic=operations",
                "--kubeconfig=" + world.kubeconfig("cluster3"))
            .redirectErrorStream(true)
            .start();
    assertThat(events.inputReader().readAllAsString())
        .containsSubsequence(
            "Raised Critical: cluster1 is down",
            "Changed Warning: 2 VMs are running on cluster2",
            "Resolved Warning");
  }

  private void blindControlPlane() {
    world.stopKafka();
    world.powerOff("cluster1");
    views.expectUnknown(
        "Kafka is down, and the site is off", "KafkaUnavailable", "Kafka is unavailable");
    pager.awaitAlert("CannotObserve", "firing");
    world.startKafka();
    views.expect("Kafka is back", 0, "SiteDown", "SiteDown");
    world.controlPlane().kill();
    views.expectUnknown(
        "the control plane is down", "ControlPlaneDown", "The control plane is not reporting");
    pager.awaitAlert("ControlPlaneMissing", "firing");
  }

  private String type(int exitCode, String command) {
    Kubectl.Answer result = pgctl.type(command);
    assertThat(result.code()).as(result.text()).isEqualTo(exitCode);
    return result.text();
  }

  private void nodes(String verb) {
    drill.in.primary.ok(verb, "cluster1-node1", "cluster1-node2", "cluster1-node3");
  }

  private void patch(String group, String field) {
    drill.in.primary.ok(
        "patch",
        "pg",
        group,
        "-n",
        SiteDrill.NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{" + field + "}}");
  }
}
