package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The time in which no instance ran fails no step. */
class TakeoverTest extends FailoverScene {

  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void every_step_begins_again_with_all_its_time() {
    assertThat(secondsLeft(accepted(), PAST))
        .containsExactly(300L, 300L, 30L, 300L, 30L, 30L, 120L, 120L);
  }

  @Test
  void a_queued_request_is_renewed_once_unless_it_was_abandoned() {
    Pending renewed = Takeover.renewed(new Pending(NOW.minusSeconds(10), true), NOW);
    assertThat(renewed).isEqualTo(new Pending(NOW.plusSeconds(300), true));
    for (Pending kept :
        List.of(renewed, new Pending(NOW.minusSeconds(31), true), new Pending(NOW))) {
      assertThat(Takeover.renewed(kept, NOW)).isEqualTo(kept);
    }
  }

  @Test
  void a_short_taint_window_does_not_keep_other_steps_from_their_time() {
    FailoverTimeouts usual = FailoverTimeouts.DEFAULT;
    AcceptedFailover accepted =
        with(
            new FailoverTimeouts(
                usual.failover(), usual.data(), usual.start(), SECOND, usual.operator()));
    assertThat(secondsLeft(accepted, NOW.plusSeconds(1)))
        .containsExactly(300L, 300L, 30L, 300L, 30L, 30L, 120L, 120L);
  }

  @Test
  void timeouts_that_are_shorter_than_the_takeover_leave_time_to_act() {
    AcceptedFailover accepted = with(new FailoverTimeouts(SECOND, SECOND, SECOND, SECOND, SECOND));
    assertThat(secondsLeft(accepted, NOW.minusSeconds(20))).containsOnly(30L);
  }

  @Test
  void a_taint_window_opens_again_although_the_start_has_time_left() {
    Instant deadline = NOW.plusSeconds(115);
    assertThat(renewed(starting(PAST, deadline))).contains(starting(NOW.plusSeconds(30), deadline));
  }

  @Test
  void a_quick_handover_costs_no_write() {
    assertThat(renewed(new Granting(accepted(), CLOSED_AT, Rule.P, NOW.plusSeconds(16)))).isEmpty();
  }

  @Test
  void a_hold_keeps_its_expiry() {
    assertThat(renewed(new Proving(accepted(), CLOSED_AT, true, PAST))).isEmpty();
  }

  @Test
  void after_a_long_outage_only_the_steps_that_start_vms_go_on() {
    assertThat(steps(accepted(), NOW.minusSeconds(301)))
        .filteredOn(step -> renewed(step).isPresent())
        .extracting(Active::step)
        .containsExactly(
            FailoverStep.REMOVING_TAINTS, FailoverStep.STARTING_VMS, FailoverStep.ROLLING_BACK);
  }

  @Test
  void a_failover_that_has_changed_nothing_expires_like_a_request() {
    world.ownership = AT_SOURCE;
    assertThat(renewed(new Closing(accepted(), PAST))).isEmpty();
    assertThat(renewed(new Closing(accepted(), NOW.plusSeconds(1))))
        .contains(new Closing(accepted(), NOW.plusSeconds(300)));
  }

  @Test
  void a_new_instance_gives_the_same_reason_for_waiting() {
    world.source = side(Power.UP);
    List<String> before = reasons();
    assertThat(before.get(2)).startsWith("waiting: ");
    assertThat(before.get(3)).startsWith("waiting: ");
    world.instance = "them";
    assertThat(reasons()).isEqualTo(before);
  }

  private List<String> reasons() {
    return steps(accepted(), LATER).stream()
        .map(step -> BlockingReason.of(step, world.observe(), "prod"))
        .toList();
  }

  private List<Long> secondsLeft(AcceptedFailover accepted, Instant deadline) {
    return steps(accepted, deadline).stream()
        .map(step -> Duration.between(NOW, renewed(step).orElse(step).deadline()).toSeconds())
        .toList();
  }

  private Optional<Active> renewed(Active step) {
    return Takeover.renewed(step, world.observe());
  }

  private static List<Active> steps(AcceptedFailover accepted, Instant deadline) {
    return List.of(
        new Closing(accepted, deadline),
        new StoppingVms(accepted, deadline),
        new Proving(accepted, CLOSED_AT, deadline),
        new AwaitingOperator(accepted, CLOSED_AT, List.of(), deadline),
        new Granting(accepted, CLOSED_AT, Rule.P, deadline),
        new RemovingTaints(accepted, TaintRemovalRecord.until(deadline)),
        new StartingVms(accepted, deadline),
        new RollingBack(accepted, new Refusal(new FailureCause.Cancelled()), deadline));
  }

  private static StartingVms starting(Instant windowEnd, Instant deadline) {
    return new StartingVms(accepted(), Optional.of(TaintRemovalRecord.until(windowEnd)), deadline);
  }

  private static AcceptedFailover with(FailoverTimeouts limits) {
    AcceptedFailover a = accepted();
    return new AcceptedFailover(
        a.uid(),
        a.name(),
        a.origin(),
        a.originName(),
        a.group(),
        a.source(),
        a.target(),
        a.kind(),
        a.forced(),
        a.startedAt(),
        limits,
        List.of(),
        a.recalled(),
        false,
        Optional.empty());
  }
}
