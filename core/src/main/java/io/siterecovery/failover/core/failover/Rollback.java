package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership.Meant;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import java.time.Instant;
import java.util.Optional;

/** Undoes a failover before Grant: the source gets the group back and starts its VMs again. */
final class Rollback {

    private final FailoverPlan plan;
    private final Observation seen;
    private final FailureRefusals refusals;
    private final AfterGrant afterGrant;

    Rollback(FailoverPlan plan, Observation seen, FailureRefusals refusals, AfterGrant afterGrant) {
        this.plan = plan;
        this.seen = seen;
        this.refusals = refusals;
        this.afterGrant = afterGrant;
    }

    /**
     * Gives the group back to the source. If only recalled VMs were to move, they stay stopped on
     * both sites instead.
     */
    Decision begin(Refusal why) {
        if (plan.isRecall()) {
            return Decision.of(new Failed(refusals.stillBehind(why), false));
        }
        return Decision.of(new RollingBack(plan, why, deadline()));
    }

    /**
     * After an emergency this deadline is short: the user may have to order another one before VMs
     * can run anywhere.
     */
    Instant deadline() {
        Instant usual = seen.stepEnds(seen.source(), plan.limits());
        return plan.isEmergency()
                ? Limits.earlier(usual, seen.now().plus(plan.limits().data()))
                : usual;
    }

    Decision next(RollingBack s, OwnershipSeen current) {
        Holder holder = current.ownership().holder();
        boolean over =
                seen.isPast(s.deadline())
                        || seen.source().lost()
                        || seen.source().waitsOnlyFor(seen.lostHosts(plan.source(), plan.target()));
        if (holder.isAt(plan.target())) {
            // Grant was written before the undo began. The target holds the group, and that cannot
            // be undone.
            return Decision.of(afterGrant.starting(Optional.empty()));
        }
        if (holder instanceof Holder.Moving && seen.source().reachable()) {
            return Decision.of(
                    s, new WriteOwnership(current, current.ownership().grant(plan.source())));
        }
        if (holder instanceof Holder.Moving) {
            return over
                    ? Decision.of(new Failed(refusals.notGivenBack(s.why()), false))
                    : Decision.of(s);
        }
        if (current.ownership().isMeant(Meant.STOPPED)) {
            return Decision.of(
                    new Failed(
                            refusals.givenBack(s.why(), "where it stays stopped, as it was"),
                            true));
        }
        if (seen.source().allRunning()) {
            return Decision.of(new Failed(refusals.givenBack(s.why(), "where all VMs run"), true));
        }
        if (seen.source().movesOn(s.waiting())) {
            return Decision.of(
                    new RollingBack(
                            plan, s.why(), Optional.of(seen.source().waiting()), deadline()));
        }
        if (over) {
            String notUp =
                    seen.source().reachable()
                            ? "where these do not run yet: " + seen.source().notUp(plan.group())
                            : "where it starts as soon as that answers";
            return Decision.of(new Failed(refusals.givenBack(s.why(), notUp), true));
        }
        return seen.desiredStateShown()
                ? Decision.of(s)
                : Decision.of(s, new SetDesiredState(plan.source(), true));
    }
}
