package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a failover from being given up because of facts that this instance has not received yet.
 */
public final class StaleView {

  /**
   * Whether the ownership must be read from the API server before the step is decided. A failover
   * that has taken the lock must not fail just because the view does not show it yet.
   *
   * @param ownership as the view shows it
   * @param frozen whether the view has evidence that this ownership is outdated
   */
  public static boolean needsOwnershipRead(
      Active state, Optional<ObservedOwnership> ownership, boolean frozen, Instant now) {
    boolean timesOutFrozen = frozen && now.isAfter(state.deadline());
    boolean lacksLock =
        !(state instanceof Closing)
            && ownership.filter(o -> o.ownership().isLockedBy(state.accepted().uid())).isEmpty();
    return lacksLock || timesOutFrozen;
  }

  /**
   * Whether a rollback has to wait. A new instance must not end an emergency failover because it
   * has not listed the source yet.
   *
   * @param sourceUndetermined the source is neither listed nor confirmed to be unreachable
   */
  public static boolean givesUpEarly(
      Active state, Decision decision, Observation observed, boolean sourceUndetermined) {
    return state instanceof Proving
        && decision.next() instanceof RollingBack
        && !observed.cancelled()
        && observed.now().isBefore(state.deadline())
        && sourceUndetermined;
  }

  private StaleView() {}
}
