package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests for a group whose lock a held Failover has. */
class PreflightHoldTest extends PreflightScene {

  @BeforeEach
  void the_group_is_held() {
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST);
    lockYields = true;
    source = DOWN;
    type = "emergency";
  }

  @Test
  void an_emergency_queues_for_the_lock_and_its_dry_run_passes() {
    assertThat(evaluate())
        .isInstanceOfSatisfying(Pending.class, p -> assertThat(p.queued()).isTrue());
    dryRun = true;
    assertThat(evaluate()).isInstanceOf(DryRunPassed.class);
  }

  @Test
  void an_emergency_that_cannot_run_does_not_queue() {
    target = SILENT;
    lost = Set.of(TARGET);
    assertRefused("NotAnswering", TARGET.name());
  }

  @Test
  void a_planned_failover_is_refused() {
    type = "planned";
    assertRefused("LockHeld", "other");
  }
}
