package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockReleaseTest extends FailoverScene {

  @Test
  void a_released_group_between_the_sites_returns_unless_a_vm_is_at_the_target() {
    Ownership left = CLOSED.release();
    ObservedOwnership observed = new ObservedOwnership("o", "1", left);
    Side down = side(Power.DOWN);
    Side unreachable = new Side(false, List.of());
    WriteOwnership back = new WriteOwnership(observed, left.grant(SOURCE));
    assertThat(LockRelease.rollBack(observed, down, down)).containsExactly(back);
    assertThat(LockRelease.rollBack(observed, down, unreachable)).containsExactly(back);
    assertThat(LockRelease.rollBack(observed, unreachable, down)).isEmpty();
    assertThat(LockRelease.rollBack(observed, down, side(Power.UP))).isEmpty();
    assertThat(LockRelease.rollBack(observed, down, side(Power.BETWEEN))).isEmpty();
    ObservedOwnership locked = new ObservedOwnership("o", "1", CLOSED);
    assertThat(LockRelease.rollBack(locked, down, down)).isEmpty();
  }

  @Test
  void without_a_grant_the_source_gets_the_group_back_before_the_lock_is_released() {
    ObservedOwnership closed = new ObservedOwnership("o", "1", CLOSED);
    assertThat(LockRelease.releaseLock(CLOSED, closed, "uid-1", false, false))
        .containsExactly(new WriteOwnership(closed, CLOSED.release()));
    assertThat(LockRelease.releaseLock(CLOSED, closed, "uid-1", true, false))
        .containsExactly(new WriteOwnership(closed, CLOSED.grant(SOURCE)));
    assertThat(LockRelease.releaseLock(GRANTED, closed, "uid-1", true, true))
        .containsExactly(new WriteOwnership(closed, GRANTED.release().settled()));
    assertThat(LockRelease.releaseLock(GRANTED.release(), closed, "uid-1", true, true)).isEmpty();
    assertThat(LockRelease.releaseLock(GRANTED, closed, "another-failover", true, true)).isEmpty();
  }

  @Test
  void an_unreachable_site_does_not_hold_the_lock_and_is_updated_later() {
    ObservedOwnership granted = new ObservedOwnership("o", "1", GRANTED);
    assertThat(LockRelease.releaseLock(GRANTED, granted, "uid-1", false, false))
        .containsExactly(new WriteOwnership(granted, GRANTED.release()));
    assertThat(GRANTED.release().hasPendingState(DesiredPower.RUNNING)).isTrue();
    assertThat(LockRelease.releaseLock(GRANTED, granted, "uid-1", true, false))
        .containsExactly(
            new SetDesiredState(TARGET, true),
            new WriteOwnership(granted, GRANTED.release().settled()));
  }
}
