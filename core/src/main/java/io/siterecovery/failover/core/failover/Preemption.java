package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.proof.EmergencyProof;
import java.time.Instant;
import java.util.Set;

/**
 * Decides whether the Failover that has a group's lock gives way to an emergency failover.
 *
 * <p>One with a hold always does. So does one that waits for VMs which cannot start without a
 * forced promotion, if it may not force one and the new request may. That happens when the source
 * is lost just after the transfer, or when the target loses its quorum before it, and an
 * administrator is asked to run the commands. Any other second request would only take the first
 * one's result away from its user.
 */
public final class Preemption {

  /** Whether a Failover may have to give way now. {@link #yields} says to which requests. */
  public static boolean mayYield(FailoverRequest holder, FailoverState state) {
    return holder.hasHold()
        || (state instanceof StartingVms starting && !starting.accepted().isConfirmed())
        || awaitsAdministrator(state);
  }

  public static boolean yields(
      FailoverRequest holder,
      FailoverState state,
      FailoverRequest request,
      ObservedGroup group,
      Instant now) {
    return mayYield(holder, state)
        && (holder.hasHold()
            || (request.kind() == Kind.CONFIRMED_EMERGENCY
                && (awaitsAdministrator(state) || needsPromotion(group, now))));
  }

  private static boolean awaitsAdministrator(FailoverState state) {
    return state instanceof AwaitingOperator waiting
        && !waiting.accepted().mayPromote()
        && !waiting.commands().isEmpty();
  }

  private static boolean needsPromotion(ObservedGroup group, Instant now) {
    return group.ownership().flatMap(ownership -> ownership.owner().home()).stream()
        .flatMap(
            site -> EmergencyProof.commandsAt(site, group.replication(), Set.of(), now).stream())
        .anyMatch(PendingCommands::isPromotion);
  }

  private Preemption() {}
}
