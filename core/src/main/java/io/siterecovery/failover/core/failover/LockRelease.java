package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import java.util.List;

/**
 * Cleans up after finished operations, using only the GroupOwnership. Afterwards one site owns the
 * group and the lock is free.
 */
public final class LockRelease {

  /**
   * Decides the remaining effects of a finished failover. If ownership was never transferred and
   * the source is reachable, the group is rolled back. Then the lock is released.
   *
   * <p>An unreachable site does not block the release: a desired state that could not be written
   * there stays pending in the GroupOwnership.
   *
   * @param siteReachable the active site, or the site that the group has left, is reachable
   */
  public static List<Effect> releaseLock(
      Ownership ownership,
      ObservedOwnership current,
      String uid,
      boolean siteReachable,
      boolean desiredStateShown) {
    if (!ownership.isLockedBy(uid)) {
      return List.of();
    }
    if (!siteReachable) {
      return List.of(new WriteOwnership(current, ownership.release()));
    }
    WriteOwnership settled = new WriteOwnership(current, ownership.release().settled());
    return switch (ownership.owner()) {
      case Owner.Moving(var from, _) -> List.of(new WriteOwnership(current, ownership.grant(from)));
      case Owner.At(var cluster)
          when !desiredStateShown && !ownership.hasPendingState(DesiredPower.STOPPED) ->
          List.of(new SetDesiredState(cluster, true), settled);
      case Owner.At _, Owner.Unclaimed _ -> List.of(settled);
    };
  }

  /**
   * Rolls back a group that a finished operation left without an active site. Ownership returns to
   * the source as soon as it is reachable, unless a VM is observed at the target.
   */
  public static List<Effect> rollBack(ObservedOwnership current, Side source, Side target) {
    Ownership ownership = current.ownership();
    boolean targetRuns = target.reachable() && !target.allStopped();
    return ownership.owner() instanceof Owner.Moving(var from, _)
            && ownership.lock().isEmpty()
            && source.reachable()
            && !targetRuns
        ? List.of(new WriteOwnership(current, ownership.grant(from)))
        : List.of();
  }

  private LockRelease() {}
}
