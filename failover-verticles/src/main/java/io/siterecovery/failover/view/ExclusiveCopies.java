package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.Departure.Leaver;
import io.siterecovery.failover.core.group.Departure.Made;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.group.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the copies at the other site that only one VM uses. */
final class ExclusiveCopies {

    private final TenantView view;
    private final String namespace;

    ExclusiveCopies(TenantView view, String namespace) {
        this.view = view;
        this.namespace = namespace;
    }

    Leaver of(Member here, Member there, ClusterId at) {
        List<Made> copies = new ArrayList<>();
        for (Disk disk : there.disks()) {
            boolean alone =
                    view.users(at.name(), namespace, disk.claim()).equals(Set.of(there.name()));
            // Deleting a claim also deletes its volume, unless the volume is retained as ours are.
            boolean harmless = disk.pv().map(pv -> isMade(pv.meta())).orElse(true);
            if (alone && harmless && !disk.attached()) {
                disk.pvc()
                        .flatMap(
                                pvc ->
                                        made(
                                                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                                                namespace,
                                                disk.claim(),
                                                pvc.meta()))
                        .ifPresent(copies::add);
                for (String volume : view.volumesFor(at.name(), namespace, disk.claim())) {
                    view.get(
                                    PersistentVolumeFact.class,
                                    at.name(),
                                    ResourceKind.PERSISTENT_VOLUME,
                                    "",
                                    volume)
                            .flatMap(
                                    pv ->
                                            made(
                                                    ResourceKind.PERSISTENT_VOLUME,
                                                    "",
                                                    volume,
                                                    pv.meta()))
                            .ifPresent(copies::add);
                }
            }
        }
        there.vm()
                .map(VirtualMachineFact::definition)
                .map(VirtualMachineDefinition::needs)
                .orElse(List.of())
                .forEach(need -> configuration(need, there.name(), at).ifPresent(copies::add));
        return new Leaver(there.name(), here, there, List.copyOf(copies), retained(here, at));
    }

    /**
     * Volumes that may have their own reclaim policy again, because the other site no longer has
     * them. Before that, deleting a volume at one site would delete the data of both.
     */
    private List<Made> retained(Member here, ClusterId other) {
        Set<String> known =
                view.shelf(other.name(), ResourceKind.PERSISTENT_VOLUME, "").values().stream()
                        .filter(PersistentVolumeFact.class::isInstance)
                        .map(pv -> String.valueOf(((PersistentVolumeFact) pv).volumeHandle()))
                        .collect(Collectors.toSet());
        List<Made> retained = new ArrayList<>();
        for (Disk disk : here.disks()) {
            disk.pv()
                    .filter(pv -> pv.meta().annotations().containsKey(ApiGroups.RECLAIM_POLICY))
                    .filter(pv -> !known.contains(String.valueOf(pv.volumeHandle())))
                    .flatMap(
                            pv ->
                                    disk.pvc()
                                            .map(PersistentVolumeClaimFact::volumeName)
                                            .map(name -> volume(name, pv.meta())))
                    .ifPresent(retained::add);
        }
        return List.copyOf(retained);
    }

    private static Made volume(String name, ObjectMeta meta) {
        return new Made(ResourceKind.PERSISTENT_VOLUME, "", name, meta.uid());
    }

    private Optional<Made> configuration(Need need, String vm, ClusterId at) {
        FactKey key = new FactKey(at.name(), need.kind(), need.namespace(), need.name());
        if (need.isOutside(namespace) || !view.needing(key).equals(Set.of(vm))) {
            return Optional.empty();
        }
        return ResourceKind.CONFIGURATION.stream()
                .filter(kind -> kind.qualified().equals(need.kind()))
                .findAny()
                .flatMap(
                        kind ->
                                view.get(
                                                ClusterFact.class,
                                                at.name(),
                                                kind,
                                                need.namespace(),
                                                need.name())
                                        .map(Facts::meta)
                                        .flatMap(
                                                meta ->
                                                        made(
                                                                kind,
                                                                need.namespace(),
                                                                need.name(),
                                                                meta)));
    }

    private static boolean isMade(ObjectMeta meta) {
        return meta.annotations().containsKey(ApiGroups.COPY_OF);
    }

    private static Optional<Made> made(
            ResourceKind kind, String namespace, String name, ObjectMeta meta) {
        return isMade(meta) && !meta.deleting()
                ? Optional.of(new Made(kind, namespace, name, meta.uid()))
                : Optional.empty();
    }
}
