package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.StartGuard;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Something that the control plane depends on fails: a credential, the quorum cluster, Kafka. The
 * tests share a world of their own, and each but the last leaves all groups at the primary site.
 */
@Stepwise
@Tag("outages")
class SecondFaultE2E {
  private static final String NS = "production";
  private static final Pattern PROMOTION =
      Pattern.compile("on (\\S+): drbdadm primary --force (\\S+)");

  private FailoverWorld in;
  private PgctlPrompt pgctl;

  @BeforeAll
  void start() {
    DiskLayout quorumSurvives = DiskLayout.parse("tiebreaker-dr");
    Map<String, DiskLayout> vms =
        Map.of(
            "db",
            DiskLayout.parse("tiebreaker-primary"),
            "app",
            quorumSurvives,
            "spare",
            quorumSurvives,
            "archive",
            quorumSurvives);
    in =
        new FailoverWorld(
            (folder, home, stop, boot) -> EmbeddedWorld.withLayouts(folder, home, stop, boot, vms));
    pgctl = new PgctlPrompt(in.world);
    in.primary.apply(
        group(CANONICAL, NS, "shop", "db", "app", "spare")
                .replace("name: db\n", "name: db\n      bootGroup: 1\n")
            + "  vmPower: Owner\n");
    in.primary.apply(group(CANONICAL, NS, "attic", "archive"));
    for (String group : List.of("shop", "attic")) {
      healthy(in.primary, NS, group);
      awaitCondition(in.dr, "pg", group, NS, "ReadyForFailover", "True");
    }
    in.primary.ok(
        "patch",
        "vm",
        "spare",
        "-n",
        NS,
        "--type=merge",
        "-p",
        "{\"spec\":{\"running\":null,\"runStrategy\":\"Halted\"}}");
    in.primary.ok(
        "patch",
        "pg",
        "attic",
        "-n",
        NS,
        "--type=merge",
        "-p",
        "{\"spec\":{\"desiredState\":\"stopped\"}}");
    awaitCondition(in.dr, "pg", "attic", NS, "Stopped", "True");
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                in.dr.field(
                    "vm", "spare", NS, "{.metadata.annotations.siterecovery\\.trilio\\.io/power}"),
            "off"::equals);
  }

  @AfterEach
  void no_disk_was_open_twice() {
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  @AfterAll
  void stop() {
    in.close();
  }

  @Test
  @Order(1)
  void a_token_that_expires_or_is_revoked_is_named_and_the_printed_command_replaces_it(
      @TempDir Path folder) throws Exception {
    Path shortLived =
        Files.writeString(
            folder.resolve("dr.kubeconfig"),
            run("kubeconfig cluster2 --hours 1").replaceFirst("The token expires at .*", ""));
    assertThat(run("deployment replace-credential prod --site cluster2 --file " + shortLived))
        .as("the site had rejected nothing, so nothing shows that it accepts this")
        .contains("To check that the site accepts it")
        .doesNotContain("✓");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> run("status"),
            text -> text.contains("The control plane's credential for cluster2 expires at"));
    assertThat(metrics())
        .containsPattern(
            "site_recovery_credential_expiry_seconds\\{site=\"dr\",tenant=\"prod\"} 3\\d{3}\\.");
    follow("pgctl deployment replace-credential prod --site dr");
    await().atMost(TIMEOUT).until(() -> run("status"), text -> !text.contains("expires at"));

    // Only a token can be revoked. The control plane uses it once it guards the fence with it.
    await()
        .atMost(TIMEOUT)
        .until(() ->
            in.dr
                .ok(
                    "get",
                    "validatingadmissionpolicy",
                    "site-recovery-fence-guard-prod",
                    "-o",
                    "yaml")
                .contains("siterecovery-control-plane"));
    in.dr.ok("delete", "serviceaccount", "siterecovery-control-plane", "-n", "site-recovery");

    awaitZone("DrCredentialAccepted", "False");
    awaitZone("PreflightPassed", "False");
    assertThat(in.quorum.field("pz", "prod", "dr-prod", "{.status.sites[1].verdict}"))
        .isEqualTo("Unknown");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(metrics())
                .contains("site_recovery_credential_rejected{site=\"dr\",tenant=\"prod\"} 1.0"));
    assertThat(pgctl.type("failover shop -n production --yes").text())
        .contains("cluster2 rejects the control plane's credential (HTTP 401")
        .doesNotContain("quorum");
    in.primary.apply(FailoverWorld.failover(CANONICAL, NS, "rejected", "shop", "dr"));
    assertThat(FailoverWorld.refusal(in.primary, NS, "rejected"))
        .endsWith("pgctl deployment replace-credential prod --site cluster2");

    follow("pgctl deployment replace-credential prod --site dr");

    awaitZone("PreflightPassed", "True");
    awaitZone("SitesHealthy", "True");
  }

  @Test
  @Order(2)
  void vms_are_force_started_without_the_quorum_cluster_and_find_their_way_back() {
    assertThat(pgctl.type("force-start --from cluster1 --accept-loss").text())
        .contains("nothing was changed: cluster1 is reachable");
    in.world.apiServer("cluster3").stop();
    in.world.powerOff("cluster1");
    in.dr.ok("delete", "validatingadmissionpolicybinding", "site-recovery-members-prod");
    // As after a reboot of the surviving site, which nothing can release now.
    in.dr.ok("annotate", "--overwrite", "ns", NS, StartGuard.bootsKey("prod") + "=earlier");

    assertThat(run("status")).contains("pgctl force-start --from cluster1");
    Kubectl.Answer first = pgctl.type("force-start --from cluster1 --accept-loss --timeout 3");
    assertThat(first.code()).as(first.text()).isEqualTo(4);
    assertThat(first.text())
        .contains(
            "To start on cluster2: 2 VMs",
            "not started because they are later in the boot order: app");
    List<MatchResult> promotions = PROMOTION.matcher(first.text()).results().toList();
    assertThat(promotions).as(first.text()).hasSize(1);
    in.world.drbd().admin().force(promotions.getFirst().group(1), promotions.getFirst().group(2));
    follow("pgctl force-start --from cluster1");

    assertRunning(in.dr, "db", "app");
    assertThat(in.dr.ok("get", "cm", "site-recovery-fence", "-n", NS, "-o", "jsonpath={.data}"))
        .contains("archive")
        .doesNotContain("\"db\"");
    assertThat(run("status")).containsPattern("production/shop .* cluster2 +2/3 .*Frozen");

    in.world.apiServer("cluster3").resume();
    follow("pgctl unfreeze");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.dr.ok("get", "validatingadmissionpolicybinding", "-o", "name"))
                .contains(
                    "site-recovery-fence-prod",
                    "site-recovery-fence-guard-prod",
                    "site-recovery-members-prod"));
    assertRunning(in.dr, "db", "app");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.dr.ok("get", "ns", NS, "-o", "yaml"))
                .contains(
                    StartGuard.vmsKey("prod")
                        + ": app,archive,db,pvc_app-disk,pvc_archive-disk,pvc_db-disk,pvc_spare-disk,spare")
                .doesNotContain("earlier"));

    in.world.powerOn("cluster1");
    awaitCondition(in.dr, "pg", "shop", NS, "ReadyForFailover", "True");
    run("failback shop -n production --yes");
    assertRunning(in.primary, "db", "app");
    awaitCondition(in.primary, "pg", "shop", NS, "Fenced", "True");
    assertThat(
            in.dr
                .run(
                    "patch",
                    "vm",
                    "db",
                    "-n",
                    NS,
                    "--type=merge",
                    "--dry-run=server",
                    "-p",
                    "{\"spec\":{\"running\":null,\"runStrategy\":\"Always\"}}")
                .text())
        .contains("fenced by Site Recovery");
  }

  @Test
  @Order(3)
  void a_site_is_recovered_although_kafka_and_the_control_plane_have_forgotten_it() {
    awaitCondition(in.dr, "pg", "shop", NS, "ReadyForFailover", "True");
    in.world.stopKafka();
    awaitZone("KafkaAvailable", "False");
    assertThat(run("status")).contains("Kafka is unavailable").doesNotContain("AgentsDown");
    // The tenant-manager may have set the condition before the control plane noticed the
    // outage.
    await()
        .atMost(TIMEOUT)
        .until(
            () -> pgctl.type("failover shop -n production --dry-run").text(),
            text -> text.contains("Kafka is unavailable"));

    in.dr.apply(FailoverWorld.failover(CANONICAL, NS, "without-kafka", "shop", "dr"));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.dr.field("failover", "without-kafka", NS, "{.status.message}"))
                .contains("Kafka is unavailable"));
    in.dr.ok("delete", "failover", "without-kafka", "-n", NS);
    assertRunning(in.primary, "db", "app");

    in.world.powerOff("cluster1");
    in.world.controlPlane().kill();
    // As if the control plane had died before it could report the outage.
    in.quorum.ok(
        "patch",
        "pz",
        "prod",
        "-n",
        "dr-prod",
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\":{\"conditions\":null}}");
    awaitZone("KafkaAvailable", "False");
    in.world.startEmptyKafka();
    in.world.controlPlane().revive();

    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.quorum.field("pz", "prod", "dr-prod", "{.status.sites[0].verdict}"),
            "SiteDown"::equals);
    assertThat(follow("pgctl failover --all --from cluster1 --emergency", " --force"))
        .contains("unknown")
        .doesNotContain("Data loss: none");
    assertThat(List.of("db", "app")).allMatch(vm -> phase(in.dr, NS, vm).equals("Running"));
    assertThat(phase(in.dr, NS, "spare")).isEmpty();
    awaitZone("KafkaAvailable", "");
  }

  /** Runs a command as soon as {@code pgctl status} prints it. */
  private String follow(String command) {
    return follow(command, "");
  }

  private String follow(String command, String flags) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(run("status").lines()).anyMatch(line -> line.endsWith(command)));
    return run(command.substring("pgctl ".length()) + flags + " --yes --accept-loss");
  }

  private String run(String words) {
    Kubectl.Answer result = pgctl.type(words);
    assertThat(result.code()).as("pgctl %s: %s", words, result.text()).isZero();
    return result.text();
  }

  private void assertRunning(Kubectl site, String... vms) {
    assertThat(
            site.ok(
                    "get",
                    "vmi",
                    "-n",
                    NS,
                    "-o",
                    "jsonpath={range .items[*]}{.metadata.name}={.status.phase}{\"\\n\"}{end}")
                .lines())
        .containsExactlyInAnyOrderElementsOf(
            List.of(vms).stream().map(vm -> vm + "=Running").toList());
  }

  private void awaitZone(String condition, String status) {
    awaitCondition(in.quorum, "pz", "prod", "dr-prod", condition, status);
  }

  private static void awaitCondition(
      Kubectl cluster, String kind, String name, String namespace, String type, String status) {
    await(name + " " + type)
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster.field(
                    kind,
                    name,
                    namespace,
                    "{.status.conditions[?(@.type==\"" + type + "\")].status}"),
            status::equals);
  }

  private String metrics() throws Exception {
    URI page = URI.create("http://127.0.0.1:" + in.world.controlPlane().port() + "/metrics");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString()).body();
    }
  }
}
