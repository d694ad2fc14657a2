package io.siterecovery.failover.core.group;

import static java.util.stream.Collectors.toSet;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.GroupEffect.Fence;
import io.siterecovery.failover.core.group.GroupEffect.Means;
import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import io.siterecovery.failover.core.group.GroupEffect.Unfence;
import io.siterecovery.failover.core.group.GroupObservation.Operation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.BootOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The actions that bring a group's VMs at one site into the wanted state: fence them, write the
 * group's claim to them, stop or start them.
 */
final class SiteActions {

    /** The desired state of the group's VMs on one site. */
    enum Wish {
        RUN,
        STOP,
        /** Fence and stop the VMs, because another site holds the group. */
        HOLD,
        /**
         * Fence the VMs and renew their claims, but neither start nor stop them: the move has only
         * begun.
         */
        CLOSE,
        /** Do the same as for {@code CLOSE}, and stop the VMs. */
        YIELD,
        LEAVE
    }

    private final GroupObservation seen;
    private final MisplacedMembers misplaced;
    private final RestingVms resting;

    SiteActions(GroupObservation seen) {
        this.seen = seen;
        this.misplaced = new MisplacedMembers(seen);
        this.resting = new RestingVms(seen);
    }

    List<GroupEffect> of(Site site, Wish wish, Ownership ownership) {
        Claim claim = ownership.claim(seen.deployment(), seen.group());
        List<GroupEffect> power =
                switch (wish) {
                    case RUN -> run(site, claim);
                    case STOP -> stop(site, claim, ownership.holder() instanceof Holder.Moving);
                    case HOLD -> hold(site, claim);
                    case CLOSE -> close(site, claim);
                    case YIELD -> stop(site, claim, true);
                    case LEAVE -> List.of();
                };
        // A second write to a VM would conflict with the one that starts or stops it.
        return power.isEmpty() && wish != Wish.LEAVE && ownership.lock().isEmpty()
                ? RevisionPins.toRemove(seen, site, ours(site))
                : power;
    }

    /**
     * Removes the VMs from the fence first. They are started only after the fence was seen without
     * them.
     */
    private List<GroupEffect> run(Site site, Claim claim) {
        Set<String> listed = names(site, m -> site.fencedBy(m.name()).isPresent());
        if (!listed.isEmpty()) {
            FenceFact fence = site.fence().orElseThrow();
            return List.of(new Unfence(site.cluster(), fence, listed));
        }
        List<GroupEffect> effects = new ArrayList<>();
        WaitingVms waiting = waiting(site, Wish.RUN);
        for (Member member : ours(site)) {
            VirtualMachineFact vm = member.vm().orElseThrow();
            if (misplaced.isUpElsewhere(site, member, claim)) {
                continue;
            }
            if (resting.includes(site, member)) {
                resting.toNoteHere(site, member)
                        .ifPresent(power -> effects.add(patch(site, member, claim, power)));
            } else if (PowerSwitch.isOff(member) && !vm.meta().deleting() && !waiting.has(member)) {
                effects.add(
                        new PatchVm(
                                site.cluster(),
                                member.name(),
                                vm,
                                claim,
                                Power.START,
                                seen.taints().toTolerateAt(site.cluster()),
                                resting.switchedBack(member),
                                PowerSwitch.toStart(vm, site)));
            } else if (PowerSwitch.isStarted(member)
                    || (!PowerSwitch.isOff(member)
                            && !PowerSwitch.awaitsStart(member)
                            && resting.toNoteHere(site, member).isPresent())) {
                effects.add(patch(site, member, claim, Power.AS_BEFORE));
            } else if (!isUnder(member, claim)) {
                // This is also needed after an undo: with the new claim on the VM, a late write of
                // an older epoch fails and cannot stop the VM.
                effects.add(patch(site, member, claim, resting.toRenew(site, member)));
            }
        }
        return effects;
    }

    private List<GroupEffect> stop(Site site, Claim claim, boolean closed) {
        WaitingVms waiting = waiting(site, Wish.STOP);
        if (!closed) {
            return halt(site.with(m -> !resting.isLeftAlone(m)), claim, waiting).stream()
                    .map(resting::noting)
                    .toList();
        }
        List<GroupEffect> stops =
                halt(site, claim, waiting).stream()
                        .filter(effect -> effect instanceof PatchVm p && p.halts())
                        .map(stop -> quiesced(site, (PatchVm) stop))
                        .toList();
        Set<String> stopped = stops.stream().map(e -> ((PatchVm) e).name()).collect(toSet());
        List<GroupEffect> effects = new ArrayList<>(close(site, claim));
        effects.removeIf(e -> e instanceof PatchVm p && stopped.contains(p.name()));
        effects.addAll(stops);
        return effects;
    }

    /**
     * Quiesces the guest if the group's spec demands it. In an emergency a VM is stopped without
     * waiting for its guest agent.
     */
    private GroupEffect quiesced(Site site, PatchVm stop) {
        if (seen.definition().filter(d -> d.spec().quiesces()).isEmpty()
                || seen.operation().filter(Operation::emergency).isPresent()) {
            return stop;
        }
        return site.member(stop.name())
                .flatMap(Member::instance)
                .filter(VirtualMachineInstanceFact::isRunning)
                .map(
                        guest ->
                                stop.by(
                                        guest.agentAnswers()
                                                ? Means.QUIESCE
                                                : Means.SHUTDOWN_WITHOUT_AGENT))
                .orElse(stop);
    }

    private List<GroupEffect> hold(Site site, Claim claim) {
        List<GroupEffect> effects = new ArrayList<>();
        Set<String> unlisted =
                names(
                        site,
                        m ->
                                site.fencedBy(m.name())
                                        .filter(fence -> !missedClose(fence, claim))
                                        .isEmpty());
        if (!unlisted.isEmpty()) {
            effects.add(new Fence(site.cluster(), site.fence(), unlisted, claim));
        }
        effects.addAll(halt(site, claim, WaitingVms.NONE));
        for (Member member : ours(site)) {
            VirtualMachineFact vm = member.vm().orElseThrow();
            resting.toNoteElsewhere(site, member)
                    .filter(_ -> vm.halted() && marked(member, claim))
                    .map(power -> patch(site, member, claim, power))
                    .ifPresent(effects::add);
        }
        return effects;
    }

    /**
     * Renews the claim of each VM at Close, so that writes which were decided in an older epoch
     * fail.
     */
    private List<GroupEffect> close(Site site, Claim claim) {
        List<GroupEffect> effects = new ArrayList<>();
        Set<String> unlisted =
                names(site, m -> !site.fencedBy(m.name()).filter(claim::equals).isPresent());
        if (!unlisted.isEmpty()) {
            effects.add(new Fence(site.cluster(), site.fence(), unlisted, claim));
        }
        for (Member member : ours(site)) {
            if (!isUnder(member, claim)) {
                effects.add(patch(site, member, claim, Power.AS_IT_IS));
            }
        }
        return effects;
    }

    private List<GroupEffect> halt(Site site, Claim claim, WaitingVms waiting) {
        List<GroupEffect> effects = new ArrayList<>();
        for (Member member : ours(site)) {
            VirtualMachineFact vm = member.vm().orElseThrow();
            if ((!vm.halted() || vm.hasPendingStart()) && !waiting.has(member)) {
                effects.add(patch(site, member, claim, resting.toStop(member)));
            } else if (!marked(member, claim)
                    || member.claim().filter(c -> missedClose(c, claim)).isPresent()) {
                effects.add(patch(site, member, claim, resting.toRenew(site, member)));
            }
        }
        return effects;
    }

    /**
     * Whether a mark is older than the last Close, because the site was silent then. The mark must
     * be renewed: a delayed write that was decided while the site held the group would still find
     * it unchanged, and open the fence or start the VM. Close and Grant add one epoch each. During
     * a move this can wait.
     */
    private boolean missedClose(Claim mark, Claim now) {
        boolean rests =
                seen.ownership()
                        .filter(o -> o.ownership().holder() instanceof Holder.At)
                        .isPresent();
        return rests && mark.epoch() + 1 < now.epoch();
    }

    /**
     * The VMs whose turn in the boot order has not come. In an emergency, and at a site that may
     * not run the group, all VMs stop at once, because safety is more important than the boot
     * order.
     */
    WaitingVms waiting(Site site, Wish wish) {
        BootOrder order = seen.bootOrder();
        if (order.isFlat()) {
            return WaitingVms.NONE;
        }
        boolean atOnce = seen.operation().filter(Operation::emergency).isPresent();
        return switch (wish) {
            case RUN -> WaitingVms.toStart(order, site, staysOff(site));
            case STOP -> atOnce ? WaitingVms.NONE : WaitingVms.toStop(order, site);
            case HOLD, CLOSE, YIELD, LEAVE -> WaitingVms.NONE;
        };
    }

    private Set<String> staysOff(Site site) {
        Set<String> off = new TreeSet<>(seen.leftBehindAt(site.cluster()));
        // While the other site is silent, VMs that are not defined here cannot be copied from
        // there. So no VM waits for them.
        if (seen.sites().stream().anyMatch(other -> !other.known())) {
            site.members().stream()
                    .filter(member -> member.vm().isEmpty())
                    .forEach(member -> off.add(member.name()));
        }
        site.members().stream()
                .filter(member -> resting.includes(site, member))
                .forEach(member -> off.add(member.name()));
        return off;
    }

    private static PatchVm patch(Site site, Member member, Claim claim, Power power) {
        VirtualMachineFact vm = member.vm().orElseThrow();
        return new PatchVm(site.cluster(), member.name(), vm, claim, power);
    }

    private static boolean isUnder(Member member, Claim claim) {
        return member.claim().filter(claim::equals).isPresent();
    }

    private static boolean marked(Member member, Claim claim) {
        return member.claim().filter(claim::sameGroup).isPresent();
    }

    /** Members that exist at this site and that no other group has claimed. */
    private List<Member> ours(Site site) {
        return site.members().stream()
                .filter(m -> m.vm().isPresent() && m.takenBy().isEmpty())
                .filter(m -> !misplaced.includes(site, m))
                .toList();
    }

    private Set<String> names(Site site, Predicate<Member> which) {
        Set<String> names = new TreeSet<>();
        site.members().stream()
                .filter(m -> m.takenBy().isEmpty())
                .filter(which)
                .filter(m -> !misplaced.includes(site, m))
                .forEach(m -> names.add(m.name()));
        return names;
    }
}
