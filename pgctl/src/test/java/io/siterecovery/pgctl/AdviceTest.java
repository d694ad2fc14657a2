package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.Estate.DR;
import static io.siterecovery.pgctl.Estate.PRIMARY;
import static io.siterecovery.pgctl.Estate.QUORUM;
import static io.siterecovery.pgctl.Estate.answers;
import static io.siterecovery.pgctl.Estate.failover;
import static io.siterecovery.pgctl.Estate.group;
import static io.siterecovery.pgctl.Estate.overview;
import static io.siterecovery.pgctl.Estate.quorum;
import static io.siterecovery.pgctl.Estate.unreachable;
import static io.siterecovery.pgctl.Estate.zone;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.Estate.Draft;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The findings of {@code pgctl status}, and the commands that it recommends. */
class AdviceTest {

    private static final String RECOVER = "pgctl failover --all --from cluster1 --emergency";
    private static final ClusterReply HEALTHY = quorum("Healthy", "Healthy");
    private static final ClusterReply PRIMARY_DOWN = quorum("SiteDown", "Healthy");

    @Test
    void offers_no_command_when_all_is_well() {
        Draft web = group("web", "cluster1").vm("Running").ready();
        assertThat(advice(answers(PRIMARY, web), answers(DR), HEALTHY))
                .containsExactly("OK All groups are ready for failover. | ");
    }

    @Test
    void a_warning_about_the_sites_leaves_the_groups_ready() {
        Zone zone = zone("prod", "cluster1", "Healthy", "cluster2", "Healthy");
        zone.resource()
                .at("/status/sites")
                .forEach(site -> ((ObjectNode) site).putArray("warnings").add("DRBD is old"));
        Draft web = group("web", "cluster1").vm("Running").ready();
        assertThat(advice(answers(PRIMARY, web), answers(DR), quorum(zone)))
                .containsExactly(
                        "OK All groups are ready for failover. | ",
                        "WARNING cluster1, cluster2: DRBD is old | ");
    }

    @Test
    void replicas_that_differ_are_reported_without_a_command_to_run_blindly() {
        Draft web =
                group("web", "cluster1")
                        .vm("Running")
                        .with("Reprotecting", "False", "ReplicasDiffer");
        assertThat(Advice.of(overview(answers(PRIMARY, web), answers(DR), HEALTHY)))
                .filteredOn(one -> one.reason().equals("ReplicasDiffer"))
                .singleElement()
                .matches(one -> one.next().isEmpty());
    }

    @Test
    void recovers_a_lost_site_without_force_if_every_group_is_unattended() {
        Draft web =
                group("web", "cluster1").vm("Stopped").with(Group.EMERGENCY, "True", "Unattended");
        assertThat(advice(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN))
                .containsExactly(
                        "ERROR cluster1 is down: API unreachable\nNot recovered: 1 VM in 1 group: staging/web | "
                                + RECOVER,
                        "INFO If cluster1 is permanently lost, recover its VMs first, then replace it with \"pgctl deployment replace-site\". | ");
    }

    @Test
    void adds_force_if_a_group_may_need_the_confirmation() {
        Draft web = group("web", "cluster1").vm("Stopped");
        assertThat(commands(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN))
                .containsExactly(RECOVER + " --force");
    }

    @Test
    void a_partly_recovered_group_still_depends_on_the_lost_site() {
        Draft web =
                group("web", "cluster2")
                        .vm("Running")
                        .vm("db", "LeftBehind", "UpToDate")
                        .with(Group.EMERGENCY, "True", "Unattended");
        assertThat(advice(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN).getFirst())
                .contains("Not recovered: 1 VM in 1 group")
                .endsWith(RECOVER + " --force");
    }

    @Test
    void offers_no_failover_for_vms_whose_disks_are_unusable() {
        Draft web = group("web", "cluster1").vm("db", "Stopped", "Inconsistent");
        assertThat(commands(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN)).isEmpty();
        assertThat(advice(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN))
                .contains(
                        "ERROR staging/web: 1 of 1 VM cannot be recovered: db (disk db-disk is Inconsistent on cluster2) | ");
    }

    @Test
    void a_person_gets_the_command_of_the_runbook_which_asks_for_the_confirmation() {
        Draft web = group("web", "cluster1").vm("Stopped");
        assertThat(
                        Advice.of(overview(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN))
                                .getFirst()
                                .next())
                .map(Advice.NextStep::command)
                .contains(RECOVER);
    }

    @Test
    void a_run_that_waits_with_all_remaining_groups_gives_the_only_next_step() throws IOException {
        Overview lost =
                overview(
                        unreachable(PRIMARY),
                        answers(DR, group("web", "cluster1").vm("Stopped")),
                        PRIMARY_DOWN);
        Config neverCalled = Config.empty();
        neverCalled.setMasterUrl("http://127.0.0.1");
        JsonNode run =
                ResourceJson.mapper()
                        .readTree(
                                """
            {"metadata":{"namespace":"dr-prod","name":"shop-1"},
             "spec":{"plan":"shop","type":"planned","targetCluster":"dr"},
             "status":{"phase":"Waiting","committedAt":"2026-01-01T00:00:00Z",
              "sourceCluster":"cluster1","targetCluster":"cluster2",
              "message":"dba is waiting for admin. Create a RecoveryDecision with step: dba, attempt: 1 and action: Approve or Reject",
              "steps":[{"name":"staging/web","state":"Held","attempt":1}]}}
            """);
        SiteCatalog catalog = new SiteCatalog(lost);
        catalog.add(new StoredRun(new ApiServer("cluster3", neverCalled, Duration.ZERO), run));

        List<Advice> findings = Advice.of(lost, catalog);

        assertThat(findings)
                .extracting(Advice::message)
                .contains("Run shop-1 of plan shop: dba is waiting for admin");
        assertThat(findings.stream().flatMap(one -> one.next().stream()))
                .map(Advice.NextStep::command)
                .containsExactly("pgctl plan approve shop-1");
    }

    @Test
    void recovers_the_dr_site_too() {
        Draft web = group("web", "cluster2").vm("Stopped");
        assertThat(commands(answers(PRIMARY, web), unreachable(DR), quorum("Healthy", "SiteDown")))
                .containsExactly("pgctl failover --all --from cluster2 --emergency --force");
    }

    @Test
    void offers_no_failover_while_the_quorum_cluster_is_lost_too() {
        Draft web = group("web", "cluster1").vm("Stopped");
        assertThat(commands(unreachable(PRIMARY), answers(DR, web), unreachable(QUORUM)))
                .isNotEmpty()
                .noneMatch(command -> command.startsWith("pgctl failover"));
    }

    @Test
    void offers_no_failover_when_only_the_api_server_is_down() {
        Draft web = group("web", "cluster1").vm("Stopped");
        assertThat(
                        commands(
                                unreachable(PRIMARY),
                                answers(DR, web),
                                quorum("ApiOnlyDown", "Healthy")))
                .containsExactly("pgctl explain ApiOnlyDown");
    }

    @Test
    void offers_no_failover_when_a_site_refuses_the_credential() {
        Failure expired = new Failure(Failure.Kind.UNAUTHORIZED, "log in again");
        ClusterReply refuses =
                new ClusterReply(PRIMARY, Optional.of(expired), List.of(), List.of(), List.of());
        assertThat(
                        advice(
                                refuses,
                                answers(DR, group("web", "cluster1").vm("Stopped")),
                                answers(QUORUM)))
                .containsExactly("ERROR log in again | ");
    }

    @Test
    void ignores_lost_sites_of_deployments_on_other_clusters() {
        ClusterReply both =
                quorum(
                        zone("prod", "cluster1", "Healthy", "cluster2", "Healthy"),
                        zone("other", "east", "SiteDown", "west", "Healthy"));
        assertThat(overview(answers(PRIMARY), answers(DR), both).lostSite()).isEmpty();
    }

    @Test
    void maps_the_deployments_own_names_by_role() {
        ClusterReply renamed = quorum(zone("prod", "east", "SiteDown", "west", "Healthy"));
        assertThat(
                        commands(
                                unreachable(PRIMARY),
                                answers(DR, group("web", "east").vm("Stopped")),
                                renamed))
                .containsExactly(RECOVER + " --force");
    }

    @Test
    void after_the_recovery_it_names_the_missing_replica_and_the_pending_failback() {
        Draft web = group("web", "cluster2").vm("Running").set("replicationHealth", "Degraded");
        assertThat(advice(unreachable(PRIMARY), answers(DR, web), PRIMARY_DOWN))
                .containsExactly(
                        "ERROR cluster1 is down: API unreachable\nNo groups need to be recovered from it. | ",
                        "INFO If cluster1 is permanently lost, recover its VMs first, then replace it with \"pgctl deployment replace-site\". | ",
                        "INFO Failback pending: 1 VM in 1 group: staging/web | ",
                        "ERROR No up-to-date replica at the other site for 1 group: staging/web | ");
    }

    @Test
    void offers_the_failback_during_the_resync_and_ignores_the_returned_sites_old_status() {
        Draft stale = group("web", "cluster1").vm("Running").set("ownershipEpoch", "1");
        Draft web =
                group("web", "cluster2")
                        .vm("Running")
                        .set("ownershipEpoch", "3")
                        .with(Group.READY, "False", "Reprotecting")
                        .with("Reprotecting", "True", "Syncing");
        assertThat(commands(answers(DR, web), answers(PRIMARY, stale), HEALTHY))
                .containsExactly("pgctl failback --all");
    }

    @Test
    void a_split_brain_is_repaired_before_the_failback() {
        Draft split =
                group("web", "cluster2").vm("Running").with(Group.SPLIT_BRAIN, "True", "Diverged");
        Draft fine = group("db", "cluster2").vm("Running").ready();
        assertThat(commands(answers(PRIMARY), answers(DR, split, fine), HEALTHY))
                .containsExactly("pgctl reprotect web -n staging --discard");
    }

    @Test
    void an_invalid_group_shows_its_cause() {
        Draft web =
                group("web", "")
                        .vm("Running")
                        .with(Group.INVALID, "True", "InvalidConfiguration")
                        .with(Group.READY, "False", "NoHolder");
        assertThat(advice(answers(PRIMARY, web), answers(DR), HEALTHY))
                .containsExactly("ERROR staging/web: Validation failed: why | ");
        assertThat(overview(answers(PRIMARY, web)).groups().getFirst().readiness())
                .isEqualTo("ValidationFailed");
    }

    @Test
    void warns_about_the_loss_of_either_site() {
        Draft web =
                group("web", "cluster1")
                        .vm("Running")
                        .ready()
                        .with(Group.EMERGENCY, "False", "DataAtRisk")
                        .with(Group.STANDBY_LOSS, "False", "ProductionFreezes");
        assertThat(advice(answers(PRIMARY, web), answers(DR), HEALTHY))
                .containsExactly(
                        "WARNING staging/web is not ready for an emergency failover (DataAtRisk): why | ",
                        "WARNING staging/web (ProductionFreezes): why | ");
    }

    @Test
    void names_vms_that_no_group_lists() {
        List<Group> groups =
                answers(PRIMARY, group("web", "cluster1").vm("Running").ready()).groups();
        ClusterReply primary =
                new ClusterReply(
                        PRIMARY,
                        Optional.empty(),
                        groups,
                        List.of(),
                        List.of(),
                        List.of("staging/vm", "shop/vm"));
        assertThat(advice(primary, answers(DR), HEALTHY))
                .containsExactly("WARNING 1 VM not in any protection group: shop/vm | ");
    }

    @Test
    void a_vm_that_its_owner_powered_off_is_not_an_error() {
        Draft web = group("web", "cluster1").vm("Stopped").vm("db", "Starting", "UpToDate").ready();
        assertThat(advice(answers(PRIMARY, web), answers(DR), HEALTHY))
                .containsExactly("ERROR staging/web: 0 of 2 VMs are running. db is Starting | ");
    }

    @Test
    void names_five_groups_of_a_kind_and_counts_the_rest() {
        Draft[] groups =
                IntStream.range(0, 300)
                        .mapToObj(n -> group("web" + n, "cluster1").vm("Starting").ready())
                        .toArray(Draft[]::new);
        assertThat(advice(answers(PRIMARY, groups), answers(DR), HEALTHY))
                .hasSize(6)
                .endsWith("ERROR 295 more groups: NotRunning | ");
    }

    @Test
    void many_failovers_that_wait_for_an_operator_need_one_line_for_each_node() {
        List<JsonNode> waiting =
                IntStream.range(0, 300)
                        .mapToObj(n -> failover("web" + n, "on n1: drbdadm resume-io r" + n))
                        .toList();
        List<String> advice =
                advice(
                        answers(PRIMARY),
                        answers(
                                DR,
                                waiting,
                                group("web0", "").with(Group.OWNED, "False", "Moving")),
                        HEALTHY);
        assertThat(advice).hasSize(7);
        assertThat(advice.getFirst())
                .contains("Manual action required")
                .contains("\non n1:  drbdadm resume-io r0; drbdadm resume-io r1; ");
    }

    @Test
    void the_recovery_command_is_the_only_one_while_its_failovers_run() {
        Draft web = group("web", "").vm("Stopped").with(Group.OWNED, "False", "Moving");
        assertThat(
                        commands(
                                unreachable(PRIMARY),
                                answers(DR, List.of(failover("web", "fencing")), web),
                                PRIMARY_DOWN))
                .containsExactly(RECOVER + " --force");
    }

    @Test
    void json_has_the_findings_and_commands_keep_the_options_of_the_call() {
        Connection clusters = new Connection();
        clusters.namespace = "staging";
        clusters.options.kubeconfig = Path.of("it's here");
        Overview lost =
                overview(
                        unreachable(PRIMARY),
                        answers(DR, group("web", "cluster1").vm("Stopped")),
                        PRIMARY_DOWN);
        JsonNode json = new StatusReport(lost, Advice.of(lost), clusters::scoped).json();
        assertThat(json.path("healthy").asBoolean(true)).isFalse();
        assertThat(json.at("/clusters/0/status").asText()).isEqualTo("SiteDown");
        assertThat(json.at("/groups/0/deployment").asText()).isEqualTo("prod");
        assertThat(json.at("/groups/0/running").isNull()).isTrue();
        assertThat(json.at("/findings/0/command").asText())
                .isEqualTo(RECOVER + " --force -n staging --kubeconfig 'it'\\''s here'");
    }

    private static List<String> advice(ClusterReply... replies) {
        return Advice.of(overview(replies)).stream()
                .map(
                        one ->
                                one.severity()
                                        + " "
                                        + one.message()
                                        + " | "
                                        + one.next().map(Advice.NextStep::forScripts).orElse(""))
                .toList();
    }

    private static List<String> commands(ClusterReply... replies) {
        return Advice.of(overview(replies)).stream()
                .flatMap(one -> one.next().stream())
                .map(Advice.NextStep::forScripts)
                .toList();
    }
}
