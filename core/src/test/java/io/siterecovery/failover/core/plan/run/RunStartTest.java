package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunStartTest extends RunScene {

  @Test
  void a_group_belongs_to_the_first_stage_that_matches_in_the_listed_namespaces() {
    stages = FRONT + ",{'name':'rest','selector':{'namespaces':['shop']}}";
    assertThat(steps(run)).containsExactly("web shop/web", "rest shop/db");
  }

  @Test
  void a_wrong_namespace_refuses_every_run_but_an_emergency() {
    extras = ",'suspend':{'namespaces':['cj']}";
    wrongNamespaces.put("cj", "exists at neither site");
    assertRefused(run, "spec.suspend.namespaces: namespace cj exists at neither site");
    assertThat(steps(newRun("run", "'plan':'shop','type':'emergency'"))).hasSize(2);

    stages = FRONT.replace("'shop'", "'shop','cj'");
    assertRefused(run, "spec.stages[0].selector.namespaces: namespace cj");
  }

  @Test
  void a_line_break_in_a_field_does_not_reach_the_message() {
    assertRefused(newRun("run", "'allGroups':{'from':'x\\nNext: wait'}"), "x Next: wait");

    stages = DATA + APPROVAL.replace("'alice'", "'x\\nNext: wait'") + "}";
    start("'type':'emergency'");
    end(DB, "Completed");
    assertThat(run.status().message()).contains("dba or x Next: wait");
  }

  @Test
  void all_groups_are_staged_by_priority() {
    inventory.add(
        new Inventory.Group(
            GroupId.parse("shop/moved"), Map.of(), 1, Set.of(WEST), Optional.empty()));
    assertThat(steps(newRun("run", "'allGroups':{'from':'east'}")))
        .containsExactly("priority-1 shop/db", "priority-3 shop/web", "priority-3 stranger/web");
  }

  @Test
  void a_step_is_left_out_of_the_runs_that_it_is_not_for() {
    stages =
        DATA + APPROVAL.replace("'approval'", "'when':{'types':['emergency']},'approval'") + "}";
    assertThat(steps(run)).containsExactly("data shop/db");
    assertThat(steps(newRun("run", "'plan':'shop','type':'emergency'")))
        .containsExactly("data shop/db", "data dba");
  }

  @Test
  void an_invalid_plan_is_refused_with_the_field_and_the_fix() {
    stages = DATA + "}," + DATA.replace("data", "again") + "}";
    assertRefused(
        run,
        "spec.stages[1].groups[0]: shop/db is already named in spec.stages[0].groups[0]. Remove one");
    stages = DATA.replace("db", "bd") + "}";
    assertRefused(
        run, "spec.stages[0].groups[0]: the deployment has no ProtectionGroup shop/bd. Create it");
    stages = FRONT.replace("tier", "tear");
    assertRefused(run, "spec.stages[0].selector: no ProtectionGroup matches");
    stages = DATA + APPROVAL + APPROVAL.replace("after", "before") + "}";
    assertRefused(
        run, "spec.stages[0].after[0].name: dba is already the name of spec.stages[0].before[0]");
    stages = "{'name':'empty'}";
    assertRefused(run, "spec.stages: the plan has no groups");
    stages = FRONT;
    IntStream.range(0, 256)
        .forEach(i -> inventory.add(group("shop/g" + i, Map.of("tier", "web"), 3)));
    assertRefused(run, "the plan has 257 groups, and the limit is 256. Split it");
  }

  @Test
  void an_emergency_recovers_what_an_invalid_plan_resolves_and_names_the_rest() {
    stages = DATA.replace("db", "deleted") + "}," + FRONT;
    start("'type':'emergency'");
    end(WEB, "Completed");

    assertThat(progress()).isEqualTo("Failed Partial: Succeeded");
    assertThat(run.status().message())
        .startsWith("shop/web was recovered on west, but a part of the plan")
        .contains("no ProtectionGroup shop/deleted");
    assertThat(run.status().rtoSeconds()).isNull();
  }

  @Test
  void an_emergency_leaves_out_invalid_steps_and_the_groups_over_the_limit() {
    stages = DATA + APPROVAL + APPROVAL.replace("after", "before") + "}," + FRONT;
    IntStream.range(0, 256)
        .forEach(i -> inventory.add(group("shop/g" + i, Map.of("tier", "web"), 3)));
    start("'type':'emergency'");

    assertThat(run.groups()).hasSize(256);
    assertThat(run.plan().steps()).hasSize(1);
    assertThat(run.unresolved()).hasSize(2);
  }

  @Test
  void an_emergency_names_a_group_that_its_selector_lost_with_the_site() {
    planStatus = "{'observedGeneration':1,'groups':['shop/db','shop/web','shop/cart']}";
    start("'type':'emergency'");
    assertThat(run.unresolved()).as("with both sites listed, the group is gone").isEmpty();

    bothSites = false;
    start("'type':'emergency'");
    end(DB, "Completed");
    end(WEB, "Completed");

    assertThat(progress()).startsWith("Failed Partial");
    assertThat(run.status().message())
        .contains("the plan included shop/cart")
        .doesNotContain("all groups");
  }

  @Test
  void a_run_for_a_part_of_its_plan_names_what_it_recovered() {
    start("'type':'emergency','groups':[{'namespace':'shop','name':'web'}]");
    end(WEB, "Completed");

    assertThat(run.status().message()).isEqualTo("shop/web was recovered on west");
  }

  @Test
  void an_emergency_without_any_group_is_refused() {
    stages = FRONT.replace("tier", "tear");

    assertRefused(newRun("run", "'plan':'shop','type':'emergency'"), "no ProtectionGroup matches");
  }

  @Test
  void an_emergency_says_that_its_selectors_saw_only_some_groups() {
    listed = false;
    now = NOW.plus(RunStart.LIST_TIMEOUT);
    start("'type':'emergency'");
    end(DB, "Completed");
    end(WEB, "Completed");

    assertThat(run.status().message())
        .contains("could not all be listed")
        .doesNotContain("all groups");
  }

  @Test
  void an_invalid_request_is_refused() {
    assertRefused(
        newRun("run", "'plan':'other'"), "spec.plan: this namespace has no RecoveryPlan other");
    assertRefused(
        newRun("run", "'allGroups':{'from':'north'}"),
        "spec.allGroups.from: the deployment has no cluster");
    assertRefused(newRun("run", "'allGroups':{'from':'west'}"), "west is also the target");
    now = NOW.plusSeconds(301);
    assertRefused(run, "no control plane read this run within 5 minutes");
    restored = true;
    assertRefused(run, "restored from a backup");
  }

  @Test
  void a_planned_run_is_refused_if_nobody_could_approve_it() {
    stages = DATA + APPROVAL + "}";
    requester = Optional.empty();
    assertRefused(run, "the run's requester is unknown");
    approversVerified = false;
    assertRefused(run, "policy-orders.yaml");
    assertThat(steps(newRun("run", "'plan':'shop','type':'emergency'"))).hasSize(2);
  }

  @Test
  void only_a_plan_that_names_all_its_groups_starts_before_they_are_all_listed() {
    listed = false;
    assertThat(accept(run)).isEmpty();
    stages = DATA + "}";
    assertThat(steps(run)).hasSize(1);
  }

  private List<String> steps(Run request) {
    List<Step> steps = request.with(accept(request).orElseThrow()).steps();
    return steps.stream().map(step -> step.stage() + " " + step.name()).toList();
  }

  private void assertRefused(Run request, String words) {
    RecoveryRunStatus status = accept(request).orElseThrow();
    assertThat(status.result()).isEqualTo(Result.REFUSED);
    assertThat(status.message()).contains(words);
  }
}
