package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.List;

/**
 * Writes why a failover ended without success: what was observed, which site holds the group, and
 * what to do next.
 */
final class FailureRefusals {

    static final Refusal CANCELLED_BEFORE =
            new Refusal("Cancelled", "cancelled before it began; nothing was changed");

    static final Refusal CANCELLED = new Refusal("Cancelled", "cancelled");

    private final FailoverPlan plan;
    private final String deployment;

    FailureRefusals(FailoverPlan plan, String deployment) {
        this.plan = plan;
        this.deployment = deployment;
    }

    /** The product documents prescribe the first sentence. */
    static Refusal lockHeld(GroupId group, Ownership ownership) {
        return Refusal.of(
                        "LockHeld",
                        "Failed to acquire failover lock for %s: Failover lock is held by:"
                                + " failover-controller-%s (Failover %s)",
                        group.name(),
                        ownership.lock().map(Ownership.Lock::uid).orElse("?"),
                        ownership
                                .locking()
                                .map(Ownership.Past::shown)
                                .or(() -> ownership.lock().map(Ownership.Lock::failover))
                                .orElse("?"))
                .next(
                        "wait until that one has ended, or cancel it with spec.cancel: true%s",
                        ownership
                                .locking()
                                .map(past -> ". To do so, " + NextStep.cancel(past))
                                .orElse(""));
    }

    Refusal notProven(List<String> missing) {
        return Refusal.of(
                        "DataNotProven",
                        "no proof that %s has all data of %s",
                        plan.target(),
                        plan.group())
                .seen(missing);
    }

    static Refusal frozen(GroupId group, String why) {
        return Refusal.of(
                        "Frozen",
                        "%s is frozen: its VMs know of a later move than the quorum cluster, which"
                                + " was probably restored from a backup",
                        group)
                .next(
                        "decide which site holds it; nothing is touched before. Condition Owned has"
                                + " the command: %s",
                        NextStep.describe(group))
                .seen(List.of(why));
    }

    Refusal sourceLost() {
        return Refusal.of(
                "SourceLost",
                "%s fell silent before %s had all of %s, and a planned failover needs both",
                plan.source(),
                plan.target(),
                plan.group());
    }

    Refusal givenBack(Refusal why, String how) {
        return new Refusal(
                why.reason(),
                "%s; given back to %s, %s".formatted(why.says(), plan.source(), how),
                NextStep.after(why.reason(), plan.group()),
                why.seen());
    }

    Refusal notGivenBack(Refusal why) {
        return new Refusal(
                why.reason(),
                "%s; %s does not answer, so the group runs nowhere now"
                        .formatted(why.says(), plan.source()),
                NextStep.leftBetween(plan.group(), plan.source(), plan.target(), deployment),
                why.seen());
    }

    Refusal stillBehind(Refusal why) {
        return Refusal.of(
                why.reason(),
                "%s; still held stopped on both sites: %s",
                why.message(),
                String.join(", ", plan.recalled().stream().sorted().toList()));
    }

    Refusal ownershipGone() {
        return Refusal.of(
                        "OwnershipGone",
                        "the GroupOwnership of %s was deleted while this ran, and nothing more is"
                                + " done for it",
                        plan.group())
                .next(
                        "see condition Owned of %s. The object is made again, and the site whose"
                                + " VMs carry the latest claim holds the group; VMs that were"
                                + " stopped for the move run again with desiredState: running",
                        NextStep.describe(plan.group()));
    }

    Refusal lockLost(Ownership ownership) {
        if (ownership.lock().isEmpty()) {
            return ownershipGone();
        }
        return Refusal.of(
                        "LockLost",
                        "this Failover no longer has the lock of %s, which is %s, and does nothing"
                                + " more",
                        plan.group(),
                        describe(ownership.holder()))
                .next(
                        "look at Failover %s, which has it now",
                        ownership.lock().map(Ownership.Lock::failover).orElse("?"));
    }

    Refusal sourceLostTheGroup(Ownership ownership) {
        return Refusal.of(
                        "HolderChanged",
                        "%s is not at %s any more but %s",
                        plan.group(),
                        plan.source(),
                        describe(ownership.holder()))
                .next("look at it, then order again under another name");
    }

    Refusal closedBefore() {
        return Refusal.of(
                "HolderChanged",
                "order again under another name: this Failover has taken %s before and released"
                        + " it since",
                plan.group());
    }

    Refusal tooLate(String what) {
        return Refusal.of(
                        "TimedOut",
                        "could not %s within %d s",
                        what,
                        plan.limits().failover().toSeconds())
                .next("order again under another name");
    }

    static String describe(Holder holder) {
        return switch (holder) {
            case Holder.At(ClusterId cluster) -> "at " + cluster;
            case Holder.Moving(var from, var to) -> "moving from " + from + " to " + to;
            case Holder.Unclaimed() -> "unclaimed";
        };
    }
}
