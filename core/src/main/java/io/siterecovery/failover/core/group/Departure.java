package io.siterecovery.failover.core.group;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what happens to VMs that have a group's claim but are no longer its members, because they
 * were removed from the group or the group was deleted.
 *
 * <p>Safety: at the site that holds the group nothing is deleted. At the other site only copies are
 * deleted that Site Recovery created and that cannot be writing, and no copies of a VM that was
 * left behind, because its latest data is at that site. A definition that is not a copy stays, and
 * stays fenced: it could be started while the VM of the same name runs at the holder. If that site
 * was lost while the VM moved, the VM is fenced and halted there before anything else.
 */
public final class Departure {

    /**
     * Time between the deletion of a group and the first effect. Tools delete and create objects
     * again that they manage, and that must not change anything.
     */
    static final Duration SECOND_THOUGHTS = Duration.ofSeconds(60);

    /**
     * The objects that are left of one VM.
     *
     * @param here the VM at the site that holds the group
     * @param there the VM at the other site
     * @param copies other objects at the other site that Site Recovery created for this VM only
     * @param retained volumes of the VM at the holder whose reclaim policy Site Recovery has set to
     *     Retain, and that no longer exist at the other site
     */
    public record Leaver(
            String name, Member here, Member there, List<Made> copies, List<Made> retained) {}

    public record Made(ResourceKind kind, String namespace, String name, String uid) {
        public Used asUsed() {
            return new Used(kind, namespace, name);
        }
    }

    /**
     * @param goneSince when the definition of the group was deleted; empty while it exists
     * @param leavers VMs that have the group's claim and are not its members
     * @param fencedAndGone VMs that are not members and do not exist at the site that does not hold
     *     the group, although the fence there still lists them
     * @param forGood whether the deployment is removed, too, so that the history of its orders is
     *     not needed
     * @param neverCame the same as {@code fencedAndGone} at the site that holds the group, for VMs
     *     that were left behind
     */
    public record Seen(
            GroupObservation group,
            Optional<Instant> goneSince,
            List<Leaver> leavers,
            Set<String> fencedAndGone,
            boolean forGood,
            Set<String> neverCame) {

        public Seen(
                GroupObservation group,
                Optional<Instant> goneSince,
                List<Leaver> leavers,
                Set<String> fencedAndGone,
                boolean forGood) {
            this(group, goneSince, leavers, fencedAndGone, forGood, Set.of());
        }

        /** VMs that were left behind and are no longer in the group's spec. */
        Set<String> forgotten() {
            Set<String> left = new TreeSet<>();
            group.ownership().ifPresent(o -> left.addAll(o.ownership().leftBehind()));
            group.definition()
                    .ifPresent(d -> d.spec().virtualMachines().forEach(m -> left.remove(m.name())));
            return left;
        }
    }

    public sealed interface Step {

        /** Fence and halt VMs at the site that does not hold the group. */
        record Hold(ClusterId at, List<GroupEffect> effects) implements Step {}

        /** Delete the copy of a VM, after those of its other copies that nothing else uses. */
        record Delete(ClusterId at, Made vm, List<Made> copies) implements Step {

            /** The copies that may be deleted. Volumes stay if a PVC does. */
            public List<Made> unused(Set<Used> inUse) {
                boolean keepsDisk =
                        copies.stream()
                                .filter(
                                        copy ->
                                                copy.kind()
                                                        .equals(
                                                                ResourceKind
                                                                        .PERSISTENT_VOLUME_CLAIM))
                                .anyMatch(pvc -> inUse.contains(pvc.asUsed()));
                return copies.stream()
                        .filter(copy -> !inUse.contains(copy.asUsed()))
                        .filter(
                                copy ->
                                        !keepsDisk
                                                || !copy.kind()
                                                        .equals(ResourceKind.PERSISTENT_VOLUME))
                        .toList();
            }
        }

        /**
         * Remove the claim from a VM.
         *
         * @param retained volumes that first get their own reclaim policy back
         */
        record Unclaim(ClusterId at, String vm, VirtualMachineFact seen, List<Made> retained)
                implements Step {

            Unclaim(ClusterId at, String vm, VirtualMachineFact seen) {
                this(at, vm, seen, List.of());
            }
        }

        record Unfence(ClusterId at, FenceFact seen, Set<String> vms) implements Step {}

        /**
         * Remove VMs from the fence that exist at one site at most. The API server of {@code
         * goneFrom} is asked before: its watch may be late, and then VMs of the same name could run
         * at both sites.
         *
         * @param goneFrom site at which the VMs no longer exist, as far as the watch has reported
         */
        record UnfenceLast(ClusterId at, FenceFact seen, Set<String> vms, ClusterId goneFrom)
                implements Step {}

        /**
         * Remove VMs from the {@code leftBehind} of the GroupOwnership. They belong to no group
         * then, and may join one like any other VM.
         */
        record ForgetLeftBehind(OwnershipSeen seen, Set<String> vms) implements Step {}

        /** Remove everything but the history from the GroupOwnership. */
        record RetireOwnership(OwnershipSeen seen) implements Step {}

        record ForgetOwnership(OwnershipSeen seen) implements Step {}
    }

    /**
     * @param lookAgain when to decide again, if time alone changes the answer
     */
    public record Answer(List<Step> steps, Optional<Instant> lookAgain) {}

    public static Answer decide(Seen seen) {
        GroupObservation group = seen.group();
        boolean settled =
                group.hubComplete()
                        && group.sites().stream().allMatch(Site::known)
                        && GroupPolicy.frozenBy(group).isEmpty()
                        && group.ownership()
                                .filter(o -> o.ownership().lock().isEmpty())
                                .isPresent();
        if (!settled) {
            return new Answer(List.of(), Optional.empty());
        }
        Optional<Instant> soonest = seen.goneSince().map(since -> since.plus(SECOND_THOUGHTS));
        if (soonest.filter(group.now()::isBefore).isPresent()) {
            return new Answer(List.of(), soonest);
        }
        OwnershipSeen ownership = group.ownership().orElseThrow();
        List<Step> steps = new ArrayList<>();
        if (ownership.ownership().holder() instanceof Holder.At(ClusterId holder)) {
            group.sites().stream()
                    .filter(site -> !site.cluster().equals(holder))
                    .findFirst()
                    .ifPresent(other -> releaseAll(seen, holder, other, steps));
        }
        if (steps.isEmpty() && seen.goneSince().isEmpty() && !seen.forgotten().isEmpty()) {
            steps.add(new Step.ForgetLeftBehind(ownership, seen.forgotten()));
        }
        boolean over =
                steps.isEmpty()
                        && seen.goneSince().isPresent()
                        && seen.leavers().isEmpty()
                        && group.sites().stream().allMatch(s -> s.copy().isEmpty());
        if (over && !(ownership.ownership().holder() instanceof Holder.Moving)) {
            end(ownership, seen.forGood()).ifPresent(steps::add);
        }
        return new Answer(List.copyOf(steps), Optional.empty());
    }

    private static Optional<Step> end(OwnershipSeen seen, boolean forGood) {
        if (forGood || seen.ownership().history().isEmpty()) {
            return Optional.of(new Step.ForgetOwnership(seen));
        }
        return seen.ownership().isRetired()
                ? Optional.empty()
                : Optional.of(new Step.RetireOwnership(seen));
    }

    private static void releaseAll(Seen seen, ClusterId holder, Site other, List<Step> steps) {
        List<GroupEffect> holds = hold(seen, other);
        if (!holds.isEmpty()) {
            steps.add(new Step.Hold(other.cluster(), holds));
            return;
        }
        for (Leaver leaver : seen.leavers()) {
            Optional<VirtualMachineFact> there = ours(leaver.there(), seen);
            Optional<VirtualMachineFact> here = ours(leaver.here(), seen);
            if (seen.forgotten().contains(leaver.name())) {
                releaseLeftBehind(leaver, there, holder, here, other).ifPresent(steps::add);
            } else if (there.filter(vm -> isCopy(seen.group().group(), leaver, vm)).isPresent()) {
                remove(leaver, there.get(), seen.group().group(), other.cluster(), steps);
            } else if (here.isPresent()) {
                steps.add(new Step.Unclaim(holder, leaver.name(), here.get(), leaver.retained()));
            } else if (there.isPresent()) {
                steps.add(release(leaver, there.get(), other, holder));
            }
        }
        Optional<FenceFact> fence = seen.group().site(holder).flatMap(Site::fence);
        if (fence.isPresent() && !seen.neverCame().isEmpty()) {
            steps.add(new Step.UnfenceLast(holder, fence.get(), seen.neverCame(), holder));
        }
        Set<String> left = new TreeSet<>(seen.fencedAndGone());
        seen.leavers().forEach(leaver -> left.remove(leaver.name()));
        if (!left.isEmpty() && other.fence().isPresent()) {
            steps.add(
                    new Step.UnfenceLast(
                            other.cluster(), other.fence().get(), left, other.cluster()));
        }
    }

    /**
     * Does what Close could not do at a lost site. GroupPolicy does that for members when the site
     * returns, but it no longer sees VMs that have left the group meanwhile.
     */
    private static List<GroupEffect> hold(Seen seen, Site other) {
        List<GroupEffect> effects = new ArrayList<>();
        Set<String> unfenced = new TreeSet<>();
        for (Leaver leaver : seen.leavers()) {
            if (!hasMoved(leaver, seen)) {
                continue;
            }
            if (other.fencedBy(leaver.name()).isEmpty()) {
                unfenced.add(leaver.name());
            }
            VirtualMachineFact vm = leaver.there().vm().orElseThrow();
            if (!vm.halted()) {
                // Its own claim stays, so that the next look still sees that it has moved.
                Claim own = leaver.there().claim().orElseThrow();
                effects.add(
                        new GroupEffect.PatchVm(
                                other.cluster(), leaver.name(), vm, own, GroupEffect.Power.STOP));
            }
        }
        if (!unfenced.isEmpty()) {
            effects.add(
                    new GroupEffect.Fence(other.cluster(), other.fence(), unfenced, claim(seen)));
        }
        return effects;
    }

    /**
     * Whether the holder was granted the VM. A VM that left the group before the move has no later
     * claim there, and may go on running where it is.
     */
    private static boolean hasMoved(Leaver leaver, Seen seen) {
        Claim ours = claim(seen);
        Optional<Claim> here = leaver.here().claim().filter(ours::sameGroup);
        Optional<Claim> there = leaver.there().claim().filter(ours::sameGroup);
        return here.isPresent()
                && there.isPresent()
                && here.get().epoch() > there.get().epoch()
                && !seen.forgotten().contains(leaver.name());
    }

    /**
     * Releases a VM that was left behind. It may be started again at the site where it was left. At
     * the site that holds the group it stays fenced.
     */
    private static Optional<Step> releaseLeftBehind(
            Leaver leaver,
            Optional<VirtualMachineFact> there,
            ClusterId holder,
            Optional<VirtualMachineFact> here,
            Site other) {
        return here.<Step>map(vm -> new Step.Unclaim(holder, leaver.name(), vm))
                .or(
                        () ->
                                there.map(
                                        vm ->
                                                other.fencedBy(leaver.name()).isPresent()
                                                        ? new Step.Unfence(
                                                                other.cluster(),
                                                                other.fence().orElseThrow(),
                                                                Set.of(leaver.name()))
                                                        : new Step.Unclaim(
                                                                other.cluster(),
                                                                leaver.name(),
                                                                vm)));
    }

    /**
     * Releases a VM at the site that does not hold the group. The VM leaves the fence only if
     * nothing of it is left at the holder. Its claim is removed last, because VMs without a claim
     * are not found here any more.
     */
    private static Step release(Leaver leaver, VirtualMachineFact vm, Site at, ClusterId holder) {
        boolean alone = leaver.here().vm().isEmpty() && leaver.here().power() == Power.DOWN;
        return alone && at.fence().isPresent() && at.fencedBy(leaver.name()).isPresent()
                ? new Step.UnfenceLast(
                        at.cluster(), at.fence().get(), Set.of(leaver.name()), holder)
                : new Step.Unclaim(at.cluster(), leaver.name(), vm);
    }

    /**
     * Deletes the copies of a VM that is off. The objects that the VM needs are deleted before the
     * VM, because only the VM's definition tells which objects these are.
     */
    private static void remove(
            Leaver leaver, VirtualMachineFact vm, GroupId group, ClusterId at, List<Step> steps) {
        boolean still = vm.halted() && leaver.there().leavesDisksAlone() && !vm.meta().deleting();
        if (!still) {
            return;
        }
        Made copy =
                new Made(
                        ResourceKind.VIRTUAL_MACHINE,
                        group.namespace(),
                        leaver.name(),
                        vm.meta().uid());
        steps.add(new Step.Delete(at, copy, leaver.copies()));
    }

    private static Optional<VirtualMachineFact> ours(Member member, Seen seen) {
        Claim ours = claim(seen);
        return member.vm().filter(vm -> member.claim().filter(ours::sameGroup).isPresent());
    }

    private static Claim claim(Seen seen) {
        GroupObservation group = seen.group();
        return group.ownership().orElseThrow().ownership().claim(group.deployment(), group.group());
    }

    private static boolean isCopy(GroupId group, Leaver leaver, VirtualMachineFact vm) {
        String source = leaver.here().vm().map(original -> original.meta().uid()).orElse("");
        return Provenance.of(group.namespace(), leaver.name(), vm.meta(), source).mayDelete();
    }

    private Departure() {}
}
