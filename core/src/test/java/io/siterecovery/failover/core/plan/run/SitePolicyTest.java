package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.RunReport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A site recovery of the two groups of plan shop and of one other, with the plan's real run. */
class SitePolicyTest extends RunScene {

  private static final String OTHER = "stranger/web";
  private static final String GROUPS =
      "'groups':[{'namespace':'shop','name':'db','plan':'shop','force':true},"
          + "{'namespace':'shop','name':'web','plan':'shop'},"
          + "{'namespace':'stranger','name':'web'}]";

  private @Nullable Run ofPlan;

  @Test
  void a_plan_orders_its_groups_while_the_others_start_alongside() {
    recover("'type':'emergency'," + GROUPS);
    assertThat(progress()).isEqualTo("Recovering: Running Pending Running Running");
    assertThat(spec(DB).path("force").asBoolean()).isTrue();
    assertThat(spec(OTHER).path("force").asBoolean()).isFalse();

    end(DB, "Completed");
    assertThat(spec(WEB).path("force").asBoolean()).isFalse();
    end(WEB, "Completed");
    now = NOW.plusSeconds(42);
    end(OTHER, "Completed");

    assertThat(progress())
        .isEqualTo("Completed Unverified: Succeeded Succeeded Succeeded Succeeded");
    assertThat(run.status().rtoSeconds()).isEqualTo(42);
    assertThat(failovers).hasSize(3);
  }

  @Test
  void a_run_that_chooses_its_groups_follows_their_plan_and_keeps_its_choice() {
    stages = DATA + APPROVAL + "}," + FRONT;
    recover(
        "'type':'emergency','force':true,'unattended':true,'allGroups':{'from':'east','followPlans':true}");
    assertThat(progress()).isEqualTo("Recovering: Running Pending Running Running");
    assertThat(spec(DB).path("force").asBoolean()).isTrue();

    inventory.add(group("shop/late", Map.of("tier", "web"), 1));
    List.of(DB, WEB, OTHER).forEach(group -> end(group, "Completed"));

    assertThat(progress())
        .isEqualTo("Completed Unverified: Succeeded Succeeded Succeeded Succeeded");
    assertThat(run.status().message()).startsWith("shop/db, shop/web, stranger/web were recovered");
    assertThat(run.status().warnings()).singleElement().asString().contains("dba was skipped");
    assertThat(failovers).hasSize(3);
  }

  @Test
  void a_site_with_an_unprotected_group_is_not_reported_as_recovered() {
    inventory.add(
        new Inventory.Group(GroupId.parse("shop/new"), Map.of(), 3, Set.of(), Optional.empty()));
    recover("'type':'emergency','allGroups':{'from':'east','followPlans':true}");
    List.of(DB, WEB, OTHER).forEach(group -> end(group, "Completed"));
    assertThat(progress()).startsWith("Failed Partial");
    assertThat(run.status().message()).contains("no active site, and cannot fail over: shop/new");
  }

  @Test
  void it_waits_only_when_nothing_but_an_approval_is_left() {
    stages = DATA + APPROVAL + "}," + FRONT;
    recover("'type':'emergency'," + GROUPS);
    end(DB, "Completed");
    assertThat(progress()).startsWith("Recovering");
    end(OTHER, "Completed");
    assertThat(progress()).isEqualTo("Waiting: Succeeded Pending Succeeded Running");
    assertThat(run.status().message()).endsWith("a decision in RecoveryRun shop-site");
  }

  @Test
  void an_unattended_recovery_records_the_approval_that_it_skipped() {
    stages = DATA + APPROVAL + "}," + FRONT;
    recover("'type':'emergency','unattended':true," + GROUPS);
    List.of(DB, WEB, OTHER).forEach(group -> end(group, "Completed"));
    assertThat(progress()).startsWith("Completed");
    assertThat(run.status().warnings())
        .containsExactly("plan shop: the approval dba was skipped, because the run is unattended");
  }

  @Test
  void its_report_has_the_vms_the_objective_and_the_skipped_approvals_of_its_plans() {
    stages = DATA + APPROVAL + "}," + FRONT;
    extras = ",'rtoSeconds':30";
    keptTests.put(OTHER, List.of("namespace lab on west"));
    recover("'type':'emergency','unattended':true," + GROUPS);
    now = NOW.plusSeconds(42);
    for (String group : List.of(DB, WEB, OTHER)) {
      report(group, "{'virtualMachines':[{'name':'vm','cluster':'west','state':'Running'}]}");
      end(group, "Completed");
    }

    RunReport report = RunReport.of("prod", run.name(), "uid", run.spec(), run.status());

    assertThat(ReportPage.of(report))
        .containsSubsequence(
            "Recovered 3 of 3 VMs on west.",
            "objective missed by plan shop",
            "recovery took 42 s, and the objective is 30 s",
            "These approvals were not given: dba in plan shop.",
            "unattended",
            "shop-site",
            "failing over stranger/web removes its test VMs");
  }

  @Test
  void groups_start_without_a_plan_that_is_missing_or_cannot_be_run() {
    recover("'type':'emergency'," + GROUPS.replace("'plan':'shop'", "'plan':'gone'"));
    assertThat(progress()).isEqualTo("Recovering: Running Running Running Skipped");
    assertThat(spec(DB).path("force").asBoolean()).isTrue();
    assertThat(run.status().warnings())
        .singleElement()
        .asString()
        .contains("plan gone was not followed", "has no RecoveryPlan gone");

    rejected.put("shop-site", "exceeded quota");
    recover("'type':'emergency'," + GROUPS);
    assertThat(progress()).isEqualTo("Recovering: Running Running Running Skipped");
  }

  @Test
  void a_group_that_has_left_its_plan_starts_at_once() {
    stages = DATA + "}";
    recover("'type':'emergency'," + GROUPS);
    assertThat(progress()).isEqualTo("Recovering: Running Running Running Running");
    List.of(DB, OTHER, WEB).forEach(group -> end(group, "Completed"));
    assertThat(progress()).startsWith("Completed");
    assertThat(failovers).hasSize(3);
  }

  @Test
  void a_planned_run_that_is_refused_leaves_its_groups_to_fail_over_separately() {
    recover("'type':'planned'," + GROUPS);
    endCheck(DB, "Failed");
    endCheck(WEB, "Completed");
    assertThat(progress()).isEqualTo("Recovering: Running Running Running Skipped");
    assertThat(spec(WEB).path("dryRun").asBoolean()).isFalse();
  }

  @Test
  void cancelling_reaches_the_plan_and_starts_nothing_in_its_place() {
    recover("'type':'planned'," + GROUPS);
    run = newRun("site", "'cancel':true," + GROUPS).with(run.status());
    reconcile();
    end(OTHER, "Completed");
    assertThat(progress()).isEqualTo("Failed Partial: Skipped Skipped Succeeded Failed");
    assertThat(failovers.values())
        .filteredOn(failover -> !failover.spec().path("dryRun").asBoolean())
        .hasSize(1);
  }

  @Test
  void after_a_gap_in_attendance_it_takes_over_from_no_plan_until_confirmed() {
    recover("'type':'planned'," + GROUPS);
    now = NOW.plusSeconds(3600);
    reconcile();
    assertThat(Objects.requireNonNull(ofPlan).hasEnded()).isTrue();
    assertThat(progress()).isEqualTo("Waiting: Pending Pending Running Running");
  }

  @Test
  void force_is_not_passed_on_once_the_lost_site_has_returned() {
    source = new Source.Unreachable(NOW.minusSeconds(60));
    run = newRun("site", "'type':'emergency'," + GROUPS);
    run = run.with(accept(run).orElseThrow());
    ofPlan = null;
    decide();
    source = new Source.Reachable(NOW.plusSeconds(1));
    reconcile();
    assertThat(spec(DB).path("force").asBoolean()).isFalse();
  }

  @Test
  void groups_without_plans_start_at_once_and_fail_alone() {
    listed = false;
    recover(
        "'groups':[{'namespace':'shop','name':'db','force':true},{'namespace':'shop','name':'web'}],'partial':true");
    assertThat(spec(DB).toString())
        .contains("\"force\":true", "\"partial\":\"Allow\"")
        .doesNotContain("hold");
    end(DB, "Failed");
    end(WEB, "Completed");
    assertThat(progress()).isEqualTo("Failed Partial: Failed Succeeded");
  }

  @Test
  void a_dry_run_only_checks() {
    recover("'dryRun':true," + GROUPS);
    endCheck(DB, "Completed");
    endCheck(WEB, "Completed");
    end(OTHER, "Completed");
    assertThat(progress()).startsWith("DryRunCompleted Ready");
    assertThat(failovers.values()).allMatch(one -> one.spec().path("dryRun").asBoolean());
  }

  @Test
  void a_run_that_the_previous_release_stored_goes_on() {
    String stored =
        """
        {'phase':'Recovering','sourceCluster':'east','targetCluster':'west',
         'startedAt':'%1$s','outageSince':'%1$s','committedAt':'%1$s','heartbeatAt':'%1$s',
         'plan':{'digest':'sha256:0','resolved':{'stages':[{'name':'all','groups':[{'namespace':'shop','name':'db'}]}]}},
         'steps':[{'name':'shop/db','stage':'all','state':'Running','attempt':1,
                   'child':'run-site-shop.db-1','startedAt':'%1$s'}]}
        """
            .formatted(NOW);
    run =
        newRun("site", "'groups':[{'namespace':'shop','name':'db'}]")
            .with(ResourceJson.read("status", json(stored), RecoveryRunStatus.class));
    reconcile();
    end(DB, "Completed");
    assertThat(progress()).isEqualTo("Completed Unverified: Succeeded");
    assertThat(failovers).containsOnlyKeys("run-site-shop.db-1");
  }

  private void recover(String spec) {
    ofPlan = null;
    failovers.clear();
    run = newRun("site", spec);
    run = run.with(accept(run).orElseThrow());
    reconcile();
  }

  private void endCheck(String group, String state) {
    String name = Objects.requireNonNull(ofPlan).childName(GroupId.parse(group), 0);
    ((ObjectNode) Objects.requireNonNull(failovers.get(name)).status()).put("state", state);
    reconcile();
  }

  @Override
  RunDecision policy(RunObservation observed) {
    return run.isSiteRecovery()
        ? SitePolicy.decide(run, observed, _ -> Optional.ofNullable(ofPlan))
        : super.policy(observed);
  }

  /** Reconciles the site recovery and the plan's run in turn. */
  @Override
  void reconcile() {
    for (int round = 0; round < 3; round++) {
      super.reconcile();
      if (ofPlan != null && !ofPlan.hasEnded()) {
        Run site = run;
        run = ofPlan;
        others.add(site);
        super.reconcile();
        others.clear();
        ofPlan = run;
        run = site;
      }
    }
  }

  @Override
  void execute(RunEffect effect) {
    if (effect instanceof RunEffect.CreateRun(var name, var spec, var annotations)) {
      Run created =
          new Run(
              name,
              new ObjectMeta("child", "1", 1, now, null, annotations),
              spec,
              newRun(name, "'plan':'shop'").status());
      ofPlan = created.with(accept(created).orElseThrow());
    } else if (effect instanceof RunEffect.CancelRun) {
      Run open = Objects.requireNonNull(ofPlan);
      var spec = ResourceJson.write(open.spec()).put("cancel", true);
      ofPlan =
          new Run(
              open.name(),
              open.meta(),
              ResourceJson.read("spec", spec, RecoveryRunSpec.class),
              open.status());
    } else {
      super.execute(effect);
    }
  }
}
