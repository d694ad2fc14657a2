package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * VMs that were added to a group while they run at its standby site. Joining would stop them, so
 * they are left out of the group until they stop or their site becomes active. The other members
 * fail over without them.
 *
 * <p>Safety: a VM that has the group's fencing token at either site has joined, and is never
 * pending. The group starts no VM without giving it that token.
 *
 * @param vms the site at which each VM runs
 */
public record PendingMembers(Map<String, ClusterId> vms) {
    public static final PendingMembers NONE = new PendingMembers(Map.of());

    /**
     * @param sites with all VMs that the group lists
     * @param token any fencing token of the group
     */
    public static PendingMembers of(List<Site> sites, Ownership ownership, FencingToken token) {
        Optional<ClusterId> home = ownership.owner().home();
        if (home.isEmpty()) {
            return NONE;
        }
        boolean isFirst = sites.getFirst().cluster().equals(home.get());
        Site active = isFirst ? sites.getFirst() : sites.getLast();
        Site standby = isFirst ? sites.getLast() : sites.getFirst();
        // A VM of a lost site must be a member, so that a failover can recover it.
        if (!standby.known() && ownership.owner() instanceof Owner.At) {
            return NONE;
        }
        Map<String, ClusterId> vms = new TreeMap<>();
        for (Member there : standby.members()) {
            Member here = active.member(there.name()).orElseThrow();
            if (runs(there, here)
                    && there.takenBy().isEmpty()
                    && standby.fencedBy(there.name()).isEmpty()
                    && there.claim().filter(token::sameGroup).isEmpty()
                    && here.claim().filter(token::sameGroup).isEmpty()
                    && !ownership.notRecovered().contains(there.name())) {
                vms.put(there.name(), standby.cluster());
            }
        }
        return new PendingMembers(vms);
    }

    /**
     * A VM that is restarting counts as running. One that waits for the disks of its namesake, as
     * after a GitOps tool has applied it at both sites, does not.
     */
    private static boolean runs(Member there, Member here) {
        return isOn(there) && (there.power() == Power.UP || !isOn(here));
    }

    private static boolean isOn(Member member) {
        return member.vm().isPresent() && !PowerSwitch.isOff(member);
    }

    public boolean runsAt(ClusterId site, String vm) {
        return site.equals(vms.get(vm));
    }

    public Site without(Site site) {
        return vms.isEmpty() ? site : site.with(member -> !vms.containsKey(member.name()));
    }

    public List<UnprotectedVm> unprotected() {
        return vms.entrySet().stream()
                .map(
                        vm ->
                                new UnprotectedVm(
                                        vm.getKey(),
                                        UnprotectedVm.NO_GROUP,
                                        ("VM %s runs on the standby site %s, so it has not joined the group and is not protected."
                                                        + " It joins when the group fails over to %2$s, or when you stop it there")
                                                .formatted(vm.getKey(), vm.getValue())))
                .toList();
    }
}
