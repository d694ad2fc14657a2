package io.siterecovery.failover.core.failover;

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
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the time in which no instance of the control plane ran from failing a failover.
 *
 * <p>Nothing records when an instance stopped, and it may have stopped before the first effect of a
 * step. So <b>a step that another instance has stored begins again, with all its time</b>. The
 * caller asks once for each failover that it inherits. The GroupOwnership cannot show that, because
 * the group's own reconcile may record the new instance there first.
 */
public final class Takeover {

  /** However short a timeout is, a new instance needs time to write its tokens and to observe. */
  private static final Duration MIN_TIME = Duration.ofSeconds(30);

  /** A quick handover is not worth a write for each failover. */
  private static final Duration MIN_GAIN = MIN_TIME.dividedBy(2);

  /** The step with a new deadline; empty if it keeps the one that it has. */
  public static Optional<Active> renewed(Active state, Observation observed) {
    return isAbandoned(state, observed)
        ? Optional.empty()
        : Optional.of(renew(state, StepScope.of(state, observed))).filter(s -> !s.equals(state));
  }

  /** A queued request whose deadline is near, or has just passed, gets a new one. */
  public static Pending renewed(Pending pending, Instant takenOverAt) {
    return pending.queued() && !pending.wasAbandonedAt(takenOverAt)
        ? pending.queuedAt(takenOverAt)
        : pending;
  }

  /**
   * Whether nobody can still expect the failover to move the group. One that has changed nothing
   * expires like a request. Until the transfer, any other has the limit of {@link Lag}, and is then
   * rolled back as usual.
   */
  private static boolean isAbandoned(Active state, Observation observed) {
    AcceptedFailover accepted = state.accepted();
    if (observed.ownership().filter(o -> o.ownership().isLockedBy(accepted.uid())).isEmpty()) {
      return observed.isPast(state.deadline());
    }
    Duration limit = longer(Lag.maxExtension(accepted), FailoverTimeouts.DEFAULT.failover());
    return switch (state) {
      case Closing _, StoppingVms _, Proving _, AwaitingOperator _, Granting _ ->
          observed.isPast(state.deadline().plus(limit));
      case RemovingTaints _, StartingVms _, RollingBack _ -> false;
    };
  }

  private static Active renew(Active state, Observation observed) {
    AcceptedFailover accepted = state.accepted();
    FailoverTimeouts limits = accepted.limits();
    Duration time =
        switch (state) {
          case Closing _, StoppingVms _ -> limits.failover();
          case Proving _, Granting _ -> limits.data();
          case AwaitingOperator _ -> accepted.operatorTimeout();
          case RemovingTaints _ -> limits.taints();
          case StartingVms _ -> AfterTransfer.startTimeout(observed.target(), limits);
          case RollingBack _ -> Rollback.timeout(accepted, observed);
        };
    Instant deadline = later(state.deadline(), time, observed);
    return switch (state) {
      // A hold waits for a person, and ends at a fixed time.
      case Proving s when s.held() -> s;
      case StartingVms s ->
          new StartingVms(
              accepted, s.work().map(work -> renew(work, limits, observed)), s.waiting(), deadline);
      case Active s -> s.withDeadline(deadline);
    };
  }

  private static TaintRemovalRecord renew(
      TaintRemovalRecord work, FailoverTimeouts limits, Observation observed) {
    return work.withEnd(later(work.until(), limits.taints(), observed));
  }

  private static Instant later(Instant deadline, Duration time, Observation observed) {
    Instant renewed = observed.now().plus(longer(time, MIN_TIME));
    return renewed.isAfter(deadline.plus(MIN_GAIN)) ? renewed : deadline;
  }

  private static Duration longer(Duration a, Duration b) {
    return Collections.max(List.of(a, b));
  }

  private Takeover() {}
}
