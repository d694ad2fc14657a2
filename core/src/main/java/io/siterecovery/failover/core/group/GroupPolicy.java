package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupEffect.CreateOwnership;
import io.siterecovery.failover.core.group.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Operation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.SiteActions.Wish;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Meant;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a group's VMs may do at each site, from the holder of the group and the wishes of
 * its user.
 *
 * <p>Safety: VMs are started only on the cluster that holds the group. On the other cluster they
 * are fenced and kept stopped, even if {@code desiredState} says otherwise. While no site holds the
 * group, no VM is started. While no site was ever seen holding it, no VM is stopped either.
 */
public final class GroupPolicy {

    private static final Set<String> STOPPING =
            Set.of("StoppingVMs", "Proving", "AwaitingOperator", "Granting");

    /** Steps during which Grant is written. */
    private static final Set<String> GRANTING = Set.of("Proving", "Granting");

    public static GroupDecision decide(GroupObservation seen) {
        return new GroupPolicy(seen).decide();
    }

    private final GroupObservation seen;
    private final SiteActions siteActions;
    private final List<GroupEffect> actions = new ArrayList<>();

    private GroupPolicy(GroupObservation seen) {
        this.seen = seen;
        this.siteActions = new SiteActions(seen);
    }

    private GroupDecision decide() {
        GroupReport report = new GroupReport(seen);
        if (frozenBy(seen).isEmpty()) {
            actions.addAll(new GroupCopies(seen).actions(report));
            if (seen.ownership().isPresent()) {
                hold(seen.ownership().get(), report);
            } else if (mayCreateOwnership()) {
                actions.add(new CreateOwnership(Ownership.unclaimed()));
            }
        }
        return new GroupDecision(List.copyOf(actions), report);
    }

    /**
     * Finds a claim that is higher than the GroupOwnership knows. Then a newer instance acts for
     * the group, or the quorum cluster was restored from a backup, and this instance must not
     * change anything. If the GroupOwnership has no holder, no claim contradicts it, because the
     * next holder is selected from the claims.
     */
    public static Optional<String> frozenBy(GroupObservation seen) {
        Ownership ownership = seen.ownership().map(OwnershipSeen::ownership).orElse(null);
        if (ownership == null || ownership.holder() instanceof Holder.Unclaimed) {
            return Optional.empty();
        }
        Claim ours = ownership.claim(seen.deployment(), seen.group());
        for (Site site : seen.sites()) {
            for (Member member : site.members()) {
                Claim claim = member.claim().orElse(null);
                if (claim != null && claim.sameGroup(ours) && claim.isHigherThan(ours)) {
                    return Optional.of(member.name() + " carries " + claim);
                }
            }
        }
        return Optional.empty();
    }

    private boolean mayCreateOwnership() {
        return seen.hubComplete() && seen.definition().isPresent();
    }

    private void hold(OwnershipSeen current, GroupReport report) {
        Ownership ownership = current.ownership();
        if (ownership.holder() instanceof Holder.Unclaimed) {
            selectHolder(current, report);
            return;
        }
        if (seen.definition().filter(Definition::paused).isPresent()
                && ownership.lock().isEmpty()
                && ownership.meant().isEmpty()
                && settledElsewhere(ownership)) {
            return;
        }
        List<GroupEffect> wanted = new ArrayList<>();
        for (Site site : seen.sites()) {
            if (site.known()) {
                wanted.addAll(onSite(site, wish(site, ownership), ownership));
            }
        }
        wanted.addAll(applyMeant(current));
        if (wanted.isEmpty()) {
            return;
        }
        // An instance writes itself into the GroupOwnership before it acts for a group, because its
        // claims contain the term that it gets there.
        if (ownership.actsFor(seen.instanceId())) {
            actions.addAll(wanted);
        } else {
            actions.add(new WriteOwnership(current, ownership.takenBy(seen.instanceId())));
        }
    }

    /**
     * Applies the power state in {@code meant} to the group's object at the holder's site. An
     * operation stores it in the GroupOwnership if that site is silent. After this write the object
     * decides again.
     */
    private List<GroupEffect> applyMeant(OwnershipSeen current) {
        Ownership ownership = current.ownership();
        Optional<Site> site = seen.holder().flatMap(seen::site).filter(Site::known);
        if (ownership.meant().isEmpty() || ownership.lock().isPresent() || site.isEmpty()) {
            return List.of();
        }
        Optional<Copy> outdated =
                site.get()
                        .copy()
                        .filter(_ -> ownership.isMeant(Meant.RUNNING) && !isStoppedAtHub())
                        .filter(copy -> "stopped".equals(copy.spec().desiredState()));
        if (outdated.isEmpty()) {
            return List.of(new WriteOwnership(current, ownership.settled()));
        }
        Copy copy = outdated.get();
        boolean follows = copy.madeByUs() && isDefinedAtHub();
        return follows
                ? List.of()
                : List.of(
                        new UpdateCopy(
                                site.get().cluster(),
                                copy.meta().resourceVersion(),
                                copy.spec().withDesiredState("running")));
    }

    private boolean isDefinedAtHub() {
        return seen.definition().filter(d -> d.at().isEmpty()).isPresent();
    }

    private boolean isStoppedAtHub() {
        return isDefinedAtHub() && seen.definition().filter(Definition::wishesStopped).isPresent();
    }

    /**
     * Writes the first or the next holder into the GroupOwnership; for that both sites have to
     * answer. Members with faults do not prevent it, so that the other members are protected.
     */
    private void selectHolder(OwnershipSeen current, GroupReport report) {
        Optional<ClusterId> next = HolderSelection.holder(seen);
        if (next.isEmpty()
                || !report.hasFitMembers()
                || next.flatMap(seen::site).filter(this::awaitsCopy).isPresent()) {
            return;
        }
        Optional<Copy> outdated = next.flatMap(seen::site).flatMap(this::outdatedWish);
        if (outdated.isPresent()) {
            ProtectionGroupSpec running = outdated.get().spec().withDesiredState("running");
            String version = outdated.get().meta().resourceVersion();
            actions.add(new UpdateCopy(next.get(), version, running));
        } else {
            Ownership taken =
                    current.ownership()
                            .notBefore(HolderSelection.latestEpoch(seen))
                            .takenBy(seen.instanceId());
            actions.add(new WriteOwnership(current, taken.claimedBy(next.get())));
        }
    }

    /**
     * Whether VMs run at a site to which the group's object is still being copied from the other
     * one. That copy says {@code stopped}, and would stop them if the site held the group already.
     */
    private boolean awaitsCopy(Site next) {
        return next.anyRunning()
                && next.copy().isEmpty()
                && seen.definition()
                        .flatMap(Definition::at)
                        .filter(at -> !at.equals(next.cluster()))
                        .isPresent();
    }

    /**
     * The group's object at the next holder, if it says {@code stopped} although VMs run there.
     * These VMs must not be stopped: either an operation lost the GroupOwnership before it could
     * write {@code running}, or we created the object while no VM ran there.
     */
    private Optional<Copy> outdatedWish(Site next) {
        return next.copy()
                .filter(copy -> HolderSelection.wasHeld(seen) || copy.madeByUs())
                .filter(_ -> next.anyRunning())
                .filter(copy -> "stopped".equals(copy.spec().desiredState()));
    }

    /**
     * Whether nothing is to be done for a paused group. While a group is paused, {@code
     * desiredState} is not applied, but the site that does not hold the group stays fenced and
     * stopped.
     */
    private boolean settledElsewhere(Ownership ownership) {
        return seen.sites().stream()
                .filter(Site::known)
                .allMatch(
                        s ->
                                onSite(
                                                s,
                                                ownership.holder().isAt(s.cluster())
                                                        ? Wish.LEAVE
                                                        : Wish.HOLD,
                                                ownership)
                                        .isEmpty());
    }

    private Wish wish(Site site, Ownership ownership) {
        String step = seen.operation().map(Operation::step).orElse("");
        return switch (ownership.holder()) {
            case Holder.Unclaimed() -> Wish.LEAVE;
            case Holder.At(var holder) when !holder.equals(site.cluster()) -> Wish.HOLD;
            case Holder.At _ when ownership.lock().isPresent() && taintsFirst(site, step) ->
                    Wish.LEAVE;
            // The operation that still has the lock has moved the group to this site, or has given
            // it back.
            case Holder.At _ when ownership.lock().isPresent() ->
                    ownership.isMeant(Meant.STOPPED) ? Wish.STOP : Wish.RUN;
            case Holder.At _ when ownership.isMeant(Meant.RUNNING) && !isStoppedAtHub() -> Wish.RUN;
            case Holder.At _ -> asDesired(site);
            case Holder.Moving(_, var to) when to.equals(site.cluster()) -> Wish.HOLD;
            case Holder.Moving _ when STOPPING.contains(step) -> Wish.STOP;
            case Holder.Moving _ -> Wish.CLOSE;
        };
    }

    /**
     * Whether taints are removed before VMs are started. A VM that is started while its node is
     * tainted would only wait, and would keep other groups from removing their taints.
     */
    private boolean taintsFirst(Site site, String step) {
        return step.equals("RemovingTaints")
                || (GRANTING.contains(step) && !seen.taints().toRemoveAt(site.cluster()).isEmpty());
    }

    private Wish asDesired(Site site) {
        if (seen.definition().filter(Definition::paused).isPresent()) {
            return Wish.LEAVE;
        }
        return seen.specAt(site)
                .map(ProtectionGroupSpec::desiredState)
                .map(d -> d.equals("stopped") ? Wish.STOP : Wish.RUN)
                .orElse(Wish.LEAVE);
    }

    private List<GroupEffect> onSite(Site site, Wish wish, Ownership ownership) {
        Set<String> left = ownership.leftBehind();
        Wish theirs = left.isEmpty() ? wish : wishOfLeftBehind(site, wish, ownership);
        if (theirs == wish) {
            return siteActions.of(site, wish, ownership);
        }
        List<GroupEffect> effects = new ArrayList<>();
        effects.addAll(siteActions.of(site.with(m -> !left.contains(m.name())), wish, ownership));
        effects.addAll(siteActions.of(site.with(m -> left.contains(m.name())), theirs, ownership));
        return effects;
    }

    /** VMs that were left behind may not be started at either site. An operation may fetch them. */
    private static Wish wishOfLeftBehind(Site site, Wish others, Ownership ownership) {
        return switch (ownership.holder()) {
            case Holder.At(var holder) when holder.equals(site.cluster()) -> Wish.HOLD;
            case Holder.At _ when ownership.lock().isPresent() -> Wish.YIELD;
            case Holder.At _, Holder.Moving _, Holder.Unclaimed _ -> others;
        };
    }

    /** The VMs at a site whose turn in the boot order has not come. */
    public static WaitingVms waiting(GroupObservation seen, Site site) {
        if (seen.bootOrder().isFlat() || frozenBy(seen).isPresent()) {
            return WaitingVms.NONE;
        }
        GroupPolicy policy = new GroupPolicy(seen);
        return seen.ownership()
                .map(o -> policy.siteActions.waiting(site, policy.wish(site, o.ownership())))
                .orElse(WaitingVms.NONE);
    }
}
