package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunPolicyTest extends RunScene {

  @Test
  void a_planned_run_stops_the_last_stage_first_and_starts_it_last() {
    startPlanned();
    assertThat(progress()).isEqualTo("Stopping: Pending Running");
    hold(WEB);
    assertThat(progress()).isEqualTo("Stopping: Running Held");
    hold(DB);
    assertThat(progress()).isEqualTo("Recovering: Running Held");
    assertThat(spec(WEB).path("hold").asBoolean()).isTrue();
    end(DB, "Completed");
    assertThat(spec(WEB).path("hold").asBoolean()).isFalse();
    now = NOW.plusSeconds(42);
    end(WEB, "Completed");
    assertThat(progress()).isEqualTo("Completed Unverified: Succeeded Succeeded");
    assertThat(run.status().rtoSeconds()).isEqualTo(42);
  }

  @Test
  void one_failed_dry_run_refuses_the_run_before_anything_stops() {
    start("'type':'planned'");
    end(WEB, "Completed");
    end(DB, "Failed");
    assertThat(progress()).startsWith("Failed Refused");
    assertThat(failovers.values()).allMatch(failover -> failover.spec().path("dryRun").asBoolean());
  }

  @Test
  void a_planned_run_from_a_lost_site_advises_an_emergency_run() {
    source = new Source.Unreachable(NOW.minusSeconds(60));
    start("'type':'planned'");
    assertThat(progress()).startsWith("Failed Refused");
    assertThat(run.status().message()).endsWith("start an emergency run");
    assertThat(failovers).isEmpty();
  }

  @Test
  void a_failure_before_the_commit_rolls_back_in_start_order() {
    startPlanned();
    hold(WEB);
    report(DB, "{'step':'RollingBack'}");
    assertThat(progress()).isEqualTo("RollingBack: RollingBack Held");
    end(DB, "Failed");
    assertThat(spec(WEB).path("cancel").asBoolean()).isTrue();
    end(WEB, "Failed");
    assertThat(progress()).isEqualTo("Failed RolledBack: RolledBack RolledBack");
  }

  @Test
  void a_failover_that_lost_its_hold_or_cannot_be_created_rolls_the_run_back() {
    startPlanned();
    spec(WEB).remove("hold");
    reconcile();
    assertThat(run.status().message()).contains("rolling back", "upgrade the CRDs");

    failovers.clear();
    startPlanned();
    rejected.put(run.childName(GroupId.parse(DB), 1), "exceeded quota");
    ((ObjectNode) Objects.requireNonNull(failovers.get(child(WEB))).status())
        .putArray("conditions")
        .addObject()
        .put("type", "Held")
        .put("status", "True");
    decide();
    decide();
    assertThat(progress()).isEqualTo("RollingBack: Failed RollingBack");
  }

  @Test
  void a_deleted_failover_is_not_created_again() {
    start("'type':'emergency'");
    String name = child(DB);
    failovers.remove(name);
    reconcile();
    assertThat(failovers).doesNotContainKey(name);
    assertThat(progress()).isEqualTo("Recovering: Failed Running");
    end(WEB, "Completed");
    assertThat(progress()).isEqualTo("Failed Partial: Failed Succeeded");
  }

  @Test
  void a_group_that_runs_at_the_target_counts_as_recovered_and_a_busy_one_is_awaited() {
    groups.put(DB, new GroupState(Optional.empty(), false, true));
    start("'type':'emergency'");
    assertThat(progress()).isEqualTo("Recovering: Pending Pending");
    groups.put(DB, new GroupState(Optional.of(WEST), true, false));
    reconcile();
    assertThat(progress()).isEqualTo("Recovering: Succeeded Running");
    assertThat(failovers).hasSize(1);
  }

  @Test
  void only_a_listed_and_verified_user_other_than_the_requester_approves() {
    stages = DATA + APPROVAL + "}," + FRONT;
    startPlanned();
    hold(WEB);
    hold(DB);
    assertThat(answer("dba", "dba", 1, Action.APPROVE)).startsWith("Ignored spec.step");
    end(DB, "Completed");
    assertThat(answer(null, "dba", 1, Action.APPROVE)).contains("Ignored", "has not verified");
    assertThat(answer("alice", "dba", 1, Action.APPROVE)).startsWith("Ignored alice may not");
    assertThat(answer("dba", "dba", 2, Action.APPROVE)).startsWith("Ignored spec.attempt");
    assertThat(answer("dba", "dba", 1, Action.SKIP)).startsWith("Ignored Skip does not apply");
    assertThat(progress()).isEqualTo("Waiting: Succeeded Waiting Held");
    assertThat(answer("dba", "dba", 1, Action.APPROVE)).startsWith("Accepted");
    assertThat(progress()).isEqualTo("Recovering: Succeeded Succeeded Running");
  }

  @Test
  void force_lapses_when_the_lost_site_returns_until_a_user_confirms_it() {
    source = new Source.Unreachable(NOW.minusSeconds(60));
    start("'type':'emergency','force':true");
    assertThat(spec(DB).path("force").asBoolean()).isTrue();
    assertThat(run.status().outageSince()).isEqualTo(NOW.minusSeconds(60));
    source = new Source.Reachable(NOW.plusSeconds(1));
    end(DB, "Completed");
    assertThat(spec(WEB).path("force").asBoolean()).isFalse();
    end(WEB, "Failed");
    assertThat(progress()).isEqualTo("Waiting: Succeeded Failed");
    answer("alice", WEB, 1, Action.CONFIRM);
    assertThat(Objects.requireNonNull(failovers.get(child(WEB))).meta().annotations())
        .containsEntry(ApiGroups.CONFIRMATION_UID, run.decisions().getLast().uid());
    assertThat(child(WEB)).endsWith("-2");
    assertThat(spec(WEB).path("force").asBoolean()).isTrue();
  }

  @Test
  void a_second_run_is_refused_unless_it_is_an_emergency() {
    startPlanned();
    Run planned = run;
    others.add(planned);
    start("'type':'planned'");
    assertThat(run.status().message()).contains("is in progress and also includes shop/db");

    start("'type':'emergency'");
    assertThat(progress()).startsWith("Recovering");
    others.set(0, run);
    run = planned;
    reconcile();
    assertThat(run.status().message()).contains("rolling back", "took over");
  }

  @Test
  void an_unattended_run_skips_approvals_and_pauses_and_records_both() {
    stages = DATA + APPROVAL + ",'onFailure':'Pause'}," + FRONT;
    start("'type':'emergency','unattended':true");
    end(DB, "Failed");
    assertThat(progress()).isEqualTo("Recovering: Failed Skipped Running");
    assertThat(run.status().warnings())
        .containsExactly(
            "the run did not pause after shop/db failed, because it is unattended",
            "the approval dba was skipped, because the run is unattended");
  }

  @Test
  void a_waiting_run_goes_on_once_it_is_unattended() {
    stages = DATA + APPROVAL + "}," + FRONT;
    start("'type':'emergency'");
    end(DB, "Completed");
    assertThat(progress()).isEqualTo("Waiting: Succeeded Waiting Pending");
    run = newRun("run", "'plan':'shop','type':'emergency','unattended':true").with(run.status());
    reconcile();
    assertThat(progress()).isEqualTo("Recovering: Succeeded Skipped Running");
  }

  @Test
  void listed_groups_restrict_a_plan_and_its_probes_but_not_its_approvals() {
    stages = DATA + APPROVAL + "}," + FRONT;
    extras = ",'verify':[{'name':'sql','probe':{'vm':'shop/db-1','tcp':{'port':5432}}}]";
    start(
        "'type':'emergency','groups':[{'namespace':'shop','name':'web'},{'namespace':'stranger','name':'web'}]");
    assertThat(run.steps()).extracting(step -> step.name()).containsExactly("dba", WEB);
    assertThat(run.status().warnings()).singleElement().asString().endsWith(DB);

    start("'type':'emergency','groups':[{'namespace':'stranger','name':'web'}]");
    assertThat(run.status().message()).contains("includes none of these groups");
  }
}
