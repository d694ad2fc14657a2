package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A service of three groups is recovered by a plan, with kubectl. Each test goes on from the last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecoveryPlanE2E {

    private static final String VMS = "production";
    private static final String HOME = "dr-prod";
    private static final String DB = "group-1-vm-1";
    private static final List<String> ALL = List.of(DB, "group-2-vm-1", "group-3-vm-1");
    private static final String PLAN =
            """
            apiVersion: siterecovery.trilio.io/v1alpha1
            kind: RecoveryPlan
            metadata: {name: shop, namespace: dr-prod}
            spec:
              stages:
                - name: data
                  groups: [{namespace: production, name: db}]
                  after:
                    - name: dba
                      when: {targets: [dr]}
                      approval: {users: [dba], notRequester: true}
                - name: web
                  selector: {namespaces: [production], matchLabels: {tier: web}}
            """;

    private final FailoverWorld in =
            new FailoverWorld(
                    (folder, home, _, _) ->
                            EmbeddedWorld.withGroups(folder, home, Optional.empty(), 3, 1));

    private boolean failed;
    private boolean primaryIsOff;

    @RegisterExtension
    final AfterEachCallback notesFailure =
            test -> failed |= test.getExecutionException().isPresent();

    @BeforeEach
    void the_earlier_tests_passed() {
        assumeFalse(failed);
    }

    @BeforeAll
    void there_is_a_plan() {
        List<String> groups = List.of("db", "api", "shop");
        for (int i = 0; i < groups.size(); i++) {
            in.primary.apply(FailoverWorld.group(CANONICAL, VMS, groups.get(i), ALL.get(i)));
        }
        in.primary.ok("label", "pg", "api", "shop", "-n", VMS, "tier=web");
        groups.forEach(group -> FailoverWorld.healthy(in.primary, VMS, group));
        in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
        bind("operator", "alice");
        bind("approver", "dba");
        bind("approver", "intern");
        in.quorum.apply(PLAN);
        waitFor("recoveryplan/shop", "{.status.groupCount}", "3");
    }

    @AfterEach
    void no_vm_ran_at_both_sites() {
        assertThat(in.world.drbd().doubleUses()).isEmpty();
        if (!primaryIsOff) {
            assertNoOverlappingInstances();
        }
    }

    /** A site without power keeps its last VMIs in its API server, so this cannot be asked then. */
    private void assertNoOverlappingInstances() {
        assertThat(
                        VmHistories.onBothSites(
                                in.world.apiServer("cluster1"), in.world.apiServer("cluster2")))
                .isEmpty();
    }

    @AfterAll
    void close() {
        in.close();
    }

    @Test
    @Order(1)
    void an_invalid_plan_is_refused_with_the_field_and_the_fix() {
        in.quorum.apply(PLAN.replace("name: shop", "name: typo").replace("name: db}", "name: bd}"));
        String problem =
                "spec.stages[0].groups[0]: the deployment has no ProtectionGroup production/bd. Create it, or correct the name";
        waitFor("recoveryplan/typo", "{.status.conditions[0].message}", problem);

        run("typo-1", "plan: typo, targetCluster: dr");
        assertThat(end("typo-1")).startsWith("Failed Refused").endsWith(problem);
        assertThat(
                        in.quorum
                                .feed(
                                        runManifest(
                                                "both",
                                                "plan: shop, allGroups: {from: primary}, targetCluster: dr"),
                                        "create",
                                        "--as=alice",
                                        "-f",
                                        "-")
                                .text())
                .contains("set either plan or allGroups");
        assertThat(
                        in.quorum
                                .run(
                                        "patch",
                                        "recoveryrun",
                                        "typo-1",
                                        "-n",
                                        HOME,
                                        "--type=merge",
                                        "-p",
                                        "{\"spec\":{\"plan\":\"shop\"}}")
                                .text())
                .contains("only cancel can be changed");
    }

    @Test
    @Order(2)
    void a_dry_run_changes_nothing() {
        String ownerships = ownerships();
        run("dry", "allGroups: {from: primary}, targetCluster: dr, dryRun: true");
        assertThat(end("dry")).startsWith("Completed Ready");
        assertThat(ownerships()).isEqualTo(ownerships);
    }

    @Test
    @Order(3)
    void a_run_that_is_cancelled_before_the_commit_returns_every_group() {
        FailoverWorld.whileHanging(
                in.primary,
                VMS,
                DB,
                () -> {
                    run("cancelled", "plan: shop, targetCluster: dr");
                    waitForSteps("cancelled", "Running Pending Held Held");
                    run("second", "plan: shop, targetCluster: dr");
                    assertThat(end("second"))
                            .contains("Failed Refused", "RecoveryRun cancelled is in progress");
                    in.quorum.ok(
                            "patch",
                            "recoveryrun",
                            "cancelled",
                            "-n",
                            HOME,
                            "--type=merge",
                            "-p",
                            "{\"spec\":{\"cancel\":true}}");
                    waitFor("recoveryrun/cancelled", "{.status.phase}", "RollingBack");
                });
        assertThat(end("cancelled")).startsWith("Failed RolledBack");
        allRunAt(in.primary);
    }

    @Test
    @Order(4)
    void a_planned_run_survives_a_kill_and_waits_for_its_approver() {
        FailoverWorld.whileHanging(
                in.primary,
                VMS,
                DB,
                () -> {
                    run("move", "plan: shop, targetCluster: dr");
                    waitForSteps("move", "Running Pending Held Held");
                    killControlPlane();
                });
        waitForSteps("move", "Succeeded Waiting Held Held");
        assertThat(FailoverWorld.phase(in.dr, VMS, DB)).isEqualTo("Running");

        assertThat(decide("intern", "move", 1, "Approve"))
                .isEqualTo("Ignored intern may not answer this approval. It is waiting for dba");
        assertThat(decide("dba", "move", 1, "Reject")).startsWith("Accepted");
        assertThat(field("move", "{.status.phase} {.status.message}"))
                .startsWith("Waiting dba failed: rejected by dba");
        assertThat(FailoverWorld.phase(in.dr, VMS, ALL.getLast())).isEmpty();
        assertThat(decide("alice", "move", 1, "Retry")).startsWith("Accepted");
        assertThat(decide("dba", "move", 1, "Approve")).startsWith("Ignored spec.attempt");
        assertThat(decide("dba", "move", 2, "Approve")).startsWith("Accepted");

        assertThat(end("move")).startsWith("Completed Unverified");
        assertThat(field("move", "{.status.requestedBy}: {.status.decisions[*].user}"))
                .isEqualTo("alice: dba alice dba");
        allRunAt(in.dr);
        System.out.println(
                in.quorum.ok(
                        "get",
                        "recoveryplans,recoveryruns,recoverydecisions,failovers",
                        "-n",
                        HOME));
    }

    @Test
    @Order(5)
    void a_failback_skips_the_steps_for_the_other_target() {
        List.of("db", "api", "shop").forEach(group -> FailoverWorld.healthy(in.dr, VMS, group));
        run("back", "plan: shop, targetCluster: primary");
        assertThat(end("back")).startsWith("Completed Unverified");
        assertThat(field("back", "{.status.steps[*].name}"))
                .isEqualTo("production/db production/api production/shop");
        allRunAt(in.primary);
    }

    @Test
    @Order(6)
    void an_emergency_run_selects_the_groups_of_a_lost_site_and_survives_a_kill() {
        List.of("db", "api", "shop")
                .forEach(group -> FailoverWorld.healthy(in.primary, VMS, group));
        in.world.setDrbdActions("prod", "Agent");
        in.world.powerOff("cluster1");
        primaryIsOff = true;
        run("rescue", "plan: shop, type: emergency, force: true, targetCluster: dr");
        waitForSteps("rescue", "Succeeded Waiting Pending Pending");
        killControlPlane();
        assertThat(decide("alice", "rescue", 1, "Skip")).startsWith("Accepted");
        assertThat(end("rescue")).startsWith("Completed Unverified");
        allRunAt(in.dr);
    }

    private void killControlPlane() {
        in.world.controlPlane().kill();
        in.world.controlPlane().revive();
    }

    private void bind(String role, String user) {
        in.quorum.ok(
                "create",
                "rolebinding",
                user,
                "-n",
                HOME,
                "--clusterrole=siterecovery-" + role,
                "--user=" + user);
    }

    private void run(String name, String spec) {
        create("alice", runManifest(name, spec));
    }

    private static String runManifest(String name, String spec) {
        return """
               apiVersion: siterecovery.trilio.io/v1alpha1
               kind: RecoveryRun
               metadata: {name: %s, namespace: dr-prod, annotations: {siterecovery.trilio.io/ordered-by: alice}}
               spec: {%s}
               """
                .formatted(name, spec);
    }

    /** Returns the state and message of the decision. */
    private String decide(String user, String run, int attempt, String action) {
        String name = "%s-%s-%s-%d".formatted(run, user, action.toLowerCase(Locale.ROOT), attempt);
        create(
                user,
                """
                apiVersion: siterecovery.trilio.io/v1alpha1
                kind: RecoveryDecision
                metadata:
                  name: %s
                  namespace: dr-prod
                  annotations: {siterecovery.trilio.io/ordered-by: %s}
                spec: {run: %s, runUid: "%s", step: dba, attempt: %d, action: %s, reason: checked}
                """
                        .formatted(
                                name, user, run, field(run, "{.metadata.uid}"), attempt, action));
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .until(
                        () ->
                                in.quorum.field(
                                        "recoverydecision",
                                        name,
                                        HOME,
                                        "{.status.state} {.status.message}"),
                        text -> !text.isBlank());
    }

    private void create(String user, String manifest) {
        Kubectl.Answer answer = in.quorum.feed(manifest, "create", "--as=" + user, "-f", "-");
        assertThat(answer.code()).as(answer.text()).isZero();
    }

    private String end(String run) {
        waitFor("recoveryrun/" + run, "{.status.state}", "");
        return field(run, "{.status.state} {.status.result} {.status.message}");
    }

    private void waitForSteps(String run, String states) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .failFast(
                        () ->
                                assertThat(field(run, "{.status.state}"))
                                        .as(() -> field(run, "{.status}"))
                                        .isEmpty())
                .until(() -> field(run, "{.status.steps[*].state}"), states::equals);
    }

    /**
     * @param value empty for any
     */
    private void waitFor(String object, String path, String value) {
        Kubectl.Answer answer =
                in.quorum.run(
                        "wait",
                        object,
                        "-n",
                        HOME,
                        "--timeout=240s",
                        "--for=jsonpath=" + path + (value.isEmpty() ? "" : "=" + value));
        assertThat(answer.code())
                .as(() -> answer.text() + in.quorum.ok("get", object, "-n", HOME, "-o", "yaml"))
                .isZero();
    }

    private String field(String run, String path) {
        return in.quorum.field("recoveryrun", run, HOME, path);
    }

    private String ownerships() {
        return in.quorum.ok(
                "get", "groupownerships", "-n", HOME, "-o", "jsonpath={.items[*].spec}");
    }

    private static void allRunAt(Kubectl site) {
        ALL.forEach(
                vm -> assertThat(FailoverWorld.phase(site, VMS, vm)).as(vm).isEqualTo("Running"));
    }
}
