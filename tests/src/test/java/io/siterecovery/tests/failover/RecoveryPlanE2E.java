package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.Replicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service of three groups is recovered by a plan, with kubectl. Each test goes on from the last.
 * The hooks are the shipped examples, which really run and call a server of this test.
 */
@Stepwise
@Tag("plans")
class RecoveryPlanE2E {

  private static final String VMS = "production";
  private static final String HOME = "dr-prod";
  private static final String COPIES = "dr-test-isolated";
  private static final String DB = "group-1-vm-1";
  private static final String API = "group-2-vm-1";

  /** The third group is in this namespace, where its VM has the same name as the database. */
  private static final String OTHER = "default";

  private static final String PLAN =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: RecoveryPlan
      metadata: {name: shop, namespace: dr-prod}
      spec:
        suspend: {namespaces: [default]}
        beforeStop:
          - {name: drain, http: {secret: production/balancer}}
        stages:
          - name: data
            groups: [{namespace: production, name: db}]
            after:
              - name: dba
                when: {types: [planned, emergency, test], targets: [dr]}
                approval: {users: [dba]}
          - name: web
            selector: {namespaces: [production, default], matchLabels: {tier: web}}
            after:
              - {name: balancer, http: {secret: production/balancer}, retries: 1, onFailure: Pause}
              - {name: dns, job: {cronJob: production/switch-dns}, when: {types: [emergency]}}
        verify:
          - {name: checkout, probe: {vm: default/group-1-vm-1, http: {port: 80}}}
        afterRollback:
          - {name: undrain, http: {secret: production/balancer}}
      """;

  private final FailoverWorld in =
      new FailoverWorld(
          (folder, home, _, _) -> EmbeddedWorld.withGroups(folder, home, Optional.empty(), 2, 1));
  private final PlanRuns runs = new PlanRuns(in.quorum);
  private final HookServer server = new HookServer();
  private boolean primaryIsOff;

  @BeforeEach
  void no_hook_has_been_called() {
    server.calls.clear();
  }

  @BeforeAll
  void there_is_a_plan() throws IOException {
    in.quorum.ok("annotate", "namespace", HOME, ApiGroups.HOOK_CIDRS + "=127.0.0.1/32");
    in.world.addVm(OTHER, DB, DiskLayout.of(Replicas.ONE_EACH));
    in.primary.apply(FailoverWorld.group(CANONICAL, VMS, "db", DB));
    in.primary.apply(FailoverWorld.group(CANONICAL, VMS, "api", API));
    in.primary.apply(FailoverWorld.group(CANONICAL, OTHER, "shop", DB));
    in.primary.ok("label", "pg", "api", "-n", VMS, "tier=web");
    in.primary.ok("label", "pg", "shop", "-n", OTHER, "tier=web");
    for (Kubectl site : List.of(in.primary, in.dr)) {
      site.ok("annotate", "namespace", VMS, WorkloadPlayers.RUNS_JOBS + "=true");
      for (String example : List.of("webhook", "ansible", "database")) {
        site.apply(
            Files.readString(Path.of("../deploy/hooks", example + ".yaml"))
                .replaceAll("https://\\w+\\.example\\.com", server.url()));
      }
      site.apply(
          "---\n{apiVersion: v1, kind: Service, metadata: {name: postgres, namespace: production}, spec: {selector: {kubevirt.io/vm: %s}, ports: [{port: 5432}]}}"
              .formatted(DB));
    }
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    runs.bind("operator", "alice");
    runs.bind("approver", "dba");
    runs.bind("approver", "intern");
    allHealthyAt(in.primary);
    in.quorum.apply(PLAN);
    runs.waitFor("recoveryplan/shop", "{.status.groupCount}", "3");
  }

  @AfterEach
  void no_vm_ran_at_both_sites() {
    assertThat(in.world.drbd().doubleUses()).isEmpty();
    // A site without power keeps its last VMIs in its API server.
    if (!primaryIsOff) {
      assertThat(
              VmHistories.onBothSites(
                  in.world.apiServer("cluster1"), in.world.apiServer("cluster2")))
          .isEmpty();
    }
  }

  @AfterAll
  void close() {
    server.close();
    in.close();
  }

  @Test
  @Order(1)
  void an_invalid_plan_is_refused_with_the_field_and_the_fix() {
    String ownerships = ownerships();
    String many =
        IntStream.range(0, 60)
            .mapToObj("\n    - {name: more-%d, approval: {users: [dba]}}"::formatted)
            .collect(Collectors.joining());
    in.quorum.apply(
        PLAN.replace("name: shop", "name: typo")
            .replace(
                "name: db}]",
                "name: bd}, {namespace: production, name: api}, {namespace: production, name: api}]")
            .replace("verify:", "verify:" + many));
    in.quorum.apply(PLAN.replace("name: shop", "name: stranger"));

    runs.start("typo", "plan: typo, targetCluster: dr");
    runs.start("stranger", "plan: stranger, targetCluster: dr");

    assertThat(runs.end("typo"))
        .startsWith("Failed Refused")
        .contains(
            "spec.stages[0].groups[0]: the deployment has no ProtectionGroup production/bd. Create it, or correct the name",
            "spec.stages[0].groups[2]: production/api is already named in spec.stages[0].groups[1]. Remove one",
            "the plan has 66 steps, and the limit is 64. Split it");
    String noConsent =
        "spec.beforeStop[0].http.secret: cluster1 has no Secret production/balancer that consents to this plan. Have its owner annotate it with siterecovery.trilio.io/hook-for=prod/stranger";
    assertThat(runs.end("stranger")).startsWith("Failed Refused").contains(noConsent);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    in.quorum.field(
                        "recoveryplan", "stranger", HOME, "{.status.conditions[0].message}"))
                .contains(noConsent));
    assertThat(
            runs.tryToStart("both", "plan: shop, allGroups: {from: primary}, targetCluster: dr")
                .text())
        .contains("set exactly one of plan, allGroups and groups");
    assertThat(runs.patch("typo", "\"plan\":\"shop\"").text())
        .contains("only cancel, release and unattended can be changed");
    assertThat(ownerships()).isEqualTo(ownerships);
    assertThat(server.calls).isEmpty();
  }

  @Test
  @Order(2)
  void a_test_starts_all_copies_in_one_network_and_survives_a_kill() {
    runs.start("drill", "plan: shop, type: test, targetCluster: dr");
    runs.waitForSteps("drill", "Succeeded Waiting Held Held Pending");
    killControlPlane();

    assertThat(in.dr.ok("get", "vm", "-n", COPIES, "-o", "jsonpath={.items[*].metadata.name}"))
        .isEqualTo(DB);
    assertThat(in.dr.ok("get", "pvc", "-n", COPIES, "-o", "name").lines()).hasSize(3);
    assertThat(in.dr.field("configmap", "site-recovery-dns", COPIES, "{.data.Corefile}"))
        .contains(
            in.dr.field("service", "postgres", COPIES, "{.spec.clusterIP}")
                + " postgres.production.svc.cluster.local");
    assertThat(in.dr.field("vm", DB, COPIES, "{.spec.template.spec.dnsConfig.nameservers[0]}"))
        .isEqualTo(in.dr.field("service", "site-recovery-dns", COPIES, "{.spec.clusterIP}"));
    assertThat(runs.decide("dba", "drill", "dba", 1, "Approve")).startsWith("Accepted");

    assertThat(runs.end("drill")).startsWith("Completed Verified");
    assertThat(runs.field("drill", "{.status.warnings}"))
        .contains("does not include these steps: drain, balancer, dns, undrain");
    assertThat(server.calls).isEmpty();
    assertThat(in.dr.ok("get", "namespaces")).doesNotContain(COPIES);
    assertThat(in.world.linstor().leftovers()).isEmpty();
    allRunAt(in.primary);
  }

  /** It waits for the next full minute. */
  @Test
  @Order(3)
  void a_schedule_creates_a_test() {
    in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryPlan
        metadata: {name: nightly, namespace: dr-prod}
        spec:
          testSchedule: {cron: "* * * * *"}
          stages: [{name: data, groups: [{namespace: production, name: db}]}]
        """);
    String run =
        await()
            .atMost(TIMEOUT.plusMinutes(1))
            .pollInterval(Duration.ofSeconds(1))
            .until(
                () ->
                    in.quorum.ok(
                        "get",
                        "recoveryruns",
                        "-n",
                        HOME,
                        "-o",
                        "jsonpath={.items[?(@.spec.plan==\"nightly\")].metadata.name}"),
                name -> !name.isBlank());
    runs.waitFor("recoveryrun/" + run, "{.status.phase}", "");
    in.quorum.ok("delete", "recoveryplan", "nightly", "-n", HOME);

    assertThat(run).startsWith("nightly-test-");
    assertThat(runs.end(run))
        .startsWith("Completed Unverified copies of all groups ran on cluster2");
  }

  @Test
  @Order(4)
  void a_dry_run_checks_the_capacity_and_changes_nothing() {
    fillTheTarget();
    String ownerships = ownerships();

    runs.start("full", "allGroups: {from: primary}, targetCluster: dr, dryRun: true");
    assertThat(runs.end("full"))
        .startsWith("Failed Refused")
        .contains("group-1-vm-1", "no node has room for 1314 MiB of memory");
    runs.start("dry", "plan: shop, targetCluster: dr, dryRun: true");

    assertThat(runs.end("dry")).startsWith("Completed Ready");
    assertThat(runs.field("dry", "{.status.warnings[*]}"))
        .isEqualTo("a run would suspend default/runner");
    assertThat(runnerStrategy()).isEqualTo("Always");
    assertThat(ownerships()).isEqualTo(ownerships);
  }

  @Test
  @Order(5)
  void a_run_that_is_cancelled_before_the_commit_undoes_everything() {
    FailoverWorld.whileHanging(
        in.primary,
        VMS,
        DB,
        () -> {
          runs.start("cancelled", "plan: shop, targetCluster: dr");
          runs.waitForSteps("cancelled", "Succeeded Running Pending Held Held Pending Pending");
          assertThat(runnerStrategy()).isEqualTo("Halted");
          runs.start("second", "plan: shop, targetCluster: dr");
          assertThat(runs.end("second"))
              .contains("Failed Refused", "RecoveryRun cancelled is in progress");
          runs.patch("cancelled", "\"cancel\":true");
          runs.waitFor("recoveryrun/cancelled", "{.status.phase}", "RollingBack");
        });

    assertThat(runs.end("cancelled")).startsWith("Failed RolledBack");
    assertThat(server.steps()).containsExactly("drain 1", "undrain 1");
    in.dr.ok("wait", "vm/runner", "-n", OTHER, "--for=condition=Ready", "--timeout=120s");
    allRunAt(in.primary);
  }

  @Test
  @Order(6)
  void a_planned_run_and_its_rejected_approval_survive_kills() {
    FailoverWorld.whileHanging(
        in.primary,
        VMS,
        DB,
        () -> {
          runs.start("move", "plan: shop, targetCluster: dr");
          runs.waitForSteps("move", "Succeeded Running Pending Held Held Pending Pending");
          killControlPlane();
        });
    runs.waitForSteps("move", "Succeeded Succeeded Waiting Held Held Pending Pending");
    assertThat(FailoverWorld.phase(in.dr, VMS, DB)).isEqualTo("Running");

    assertThat(runs.decide("intern", "move", "dba", 1, "Approve"))
        .isEqualTo("Ignored intern may not answer this approval. It is waiting for dba");
    assertThat(runs.decide("dba", "move", "dba", 1, "Reject")).startsWith("Accepted");
    killControlPlane();
    assertThat(runs.field("move", "{.status.phase} {.status.message}"))
        .startsWith("Waiting dba failed: rejected by dba");
    assertThat(FailoverWorld.phase(in.dr, VMS, API)).isEmpty();
    awaitMetric("site_recovery_runs_waiting{tenant=\"prod\"} 1.0");
    assertThat(runs.decide("alice", "move", "dba", 1, "Retry")).startsWith("Accepted");
    assertThat(runs.decide("dba", "move", "dba", 1, "Approve")).startsWith("Ignored spec.attempt");
    assertThat(runs.decide("dba", "move", "dba", 2, "Approve")).startsWith("Accepted");

    assertThat(runs.end("move")).startsWith("Completed Verified");
    assertThat(
            runs.field(
                "move",
                "{.status.requestedBy}: {.status.decisions[*].user}, {.status.suspended[*]}"))
        .isEqualTo("alice: dba alice dba, default/runner");
    assertThat(server.steps()).containsExactly("drain 1", "balancer 1");
    awaitMetric("site_recovery_runs_waiting{tenant=\"prod\"} 0.0");
    awaitMetric(
        "site_recovery_runs_total{result=\"Completed\",tenant=\"prod\",type=\"planned\"} 1.0");
    allRunAt(in.dr);
  }

  @Test
  @Order(7)
  void a_failback_survives_a_kill_and_restarts_the_suspended_vm() {
    allHealthyAt(in.dr);

    FailoverWorld.whileHanging(
        in.dr,
        VMS,
        DB,
        () -> {
          runs.start("back", "plan: shop, targetCluster: primary");
          runs.waitForSteps("back", "Succeeded Running Held Held Pending Pending");
          killControlPlane();
        });

    assertThat(runs.end("back")).startsWith("Completed Verified");
    in.dr.ok("wait", "vm/runner", "-n", OTHER, "--for=condition=Ready", "--timeout=120s");
    allRunAt(in.primary);
  }

  @Test
  @Order(8)
  void an_emergency_run_retries_a_failing_hook_and_survives_a_kill() {
    allHealthyAt(in.primary);
    in.world.setDrbdActions("prod", "Agent");
    in.world.powerOff("cluster1");
    primaryIsOff = true;
    server.status = 503;

    runs.start("rescue", "plan: shop, type: emergency, force: true, targetCluster: dr");
    runs.waitForSteps("rescue", "Succeeded Waiting Pending Pending Pending Pending Pending");
    assertThat(runs.decide("dba", "rescue", "dba", 1, "Approve")).startsWith("Accepted");
    await().atMost(TIMEOUT).until(() -> !server.calls.isEmpty());
    killControlPlane();
    runs.waitForSteps("rescue", "Succeeded Succeeded Succeeded Succeeded Failed Pending Pending");
    assertThat(runs.field("rescue", "{.status.message}"))
        .startsWith("balancer failed: the URL responded with a status other than 2xx");
    server.status = 200;
    assertThat(runs.decide("alice", "rescue", "balancer", 2, "Retry")).startsWith("Accepted");

    assertThat(runs.end("rescue")).startsWith("Completed Verified");
    assertThat(server.steps()).containsExactly("balancer 1", "balancer 2", "balancer 3");
    assertThat(server.calls.subList(0, 3))
        .extracting(HookServer.Call::idempotencyKey)
        .containsOnly(runs.field("rescue", "{.metadata.uid}") + "/balancer");
    assertThat(server.calls.getLast().body().path("cname").asText())
        .isEqualTo("shop.cluster2.example.com");
    assertThat(runs.field("rescue", "{.status.earlierAttempts[*].exitCode}")).isEqualTo("5 5");
    allRunAt(in.dr);
  }

  @Test
  @Order(9)
  void a_release_restarts_the_suspended_vm() {
    assertThat(runnerStrategy()).isEqualTo("Halted");

    runs.patch("rescue", "\"release\":true");

    runs.waitFor("recoveryrun/rescue", "{.status.releasedAt}", "");
    assertThat(runnerStrategy()).isEqualTo("Always");
  }

  /** Leaves no memory at the target but that of a VM that may be suspended. */
  private void fillTheTarget() {
    in.dr.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: runner, namespace: default, labels: {siterecovery.trilio.io/suspendable: "true"}}
        spec:
          runStrategy: Always
          template: {spec: {domain: {devices: {}, resources: {requests: {memory: 4Gi}}}}}
        """);
    in.dr.ok("wait", "vm/runner", "-n", OTHER, "--for=condition=Ready", "--timeout=120s");
    String used = in.dr.field("vmi", "runner", OTHER, "{.status.nodeName}");
    for (String node :
        in.dr.ok("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").split(" ", -1)) {
      in.dr.apply(
          "---\n{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: kube-system}, spec: {nodeName: %s, containers: [{name: a, image: a, resources: {requests: {memory: %dMi}}}]}}"
              .formatted(node, node, (4 << 20) - (node.equals(used) ? 4400 : 0)));
    }
  }

  private String runnerStrategy() {
    return in.dr.field("vm", "runner", OTHER, "{.spec.runStrategy}");
  }

  private void awaitMetric(String line) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(PublicOutputs.scrape(in.world.controlPlane(), "/metrics")).contains(line));
  }

  private void killControlPlane() {
    in.world.controlPlane().kill();
    in.world.controlPlane().revive();
  }

  private String ownerships() {
    return in.quorum.ok("get", "groupownerships", "-n", HOME, "-o", "jsonpath={.items[*].spec}");
  }

  private static void allHealthyAt(Kubectl site) {
    FailoverWorld.healthy(site, VMS, "db");
    FailoverWorld.healthy(site, VMS, "api");
    FailoverWorld.healthy(site, OTHER, "shop");
  }

  private static void allRunAt(Kubectl site) {
    assertThat(
            List.of(
                FailoverWorld.phase(site, VMS, DB),
                FailoverWorld.phase(site, VMS, API),
                FailoverWorld.phase(site, OTHER, DB)))
        .containsOnly("Running");
  }
}
