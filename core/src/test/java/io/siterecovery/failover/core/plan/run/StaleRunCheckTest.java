package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StaleRunCheckTest extends RunScene {

  @Test
  void a_run_from_an_old_backup_starts_nothing_until_it_is_confirmed() {
    start("'type':'emergency'");
    now = now.plusSeconds(300);

    end(DB, "Completed");
    pass(600);
    assertThat(progress()).isEqualTo("Waiting: Running Pending");
    assertThat(answer("alice", DB, 1, Action.SKIP)).endsWith("Use Confirm");
    assertThat(answer("alice", DB, 1, Action.CONFIRM)).startsWith("Accepted");

    assertThat(progress()).isEqualTo("Recovering: Succeeded Running");
    assertThat(spec(WEB).path("force").asBoolean()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Stale", "TimedOut"})
  void a_confirmation_repeats_a_failover_that_expired_in_the_outage_once(String reason) {
    String expired = "{'state':'Failed','operation':{'refusalReason':'%s'}}".formatted(reason);
    start("'type':'emergency'");
    now = now.plusSeconds(310);
    report(DB, expired);

    answer("alice", DB, 1, Action.CONFIRM);

    assertThat(progress()).isEqualTo("Recovering: Running Pending");
    assertThat(child(DB)).endsWith("-2");

    pass(1);
    report(DB, expired);
    assertThat(progress()).isEqualTo("Recovering: Failed Running");
  }

  @Test
  void a_run_that_waits_for_a_user_needs_no_confirmation() {
    stages = DATA + APPROVAL + "}," + FRONT;
    start("'type':'emergency'");
    end(DB, "Completed");

    pass(3600);

    assertThat(answer("dba", "dba", 1, Action.APPROVE)).startsWith("Accepted");
  }

  @Test
  void an_unconfirmed_run_can_be_cancelled() {
    startPlanned();
    hold(WEB);
    now = now.plusSeconds(300);
    reconcile();

    cancel();

    assertThat(progress()).isEqualTo("RollingBack: RollingBack Held");
    assertThat(run.status().needsConfirmation()).isNull();
  }

  @Test
  void force_does_not_lapse_on_a_report_from_before_the_run() {
    Source before = source;
    source = new Source.Unreachable(NOW);
    start("'type':'emergency','force':true");

    source = before;
    end(DB, "Completed");

    assertThat(spec(WEB).path("force").asBoolean()).isTrue();
  }
}
