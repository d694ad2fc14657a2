package io.siterecovery.failover.core.group.power;

import static java.util.stream.Collectors.toSet;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.proof.VolumeHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which of a group's DRBD resources no longer need to keep a node tainted after its site
 * returns from an outage.
 *
 * <p>Safety: releasing them opens the node to new pods, so no VM with such a disk may be able to
 * start there unless the site is active.
 */
public final class NodeRelease {

    /**
     * @param unreleased resources that keep a node of the site tainted, including those of other
     *     groups and deployments
     * @return resources to release, each with the VMs that are off at the site and have to stay off
     */
    public static Map<String, Set<String>> of(
            GroupObservation observed, ClusterId cluster, Set<String> unreleased) {
        Optional<Owner> holder =
                observed.ownership()
                        .map(ObservedOwnership::ownership)
                        .map(o -> o.owner())
                        .filter(h -> !(h instanceof Owner.Unclaimed));
        Optional<Site> site = observed.site(cluster).filter(Site::known);
        if (holder.isEmpty() || site.isEmpty() || observed.frozenBy().isPresent()) {
            return Map.of();
        }
        Set<String> leftBehind = observed.notRecoveredAt(cluster);
        Map<String, Set<String>> released = new HashMap<>();
        for (String resource : unreleased) {
            Set<String> users = observed.replication().vmsOf(resource);
            Set<String> off =
                    users.stream()
                            .filter(vm -> !holder.get().isAt(cluster) || leftBehind.contains(vm))
                            .collect(toSet());
            if (!users.isEmpty()
                    && !isShared(site.get(), resource)
                    && off.stream().allMatch(vm -> isOff(site.get(), vm))) {
                released.put(resource, off);
            }
        }
        return released;
    }

    /** Whether nothing is left of the VM at the site and nothing can start it there. */
    private static boolean isOff(Site site, String vm) {
        return site.member(vm).stream()
                .allMatch(
                        member ->
                                member.takenBy().isEmpty()
                                        && (member.vm().isEmpty() || member.halted())
                                        && !PowerSwitch.mayStartByRequest(site, member)
                                        && site.fencedBy(vm).isPresent()
                                        && member.launchers().isEmpty()
                                        && member.instance()
                                                .map(VirtualMachineInstanceFact::isFinal)
                                                .orElse(true));
    }

    /** Whether VMs outside the group write to the resource. */
    private static boolean isShared(Site site, String resource) {
        return site.members().stream()
                .flatMap(member -> member.disks().stream())
                .filter(disk -> disk.sharedWith().isPresent())
                .flatMap(disk -> disk.pv().stream())
                .map(PersistentVolumeFact::volumeHandle)
                .anyMatch(handle -> VolumeHandle.of(handle).resource().equals(resource));
    }

    private NodeRelease() {}
}
