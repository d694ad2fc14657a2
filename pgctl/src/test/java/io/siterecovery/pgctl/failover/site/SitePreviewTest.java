package io.siterecovery.pgctl.failover.site;

import static io.siterecovery.model.FailoverStatus.Forecast.AT_TARGET;
import static io.siterecovery.model.FailoverStatus.Forecast.BLOCKED;
import static io.siterecovery.model.FailoverStatus.Forecast.NEEDS_CONFIRMATION;
import static io.siterecovery.model.FailoverStatus.Forecast.READY;
import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.failover;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.overview;
import static io.siterecovery.pgctl.ClusterReplies.quorum;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static io.siterecovery.pgctl.ClusterReplies.unreachable;
import static io.siterecovery.pgctl.ClusterReplies.zone;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.ClusterReplies.Draft;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.failover.site.SitePreview.Consent;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The group selection, preview, prompt and summary of {@code failover --all} and {@code failback
 * --all}.
 */
class SitePreviewTest {

  private static final SiteRoute RECOVERY = new SiteRoute.From("cluster1", null, true);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final Terminal terminal =
      Terminal.plain(new PrintStream(bytes, true, UTF_8), new PrintStream(bytes, true, UTF_8));
  private final FailoverOptions options = new FailoverOptions();
  private final Map<String, Status> dryRuns = new HashMap<>();
  private final List<JsonNode> recoveryPlans = new ArrayList<>();
  private final List<StoredRun> runs = new ArrayList<>();
  private final List<Question> questions = new ArrayList<>();

  /** The status of a Failover from cluster1 to cluster2. */
  private record Status(ObjectNode json) {

    static Status ended(String state, String reason) {
      ObjectNode json =
          ResourceJson.mapper()
              .createObjectNode()
              .put("state", state)
              .put("message", reason + "\nNext: fix it\nSeen: disk is Inconsistent");
      json.putArray("conditions")
          .addObject()
          .put("type", "Succeeded")
          .put("status", "False")
          .put("reason", reason)
          .put("message", "");
      return new Status(json);
    }

    static Status passed() {
      Status status = ended("Completed", "DryRun").loss("NoLoss");
      status.json.put("targetCluster", "cluster2");
      return status;
    }

    Status loss(String verdict) {
      json.putObject("dataLoss").put("verdict", verdict);
      return this;
    }

    Status is(String vm, String state) {
      json.withArray("virtualMachines")
          .addObject()
          .put("name", vm)
          .put("cluster", "cluster2")
          .put("state", state);
      return this;
    }

    Status vm(String vm, String outcome) {
      is(vm, "Stopped")
          .last()
          .putObject("forecast")
          .put("outcome", outcome)
          .put("from", "cluster1");
      return this;
    }

    ObjectNode last() {
      return (ObjectNode) json.path("virtualMachines").get(json.path("virtualMachines").size() - 1);
    }

    FailoverStatus read() {
      return ResourceJson.read("status", json, FailoverStatus.class);
    }
  }

  @Test
  void shows_in_vms_what_is_recovered_what_needs_confirmation_and_what_is_blocked() {
    print(mixed());
    assertThat(printed().replaceAll(" +", " "))
        .contains("EMERGENCY FAILOVER from cluster1 to cluster2")
        .contains("staging/shop prod 1 ready, 1 awaiting confirmation unknown")
        .contains("✓ 2 VMs will be recovered (1 will stay powered off)")
        .contains("1 VM can be recovered only after you confirm that cluster1 is off: staging/db")
        .contains("✗ 1 VM cannot be recovered:\n - staging/torn (old): NeverSafe")
        .contains("disk is Inconsistent")
        .contains("staging/app was deleted");
  }

  @Test
  void the_one_question_includes_the_confirmation() {
    assertThat(mixed().consent(options, terminal, questions::add))
        .contains(new Consent(true, false));
    assertThat(questions)
        .containsExactly(
            new Question(
                "Recover 3 VMs on cluster2? Enter cluster1 to confirm that it is off", "cluster1"));
  }

  @Test
  void a_confirmation_covers_only_what_the_prompt_asked() {
    dryRuns.put("web", Status.passed().vm("vm", READY));
    SitePreview preview = preview(RECOVERY, lost(group("web", "cluster1").vm("Stopped")));
    assertThat(preview.consent(options, terminal, questions::add))
        .contains(new Consent(false, false));
    assertThat(questions).containsExactly(Question.yesOrNo("Recover 1 VM on cluster2?"));
  }

  @Test
  void only_force_confirms_in_a_script_and_only_accept_loss_accepts_a_loss() {
    options.yes = true;
    assertThat(mixed().consent(options, terminal, _ -> false)).isEmpty();
    assertThat(printed())
        .contains("Add --accept-loss, and --force to confirm that cluster1 is off");
    options.acceptLoss = true;
    assertThat(mixed().consent(options, terminal, _ -> false)).contains(new Consent(false, true));
    options.force = true;
    assertThat(mixed().consent(options, terminal, _ -> false)).contains(new Consent(true, true));
  }

  @Test
  void only_groups_that_need_it_are_requested_with_force() {
    options.force = true;
    List<GroupPreview> groups = mixed().groups();
    assertThat(groups.stream().map(preview -> preview.request(true).map(FailoverRequest::force)))
        .containsExactly(Optional.of(true), Optional.empty(), Optional.of(false));
    assertThat(groups.getFirst().request(false).map(FailoverRequest::force)).contains(false);
  }

  @Test
  void a_repeat_takes_partly_recovered_groups_and_follows_running_failovers() {
    dryRuns.put(
        "part",
        Status.ended("Failed", "ConfirmationNeeded")
            .vm("vm", AT_TARGET)
            .vm("db", NEEDS_CONFIRMATION));
    Overview overview =
        overview(
            unreachable(PRIMARY),
            reachable(
                DR,
                List.of(failover("busy", "verifying")),
                group("busy", "").vm("Stopped").with(Group.OWNED, "False", "Moving"),
                group("done", "cluster2").vm("Running").vm("off", "Stopped", "UpToDate"),
                group("part", "cluster2").vm("Running").vm("db", "LeftBehind", "UpToDate")),
            quorum("SiteDown", "Healthy"));
    List<GroupPreview> groups = preview(RECOVERY, overview).groups();
    assertThat(groups)
        .extracting(preview -> preview.group().name())
        .containsExactly("busy", "part");
    assertThat(groups.getFirst().request(true)).isEmpty();
    assertThat(groups.getLast().request(true).map(FailoverRequest::target)).contains("cluster2");
  }

  @Test
  void never_confirms_for_vms_that_come_from_another_site() {
    Status elsewhere = Status.passed().vm("db", NEEDS_CONFIRMATION);
    elsewhere.last().withObject("/forecast").put("from", "east");
    dryRuns.put("part", elsewhere);
    assertThat(
            preview(RECOVERY, lost(group("part", "cluster2").vm("db", "LeftBehind", "UpToDate")))
                .groups())
        .isEmpty();
  }

  @Test
  void the_target_is_the_other_site_of_each_deployment() {
    Overview reversed =
        overview(
            unreachable(PRIMARY),
            reachable(DR, group("web", "cluster1").vm("Stopped")),
            quorum(zone("back", "cluster2", "Healthy", "cluster1", "SiteDown")));
    assertThat(RECOVERY.target(reversed, reversed.groups().getFirst())).isEqualTo("primary");
  }

  @Test
  void a_mistyped_cluster_or_deployment_is_an_error_and_not_nothing_to_do() {
    Overview overview = lost(group("web", "cluster1").vm("Stopped"));
    assertThatThrownBy(() -> new SiteRoute.From("clustr1", null, true).resolved(overview))
        .hasMessageContaining("Known clusters: cluster1, cluster2");
    options.clusters.deployment = "prd";
    assertThatThrownBy(() -> preview(RECOVERY, overview))
        .hasMessageContaining("deployment \"prd\" not found");
  }

  @Test
  void a_failback_waits_for_a_resync_and_names_what_blocks_the_others() {
    dryRuns.put("resync", Status.ended("Failed", "Reprotecting").vm("vm", BLOCKED));
    dryRuns.put("split", Status.ended("Failed", "ReplicationNotHealthy").vm("vm", BLOCKED));
    Overview overview =
        overview(
            reachable(PRIMARY, group("home", "cluster1").vm("Running")),
            reachable(
                DR,
                group("resync", "cluster2").vm("Running"),
                group("split", "cluster2")
                    .vm("Running")
                    .with(Group.SPLIT_BRAIN, "True", "Diverged")),
            quorum("Healthy", "Healthy"));
    assertThat(preview(new SiteRoute.Failback(), overview).groups())
        .extracting(preview -> preview.vms().getFirst().kind())
        .containsExactly(Kind.WAITING, Kind.BLOCKED);
  }

  @Test
  void the_summary_counts_vms_and_prints_the_command_for_the_rest() {
    SitePreview preview = mixed();
    List<GroupPreview> groups = preview.groups();
    SiteSummary summary =
        new SiteSummary(
            preview,
            List.of(
                GroupResult.ended(
                    groups.get(0),
                    Status.passed().is("app", "Running").is("db", "LeftBehind").read()),
                GroupResult.untouched(groups.get(1)),
                GroupResult.ended(groups.get(2), Status.passed().is("vm", "Stopped").read())),
            List.of());
    summary.print(terminal, command -> command);
    assertThat(printed())
        .isEqualTo(
            """
            ✗ 2 of 4 VMs recovered on cluster2 (1 running, 1 still powered off)
              Groups: 1 recovered, 1 partially recovered, 1 not recovered
              Waiting for your confirmation: 1 VM: staging/db
              Blocked: 1 VM: staging/old
              Make sure that cluster1 is off, then run:  pgctl failover --all --from cluster1 --emergency --force
            """);
    assertThat(summary.exitCode()).isEqualTo(4);
  }

  @Test
  void exit_code_1_still_means_that_nothing_was_changed() {
    SitePreview preview = mixed();
    GroupResult refused = GroupResult.untouched(preview.groups().get(1));
    GroupPreview web = preview.groups().get(2);
    GroupResult moved = GroupResult.ended(web, Status.passed().is("vm", "Running").read());
    assertThat(summary(preview, List.of(refused)).exitCode()).isEqualTo(1);
    assertThat(summary(preview, List.of(moved)).exitCode()).isZero();
    assertThat(summary(preview, List.of(refused, moved)).exitCode()).isEqualTo(4);
    assertThat(
            summary(preview, List.of(moved, GroupResult.unfinished(web, Outcome.TIMED_OUT)))
                .exitCode())
        .isEqualTo(5);
  }

  @Test
  void the_preview_groups_vms_by_plan_and_names_the_approvals_of_this_recovery() {
    print(withPlan());
    assertThat(printed().replaceAll(" +", " "))
        .contains(
            "store data, front 2 ready, 1 awaiting confirmation unknown 2 min, and 1 approval")
        .contains("- 1 other group 1 blocked")
        .contains("Plan store starts staging/shop, then staging/web")
        .contains(
            "Plan store will wait for the approval dba by ann or bo. You are cy, and cannot give it")
        .doesNotContain("cto", "against");
  }

  @Test
  void an_unattended_run_reports_which_approvals_and_which_start_order_it_skips() {
    options.yes = true;
    print(withPlan());
    assertThat(printed())
        .contains("Plan store skips the approval dba by ann or bo, because of --yes")
        .contains(
            "Without your confirmation, staging/shop starts app without db, against its boot order")
        .contains(
            "Without your confirmation, staging/web starts without staging/shop, against the order of plan store");
  }

  @Test
  void without_the_quorum_cluster_the_preview_warns_that_plans_are_not_followed() {
    dryRuns.put("web", Status.passed().vm("vm", READY));
    print(
        preview(
            RECOVERY,
            overview(unreachable(PRIMARY), reachable(DR, group("web", "cluster1").vm("Stopped")))));
    assertThat(printed()).contains("1 VM will be recovered", "Recovery plans are not followed");
  }

  @Test
  void a_repeat_continues_an_open_run_unless_it_needs_the_lost_site() {
    openRun("emergency", "\"committedAt\":\"2027-01-09T02:00:00Z\",");
    assertThat(mixed().groups().getLast().basis()).isInstanceOf(GroupPreview.Basis.InRun.class);
    openRun("planned", "");
    assertThat(mixed().groups().getLast().vms().getFirst().kind()).isEqualTo(Kind.READY);
  }

  @Test
  void a_failback_names_a_run_that_is_still_open() {
    openRun("emergency", "\"committedAt\":\"2027-01-09T02:00:00Z\",");
    dryRuns.put("web", Status.passed().vm("vm", READY));
    print(
        preview(
            new SiteRoute.Failback(),
            overview(
                reachable(PRIMARY),
                reachable(DR, group("web", "cluster2").vm("Running")),
                quorum("Healthy", "Healthy"))));
    assertThat(printed())
        .contains(
            "Run store-1 to cluster2 is still open: dba is waiting", "pgctl plan cancel store-1");
  }

  @Test
  void a_waiting_run_exits_with_6_and_prints_the_command_that_continues_it() {
    SitePreview preview = mixed();
    SiteSummary summary =
        new SiteSummary(
            preview,
            List.of(GroupResult.unfinished(preview.groups().getLast(), Outcome.WAITING)),
            List.of("pgctl plan approve store-1"));
    summary.print(terminal, command -> command);
    assertThat(printed())
        .endsWith(
            "Waiting for a decision: 1 VM: staging/vm\n  To continue, an approver runs:  pgctl plan approve store-1\n");
    assertThat(summary.exitCode()).isEqualTo(6);
  }

  private SitePreview withPlan() {
    recoveryPlans.add(
        json(
            """
            {"metadata":{"namespace":"dr-prod","name":"store"},"status":{"estimateSeconds":120,"siteRecovery":{
             "stages":[{"name":"data","groups":["staging/shop"]},{"name":"front","groups":["staging/web"]}],
             "approvals":[{"step":"dba","type":"emergency","targetCluster":"cluster2","users":["ann","bo"]},
                          {"step":"cto","type":"planned","targetCluster":"cluster2","users":["cy"]}]}}}
            """));
    mixed();
    dryRuns.put("web", Status.passed().vm("vm", READY));
    Draft shop = group("shop", "cluster1");
    shop.json()
        .set(
            "spec",
            json(
                """
                {"virtualMachines":[{"name":"db"},{"name":"app","dependsOn":["db"]}]}
                """));
    return preview(RECOVERY, lost(shop, group("torn", "cluster1"), group("web", "cluster1")));
  }

  private void openRun(String type, String commit) {
    runs.clear();
    Config neverCalled = Config.empty();
    neverCalled.setMasterUrl("http://127.0.0.1");
    runs.add(
        new StoredRun(
            new ApiServer("cluster3", neverCalled, Duration.ZERO),
            json(
                """
                {"metadata":{"namespace":"dr-prod","name":"store-1"},
                 "spec":{"plan":"store","type":"%s","targetCluster":"dr"},
                 "status":{%s"sourceCluster":"cluster1","targetCluster":"cluster2","message":"dba is waiting",
                           "steps":[{"name":"staging/web","state":"Pending","attempt":0}]}}
                """
                    .formatted(type, commit))));
  }

  private static JsonNode json(String text) {
    try {
      return ResourceJson.mapper().readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private SiteCatalog catalog(Overview overview) {
    SiteCatalog catalog = new SiteCatalog(overview);
    recoveryPlans.forEach(catalog::add);
    runs.forEach(catalog::add);
    return catalog;
  }

  private void print(SitePreview preview) {
    preview.print(
        terminal,
        new PlanPreview(preview, catalog(preview.overview()), options, () -> Optional.of("cy")));
  }

  private static SiteSummary summary(SitePreview preview, List<GroupResult> results) {
    return new SiteSummary(preview, results, List.of());
  }

  private SitePreview mixed() {
    Status shop = Status.passed().loss("Unknown").vm("app", READY);
    shop.last().withObject("/forecast").put("warning", "was deleted");
    dryRuns.put("shop", shop.vm("db", NEEDS_CONFIRMATION));
    dryRuns.put("torn", Status.ended("Failed", "NeverSafe").vm("old", BLOCKED));
    Status web = Status.passed().vm("vm", READY);
    web.last().withObject("/forecast").put("staysOff", true);
    dryRuns.put("web", web);
    return preview(
        RECOVERY,
        lost(group("shop", "cluster1"), group("torn", "cluster1"), group("web", "cluster1")));
  }

  private static Overview lost(Draft... groups) {
    return overview(unreachable(PRIMARY), reachable(DR, groups), quorum("SiteDown", "Healthy"));
  }

  private SitePreview preview(SiteRoute route, Overview overview) {
    GroupPreviewer previewer =
        new GroupPreviewer(
            overview,
            route,
            options,
            catalog(overview),
            (group, _) -> Objects.requireNonNull(dryRuns.get(group.name())).read());
    return new SitePreview(
        overview,
        route,
        previewer.groups().stream().flatMap(group -> previewer.preview(group).stream()).toList());
  }

  private String printed() {
    return bytes.toString(UTF_8);
  }
}
