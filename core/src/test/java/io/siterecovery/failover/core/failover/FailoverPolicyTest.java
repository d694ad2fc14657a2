package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.Effect.InspectSource;
import io.siterecovery.failover.core.failover.Effect.ReadTopicEnds;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.TryFence;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverPolicyTest extends FailoverScene {

  @Test
  void an_obstacle_that_appears_after_preflight_is_found_before_anything_is_stopped() {
    world.source = side(Power.UP);
    assertThat(decide(new Closing(accepted(), LATER)).next()).isInstanceOf(StoppingVms.class);

    world.obstacles =
        List.of(new Obstacle("shop", "vm", Obstacle.Cause.CORDONED, "n2 is cordoned"));
    assertThat(decide(new Closing(accepted(), LATER)).next())
        .isInstanceOfSatisfying(
            FailoverState.RollingBack.class,
            back -> assertThat(back.why().message()).contains("vm: n2 is cordoned"));
  }

  @Test
  void closes_before_anything_is_stopped() {
    world.ownership = AT_SOURCE;
    Decision decision = decide(new Closing(accepted(), LATER));
    assertThat(decision.effects()).singleElement().isInstanceOf(WriteOwnership.class);
    Ownership next = ((WriteOwnership) decision.effects().getFirst()).next();
    assertThat(next.owner()).isEqualTo(new Owner.Moving(SOURCE, TARGET));
    assertThat(next.epoch()).isEqualTo(AT_SOURCE.epoch() + 1);
    assertThat(next.isLockedBy("uid-1")).isTrue();
    assertThat(next.history()).contains(accepted().historyEntry());
  }

  @Test
  void takes_the_group_for_its_own_instance_before_its_first_effect() {
    world.ownership = AT_SOURCE;
    world.instance = "them";
    Decision decision = decide(new Closing(accepted(), LATER));
    Ownership next = ((WriteOwnership) decision.effects().getFirst()).next();
    assertThat(next.owner()).isEqualTo(new Owner.At(SOURCE));
    assertThat(next.actsFor("them")).isTrue();
    assertThat(next.term()).isEqualTo(AT_SOURCE.term() + 1);
  }

  @Test
  void refuses_while_another_operation_holds_the_lock() {
    world.ownership =
        AT_SOURCE.close(
            SOURCE,
            TARGET,
            new Lock("other", "cluster1.production.fo-2"),
            new Ownership.HistoryEntry("cluster1/production", "fo-2", "other"));
    assertThat(decide(new Closing(accepted(), LATER)).next())
        .isInstanceOfSatisfying(
            Failed.class,
            f ->
                assertThat(f.why().message())
                    .startsWith(
                        "Failed to acquire failover lock for web-tier:"
                            + " Failover lock is held by:"
                            + " failover-controller-other (Failover"
                            + " production/fo-2)\n"));
  }

  @Test
  void waits_until_the_token_and_the_fence_are_observed_on_every_source_vm() {
    world.source =
        new Side(true, List.of(new Vm("vm", true, Power.UP, Optional.empty(), Optional.of(CLAIM))));
    assertThat(decide(new Closing(accepted(), LATER)))
        .isEqualTo(Decision.of(new Closing(accepted(), LATER)));
    FencingToken older = AT_SOURCE.fencingToken("prod", GROUP);
    world.source =
        new Side(
            true, List.of(new Vm("vm", true, Power.UP, Optional.of(CLAIM), Optional.of(older))));
    assertThat(decide(new Closing(accepted(), LATER)))
        .isEqualTo(Decision.of(new Closing(accepted(), LATER)));
  }

  @Test
  void proves_from_the_new_ends_after_kafka_has_lost_its_topics() {
    Map<String, Long> current = world.ends.orElseThrow();
    Map<String, Long> lost = new HashMap<>(current);
    lost.replaceAll((_, end) -> end + 1_000_000);
    Proving stale = new Proving(accepted(), lost, LATER);

    world.ends = Optional.empty();
    assertThat(decide(stale)).isEqualTo(Decision.of(stale, new ReadTopicEnds()));

    world.ends = Optional.of(current);
    assertThat(decide(stale).next())
        .isInstanceOfSatisfying(
            Proving.class, next -> assertThat(next.proofFrom()).isEqualTo(current));
  }

  @Test
  void tries_the_fence_then_stops() {
    Closing closing = new Closing(accepted(), LATER);
    world.fence = Fence.UNTRIED;
    assertThat(decide(closing).effects()).containsExactly(new TryFence(SOURCE));
    world.fence = Fence.HOLDS;
    Decision moved = decide(closing);
    assertThat(moved.next()).isEqualTo(new StoppingVms(accepted(), LATER));
    assertThat(moved.effects()).isEmpty();
  }

  @Test
  void records_the_end_offsets_while_vms_stop_and_proves_nothing_without_them() {
    StoppingVms stopping = new StoppingVms(accepted(), LATER);
    world.ends = Optional.empty();
    world.source = side(Power.UP);
    assertThat(decide(stopping)).isEqualTo(Decision.of(stopping, new ReadTopicEnds()));
    world.source = side(Power.DOWN);
    assertThat(decide(stopping)).isEqualTo(Decision.of(stopping, new ReadTopicEnds()));
    assertThat(decide(new StoppingVms(accepted(), PAST)).next())
        .isInstanceOfSatisfying(
            RollingBack.class, r -> assertThat(r.why().reason()).isEqualTo("DataNotProven"));
    world.ends = Optional.of(CLOSED_AT);
    assertThat(decide(stopping).next())
        .isInstanceOfSatisfying(Proving.class, p -> assertThat(p.proofFrom()).isEqualTo(CLOSED_AT));
  }

  @Test
  void writes_the_desired_state_once_after_the_vms_and_never_depends_on_it() {
    StoppingVms stopping = new StoppingVms(accepted(), LATER);
    world.source = side(Power.UP);
    assertThat(decide(stopping).effects()).isEmpty();
    world.source = side(Power.BETWEEN);
    assertThat(decide(stopping).effects()).containsExactly(new SetDesiredState(SOURCE, false));
    world.shown = true;
    assertThat(decide(stopping)).isEqualTo(Decision.of(stopping));
    world.source = side(Power.DOWN);
    assertThat(decide(stopping).next()).isInstanceOf(Proving.class);
  }

  @Test
  void finishes_a_grant_that_an_earlier_release_wrote_before_its_step_even_after_a_cancel() {
    world.ownership = GRANTED;
    world.cancelled = true;
    Granting granting = new Granting(accepted(), CLOSED_AT, Rule.P, LATER);
    assertThat(decide(new Proving(accepted(), CLOSED_AT, LATER))).isEqualTo(Decision.of(granting));
    assertThat(decide(granting).next()).isInstanceOf(FailoverState.StartingVms.class);
  }

  @Test
  void goes_on_if_an_earlier_release_stopped_the_vms_before_it_stored_that_step() {
    world.source = side(Power.DOWN);
    Decision stopping = decide(new Closing(accepted(), LATER));
    assertThat(stopping).isEqualTo(Decision.of(new StoppingVms(accepted(), LATER)));
    assertThat(decide(new StoppingVms(accepted(), LATER)).next()).isInstanceOf(Proving.class);
  }

  @Test
  void vms_that_stop_at_the_deadline_of_the_failover_are_still_inspected() {
    Duration timeout = accepted().limits().failover();
    AcceptedFailover p = accepted();
    AcceptedFailover late =
        new AcceptedFailover(
            p.uid(),
            p.name(),
            p.origin(),
            p.originName(),
            p.group(),
            p.source(),
            p.target(),
            p.kind(),
            p.forced(),
            PAST.minus(timeout),
            p.limits());
    world.inspection = Optional.empty();
    Proving proving = (Proving) decide(new StoppingVms(late, PAST)).next();
    assertThat(decide(proving)).isEqualTo(Decision.of(proving, new InspectSource(SOURCE)));
  }

  @Test
  void the_source_is_inspected_before_a_gap_that_cannot_close_ends_the_proof() {
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    world.replication =
        new Replication(
            List.of(new GroupVolume("vm", "vm-disk", Optional.empty(), 0, "is not on DRBD")),
            List.of());
    assertThat(decide(proving).next()).isInstanceOf(RollingBack.class);
    world.inspection = Optional.empty();
    assertThat(decide(proving)).isEqualTo(Decision.of(proving, new InspectSource(SOURCE)));
  }

  @Test
  void an_unreachable_source_does_not_count_as_stopped() {
    world.source = new Side(false, List.of());
    StoppingVms stopping = new StoppingVms(accepted(), LATER);
    assertThat(decide(stopping).next()).isEqualTo(stopping);
    assertThat(decide(new StoppingVms(accepted(), PAST)).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void asks_the_source_itself_before_it_believes() {
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    world.inspection = Optional.empty();
    assertThat(decide(proving).effects()).containsExactly(new InspectSource(SOURCE));
    world.inspection = Optional.of(nothingLeft());
    assertThat(decide(proving).next()).isInstanceOf(Granting.class);
  }

  @Test
  void does_not_transfer_ownership_on_reports_from_before_the_fencing() {
    world.ends = Optional.of(Map.of("site1", 101L, "site2", 200L));
    Proving proving = new Proving(accepted(), world.ends.get(), LATER);
    assertThat(decide(proving).next()).isEqualTo(proving);
  }

  @Test
  void gives_the_group_back_when_the_data_is_not_proven_in_time() {
    world.replication =
        replication(with(sourceReport(), s -> role(s, Role.PRIMARY)), targetReport());
    assertThat(decide(new Proving(accepted(), CLOSED_AT, PAST)).next())
        .isInstanceOfSatisfying(
            RollingBack.class, r -> assertThat(r.why().message()).contains("n1 is Primary"));
  }

  @Test
  void a_proof_for_another_volume_than_the_vms_grants_nothing() {
    world.replication = otherDisk();
    assertThat(decide(new Proving(accepted(), CLOSED_AT, LATER)).next())
        .as("to wait for that is of no use")
        .isInstanceOfSatisfying(
            RollingBack.class,
            r -> assertThat(r.why().message()).contains("PVC vm-disk of VM vm is bound to"));
  }

  @Test
  void a_stored_grant_is_proven_again_before_it_is_carried_out() {
    Granting granting = new Granting(accepted(), CLOSED_AT, Rule.P, LATER);
    world.inspection = Optional.empty();
    assertThat(decide(granting).effects()).containsExactly(new InspectSource(SOURCE));
    world.inspection = Optional.of(nothingLeft());
    Decision decision = decide(granting);
    Ownership next = ((WriteOwnership) decision.effects().getFirst()).next();
    assertThat(next.owner()).isEqualTo(new Owner.At(TARGET));
    assertThat(next.epoch()).isEqualTo(CLOSED.epoch() + 1);
    assertThat(next.isLockedBy("uid-1")).isTrue();
  }

  @Test
  void does_not_grant_when_a_vm_came_up_at_the_source_again() {
    world.source = side(Power.BETWEEN);
    world.inspection = Optional.empty();
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)).effects())
        .containsExactly(new InspectSource(SOURCE));
  }

  @Test
  void a_source_that_is_known_to_be_empty_is_not_queried_at_every_reconcile() {
    world.replication =
        replication(with(sourceReport(), s -> role(s, Role.PRIMARY)), targetReport());
    world.inspection = Optional.of(nothingLeft());
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)).effects()).isEmpty();
  }

  @Test
  void starts_only_what_it_was_granted() {
    world.ownership = GRANTED;
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)).next())
        .isInstanceOf(StartingVms.class);
  }

  @Test
  void an_instance_that_takes_over_records_itself_before_it_gives_up() {
    world.instance = "them";
    Decision taken = decide(new Proving(accepted(), CLOSED_AT, PAST));
    assertThat(((WriteOwnership) taken.effects().getFirst()).next().actsFor("them")).isTrue();
  }
}
