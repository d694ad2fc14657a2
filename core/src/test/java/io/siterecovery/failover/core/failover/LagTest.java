package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Hold;
import io.siterecovery.failover.core.refusal.RequestCause;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LagTest extends FailoverScene {
  private static final Lag BEHIND = new Lag(true, Duration.ZERO);

  @Test
  void a_step_times_out_only_after_the_lost_time_has_passed_too() {
    world.inspection = Optional.empty();
    Proving late = new Proving(accepted(), CLOSED_AT, NOW.minusSeconds(20));

    Decision waits = lost(20).decide(late, this::decide);
    assertThat(waits.next()).as("nothing to store").isEqualTo(late);
    assertThat(waits.effects()).isEqualTo(List.of(new Effect.InspectSource(accepted().source())));
    assertThat(lost(19).decide(late, this::decide).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void the_next_step_inherits_the_extended_deadline() {
    Decision next = lost(20).decide(new Proving(accepted(), CLOSED_AT, PAST), this::decide);

    assertThat(next.next())
        .isInstanceOfSatisfying(
            FailoverState.Granting.class,
            granting -> assertThat(granting.deadline()).isEqualTo(PAST.plusSeconds(20)));
  }

  @Test
  void a_planned_failover_does_not_keep_its_vms_down_without_limit() {
    Instant last = NOW.minus(accepted().limits().failover());

    assertThat(lost(86_400).extend(new Proving(accepted(), CLOSED_AT, last)).deadline())
        .isEqualTo(NOW);
    assertThat(holds(new Proving(accepted(), CLOSED_AT, last))).isTrue();
    assertThat(holds(new Proving(accepted(), CLOSED_AT, last.minusMillis(1)))).isFalse();
  }

  @Test
  void a_hold_expires_at_its_fixed_time() {
    Proving held = new Proving(accepted(), CLOSED_AT, true, LATER);

    assertThat(lost(20).extend(held)).isEqualTo(held);
  }

  @Test
  void only_verification_waits_for_the_view_and_a_user_can_still_end_it() {
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    assertThat(holds(proving)).isTrue();
    assertThat(lost(20).holds(proving, world.observe())).isFalse();
    assertThat(holds(new StartingVms(accepted(), Optional.empty(), LATER))).isFalse();

    world.hold = Hold.PREEMPTED;
    assertThat(holds(proving)).isFalse();
    world.hold = Hold.NONE;
    world.cancelled = true;
    assertThat(holds(proving)).isFalse();
  }

  @Test
  void preflight_gets_the_lost_time_back() {
    Pending stored = new Pending(PAST);
    Failed failed = new Failed(new RequestCause.CancelledBeforeStart());

    assertThat(lost(1).evaluate(stored, p -> NOW.isAfter(p.deadline()) ? failed : p))
        .isEqualTo(stored);
    assertThat(lost(0).evaluate(stored, p -> NOW.isAfter(p.deadline()) ? failed : p))
        .isEqualTo(failed);
  }

  private boolean holds(Active state) {
    return BEHIND.holds(state, world.observe());
  }

  private static Lag lost(int seconds) {
    return new Lag(false, Duration.ofSeconds(seconds));
  }
}
