package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Failovers that do not reach their target: they are undone, cancelled or ended by another
 * operation.
 */
class UnfinishedFailoverTest extends FailoverScene {

  private static final RollingBack UNDO = new RollingBack(accepted(), new Refusal("X", "x"), LATER);

  private static final List<Active> BEFORE_GRANT =
      List.of(
          new Closing(accepted(), LATER),
          new StoppingVms(accepted(), LATER),
          new Proving(accepted(), CLOSED_AT, LATER),
          new Granting(accepted(), CLOSED_AT, Rule.P, LATER));

  /** Decides to give the group back, for this reason, and has no effects. */
  private Decision rollsBack(Active state, String reason) {
    Decision decision = decide(state);
    assertThat(decision.next())
        .as("%s", state)
        .isInstanceOfSatisfying(
            RollingBack.class, r -> assertThat(r.why().reason()).isEqualTo(reason));
    assertThat(decision.effects()).isEmpty();
    return decision;
  }

  @Test
  void a_rollback_returns_ownership_and_waits_until_the_vms_are_observed_running() {
    Decision back = decide(UNDO);
    assertThat(((WriteOwnership) back.effects().getFirst()).next().owner())
        .isEqualTo(new Owner.At(SOURCE));
    world.ownership = CLOSED.grant(SOURCE);
    world.source = side(Power.DOWN);
    assertThat(decide(UNDO).effects()).containsExactly(new SetDesiredState(SOURCE, true));
    world.source = side(Power.UP);
    assertThat(decide(UNDO)).as("a delayed stop would still succeed").isEqualTo(Decision.of(UNDO));
    assertThat(decide(new RollingBack(accepted(), UNDO.why(), PAST)).next())
        .isInstanceOf(Failed.class);

    world.source = new Side(true, List.of(runningWithNewToken()));
    assertRolledBack(decide(UNDO), "x; rolled back to cluster1, where all VMs are running");
  }

  private static Observation.Vm runningWithNewToken() {
    var token = CLOSED.grant(SOURCE).fencingToken("prod", accepted().group());
    return new Observation.Vm("vm", true, Power.UP, Optional.of(token), Optional.empty());
  }

  private static void assertRolledBack(Decision decision, String message) {
    assertThat(decision.next())
        .isInstanceOfSatisfying(
            Failed.class,
            failed -> {
              assertThat(failed.rolledBack()).isTrue();
              assertThat(failed.why().reason()).isEqualTo("X");
              assertThat(failed.why().message()).isEqualTo(message);
            });
  }

  @Test
  void a_rollback_extends_its_deadline_when_a_vm_has_started() {
    world.ownership = CLOSED.grant(SOURCE);
    Refusal why = new Refusal("X", "x");
    world.source = waiting("web");
    assertThat(decide(new RollingBack(accepted(), why, Optional.of(List.of("app", "web")), PAST)))
        .isEqualTo(
            Decision.of(
                new RollingBack(
                    accepted(), why, Optional.of(List.of("web")), NOW.plusSeconds(120))));
    assertThat(decide(new RollingBack(accepted(), why, Optional.of(List.of("web")), PAST)).next())
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.why().message()).contains("db, web (waiting for db)"));
  }

  @Test
  void an_undo_does_not_wait_for_a_vm_that_does_not_exist() {
    world.ownership = CLOSED.grant(SOURCE);
    world.source = new Side(true, List.of(runningWithNewToken(), nowhere("typo")));
    assertThat(decide(UNDO).next()).isInstanceOf(Failed.class);
  }

  @Test
  void a_rollback_does_not_say_that_vms_are_running_if_they_were_deleted() {
    world.ownership = CLOSED.grant(SOURCE);
    world.source = new Side(true, List.of());
    assertRolledBack(
        decide(UNDO),
        """
        x; rolled back to cluster1, but the group has no VMs there
        Next: check whether they were deleted or have left the group: pgctl status\
        """);
  }

  @Test
  void a_group_stopped_on_purpose_stays_stopped_after_a_rollback() {
    world.ownership = AT_SOURCE;
    world.source = new Side(true, side(Power.DOWN).vms(), DesiredPower.STOPPED, false, Set.of());
    Decision close = decide(new Closing(accepted(), LATER));
    Ownership closed = ((WriteOwnership) close.effects().getFirst()).next();
    world.ownership = closed;
    world.source = side(Power.BETWEEN);
    assertThat(decide(new StoppingVms(accepted(), LATER)).effects())
        .as("a user has set the group to running")
        .noneMatch(SetDesiredState.class::isInstance);

    world.source = side(Power.DOWN);
    world.ownership = closed.grant(SOURCE);
    Decision undone = decide(UNDO);
    assertThat(undone.effects()).isEmpty();
    assertRolledBack(undone, "x; rolled back to cluster1, where the group stays stopped as before");
    assertThat(closed.grant(TARGET).hasPendingState(DesiredPower.RUNNING)).isTrue();
  }

  @Test
  void a_rollback_to_an_unreachable_source_transfers_nothing() {
    world.source = new Side(false, List.of());
    assertThat(decide(UNDO).effects()).isEmpty();
    assertThat(decide(new RollingBack(accepted(), new Refusal("X", "x"), PAST)).next())
        .isInstanceOf(Failed.class);
  }

  @Test
  void cancelled_before_the_grant_it_is_undone_and_after_it_goes_on() {
    world.cancelled = true;
    for (Active state : BEFORE_GRANT) {
      rollsBack(state, "Cancelled");
    }
    world.ownership = GRANTED;
    world.target = side(Power.BETWEEN);
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)).next())
        .isInstanceOf(StartingVms.class);
    StartingVms starting = new StartingVms(accepted(), LATER);
    assertThat(decide(starting).next()).isEqualTo(starting);
  }

  @Test
  void cancelled_before_close_it_ends_and_nothing_was_changed() {
    world.cancelled = true;
    world.ownership = AT_SOURCE;
    Decision decision = decide(new Closing(accepted(), LATER));
    assertThat(decision.next()).isInstanceOf(Failed.class);
    assertThat(decision.effects()).isEmpty();
  }

  @Test
  void a_planned_move_ends_within_seconds_when_its_source_is_lost() {
    world.source = SILENT.asLost();
    for (Active state : BEFORE_GRANT) {
      Decision undone = rollsBack(state, "SourceLost");
      assertThat(decide((Active) undone.next()).next())
          .isInstanceOfSatisfying(
              Failed.class,
              f ->
                  assertThat(f.why().message())
                      .contains(
                          "has no active site", "--to cluster2 --emergency --deployment prod"));
    }
    world.source = SILENT;
    StoppingVms silent = new StoppingVms(accepted(), LATER);
    assertThat(decide(silent).next()).as("it may answer in a moment").isEqualTo(silent);
  }

  @Test
  void a_frozen_group_is_not_touched_and_its_operation_ends_in_time() {
    world.frozen = Optional.of("vm carries prod/web/99/1");
    for (Active state :
        List.of(
            new Closing(accepted(), LATER),
            new StoppingVms(accepted(), LATER),
            new Granting(accepted(), CLOSED_AT, Rule.P, LATER))) {
      assertThat(decide(state)).isEqualTo(Decision.of(state));
    }
    Decision over = decide(new StoppingVms(accepted(), PAST));
    assertThat(over.effects()).isEmpty();
    assertThat(over.next())
        .isInstanceOfSatisfying(
            Failed.class,
            f -> {
              assertThat(f.why().reason()).isEqualTo("Frozen");
              assertThat(f.why().message())
                  .contains("vm carries prod/web/99/1", "kubectl describe pg web-tier");
            });
  }

  @Test
  void stops_for_good_when_the_lock_is_lost() {
    world.ownership = CLOSED.release();
    for (Active state :
        List.of(
            new StoppingVms(accepted(), LATER),
            new Proving(accepted(), CLOSED_AT, LATER),
            new Granting(accepted(), CLOSED_AT, Rule.P, LATER),
            new StartingVms(accepted(), LATER))) {
      Decision decision = decide(state);
      assertThat(decision.next()).isInstanceOf(Failed.class);
      assertThat(decision.effects()).isEmpty();
    }
  }
}
