package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Bugs in the rules for the VMs of a group at each site. */
final class GroupMutants {

    static List<Mutant> all() {
        return List.of(
                Mutant.doing(
                        "ownership-reset-with-group",
                        "a group that is deleted and made again starts without a holder",
                        GroupMutants::reset),
                Mutant.doing(
                        "not-held-elsewhere",
                        "VMs that users start off the holder's cluster are left running",
                        GroupMutants::leftRunning),
                Mutant.doing(
                        "not-fenced-elsewhere",
                        "VMs are stopped off the holder's cluster, but not fenced there",
                        GroupMutants::unfenced),
                Mutant.doing(
                        "opened-before-grant",
                        "the target's fence is opened while the source is being stopped",
                        GroupMutants::openedEarly),
                Mutant.doing(
                        "started-while-moving",
                        "the target is started once the source was told to stop",
                        GroupMutants::startedEarly),
                Mutant.doing(
                        "unclaimed-is-stopped",
                        "VMs on the second site are stopped before any site was seen holding",
                        GroupMutants::unclaimedStopped),
                Mutant.doing(
                        "no-restamp",
                        "VMs are marked only when they are started or stopped",
                        GroupMutants::withoutRestamp),
                Mutant.deciding(
                        "each-action-once",
                        "an action on a group is tried once, even if it fails",
                        GroupMutants::actionsOnce),
                Mutant.doing(
                        "wish-during-move",
                        "desiredState of the source is followed while the group moves",
                        GroupMutants::wishFollowed),
                Mutant.doing(
                        "never-settles",
                        "marks are renewed at every look",
                        GroupMutants::alwaysStamping),
                Mutant.deciding(
                        "no-boot-order",
                        "VMs are started and stopped all at once, without regard to the boot order",
                        s -> AlteredDecisions.seeingGroups(s, GroupMutants::unordered)),
                Mutant.deciding(
                        "no-order-of-stops",
                        "VMs are started one after the other, but stopped all at once",
                        s ->
                                AlteredDecisions.seeingGroups(
                                        s, seen -> stopping(seen) ? unordered(seen) : seen)));
    }

    private static GroupObservation unordered(GroupObservation seen) {
        return with(
                with(
                        seen,
                        GroupObservation::definition,
                        seen.definition().map(d -> with(d, Definition::spec, unordered(d.spec())))),
                GroupObservation::sites,
                seen.sites().stream().map(GroupMutants::unordered).toList());
    }

    private static Site unordered(Site s) {
        return with(s, Site::copy, s.copy().map(c -> with(c, Copy::spec, unordered(c.spec()))));
    }

    private static ProtectionGroupSpec unordered(ProtectionGroupSpec spec) {
        return spec.withVirtualMachines(
                spec.virtualMachines().stream()
                        .map(m -> new ProtectionGroupSpec.Member(m.name(), m.namespace(), 3, null))
                        .toList());
    }

    private static Optional<Ownership> ownership(GroupObservation seen) {
        return seen.ownership().map(OwnershipSeen::ownership);
    }

    private static boolean actsFor(GroupObservation seen) {
        return ownership(seen).filter(o -> o.actsFor(seen.instanceId())).isPresent();
    }

    private static List<GroupEffect> reset(GroupObservation seen, List<GroupEffect> actions) {
        if (seen.definition().isEmpty()
                && seen.hubComplete()
                && seen.sites().stream().allMatch(Site::known)
                && ownership(seen)
                        .filter(o -> !(o.holder() instanceof Holder.Unclaimed))
                        .isPresent()) {
            Ownership is = ownership(seen).orElseThrow();
            return List.of(
                    new GroupEffect.WriteOwnership(
                            seen.ownership().orElseThrow(),
                            new Ownership(
                                    new Holder.Unclaimed(),
                                    is.epoch() + 1,
                                    Optional.empty(),
                                    is.instance(),
                                    is.history())));
        }
        return actions;
    }

    private static boolean heldBy(GroupObservation seen, ClusterId cluster) {
        return ownership(seen).filter(o -> o.holder().isAt(cluster)).isPresent();
    }

    private static boolean moving(GroupObservation seen) {
        return ownership(seen).filter(o -> o.holder() instanceof Holder.Moving).isPresent();
    }

    /** Leaves out some effects, unless the group moves. */
    private static List<GroupEffect> unlessMoving(
            GroupObservation seen, List<GroupEffect> actions, Predicate<GroupEffect> leftOut) {
        return moving(seen) ? actions : actions.stream().filter(leftOut.negate()).toList();
    }

    private static List<GroupEffect> leftRunning(GroupObservation seen, List<GroupEffect> actions) {
        return unlessMoving(
                seen,
                actions,
                a ->
                        a instanceof PatchVm p
                                && p.power() == Power.STOP
                                && !heldBy(seen, p.cluster()));
    }

    private static List<GroupEffect> unfenced(GroupObservation seen, List<GroupEffect> actions) {
        return unlessMoving(
                seen, actions, a -> a instanceof GroupEffect.Fence f && !heldBy(seen, f.cluster()));
    }

    private static Optional<Site> target(GroupObservation seen) {
        return ownership(seen)
                .flatMap(
                        o ->
                                o.holder() instanceof Holder.Moving(_, var to)
                                        ? seen.site(to)
                                        : Optional.empty());
    }

    private static boolean stopping(GroupObservation seen) {
        return seen.operation().filter(o -> o.step().equals("StoppingVMs")).isPresent();
    }

    private static List<GroupEffect> openedEarly(GroupObservation seen, List<GroupEffect> actions) {
        Optional<Site> target = target(seen).filter(t -> t.fence().isPresent());
        if (target.isEmpty() || !stopping(seen) || !actsFor(seen)) {
            return actions;
        }
        Set<String> listed = new HashSet<>();
        target.get().members().stream()
                .filter(m -> target.get().fencedBy(m.name()).isPresent())
                .forEach(m -> listed.add(m.name()));
        List<GroupEffect> more = new ArrayList<>(actions);
        if (!listed.isEmpty()) {
            more.add(
                    new GroupEffect.Unfence(
                            target.get().cluster(), target.get().fence().orElseThrow(), listed));
        }
        return more;
    }

    private static List<GroupEffect> startedEarly(
            GroupObservation seen, List<GroupEffect> actions) {
        Optional<Site> target = target(seen).filter(Site::known);
        if (target.isEmpty() || !stopping(seen) || !actsFor(seen)) {
            return actions;
        }
        List<GroupEffect> opened = openedEarly(seen, actions);
        if (!opened.equals(actions)) {
            return opened;
        }
        List<GroupEffect> more = new ArrayList<>(actions);
        more.removeIf(
                a ->
                        a instanceof GroupEffect.Fence f
                                && f.cluster().equals(target.get().cluster()));
        more.addAll(switched(seen, target.get(), Power.START));
        return more;
    }

    /** Starts all VMs of a site that are halted, or stops all others. */
    private static List<GroupEffect> switched(GroupObservation seen, Site site, Power power) {
        Claim claim = ownership(seen).orElseThrow().claim(seen.deployment(), seen.group());
        List<GroupEffect> patches = new ArrayList<>();
        for (Member member : site.members()) {
            member.vm()
                    .filter(vm -> vm.halted() == (power == Power.START))
                    .map(vm -> new PatchVm(site.cluster(), member.name(), vm, claim, power))
                    .ifPresent(patches::add);
        }
        return patches;
    }

    private static List<GroupEffect> unclaimedStopped(
            GroupObservation seen, List<GroupEffect> actions) {
        boolean unclaimed =
                ownership(seen).filter(o -> o.holder() instanceof Holder.Unclaimed).isPresent();
        Site second = seen.sites().getLast();
        if (!unclaimed || !second.known()) {
            return actions;
        }
        List<GroupEffect> more = new ArrayList<>(actions);
        more.addAll(switched(seen, second, Power.STOP));
        return more;
    }

    private static List<GroupEffect> withoutRestamp(
            GroupObservation seen, List<GroupEffect> actions) {
        return actions.stream()
                .filter(a -> !(a instanceof PatchVm p && p.power() == Power.AS_IT_IS))
                .toList();
    }

    private static Decisions actionsOnce(Decisions sound) {
        Set<String> asked = new HashSet<>();
        return AlteredDecisions.doing(
                sound, (_, actions) -> actions.stream().filter(a -> asked.add(key(a))).toList());
    }

    private static String key(GroupEffect action) {
        return switch (action) {
            case PatchVm p -> "vm" + p.cluster() + p.name() + p.power() + p.claim();
            case GroupEffect.Fence f -> "fence" + f.cluster() + f.vms() + f.claim();
            case GroupEffect.Unfence f -> "unfence" + f.cluster() + f.vms() + f.seen().claims();
            case GroupEffect.CreateOwnership c -> c.toString() + c.hashCode();
            case GroupEffect.WriteOwnership w -> "own" + w.seen().resourceVersion() + w.next();
            case GroupEffect.MakeCopy c -> "copy" + c.cluster() + c.copyOf();
            case GroupEffect.UpdateCopy c -> "update" + c.cluster() + c.resourceVersion();
            case GroupEffect.Settle s -> "settle" + s.cluster() + s.seen().meta().resourceVersion();
            case GroupEffect.RecordOrigin c -> "origin" + c.cluster() + c.resourceVersion();
            case GroupEffect.SealCopy c -> "seal" + c.cluster() + c.uid();
            case GroupEffect.DeleteCopy c -> "delete" + c.cluster() + c.uid();
            case GroupEffect.WriteStatus s -> s.toString();
            case GroupEffect.UnpinRevisions u -> u.toString();
        };
    }

    private static List<GroupEffect> wishFollowed(
            GroupObservation seen, List<GroupEffect> actions) {
        Optional<Site> source =
                ownership(seen)
                        .flatMap(
                                o ->
                                        o.holder() instanceof Holder.Moving(var from, _)
                                                ? seen.site(from)
                                                : Optional.empty());
        if (source.isEmpty()
                || !actsFor(seen)
                || source.get()
                        .copy()
                        .filter(c -> "running".equals(c.spec().desiredState()))
                        .isEmpty()) {
            return actions;
        }
        List<GroupEffect> more = new ArrayList<>(actions);
        more.addAll(switched(seen, source.get(), Power.START));
        return more;
    }

    private static List<GroupEffect> alwaysStamping(
            GroupObservation seen, List<GroupEffect> actions) {
        Optional<Ownership> is = ownership(seen);
        if (!actions.isEmpty() || !actsFor(seen) || is.isEmpty()) {
            return actions;
        }
        Site first = seen.sites().getFirst();
        if (first.members().isEmpty() || !first.known()) {
            return actions;
        }
        Set<String> mark = Set.of("never-settles");
        boolean there = first.fencedBy("never-settles").isPresent();
        return List.of(
                there
                        ? new GroupEffect.Unfence(
                                first.cluster(), first.fence().orElseThrow(), mark)
                        : new GroupEffect.Fence(
                                first.cluster(),
                                first.fence(),
                                mark,
                                is.get().claim(seen.deployment(), seen.group())));
    }

    private GroupMutants() {}
}
