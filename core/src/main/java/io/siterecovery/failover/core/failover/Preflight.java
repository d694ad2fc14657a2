package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.failover.PreflightRefusals.alreadyThere;
import static io.siterecovery.failover.core.failover.PreflightRefusals.ambiguous;
import static io.siterecovery.failover.core.failover.PreflightRefusals.betweenSites;
import static io.siterecovery.failover.core.failover.PreflightRefusals.holderLost;
import static io.siterecovery.failover.core.failover.PreflightRefusals.noHolder;
import static io.siterecovery.failover.core.failover.PreflightRefusals.notFoundYet;
import static io.siterecovery.failover.core.failover.PreflightRefusals.targetSilent;
import static io.siterecovery.failover.core.failover.PreflightRefusals.unknownCluster;
import static io.siterecovery.failover.core.failover.PreflightRefusals.unknownGroup;
import static io.siterecovery.failover.core.failover.PreflightRefusals.unsafe;
import static io.siterecovery.failover.core.failover.PreflightRefusals.whoseTaints;

import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Rehearsed;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Asked;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Accepts or refuses an order before anything is changed. Pure.
 *
 * <p>Preflight waits for missing facts until the deadline, and refuses at once if a fact is known
 * to prevent the failover.
 */
public final class Preflight {

    /**
     * DRBD's agents remove their taints from a node within seconds after its disks can be written
     * again.
     */
    private static final Duration AGENTS_OPEN = Duration.ofSeconds(10);

    /** Gives the facts about some VMs of a group, as if they were the whole group. */
    @FunctionalInterface
    public interface Parts {
        GroupSeen of(Set<String> vms);
    }

    /** The group that the order names, as far as it is known. */
    public sealed interface Subject {
        /**
         * @param similar groups whose names differ only a little from the ordered name
         */
        record Unknown(List<GroupId> similar) implements Subject {
            public Unknown() {
                this(List.of());
            }
        }

        record Ambiguous(List<GroupId> candidates) implements Subject {}

        /**
         * @param object namespace and name of the ProtectionGroup
         * @param why what is wrong with its spec
         */
        record Invalid(GroupId object, String why) implements Subject {}

        /**
         * @param parts gives the same facts for some of its VMs only
         */
        record Known(GroupId group, GroupSeen seen, Parts parts) implements Subject {
            public Known(GroupId group, GroupSeen seen) {
                this(group, seen, _ -> seen);
            }
        }
    }

    /**
     * @param target the cluster that the order names; empty if the deployment has no such cluster
     * @param worldKnown all clusters have listed their objects, so a group without an object does
     *     not exist
     * @param clusters of the deployment, each with its diagnosis, once that is known
     * @param taints DRBD's taints that keep VMs from the target's nodes, if they are to be removed
     * @param crowded why no more planned failovers begin now; an emergency never waits for that
     * @param leaving names an ended failover that still has the group's lock. It releases the lock
     *     as soon as the quorum cluster stores that
     */
    public record Seen(
            Instant now,
            boolean worldKnown,
            Subject subject,
            Optional<ClusterId> target,
            Map<ClusterId, Optional<Diagnosis>> clusters,
            Taints taints,
            Limits limits,
            Optional<String> crowded,
            Optional<String> leaving) {

        public Seen(
                Instant now,
                boolean worldKnown,
                Subject subject,
                Optional<ClusterId> target,
                Map<ClusterId, Optional<Diagnosis>> clusters,
                Taints taints,
                Limits limits) {
            this(
                    now,
                    worldKnown,
                    subject,
                    target,
                    clusters,
                    taints,
                    limits,
                    Optional.empty(),
                    Optional.empty());
        }

        /** The same, with the answer to which groups the removal of the taints would affect. */
        public Seen asked(Optional<Asked> answer) {
            return new Seen(
                    now,
                    worldKnown,
                    subject,
                    target,
                    clusters,
                    taints.answered(answer),
                    limits,
                    crowded,
                    leaving);
        }
    }

    public static FailoverState judge(Pending pending, FailoverOrder order, Seen seen) {
        Optional<Refusal> refusal =
                withdrawn(order).or(() -> restored(order)).or(() -> stale(pending, order, seen));
        if (refusal.isPresent()) {
            return failed(refusal.get());
        }
        if (seen.target().isEmpty()) {
            return failed(unknownCluster(order, seen.clusters().keySet()));
        }
        ClusterId target = seen.target().get();
        return switch (seen.subject()) {
            case Subject.Unknown _ when !seen.worldKnown() ->
                    waitOrFail(pending, seen, notFoundYet(order));
            case Subject.Unknown(var similar) -> failed(unknownGroup(order, similar));
            case Subject.Ambiguous(var candidates) -> failed(ambiguous(order, candidates));
            case Subject.Invalid(var object, var why) ->
                    failed(PreflightRefusals.invalid(object, why));
            case Subject.Known known -> judge(pending, order, seen, target, known);
        };
    }

    /**
     * The first step of an order that has closed its group already: Close may be written before
     * that step is stored, see {@link EarlyWrites}. Nothing is judged again, and a cancel undoes
     * the move from there.
     */
    public static Optional<FailoverState> closedEarly(
            FailoverOrder order, Seen seen, GroupId group, Ownership ownership) {
        return ownership.isLockedBy(order.uid())
                        && ownership.holder() instanceof Holder.Moving(var from, var to)
                ? Optional.of(
                        new Closing(
                                plan(order, seen, group, from, to),
                                seen.now().plus(seen.limits().failover())))
                : Optional.empty();
    }

    private static FailoverState judge(
            Pending pending,
            FailoverOrder order,
            Seen seen,
            ClusterId target,
            Subject.Known known) {
        GroupId group = known.group();
        GroupSeen at = known.seen();
        if (at.ownership().isEmpty()) {
            return waitOrFail(pending, seen, noHolder(group, at));
        }
        Ownership ownership = at.ownership().get();
        Optional<Refusal> refusal = carriedOutBefore(order, ownership);
        if (refusal.isPresent()) {
            return failed(refusal.get());
        }
        if (at.frozen().isPresent()) {
            return waitOrFail(pending, seen, FailureRefusals.frozen(group, at.frozen().get()));
        }
        Optional<Refusal> held = lockHeld(order, group, ownership);
        if (held.isPresent() && seen.leaving().isPresent()) {
            return pending.queuedAt(seen.now());
        }
        if (held.isPresent()) {
            return order.isEmergency() && endsSoon(at, ownership)
                    ? waitOrFail(pending, seen, held.get())
                    : failed(held.get());
        }
        if (order.isReprotect()) {
            return Reprotection.judge(
                    pending, order, known, plan(order, seen, group, target, target));
        }
        return switch (ownership.holder()) {
            case Holder.Unclaimed() -> waitOrFail(pending, seen, noHolder(group, at));
            case Holder.Moving(var from, _) when order.isEmergency() && !from.equals(target) ->
                    move(pending, new Candidates(order, seen, known, from, target));
            case Holder.Moving(var from, _) when isLost(from, seen) ->
                    failed(betweenSites(group, ownership));
            // The group is given back without an order as soon as its source answers.
            case Holder.Moving _ -> waitOrFail(pending, seen, betweenSites(group, ownership));
            case Holder.At(ClusterId source) when source.equals(target) ->
                    startAgain(pending, order, seen, known, target);
            case Holder.At(ClusterId source) ->
                    move(pending, new Candidates(order, seen, known, source, target));
        };
    }

    private static FailoverState begin(
            Pending pending, FailoverOrder order, Seen seen, FailoverPlan plan) {
        if (!seen.taints().isEmpty()) {
            if (seen.taints().asked().isEmpty()) {
                return waitOrFail(pending, seen, whoseTaints(plan.target(), seen.taints()));
            }
            AffectedGroups whom = seen.taints().asked().get().whom();
            if (!whom.unlessForced(order.isForced()).isEmpty()) {
                Refusal unsafe = unsafe(plan, seen.taints(), whom);
                boolean mayOpen =
                        seen.taints().causeGone()
                                && seen.now().isBefore(order.orderedAt().plus(AGENTS_OPEN));
                return mayOpen ? waitOrFail(pending, seen, unsafe) : failed(unsafe);
            }
        }
        if (order.isDryRun()) {
            return new Rehearsed(plan, remarks(plan, seen));
        }
        return plan.isRetry()
                ? new StartingVms(plan, seen.now().plus(startTakes(plan, seen)))
                : new Closing(plan, seen.now().plus(seen.limits().failover()));
    }

    private static Duration startTakes(FailoverPlan plan, Seen seen) {
        Duration usual = seen.limits().start();
        return seen.subject() instanceof Subject.Known(_, var group, _)
                ? Optional.ofNullable(group.sides().get(plan.target()))
                        .map(side -> side.startTakes(usual))
                        .orElse(usual)
                : usual;
    }

    private static List<String> remarks(FailoverPlan plan, Seen seen) {
        List<String> remarks = new ArrayList<>();
        if (!plan.leftBehind().isEmpty()) {
            remarks.add(
                    "these would be left behind, stopped on both sites: "
                            + LeftBehind.shown(plan.leftBehind()));
        }
        if (!seen.taints().isEmpty()) {
            remarks.add(rehearsedTaints(plan, seen.taints()));
        }
        if (!plan.isRetry() && seen.subject() instanceof Subject.Known(_, var group, _)) {
            remarks.addAll(group.remarks());
        }
        return remarks;
    }

    private static String rehearsedTaints(FailoverPlan plan, Taints taints) {
        String passedOver =
                taints.asked()
                        .map(Asked::whom)
                        .filter(whom -> !whom.isEmpty())
                        .map(
                                whom ->
                                        ", although others have running VMs there: "
                                                + whom.described(plan.group().namespace()))
                        .orElse("");
        return taints.described() + " would be removed" + passedOver;
    }

    private static FailoverState move(Pending pending, Candidates candidates) {
        Seen seen = candidates.seen();
        FailoverOrder order = candidates.order();
        boolean queues = seen.crowded().isPresent() && !order.isEmergency() && !order.isDryRun();
        boolean over =
                isOver(pending, seen)
                        || isLost(candidates.target(), seen)
                        || (!order.isEmergency() && isLost(candidates.source(), seen));
        return switch (candidates.toMove(over)) {
            case PartialMove.Stays(var why) when over -> failed(why.refusal());
            case PartialMove.Stays(var why) -> stay(pending, seen, why);
            case PartialMove.Goes _ when queues -> pending.queuedAt(seen.now());
            case PartialMove.Goes(var left) ->
                    withPassedOverHosts(
                            begin(pending, order, seen, plan(candidates).leaving(left)),
                            candidates);
        };
    }

    /** Adds the hosts that the move would pass over to the result of a dry run. */
    private static FailoverState withPassedOverHosts(FailoverState next, Candidates candidates) {
        if (!(next instanceof Rehearsed(var plan, var remarks))) {
            return next;
        }
        List<String> all = new ArrayList<>(remarks);
        List<String> passedOver = candidates.passedOver();
        if (!passedOver.isEmpty()) {
            all.add("hosts would be passed over: " + String.join(", ", passedOver));
        }
        return new Rehearsed(plan, all);
    }

    private static FailoverState stay(Pending pending, Seen seen, MoveCheck why) {
        return why instanceof MoveCheck.NotYet
                ? waitOrFail(pending, seen, why.refusal())
                : failed(why.refusal());
    }

    /**
     * For a target that already holds the group: starts VMs that do not run there, and fetches VMs
     * that were left behind if they can move now.
     */
    private static FailoverState startAgain(
            Pending pending,
            FailoverOrder order,
            Seen seen,
            Subject.Known known,
            ClusterId target) {
        GroupSeen at = known.seen();
        if (isLost(target, seen)) {
            return failed(holderLost(known.group(), target, seen.clusters().keySet()));
        }
        if (!Readiness.answers(at, target)) {
            return waitOrFail(pending, seen, targetSilent(target, seen.clusters()));
        }
        Candidates here = new Candidates(order, seen, known, target, target);
        Set<String> behind = here.members();
        behind.retainAll(at.ownership().orElseThrow().leftBehindAt(target));
        Set<String> others = here.members();
        others.removeAll(behind);
        List<LeftBehind> unfit = here.unfit(others);
        Optional<Candidates> followers =
                at.sides().keySet().stream()
                        .filter(site -> !site.equals(target) && !behind.isEmpty())
                        .findFirst()
                        .map(from -> new Candidates(order, seen, known, from, target));
        Optional<PartialMove.Answer> answer =
                followers.map(f -> f.toRecall(behind, isOver(pending, seen)));
        if (answer.isPresent() && answer.get() instanceof PartialMove.Goes(var left)) {
            behind.removeAll(LeftBehind.names(left));
            return begin(
                    pending,
                    order,
                    seen,
                    plan(followers.get()).leaving(left).leavingAlso(unfit).recalling(behind));
        }
        List<LeftBehind> out = new ArrayList<>(unfit);
        if (answer.isPresent() && answer.get() instanceof PartialMove.Stays(var why)) {
            behind.forEach(vm -> out.add(new LeftBehind(vm, why.refusal().message())));
        }
        Side side = at.sides().get(target);
        if (side == null || side.without(LeftBehind.names(out)).allRunning()) {
            return answer.isPresent() && answer.get() instanceof PartialMove.Stays(var why)
                    ? stay(pending, seen, why)
                    : failed(alreadyThere(known.group(), target));
        }
        return begin(pending, order, seen, plan(here).leaving(out));
    }

    private static FailoverPlan plan(Candidates of) {
        return plan(of.order(), of.seen(), of.group().group(), of.source(), of.target());
    }

    private static FailoverPlan plan(
            FailoverOrder order, Seen seen, GroupId group, ClusterId source, ClusterId target) {
        return new FailoverPlan(
                order.uid(),
                order.name(),
                order.origin(),
                order.originName(),
                group,
                source,
                target,
                order.kind(),
                order.isForced(),
                seen.now(),
                seen.limits());
    }

    private static Optional<Refusal> withdrawn(FailoverOrder order) {
        return order.isCancelled()
                ? Optional.of(FailureRefusals.CANCELLED_BEFORE)
                : Optional.empty();
    }

    /** A restored object has neither its status nor its entry in the group's history. */
    private static Optional<Refusal> restored(FailoverOrder order) {
        return order.restored()
                ? Optional.of(Refusal.of("Stale", "%s", FailoverOrder.RESTORED))
                : Optional.empty();
    }

    private static Optional<Refusal> stale(Pending pending, FailoverOrder order, Seen seen) {
        if (pending.queued()) {
            return pending.wasForgottenAt(seen.now())
                    ? Optional.of(
                            Refusal.of(
                                    "Stale",
                                    "make a new Failover if this is still wanted: this one waited"
                                            + " for its turn, and no control plane has looked at it since %s",
                                    pending.deadline()))
                    : Optional.empty();
        }
        return order.orderedAt().plus(seen.limits().failover()).isBefore(seen.now())
                ? Optional.of(
                        Refusal.of(
                                "Stale",
                                "make a new Failover if this is still wanted: this one was ordered"
                                        + " at %s and seen more than %d s later",
                                order.orderedAt(),
                                seen.limits().failover().toSeconds()))
                : Optional.empty();
    }

    private static Optional<Refusal> carriedOutBefore(FailoverOrder order, Ownership ownership) {
        return ownership.history().stream()
                .filter(p -> p.origin().equals(order.origin()))
                .filter(p -> p.name().equals(order.originName()))
                .filter(p -> !p.uid().equals(order.uid()))
                .findAny()
                .map(
                        p ->
                                Refusal.of(
                                        "NameUsed",
                                        "use another name: a Failover named %s was carried out"
                                                + " before (uid %s)",
                                        p.name(),
                                        p.uid()));
    }

    private static Optional<Refusal> lockHeld(
            FailoverOrder order, GroupId group, Ownership ownership) {
        return ownership.lock().isPresent() && !ownership.isLockedBy(order.uid())
                ? Optional.of(FailureRefusals.lockHeld(group, ownership))
                : Optional.empty();
    }

    /**
     * Whether the operation with the lock ends within seconds, because the site that it works on
     * does not answer.
     */
    private static boolean endsSoon(GroupSeen at, Ownership ownership) {
        return ownership.holder().home().filter(home -> !Readiness.answers(at, home)).isPresent();
    }

    private static FailoverState waitOrFail(Pending pending, Seen seen, Refusal atTheDeadline) {
        return isOver(pending, seen) ? failed(atTheDeadline) : pending;
    }

    /** Whether a site is confirmed as lost, so that no order has to wait for its answer. */
    private static boolean isLost(ClusterId site, Seen seen) {
        return seen.clusters()
                .getOrDefault(site, Optional.empty())
                .filter(Diagnosis::isLost)
                .isPresent();
    }

    private static boolean isOver(Pending pending, Seen seen) {
        return seen.now().isAfter(pending.deadline());
    }

    private static FailoverState failed(Refusal why) {
        return new Failed(why, false);
    }

    private Preflight() {}
}
