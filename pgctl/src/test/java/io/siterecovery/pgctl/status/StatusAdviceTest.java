package io.siterecovery.pgctl.status;

import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.QUORUM;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.overview;
import static io.siterecovery.pgctl.ClusterReplies.quorum;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static io.siterecovery.pgctl.ClusterReplies.reporting;
import static io.siterecovery.pgctl.ClusterReplies.unreachable;
import static io.siterecovery.pgctl.ClusterReplies.zone;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Zone;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How {@code pgctl status} shows the findings of the control plane. */
class StatusAdviceTest {

  private static final String RECOVER = "pgctl failover --all --from cluster1 --emergency";
  private static final Subject WEB = Subject.group("staging", "web");
  private static final Finding CANNOT_WRITE =
      Finding.of(Finding.CRITICAL, "CannotWrite", WEB, "cannot write")
          .withAction(Action.emergencyTo(Action.FAIL_OVER, "cluster2", false));

  private final ClusterReplies.Draft web =
      group("web", "cluster1").vm("Running").ready().set("syncState", "InSync");

  @Test
  void without_findings_all_groups_are_reported_as_ready() {
    JsonNode json = report(reachable(PRIMARY, web), reachable(DR), quorum(healthy()));
    assertThat(json.path("findings").findValuesAsText("severity")).containsExactly("ok");
    assertThat(json.at("/groups/0/status").asText()).isEqualTo("OK");
  }

  @ParameterizedTest
  @CsvSource({
    "FailOver, pgctl failover web -n staging --to cluster2",
    "FailBack, pgctl failback --all",
    "Repair, pgctl reprotect web -n staging --discard",
    "Approve, pgctl plan approve web --step dr",
    "Decide, pgctl plan watch web",
    "WatchFailover, pgctl watch dr -n dr-prod",
    "ReplaceCredential, pgctl deployment replace-credential prod --site dr",
    "Explain, pgctl explain CannotWrite",
    "OfALaterRelease,"
  })
  void an_action_is_a_command(String type, String command) {
    Finding finding = CANNOT_WRITE.withAction(new Action(type, "cluster2", "dr", null, null, null));
    assertThat(
            report(reachable(PRIMARY, web), quorum(healthy(finding)))
                .at("/findings/0/command")
                .textValue())
        .isEqualTo(command);
  }

  @Test
  void deployments_that_share_a_lost_site_get_one_command_which_confirms_for_both() {
    assertThat(
            commands(
                unreachable(PRIMARY),
                reachable(DR, web),
                quorum(lost("a", "cluster1", false), lost("b", "cluster1", true))))
        .containsExactly(RECOVER + " --force");
    assertThat(
            commands(
                unreachable(PRIMARY), reachable(DR, web), quorum(lost("a", "cluster1", false))))
        .containsExactly(RECOVER);
  }

  @Test
  void a_command_has_the_names_that_pgctl_knows() {
    assertThat(commands(unreachable(PRIMARY), reachable(DR), quorum(lost("prod", "east", false))))
        .containsExactly(RECOVER);
  }

  @Test
  void deployments_on_other_clusters_and_other_namespaces_are_left_out() {
    Overview overview =
        overview(
            reachable(PRIMARY),
            reachable(DR),
            quorum(healthy(CANNOT_WRITE), lost("other", "east", false)));
    assertThat(StatusAdvice.of(overview, "staging"))
        .extracting(StatusAdvice::finding)
        .containsExactly(CANNOT_WRITE);
    assertThat(StatusAdvice.of(overview, "shop")).isEmpty();
  }

  @Test
  void a_user_without_the_quorum_cluster_gets_the_findings_of_the_groups() {
    assertThat(commands(unreachable(PRIMARY), reachable(DR, web)))
        .containsExactly(RECOVER + " --force");
    JsonNode json = report(reachable(PRIMARY, web.finding(CANNOT_WRITE)));
    assertThat(json.at("/findings/0/command").asText())
        .isEqualTo("pgctl failover web -n staging --to cluster2 --emergency");
    assertThat(json.at("/groups/0/status").asText()).isEqualTo("CannotWrite");
  }

  @Test
  void no_failover_is_advised_from_a_site_that_only_this_user_cannot_reach() {
    assertThat(
            commands(unreachable(PRIMARY), reachable(DR, web.set("replicationHealth", "Healthy"))))
        .isEmpty();
  }

  @Test
  void a_group_that_waits_for_routine_work_is_neither_ready_nor_failing_over() {
    ClusterReplies.Draft busy =
        group("web", "cluster1")
            .vm("Running")
            .with("ReadyForFailover", "Unknown", "SnapshotRunning")
            .ready();
    JsonNode json = report(reachable(PRIMARY, busy), reachable(DR), quorum(healthy()));
    assertThat(json.path("findings")).isEmpty();
    assertThat(json.at("/groups/0/status").asText()).isEqualTo("Busy");
  }

  @Test
  void a_rejected_login_is_not_reported_as_a_lost_site() {
    ClusterReply refuses =
        new ClusterReply(
            PRIMARY,
            Optional.of(new Failure(Failure.Kind.UNAUTHORIZED, "log in again")),
            List.of(),
            List.of(),
            List.of());
    assertThat(
            report(refuses, reachable(DR, web), reachable(QUORUM))
                .path("findings")
                .findValuesAsText("reason"))
        .containsExactly("Unauthorized");
  }

  @Test
  void no_group_is_healthy_while_the_control_plane_is_not_reporting() {
    Zone zone = healthy();
    JsonNode json =
        report(
            reachable(PRIMARY, web),
            reachable(DR),
            quorum(new Zone(zone.object().json(), zone.readAt().plusSeconds(61))));
    assertThat(json.at("/findings/0/reason").asText()).isEqualTo("ControlPlaneDown");
    assertThat(json.at("/groups/0/running").isNull()).isTrue();
    assertThat(json.toString()).doesNotContain("Healthy", "InSync", "\"Ready\"", "\"OK\"", "true");
  }

  @Test
  void commands_keep_the_options_of_the_call() {
    Connection clusters = new Connection();
    clusters.namespace = "staging";
    clusters.options.kubeconfig = Path.of("it's here");
    Overview lost =
        overview(unreachable(PRIMARY), reachable(DR, web), quorum(lost("prod", "cluster1", true)));
    List<StatusAdvice> findings = StatusAdvice.of(lost, "staging");
    JsonNode json = new StatusReport(lost, findings, clusters::scoped).json();
    assertThat(findings.getFirst().next()).map(StatusAdvice.NextStep::command).contains(RECOVER);
    assertThat(json.path("healthy").asBoolean(true)).isFalse();
    assertThat(json.at("/groups/0/running").isNull()).isTrue();
    assertThat(json.at("/findings/0/severity").asText()).isEqualTo("error");
    assertThat(json.at("/findings/0/command").asText())
        .isEqualTo(RECOVER + " --force -n staging --kubeconfig 'it'\\''s here'");
  }

  @Test
  void the_output_leads_with_one_headline_for_the_vms_of_all_deployments() {
    Finding down =
        Finding.of(Finding.CRITICAL, "HostLost", Subject.node("n1"), "n1 is down, with 1 VM")
            .withSubjects(List.of(Subject.vm("staging", "vm")))
            .withAction(new Action(Action.RECOVER_NODE, null, "cluster1", null, true, null));
    Finding replica =
        Finding.of(
                Finding.WARNING, "ReplicaNodeLost", Subject.node("n1"), "n1 is down, with replicas")
            .withAction(new Action(Action.REPLACE_NODE, null, "cluster1", null, true, null));

    assertThat(
            printed(quorum(deployment("a", replica), deployment("b", down), deployment("c", down))))
        .startsWith(
            """
            ✗ n1 is down, with 2 VMs in 2 deployments
              [b] n1 is down, with 1 VM
              [c] n1 is down, with 1 VM
              [a] n1 is down, with replicas
              Make sure that n1 is off, then recover its VMs:  pgctl node recover n1
            """)
        .containsPattern("cluster1 .* NodeDown")
        .doesNotContain("node replace");
  }

  @Test
  void a_warning_that_no_failover_would_work_prints_its_advice_and_is_still_unhealthy() {
    ClusterReply quorum =
        quorum(
            healthy(
                Finding.of(Finding.WARNING, "LinkDown", null, "down")
                    .withAction(Action.of(Action.EXPLAIN))));

    assertThat(printed(quorum))
        .contains("What to do: Repair the network")
        .doesNotContain("✗", "pgctl explain");
    assertThat(report(reachable(PRIMARY, web), quorum).path("healthy").asBoolean(true)).isFalse();
  }

  private String printed(ClusterReply quorum) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    Overview overview = overview(reachable(PRIMARY, web), reachable(DR), quorum);
    new StatusText(new StatusReport(overview, StatusAdvice.of(overview, null), command -> command))
        .print(Terminal.plain(out, out));
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static Zone deployment(String name, Finding finding) {
    return reporting(zone(name, "cluster1", "Healthy", "cluster2", "Healthy"), finding);
  }

  private static Zone healthy(Finding... findings) {
    return reporting(zone("prod", "cluster1", "Healthy", "cluster2", "Healthy"), findings);
  }

  private static Zone lost(String deployment, String site, boolean confirm) {
    return reporting(
        zone(deployment, site, "SiteDown", "west", "Healthy"),
        Finding.of(Finding.CRITICAL, "SiteDown", Subject.site(site), "down")
            .withAction(Action.emergencyTo(Action.RECOVER_SITE, "west", confirm)));
  }

  private static JsonNode report(ClusterReply... replies) {
    return new StatusReport(
            overview(replies), StatusAdvice.of(overview(replies), null), command -> command)
        .json();
  }

  private static List<String> commands(ClusterReply... replies) {
    return StatusAdvice.of(overview(replies), null).stream()
        .flatMap(one -> one.next().stream())
        .map(StatusAdvice.NextStep::forScripts)
        .toList();
  }
}
