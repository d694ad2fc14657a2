package io.siterecovery.failover.core.group;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The objects that a site needs to start the group's VMs: definitions, PersistentVolumeClaims, and
 * the right volumes.
 */
record StartResources(GroupObservation seen) {

    private static final String WITHOUT_FORMER_CLAIM =
            "{\"spec\":{\"claimRef\":{\"uid\":null,\"resourceVersion\":null}}}";

    /** The resources that the site lacks to run the group's VMs. */
    List<MissingPrerequisite> missingAt(Site site) {
        return site.members().stream()
                .flatMap(m -> missing(m).stream().map(what -> lacking(m, what)))
                .toList();
    }

    /** VMs that no node of the site can run. */
    static List<MissingPrerequisite> withoutNode(Site site) {
        return site.members().stream()
                .flatMap(
                        m ->
                                m.noNode().stream()
                                        .map(
                                                lacking ->
                                                        new MissingPrerequisite(
                                                                Optional.of(m.name()),
                                                                "a node for VM %s (it needs one with %s)"
                                                                        .formatted(
                                                                                m.name(), lacking),
                                                                false,
                                                                true)))
                .toList();
    }

    /**
     * In an emergency these VMs are started all the same, because a suitable node may appear at any
     * time.
     */
    static List<String> waitingForNode(Site site) {
        return site.members().stream()
                .flatMap(
                        m ->
                                m.noNode().stream()
                                        .map(
                                                lacking ->
                                                        "VM %s would wait for a node with %s"
                                                                .formatted(m.name(), lacking)))
                .toList();
    }

    private MissingPrerequisite lacking(Member member, String what) {
        boolean nowhere =
                seen.sites().stream()
                        .flatMap(site -> site.member(member.name()).stream())
                        .allMatch(twin -> twin.vm().isEmpty());
        return new MissingPrerequisite(Optional.of(member.name()), what, nowhere);
    }

    private List<String> missing(Member member) {
        List<String> missing = new ArrayList<>();
        if (member.vm().isEmpty()) {
            missing.add("VM " + member.name());
        }
        for (Disk disk : member.disks()) {
            if (disk.pvc().isEmpty()) {
                missing.add("PVC " + disk.claim());
            } else if (disk.pv().isEmpty()) {
                missing.add("the PV of PVC " + disk.claim());
            } else if (disk.isLost()) {
                missing.add("a PVC %s that can be bound (it is Lost)".formatted(disk.claim()));
            } else if (disk.isBeingDeleted()) {
                missing.add("a PVC %s that stays (it is being deleted)".formatted(disk.claim()));
            } else if (disk.isReleased()) {
                missing.add(
                        "the PV of PVC %s, which is still kept for a claim that is gone. Free it there: kubectl patch pv %s --type merge -p '%s'"
                                .formatted(
                                        disk.claim(),
                                        disk.pvc().get().volumeName(),
                                        WITHOUT_FORMER_CLAIM));
            } else {
                otherVolume(member, disk).ifPresent(missing::add);
            }
        }
        return missing;
    }

    /**
     * Another volume behind the VM's PersistentVolumeClaim than the one that is replicated for it.
     * A claim of the same name is then another disk.
     */
    private Optional<String> otherVolume(Member member, Disk disk) {
        String named = disk.pv().map(PersistentVolumeFact::volumeHandle).orElse("");
        String handle = named.endsWith("/0") ? named.substring(0, named.length() - 2) : named;
        return seen.replication().volumes().stream()
                .filter(v -> v.vm().equals(member.name()) && v.claim().equals(disk.claim()))
                .map(v -> v.resource().isPresent() ? v.handle() : "not known")
                .filter(proven -> !proven.equals(handle))
                .findFirst()
                .map(
                        proven ->
                                "the right volume of PVC %s (it leads to %s, and the VM's disk is %s)"
                                        .formatted(disk.claim(), handle, proven));
    }
}
