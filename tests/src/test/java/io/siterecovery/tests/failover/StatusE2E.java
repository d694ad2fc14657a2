package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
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
@Tag("shard-1")
class StatusE2E {

  /** Some faults show only over time, such as a reconnect that passes for fresh data. */
  private static final Duration SAMPLED = Duration.ofSeconds(Long.getLong("status.seconds", 30));

  private static final Pattern CRITICAL =
      Pattern.compile(
          "(?m)^site_recovery_findings\\{reason=\"(\\w+)\",severity=\"Critical\",tenant=\"prod\"} [1-9]");

  /** Its VM loses quorum with the link. */
  private static final String FREEZES = "tiebreaker-dr";

  /** Its VM writes on without the link. */
  private static final String DIVERGES = "no-quorum";

  @TempDir Path folder;

  private final List<String> failures = new ArrayList<>();

  private SiteDrill drill;
  private EmbeddedWorld world;
  private PgctlPrompt pgctl;
  private Process browser;
  private Pager pager;

  @BeforeAll
  static void the_tools_are_installed() {
    assumeThat(SiteManagerPage.missing()).isEmpty();
    for (String tool : List.of("prometheus", "prometheus-alertmanager")) {
      assumeThat(SiteManagerPage.program(tool)).as("%s is not on the PATH", tool).isNotEmpty();
    }
  }

  @BeforeEach
  void start() throws IOException {
    drill = new SiteDrill(List.of(FREEZES, DIVERGES));
    world = drill.in.world;
    pgctl = new PgctlPrompt(world);
    EmbeddedWorld.Page page = world.startWebPage();
    String url = page.url();
    drill.protect();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> Files.readString(page.process().log()).contains("site manager started"));
    browser =
        SiteManagerPage.browser(
                "browser/status.mjs",
                Map.of(
                    "SITE_MANAGER_URL",
                    url,
                    "TOKEN",
                    Files.readString(world.kubeconfig("cluster3").resolveSibling("admin.token")),
                    "GROUP",
                    SiteDrill.NAMESPACE + "/" + DIVERGES))
            .start();
    pager = new Pager(folder, world.controlPlane().port());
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
    browser.destroy();
    pager.close();
    drill.close();
  }

  @Test
  void every_view_is_accurate_and_an_alert_fires() throws Exception {
    expect("healthy", 2);
    console("healthy");
    smallFaults();
    siteLoss();
    returnOfTheSite();
    blindControlPlane();
    assertThat(failures).isEmpty();
    browser.outputWriter().close();
    assertThat(browser.waitFor()).as(browser.inputReader().readAllAsString()).isZero();
  }

  private void smallFaults() {
    patch(FREEZES, "\"desiredState\":\"stopped\"");
    expect("a VM is stopped on purpose", 1);
    nodes("cordon");
    patch(FREEZES, "\"desiredState\":\"running\"");
    expect("a VM cannot start", 1, "NotRunning");
    pager.awaitAlert("VmsDown", "firing");
    nodes("uncordon");
    world.switchAgents("cluster2", false);
    expect("the standby site's agents are off", 2, "AgentsDown");
    world.switchAgents("cluster2", true);
    world.apiServer("cluster1").stop();
    expectUnknown("only an API server is down", "ApiOnlyDown", "API server unreachable");
    world.apiServer("cluster1").resume();
  }

  private void siteLoss() throws IOException {
    patch(DIVERGES, "\"rpoSeconds\":5");
    world.cutReplication();
    expect(
        "the link is cut", 1, "CannotWrite", "LinkDown", "NoSecondReplica", "RecoveryPointMissed");
    console("degraded");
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
    expect("the site is lost", 0, "SiteDown");
    console("lost");
    Kubectl.Answer recovery = pgctl.confirm(next.replaceFirst(".*run: pgctl ", ""));
    assertThat(recovery.code()).as(recovery.text()).isZero();
    expect("the VMs are recovered", 2, "SiteDown", "NoSecondReplica");
  }

  private void returnOfTheSite() throws IOException {
    world.powerOn("cluster1");
    world.healReplication();
    expect("split brain", 2, "SplitBrainSuspected");
    pager.awaitAlert("SplitBrain", "firing");
    new PlanRuns(drill.in.quorum)
        .waitFor("recoveryplan/shop", "{.status.conditions[0].reason}", "GroupsNotReady");
    assertThat(drill.in.dr.field("pg", DIVERGES, SiteDrill.NAMESPACE, "{..volumes[0].standby}"))
        .isEqualTo("Diverged");
    type(
        0,
        "reprotect " + DIVERGES + " -n " + SiteDrill.NAMESPACE + " --discard --yes --accept-loss");
    expect("repaired", 2);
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
    expect("a run waits", 1, "RunWaiting");
    pager.awaitAlert("ApprovalWaiting", "firing");
    type(0, "plan approve back");
    expect("failed back", 2);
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
            "Raised Critical: cluster1 is down", "Resolved Critical: cluster1 is down");
  }

  private void blindControlPlane() {
    world.stopKafka();
    world.powerOff("cluster1");
    expectUnknown("Kafka is down, and the site is off", "KafkaUnavailable", "Kafka is unavailable");
    pager.awaitAlert("CannotObserve", "firing");
    world.startKafka();
    expect("Kafka is back", 0, "SiteDown");
    world.controlPlane().kill();
    expectUnknown(
        "the control plane is down", "ControlPlaneDown", "The control plane is not reporting");
    pager.awaitAlert("ControlPlaneMissing", "firing");
  }

  private void expect(String situation, int writing, String... critical) {
    sample(
        situation,
        () -> {
          assertThat(drill.writingVms()).as("sandbox").isEqualTo(writing);
          assertThat(metrics()).as("metrics").containsExactlyInAnyOrder(critical);
          JsonNode console = console("");
          assertThat(console.path("critical").valueStream().map(JsonNode::asText).distinct())
              .as("console")
              .containsExactlyInAnyOrder(critical);
          assertThat(console.path("running").asInt()).as("console").isEqualTo(writing);
          JsonNode status = status();
          assertThat(errors(status)).as("pgctl").containsExactlyInAnyOrder(critical);
          assertThat(status.findValues("running").stream().mapToInt(JsonNode::asInt).sum())
              .as("pgctl")
              .isEqualTo(writing);
        });
  }

  /** No view can know what the VMs do, so none may claim to. */
  private void expectUnknown(String situation, String reason, String banner) {
    sample(
        situation,
        () -> {
          if (!reason.equals("ControlPlaneDown")) {
            assertThat(metrics()).as("metrics").containsExactly(reason);
          }
          JsonNode console = console("");
          assertThat(console.path("banner").asText()).contains(banner);
          assertThat(console.path(reason.equals("ApiOnlyDown") ? "running" : "green").asInt())
              .as("console")
              .isZero();
          JsonNode status = status();
          assertThat(errors(status)).as("pgctl").contains(reason);
          assertThat(status.findValues("running"))
              .as("pgctl")
              .isNotEmpty()
              .allMatch(JsonNode::isNull);
        });
  }

  private void sample(String situation, ThrowingRunnable views) {
    try {
      await(situation)
          .atMost(SAMPLED.plusMinutes(2))
          .during(SAMPLED)
          .pollInterval(Duration.ofSeconds(4))
          .pollInSameThread()
          .untilAsserted(views);
    } catch (ConditionTimeoutException e) {
      // The later situations are still worth checking.
      failures.add(e.getMessage());
      System.out.println(e.getMessage());
    } finally {
      System.out.printf("# %s%n%s%n", situation, pgctl.type("status").text());
    }
  }

  private JsonNode status() throws IOException {
    return ResourceJson.mapper().readTree(pgctl.type("status -o json").text());
  }

  private static Stream<String> errors(JsonNode status) {
    return status
        .path("findings")
        .valueStream()
        .filter(one -> one.path("severity").asText().equals("error"))
        .map(one -> one.path("reason").asText())
        .distinct();
  }

  private List<String> metrics() throws IOException {
    try (InputStream page =
        URI.create("http://127.0.0.1:" + world.controlPlane().port() + "/metrics")
            .toURL()
            .openStream()) {
      return CRITICAL
          .matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .map(found -> found.group(1))
          .toList();
    }
  }

  /**
   * @param screenshots if not empty, every page is also inspected under this name
   */
  private JsonNode console(String screenshots) throws IOException {
    browser.outputWriter().append(screenshots + "\n").flush();
    String line = String.valueOf(browser.inputReader().readLine());
    if (!line.startsWith("{")) {
      browser.outputWriter().close();
      throw new IllegalStateException(line + browser.inputReader().readAllAsString());
    }
    return ResourceJson.mapper().readTree(line);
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
