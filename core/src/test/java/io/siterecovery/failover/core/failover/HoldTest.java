package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.Observation.Hold;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Layout;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HoldTest extends FailoverScene {

  private static final Map<String, Long> FROM = Map.of("site1", 100L, "site2", 200L, "site", 0L);
  private static final Instant EXPIRY = accepted().startedAt().plus(accepted().limits().operator());
  private static final Proving HELD = new Proving(accepted().held(true), FROM, true, EXPIRY);

  @Test
  void a_verified_failover_waits_until_its_hold_is_cleared() {
    world.hold = Hold.SET;
    assertThat(decide(new Proving(accepted(), FROM, LATER)).next()).isEqualTo(HELD);
    assertThat(decide(HELD)).isEqualTo(Decision.of(HELD));
    world.hold = Hold.NONE;
    assertThat(decide(HELD).next()).isInstanceOf(Granting.class);
  }

  @Test
  void a_held_failover_that_loses_its_proof_is_neither_held_nor_granted() {
    world.source = side(Power.UP);
    for (Hold hold : new Hold[] {Hold.SET, Hold.NONE}) {
      world.hold = hold;
      assertThat(decide(HELD).next())
          .isEqualTo(new Proving(accepted(), FROM, NOW.plus(accepted().limits().data())));
    }
  }

  @Test
  void it_stays_held_while_the_source_is_lost_and_is_granted_without_it() {
    loseSource(new Layout("a1 b1 b2:tb"));
    world.hold = Hold.SET;
    assertThat(decide(HELD)).isEqualTo(Decision.of(HELD));

    world.hold = Hold.NONE;
    Granting granting = (Granting) decide(HELD).next();
    assertThat(granting.by()).isEqualTo(Rule.P);
    assertThat(granting.overridden()).isEmpty();
    assertThat(decide(granting).effects())
        .singleElement()
        .isInstanceOf(Effect.WriteOwnership.class);
  }

  @Test
  void a_target_without_quorum_is_promoted_only_after_the_release() {
    Layout layout = new Layout("a1 a2:tb b1");
    layout.withoutQuorum.add("b1");
    loseSource(layout);
    world.hold = Hold.SET;
    assertThat(decide(HELD)).isEqualTo(Decision.of(HELD));

    world.hold = Hold.NONE;
    assertThat(decide((Proving) decide(HELD).next()).next())
        .isInstanceOf(FailoverState.AwaitingOperator.class);
  }

  @Test
  void a_hold_does_not_expire_while_there_is_no_source_to_return_to() {
    AcceptedFailover accepted = HELD.accepted();
    Proving old =
        new Proving(
            new AcceptedFailover(
                    accepted.uid(),
                    accepted.name(),
                    accepted.origin(),
                    accepted.originName(),
                    accepted.group(),
                    accepted.source(),
                    accepted.target(),
                    accepted.kind(),
                    false,
                    NOW.minusSeconds(7200),
                    accepted.limits())
                .held(true),
            FROM,
            true,
            PAST);
    world.hold = Hold.SET;
    assertThat(decide(old).next()).isInstanceOf(RollingBack.class);

    loseSource(new Layout("a1 b1 b2:tb"));
    assertThat(decide(old).next())
        .isInstanceOfSatisfying(Proving.class, s -> assertThat(s.held()).isTrue());
  }

  @Test
  void a_fence_that_only_the_control_plane_enforces_does_not_outlast_the_source() {
    world.hold = Hold.SET;
    world.fence = Observation.Fence.UNTRIED;
    Proving proving = new Proving(accepted(), FROM, LATER);
    assertThat(decide(proving))
        .isEqualTo(Decision.of(proving, new Effect.TryFence(accepted().source())));

    world.fence = Observation.Fence.NOT_ENFORCED;
    Proving held = (Proving) decide(proving).next();
    assertThat(held.held()).isTrue();

    loseSource(new Layout("a1 b1 b2:tb"));
    assertThat(decide(held).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void a_source_that_was_last_observed_in_use_ends_the_proof() {
    Layout layout = new Layout("a1 b1 b2:tb");
    loseSource(layout);
    layout.primary = "a1";
    world.replication = layout.replication();

    Proving refuted = (Proving) decide(HELD).next();
    assertThat(decide(refuted).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void a_source_with_unreplicated_writes_ends_the_proof() {
    Layout layout = new Layout("a1 b1 b2:tb");
    loseSource(layout);
    layout.outOfSync = 4096L;
    world.replication = layout.cut().replication();

    assertThat(((Proving) decide(HELD).next()).accepted().wasHeld()).isFalse();
  }

  @Test
  void a_failover_stored_as_held_by_an_earlier_release_gains_the_proof() {
    world.hold = Hold.SET;

    assertThat(decide(new Proving(accepted(), FROM, true, EXPIRY)).next()).isEqualTo(HELD);
  }

  private void loseSource(Layout layout) {
    layout.primary = "";
    layout.outOfSync = 0L;
    layout.inFlight = 0L;
    world.replication = layout.powerOff(NOW.minusSeconds(60)).replication();
    world.source = new Observation.Side(false, List.of()).asLost();
    world.inspection = Optional.empty();
  }

  @Test
  void a_failover_that_is_starting_its_vms_gives_way_too() {
    world.ownership = GRANTED;
    world.hold = Hold.PREEMPTED;

    assertThat(decide(started(List.of(), LATER)).next())
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Preempted"));
  }

  @Test
  void it_gives_way_to_an_emergency_without_waiting_for_a_rollback() {
    world.hold = Hold.SET;
    world.cancelled = true;
    RollingBack rollingBack = (RollingBack) decide(HELD).next();
    world.hold = Hold.PREEMPTED;
    for (FailoverState.Active state : new FailoverState.Active[] {HELD, rollingBack}) {
      assertThat(decide(state).next())
          .isInstanceOfSatisfying(
              Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Preempted"));
    }
  }
}
