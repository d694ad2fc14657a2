package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the control plane's own lag from failing a failover, or from making it unsafe.
 *
 * <h2>The problem</h2>
 *
 * <p>A failover decides from the <em>view</em>, the control plane's copy of what it has read from
 * Kafka. It trusts a node's report for 3 seconds after its agent's last heartbeat, and it gives
 * each step a deadline. Both are meant to measure the sites. But the control plane is busiest when
 * a site is lost and all groups fail over at once, and it may then read Kafka seconds late. {@code
 * ReadPosition}, in failover-verticles, detects that the view is <em>behind</em>. This record draws
 * the conclusions for one failover.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>Going by the clock alone, the healthy target seems to have stopped reporting, and steps time
 * out although their work is done. The failures cause rollbacks and status writes, which add to the
 * load. Longer timeouts would only move the load at which that happens, and delay every real
 * failure.
 *
 * <p>Going by the time that the view has reached would keep old reports valid, and is unsafe: one
 * of the unread reports may show that a VM is writing at the source.
 *
 * <h2>The invariant</h2>
 *
 * <p><b>Lag can delay a failover, but it never makes a report count for longer, and within a limit
 * it does not use up a step's time.</b>
 *
 * <ul>
 *   <li>While the view is behind, preflight and the steps that verify replication decide nothing
 *       ({@code holds}). A user can still cancel. The other steps go on, because they conclude
 *       nothing from an agent's silence that could allow a transfer.
 *   <li>A deadline is extended by the time that was lost ({@code extend}). The extension is not
 *       stored separately, because that would add a write for each failover when writes are
 *       slowest.
 *   <li>A step that is overdue first reads the facts that were published before its deadline
 *       ({@link #missedDeadline}), since one of them may complete it.
 * </ul>
 *
 * <p>The limit is {@code FAILOVER_TIMEOUT} for a planned failover, whose VMs are down and could run
 * at the source again, and {@code OPERATOR_TIMEOUT} for an emergency. After it, the step is decided
 * as usual, and expired reports still count for nothing. A request that has not started still
 * expires, because a user's confirmation that a site is off describes the time when it was given.
 *
 * <h2>Example</h2>
 *
 * <p>A failover has 30 seconds to verify replication. After 5 seconds the view falls behind, and it
 * catches up 40 seconds later. In between, the failover neither transfers ownership nor fails. Then
 * its deadline is 40 seconds later than the stored one, so it has 25 seconds left, and it verifies
 * with current reports.
 *
 * @param behind a node agent's last heartbeat has expired, and a later one may be waiting unread
 * @param lost how long the control plane has been behind since the step's deadline was set, or the
 *     target has been busy starting VMs
 */
public record Lag(boolean behind, Duration lost) {

  /** Decides a step with its extended deadline. The extension alone is not worth a write. */
  public Decision decide(Active stored, Function<Active, Decision> step) {
    Active extended = extend(stored);
    Decision decision = step.apply(extended);
    return decision.next().equals(extended) ? new Decision(stored, decision.effects()) : decision;
  }

  /** Decides a request with its extended deadline. */
  public FailoverState evaluate(Pending stored, Function<Pending, FailoverState> preflight) {
    Pending extended = extend(stored);
    FailoverState next = preflight.apply(extended);
    return next.equals(extended) ? stored : next;
  }

  /**
   * Whether the step waits for the control plane to catch up. It would otherwise take unread
   * heartbeats for silence: at the target that fails it, and at the source it hides a writer.
   */
  public boolean holds(Active state, Observation observed) {
    boolean verifies =
        switch (state) {
          case Proving _, AwaitingOperator _, Granting _ -> true;
          case Closing _, StoppingVms _, RemovingTaints _, StartingVms _, RollingBack _ -> false;
        };
    return behind
        && verifies
        && !observed.cancelled()
        && observed.hold() != Observation.Hold.PREEMPTED
        && mayWait(state, observed.now());
  }

  /**
   * Whether preflight waits for the control plane to catch up. A request still expires, because its
   * confirmation describes the time when it was given. A queued one has to renew its deadline.
   */
  public boolean holds(
      Pending pending, FailoverRequest request, FailoverTimeouts limits, Instant now) {
    return behind
        && !request.isCancelled()
        && (pending.queued() ? now.isBefore(pending.deadline()) : mayWait(request, limits, now));
  }

  /** The extended deadline if it has passed, unless the step may no longer wait for late facts. */
  public Optional<Instant> missedDeadline(
      FailoverState state, FailoverRequest request, FailoverTimeouts limits, Instant now) {
    Optional<Instant> deadline =
        switch (state) {
          case Pending pending when !pending.queued() && mayWait(request, limits, now) ->
              Optional.of(extend(pending).deadline());
          case Active active when mayWait(active, now) -> Optional.of(extend(active).deadline());
          case Pending _, Active _, Finished _ -> Optional.empty();
        };
    return deadline.filter(at -> now.isAfter(at) && !request.isCancelled());
  }

  private static boolean mayWait(FailoverRequest request, FailoverTimeouts limits, Instant now) {
    return !now.isAfter(request.requestedAt().plus(limits.failover()));
  }

  private static boolean mayWait(Active state, Instant now) {
    return !now.isAfter(state.deadline().plus(maxExtension(state.accepted())));
  }

  /** A queued request renews its own deadline. */
  public Pending extend(Pending pending) {
    return pending.queued() ? pending : new Pending(pending.deadline().plus(lost));
  }

  public Active extend(Active state) {
    if (lost.isZero()) {
      return state;
    }
    Duration max = maxExtension(state.accepted());
    Duration by = lost.compareTo(max) < 0 ? lost : max;
    Instant later = state.deadline().plus(by);
    return switch (state) {
      // A hold waits for a person, and ends at a fixed time.
      case Proving s when s.held() -> s;
      case StartingVms(var accepted, var work, var waiting, _) ->
          new StartingVms(accepted, work.map(w -> w.withEnd(w.until().plus(by))), waiting, later);
      case Active s -> s.withDeadline(later);
    };
  }

  /** The VMs of a planned failover are down meanwhile, and can start again at the source. */
  static Duration maxExtension(AcceptedFailover accepted) {
    return accepted.isEmergency() ? accepted.limits().operator() : accepted.limits().failover();
  }
}
