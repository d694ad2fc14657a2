package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.deletion.Provenance;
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

    Leaver of(Member here, Member there, Way way) {
        List<Made> copies = new ArrayList<>();
        there.disks().forEach(disk -> copies.addAll(disk(disk, there.name(), way)));
        there.vm()
                .map(VirtualMachineFact::definition)
                .map(VirtualMachineDefinition::needs)
                .orElse(List.of())
                .forEach(need -> configuration(need, there.name(), way).ifPresent(copies::add));
        return new Leaver(there.name(), here, there, List.copyOf(copies), retained(here, way.to()));
    }

    /** A user's PVC needs its volume, and a user's volume may be deleted with its PVC. */
    private List<Made> disk(Disk disk, String vm, Way way) {
        String at = way.to().name();
        Optional<String> volume = disk.pvc().map(PersistentVolumeClaimFact::volumeName);
        boolean ours =
                !isForeign(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, disk.claim(), way)
                        && volume.filter(
                                        name ->
                                                isForeign(
                                                        ResourceKind.PERSISTENT_VOLUME,
                                                        "",
                                                        name,
                                                        way))
                                .isEmpty();
        if (!ours
                || disk.attached()
                || !view.users(at, namespace, disk.claim()).equals(Set.of(vm))) {
            return List.of();
        }
        List<Made> copies = new ArrayList<>();
        made(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, disk.claim(), way)
                .ifPresent(copies::add);
        for (String name : view.volumesFor(at, namespace, disk.claim())) {
            made(ResourceKind.PERSISTENT_VOLUME, "", name, way).ifPresent(copies::add);
        }
        return copies;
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

    private Optional<Made> configuration(Need need, String vm, Way way) {
        FactKey key = new FactKey(way.to().name(), need.kind(), need.namespace(), need.name());
        if (need.isOutside(namespace) || !view.needing(key).equals(Set.of(vm))) {
            return Optional.empty();
        }
        return ResourceKind.CONFIGURATION.stream()
                .filter(kind -> kind.qualified().equals(need.kind()))
                .findAny()
                .flatMap(kind -> made(kind, need.namespace(), need.name(), way));
    }

    /** A copy that is marked as specific to its site has a user's content. */
    private Optional<Made> made(ResourceKind kind, String in, String name, Way way) {
        return meta(way.to(), kind, in, name)
                .filter(meta -> !meta.deleting() && !isForeign(kind, in, name, way))
                .filter(meta -> !"true".equals(meta.annotations().get(ApiGroups.SITE_SPECIFIC)))
                .map(meta -> new Made(kind, in, name, meta.uid()));
    }

    /** Whether the object exists, and the control plane is not known to have created it. */
    private boolean isForeign(ResourceKind kind, String in, String name, Way way) {
        String source = meta(way.from(), kind, in, name).map(ObjectMeta::uid).orElse("");
        return meta(way.to(), kind, in, name)
                .filter(meta -> !Provenance.of(in, name, meta, source).mayDelete())
                .isPresent();
    }

    private Optional<ObjectMeta> meta(ClusterId site, ResourceKind kind, String in, String name) {
        return view.get(ClusterFact.class, site.name(), kind, in, name).map(Facts::meta);
    }
}
