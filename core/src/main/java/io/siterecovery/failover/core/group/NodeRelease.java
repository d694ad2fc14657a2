package io.siterecovery.failover.core.group;

import static java.util.stream.Collectors.toSet;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.VolumeHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides for which DRBD resources of a group a node need no longer stay closed after its lost site
 * has returned.
 *
 * <p>Safety: this opens the node to new pods. So no VM with such a disk may be able to start there,
 * unless its site holds the group.
 */
public final class NodeRelease {

    /**
     * @param unreleased resources for which a node of the site stays closed, including those of
     *     other groups and deployments
     * @return resources to release, each with the VMs that are off at the site and have to stay off
     */
    public static Map<String, Set<String>> of(
            GroupObservation seen, ClusterId cluster, Set<String> unreleased) {
        Optional<Holder> holder =
                seen.ownership()
                        .map(OwnershipSeen::ownership)
                        .map(o -> o.holder())
                        .filter(h -> !(h instanceof Holder.Unclaimed));
        Optional<Site> site = seen.site(cluster).filter(Site::known);
        if (holder.isEmpty() || site.isEmpty() || GroupPolicy.frozenBy(seen).isPresent()) {
            return Map.of();
        }
        Set<String> leftBehind = seen.leftBehindAt(cluster);
        Map<String, Set<String>> released = new HashMap<>();
        for (String resource : unreleased) {
            Set<String> users = seen.replication().vmsOf(resource);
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
