package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Meant;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import java.util.List;

/**
 * Clears up after operations that have ended, from the GroupOwnership alone. In the end one site
 * holds the group, and the lock is free.
 */
public final class LockRelease {

    /**
     * Decides the remaining effects of a failover that has ended. If the source answers, a group
     * that was never granted is given back; then the lock is released.
     *
     * <p>A silent site does not keep the lock: a power state that could not be written there stays
     * in the GroupOwnership.
     *
     * @param siteAnswers the site that holds the group, or that the group has left, answers
     */
    public static List<Effect> releaseLock(
            Ownership ownership,
            OwnershipSeen current,
            String uid,
            boolean siteAnswers,
            boolean desiredStateShown) {
        if (!ownership.isLockedBy(uid)) {
            return List.of();
        }
        if (!siteAnswers) {
            return List.of(new WriteOwnership(current, ownership.release()));
        }
        WriteOwnership settled = new WriteOwnership(current, ownership.release().settled());
        return switch (ownership.holder()) {
            case Holder.Moving(var from, _) ->
                    List.of(new WriteOwnership(current, ownership.grant(from)));
            case Holder.At(var cluster)
                    when !desiredStateShown && !ownership.isMeant(Meant.STOPPED) ->
                    List.of(new SetDesiredState(cluster, true), settled);
            case Holder.At _, Holder.Unclaimed _ -> List.of(settled);
        };
    }

    /**
     * Gives back a group that an ended operation left between two sites. It was never granted, so
     * its source becomes the holder as soon as it answers, unless a VM is seen at the target.
     */
    public static List<Effect> giveBack(OwnershipSeen current, Side source, Side target) {
        Ownership ownership = current.ownership();
        boolean targetRuns = target.reachable() && !target.allStopped();
        return ownership.holder() instanceof Holder.Moving(var from, _)
                        && ownership.lock().isEmpty()
                        && source.reachable()
                        && !targetRuns
                ? List.of(new WriteOwnership(current, ownership.grant(from)))
                : List.of();
    }

    private LockRelease() {}
}
