package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Test failovers, as the product documents print them. */
@Tag("test-failover")
class TestFailoverE2E {

  private static final String PRINTED =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: TestFailover
      metadata:
        name: validate-web-tier
        namespace: default
      spec:
        protectionGroupRef:
          name: web-tier
          namespace: default
        testNamespace: dr-test-isolated
        snapshotClassName: linstor-csi-snapshot-class
        verification:
          dataConsistency: true
        cleanupPolicy: Manual
        retentionTime: 2h
      """;

  private static final ObjectMapper JSON = new ObjectMapper();

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor("default", "web-tier", "vm-web-server"));

  private final FailoverWorld in;

  TestFailoverE2E(FailoverWorld in) {
    this.in = in;
  }

  @BeforeEach
  void there_is_a_group() {
    in.primary.apply(group(CANONICAL, "default", "web-tier", "vm-web-server"));
    healthy(in.primary, "default", "web-tier");
    in.dr.ok("wait", "--for=create", "vm/vm-web-server", "-n", "default", "--timeout=60s");
  }

  @Test
  void the_printed_manifest_succeeds_and_its_deletion_leaves_nothing() {
    Set<String> before = objects();
    in.dr.apply(PRINTED);
    reaches("Succeeded");
    assertThat(in.dr.ok("get", "testfailover", "validate-web-tier"))
        .containsPattern("NAME +PHASE\\nvalidate-web-tier +Succeeded");
    assertThat(in.dr.ok("get", "vmi", "-n", "dr-test-isolated")).contains("vm-web-server");
    assertThat(in.dr.ok("get", "networkpolicy", "-n", "dr-test-isolated", "-o", "name"))
        .isNotBlank();
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
    assertThat(objects()).isEqualTo(before);
    assertThat(in.world.linstor().leftovers()).isEmpty();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.quorum.ok("get", "events", "-A"))
                .contains("Deleted LINSTOR snapshot", "Deleted LINSTOR resource definition"));
  }

  @Test
  void a_test_waits_for_a_vm_that_is_not_synced_yet() {
    pause(true);
    try {
      in.dr.ok("delete", "vm", "vm-web-server", "--timeout=60s");
      in.dr.ok("wait", "--for=jsonpath={.status.state}=Failed", "pg/web-tier", "--timeout=120s");
      in.dr.apply(PRINTED);
      await().atMost(TIMEOUT).until(() -> message().contains("VM"));
      assertThat(message()).isEqualTo("waiting for VM vm-web-server to be synced to cluster2");
    } finally {
      pause(false);
    }
    reaches("Succeeded");
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
  }

  private String message() {
    return in.dr.field("tfo", "validate-web-tier", "default", "{.status.message}");
  }

  private void pause(boolean paused) {
    in.primary.ok(
        "patch",
        "pg",
        "web-tier",
        "--type=merge",
        "-p",
        "{\"spec\":{\"paused\":%s}}".formatted(paused));
    in.dr.ok("wait", "--for=jsonpath={.spec.paused}=" + paused, "pg/web-tier", "--timeout=120s");
  }

  @Test
  void pgctl_tries_a_group_out_and_removes_the_copies() {
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    Kubectl.Answer result = pgctl.type("test web-tier -n default");
    assertThat(result.code()).as(result.text()).isZero();
    assertThat(result.text())
        .contains("of default/web-tier on cluster2", "✓ vm-web-server", "1 of 1 VMs passed");
    String test = result.text().split(" ", 4)[2];
    assertThat(pgctl.type("list tests -n default").text())
        .containsPattern(test + " +\\w+ .* web-tier +cluster2 +Succeeded +admin");
    in.dr.ok("wait", "--for=jsonpath={.status.removedAt}", "tfo/" + test, "--timeout=60s");
    in.dr.ok("delete", "tfo", test, "--timeout=60s");
    Kubectl.Answer unknown = pgctl.type("test web-teir -n default");
    assertThat(unknown.code()).isEqualTo(1);
    assertThat(unknown.text()).startsWith("pgctl: ProtectionGroup \"web-teir\" not found");
  }

  @Test
  void a_probe_that_fails_fails_the_test() {
    String probes =
        """
            probes:
              - name: page
                vm: vm-web-server
                http: {port: 80}
              - name: orders
                image: example.com/orders:1
                exec: {command: ["false"]}
        """;
    in.dr.apply(PRINTED.replace("dataConsistency: true\n", "dataConsistency: true\n" + probes));
    reaches("Failed");
    String status = in.dr.ok("get", "tfo", "validate-web-tier", "-o", "jsonpath={.status}");
    assertThat(status)
        .contains("1 of 2 probes failed: probe orders: exited with code 1")
        .contains("{\"name\":\"page\",\"state\":\"Succeeded\"}");
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
    assertThat(in.world.linstor().leftovers()).isEmpty();
  }

  /** LINSTOR leaves disks suspended then. Production must take writes again. */
  @Test
  void a_snapshot_that_fails_leaves_no_disk_without_writes() {
    in.world.linstor().fault(InjectedFault.REFUSED_BY_A_NODE);
    in.dr.apply(PRINTED);
    reaches("Failed");
    assertThat(in.world.linstor().suspended()).isEmpty();
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
    assertThat(in.world.linstor().leftovers()).isEmpty();
  }

  @Test
  void writes_resume_while_a_test_waits_for_an_interrupted_snapshot() {
    LinstorRest linstor = in.world.linstor();
    linstor.fault(InjectedFault.DIES_HALFWAY);
    in.dr.apply(PRINTED);
    await().atMost(TIMEOUT).until(() -> linstor.leftovers().toString().contains("@tf-"));
    await().atMost(TIMEOUT).until(() -> linstor.suspended().isEmpty());
    reaches("CreatingSnapshots");
    // That ends the wait, which would otherwise take three minutes.
    linstor.deleteInterruptedSnapshots();
    reaches("Failed");
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
    assertThat(linstor.leftovers()).isEmpty();
  }

  @Test
  void tests_that_are_requested_at_once_take_turns() {
    String brief = PRINTED.replace("Manual", "Automatic");
    in.dr.apply(brief + "---\n" + brief.replace("validate-web-tier", "second"));
    for (String test : List.of("validate-web-tier", "second")) {
      in.dr.ok(
          "wait", "--for=jsonpath={.status.removedAt}", "testfailover/" + test, "--timeout=120s");
      assertThat(in.dr.ok("get", "tfo", test)).contains("Succeeded");
    }
    in.dr.ok("delete", "tfo", "validate-web-tier", "second", "--timeout=60s");
    assertThat(in.world.linstor().leftovers()).isEmpty();
  }

  @Test
  void a_schedule_has_the_group_tested_automatically() {
    schedule("{\"cron\": \"* * * * *\", \"keep\": 1}");
    // The condition alone could be the result of an earlier test.
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.quorum.ok("get", "tfo", "-n", "dr-prod", "-o", "name"),
            tests -> tests.contains("default.web-tier-"));
    in.primary.ok("wait", "--for=condition=Tested", "pg/web-tier", "--timeout=180s");
    schedule("null");
    assertThat(in.primary.ok("get", "pg", "web-tier", "-o", "wide")).contains("TESTED");
    in.quorum.ok("delete", "tfo", "--all", "-n", "dr-prod", "--timeout=120s");
    assertThat(in.world.linstor().leftovers()).isEmpty();
  }

  private void schedule(String desired) {
    in.primary.ok(
        "patch",
        "pg",
        "web-tier",
        "--type=merge",
        "-p",
        "{\"spec\": {\"testSchedule\": %s}}".formatted(desired));
  }

  @Test
  void groups_of_other_namespaces_are_left_alone() {
    in.dr.apply(PRINTED.replace("  namespace: default\nspec", "  namespace: production\nspec"));
    in.dr.ok(
        "wait",
        "--for=jsonpath={.status.phase}=Failed",
        "testfailover/validate-web-tier",
        "-n",
        "production",
        "--timeout=60s");
    assertThat(in.dr.ok("get", "tfo", "-n", "production", "-o", "wide"))
        .contains("create it in default");
    in.dr.ok("delete", "tfo", "validate-web-tier", "-n", "production", "--timeout=60s");
  }

  @Test
  void a_failover_wins_over_a_test() {
    in.dr.apply(PRINTED);
    reaches("Succeeded");
    in.primary.apply(failover(CANONICAL, "default", "for-real", "web-tier", "dr"));
    completes(in.primary, "default", "for-real");
    await().atMost(TIMEOUT).until(() -> in.world.linstor().leftovers().isEmpty());
    assertThat(in.dr.ok("get", "vmi", "-A")).doesNotContain("dr-test-isolated");
    in.dr.ok("delete", "testfailover", "validate-web-tier", "--timeout=60s");
    in.primary.apply(failover(CANONICAL, "default", "and-back", "web-tier", "primary"));
    completes(in.primary, "default", "and-back");
  }

  private void reaches(String phase) {
    Kubectl.Answer result =
        in.dr.run(
            "wait",
            "--for=jsonpath={.status.phase}=" + phase,
            "testfailover/validate-web-tier",
            "--timeout=120s");
    assertThat(result.code())
        .as(in.dr.run("get", "tfo", "validate-web-tier", "-o", "yaml").text())
        .isZero();
  }

  /** All objects on the DR cluster, without Events. */
  private Set<String> objects() {
    Set<String> objects = new TreeSet<>();
    for (var object : in.world.apiServer("cluster2").objects()) {
      if (!object.resource().startsWith("events") && !object.resource().startsWith("leases")) {
        try {
          JsonNode meta = JSON.readTree(object.json()).path("metadata");
          objects.add(
              "%s %s/%s"
                  .formatted(
                      object.resource(),
                      meta.path("namespace").asText(),
                      meta.path("name").asText()));
        } catch (IOException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    return objects;
  }
}
