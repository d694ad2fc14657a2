package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.model.GroupOutcome;
import io.siterecovery.model.GroupOutcomeBuilder;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ReportDocument;
import io.siterecovery.model.ReportDocument.Cell;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.RunReport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the report says about runs that the policy has carried out. */
class RunReportTest extends RunScene {

  private static final String VMS = "Virtual machines";
  private static final String NO_LOSS = ",'dataLoss':{'verdict':'NoLoss'}";
  private static final String UNKNOWN_LOSS = ",'dataLoss':{'verdict':'Unknown'}";

  @Test
  void the_report_leads_with_the_result_and_a_missed_objective_and_names_each_vm() {
    extras = ",'rtoSeconds':60";
    startPlanned();
    hold(WEB);
    hold(DB);
    arrive(DB, NO_LOSS + ",'operation':{'rule':'P'}", "db-1", "Running", "db-2", "Stopped");
    failovers.remove(child(DB));
    pass(99);
    arrive(WEB, NO_LOSS, "web-1", "Running");

    assertThat(findings())
        .containsExactly(
            "warning Recovered 3 of 3 VMs on west.",
            "danger Recovery time objective missed: recovery took 1 min 39 s, and the objective is 1 min.",
            "success No data was lost.");
    assertThat(rows(VMS))
        .containsExactly(
            "db-1|shop/db|Recovered and running|",
            "db-2|shop/db|Recovered, and off as intended|",
            "web-1|shop/web|Recovered and running|");
    assertThat(ReportPage.of(runReport()))
        .contains("The VMs were shut down on east")
        .doesNotContain("P:", "rtoSeconds", "stages:", "status.", "RecoveryRun");
  }

  @Test
  void an_unrecovered_vm_is_named_with_its_reason_and_the_objective_is_missed() {
    extras = ",'rtoSeconds':600";
    start("'type':'emergency'");
    report(
        DB,
        "{'state':'Completed','operation':{'leftBehind':[{'name':'db-2','reason':'x'}]},'virtualMachines':[{'name':'db-1','cluster':'west','state':'Running'},{'name':'db-2','cluster':'west','state':'LeftBehind','reason':'it has no replica'}]}");
    end(WEB, "Failed");

    assertThat(findings())
        .containsExactly(
            "danger The recovery is incomplete. Recovered 1 of 4 VMs on west.",
            "danger Recovery time objective missed: the objective is 10 min, and the run did not restore the service.");
    assertThat(rows(VMS))
        .containsExactly(
            "db-1|shop/db|Recovered and running|",
            "db-2|shop/db|Not recovered|it has no replica",
            "web-1|shop/web|Not recovered|",
            "web-2|shop/web|Not recovered|");
  }

  @Test
  void a_rollback_distinguishes_stopped_vms_from_the_others() {
    startPlanned();
    cancel();
    end(WEB, "Failed");

    assertThat(findings().getFirst()).contains("rolled back to east");
    assertThat(rows(VMS)).contains("db-1|shop/db|Not failed over|", "web-1|shop/web|Rolled back|");
  }

  @Test
  void a_confirmation_by_a_taint_is_not_attributed_to_a_user() {
    start("'type':'emergency'");
    arrive(DB, overridden("OutOfService"), "db-1", "Running");
    arrive(WEB, overridden("Confirmed") + ",'orderedBy':'dba'", "web-1", "Running");

    assertThat(rows("Data protection"))
        .satisfiesExactly(
            db -> assertThat(db).contains("out of service").doesNotContain("requester"),
            web -> assertThat(web).contains("dba confirmed"));
    assertThat(String.join("\n", runReport().notTested()))
        .contains("an operator confirmed for: shop/web.", "out of service for: shop/db.");
  }

  @Test
  void a_retry_keeps_the_vms_and_the_confirmation_of_the_first_attempt() {
    stages = DATA + ",'onFailure':'Pause'}";
    start("'type':'emergency'");
    report(
        DB,
        "{'state':'Failed','virtualMachines':[{'name':'db-1','cluster':'west','state':'Running'},{'name':'db-2','cluster':'west','state':'Starting'}]%s}"
            .formatted(overridden("OutOfService")));
    answer("alice", DB, 1, Action.RETRY);
    arrive(DB, "", "db-2", "Running");

    assertThat(findings().getFirst()).endsWith("Recovered 2 of 2 VMs on west.");
    assertThat(rows("Data protection").getFirst()).contains("out of service");
  }

  @Test
  void a_measured_loss_replaces_the_estimate_and_leaves_the_digest_alone() {
    start("'type':'emergency'");
    arrive(DB, UNKNOWN_LOSS, "db-1", "Running");
    arrive(WEB, NO_LOSS, "web-1", "Running");
    String digest = runReport().digest();
    assertThat(findings()).contains("warning Data may have been lost in 1 of 2 groups.");
    var failover = Objects.requireNonNull(failovers.get(child(DB)));
    assertThat(MeasuredLossPolicy.isMeasured(failover)).isFalse();
    failover
        .status()
        .withObject("/dataLoss")
        .setAll(
            json(
                "{'verdict':'Lossy','bytes':8192,'measurement':'Measured','measuredAt':'2027-01-10T00:00:00Z'}"));
    var measured = Map.of(failover.meta().uid(), failover);

    assertThat(MeasuredLossPolicy.isMeasured(failover)).isTrue();
    run = run.with(MeasuredLossPolicy.next(run.status(), measured).orElseThrow());

    assertThat(findings()).contains("danger Data was lost in 1 of 2 groups.");
    assertThat(rows("Data protection").getFirst())
        .containsSubsequence("8 KiB", "Estimated at the time: unknown");
    assertThat(runReport().digest()).isEqualTo(digest);
    assertThat(MeasuredLossPolicy.next(run.status(), measured)).isEmpty();
  }

  @Test
  void the_report_of_a_test_keeps_the_result_of_each_vm_after_the_copies_are_gone() {
    start("'type':'test'");
    for (String phase :
        List.of(
            "'CreatingVolumes','writePause':{'by':'a','since':'2027-01-09T02:00:00Z','until':'2027-01-09T02:00:00Z'}",
            "'CreatingVMs'")) {
      List.of(WEB, DB).forEach(group -> report(group, "{'phase':%s}".formatted(phase)));
    }
    report(
        DB,
        "{'phase':'Failed','virtualMachines':[{'name':'db-1','state':'Verified'},{'name':'db-2','state':'Failed','message':'started, then stopped'}]}");

    assertThat(failovers).isEmpty();
    assertThat(rows(VMS))
        .containsExactly(
            "db-1|shop/db|Passed|",
            "db-2|shop/db|Failed|started, then stopped",
            "web-1|shop/web|Not checked|",
            "web-2|shop/web|Not checked|");
  }

  @Test
  void a_dry_run_warns_of_the_test_vms_that_the_run_would_remove() {
    keptTests.put(WEB, List.of("namespace lab on west"));
    start("'dryRun':true");
    end(DB, "Completed");
    end(WEB, "Completed");

    assertThat(run.status().warnings())
        .containsExactly("failing over shop/web removes its test VMs in namespace lab on west");
  }

  @Test
  void a_plan_warns_only_of_the_test_vms_of_its_own_groups() {
    List<String> lab = List.of("namespace lab on west");
    assertThat(
            KeptTestWarnings.of(
                ResourceJson.read(
                    "spec", json("{'stages':[" + stages + "]}"), RecoveryPlanSpec.class),
                new Inventory(inventory, true, List.of(EAST, WEST), _ -> Optional.empty()),
                Map.of(WEB, lab, "stranger/web", lab)))
        .containsExactly("failing over shop/web removes its test VMs in namespace lab on west");
  }

  @Test
  void a_run_with_very_many_vms_keeps_their_numbers_and_stays_small() {
    List<GroupOutcome.Vm> vms =
        IntStream.range(0, 256)
            .mapToObj(
                i -> new GroupOutcome.Vm("v".repeat(60) + i, GroupOutcome.VmResult.RUNNING, null))
            .toList();

    List<GroupOutcome> fitted =
        GroupOutcomes.fitted(
            IntStream.range(0, 256)
                .mapToObj(i ->
                    GroupOutcomeBuilder.builder()
                        .group("a/" + i)
                        .total(256)
                        .succeeded(256)
                        .virtualMachines(vms)
                        .build()));

    assertThat(fitted).hasSize(256).allMatch(group -> group.succeeded() == 256);
    assertThat(fitted.getFirst().virtualMachines()).isEqualTo(vms);
    assertThat(ResourceJson.mapper().valueToTree(fitted).toString()).hasSizeLessThan(300_000);
  }

  private static String overridden(String reason) {
    return UNKNOWN_LOSS
        + ",'operation':{'rule':'F'},'conditions':[{'type':'SafetyOverridden','status':'True','reason':'%s','message':'m','lastTransitionTime':'2027-01-09T02:00:00Z'}]"
            .formatted(reason);
  }

  /** Completes a group's Failover. Each VM is a name and a state. */
  private void arrive(String group, String more, String... vms) {
    groups.put(group, new RunObservation.GroupState(Optional.of(WEST), true, false));
    String progress =
        IntStream.range(0, vms.length / 2)
            .mapToObj(i ->
                "{'name':'%s','cluster':'west','state':'%s'}".formatted(vms[2 * i], vms[2 * i + 1]))
            .collect(Collectors.joining(","));
    report(group, "{'state':'Completed','virtualMachines':[%s]%s}".formatted(progress, more));
  }

  private RunReport runReport() {
    return RunReport.of("prod", run.name(), "uid", run.spec(), run.status());
  }

  private ReportDocument document() {
    RecoveryRunStatus status = run.status();
    return ReportDocument.of(runReport(), status.measuredLosses());
  }

  private List<String> findings() {
    return document().findings().stream().map(one -> one.tone() + " " + one.text()).toList();
  }

  private List<String> rows(String section) {
    return document().sections().stream()
        .filter(one -> one.title().equals(section))
        .flatMap(one -> one.rows().stream())
        .map(row -> row.stream().map(Cell::text).collect(Collectors.joining("|")))
        .toList();
  }
}
