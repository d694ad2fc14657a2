package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReachableStepTest extends RunScene {

  @Test
  void the_recovery_time_includes_the_wait_for_dns() {
    recover(Reason.DNS_PENDING);
    assertThat(progress()).isEqualTo("Verifying: Succeeded Succeeded Running");

    pass(40);
    reach(Reason.REACHABLE);

    assertThat(run.status().state()).isEqualTo("Completed");
    assertThat(run.status().rtoSeconds()).isEqualTo(40);
  }

  @Test
  void a_service_that_stays_unreachable_fails_the_run() {
    recover(Reason.NO_ENDPOINTS);

    pass(301);

    assertThat(run.status().state()).isEqualTo("Failed");
    assertThat(run.steps().getLast().message()).contains("not reachable after 5 minutes", WEB);
  }

  @Test
  void a_new_instance_gives_the_step_all_its_time() {
    recover(Reason.NO_ENDPOINTS);
    pass(240);
    now = now.plusSeconds(120);
    watchedSince = now;

    pass(299);
    assertThat(run.status().state()).isNull();
    pass(2);
    assertThat(run.status().state()).isEqualTo("Failed");
  }

  @Test
  void a_step_that_cannot_be_checked_is_skipped_at_once() {
    recover(Reason.NOT_CHECKED);

    assertThat(progress()).endsWith("Unverified: Succeeded Succeeded Skipped");
  }

  @Test
  void a_name_that_was_switched_by_hand_does_not_fail_the_run() {
    recover(Reason.DNS_NOT_SWITCHABLE);
    assertThat(run.status().state()).isEqualTo("Completed");
  }

  private void recover(Reason reason) {
    startPlanned();
    hold(WEB);
    hold(DB);
    end(DB, "Completed");
    reach(reason);
    report(WEB, "{'state':'Completed','message':'it has ended'}");
  }

  private void reach(Reason reason) {
    groups.put(
        WEB,
        new GroupState(
            Optional.of(WEST),
            true,
            false,
            Optional.of(new Reachability(reason, "why")),
            Optional.empty()));
    reconcile();
  }
}
