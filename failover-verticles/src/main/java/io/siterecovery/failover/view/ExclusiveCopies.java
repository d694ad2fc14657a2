package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.MemberRemoval.ManagedObject;
import io.siterecovery.failover.core.group.membership.MemberRemoval.RemovedVm;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the copies at the other site that only one VM uses, and whose originals still exist. */
final class ExclusiveCopies {

  private final TenantView view;
  private final String namespace;
  private final boolean keepsLastCopies;

  ExclusiveCopies(TenantView view, GroupId group) {
    this.keepsLastCopies = !MemberRemoval.isDisposable(group);
    this.view = view;
    this.namespace = group.namespace();
  }

  RemovedVm of(Member here, Member there, Direction direction) {
    List<ManagedObject> copies = new ArrayList<>();
    there.disks().forEach(disk -> copies.addAll(disk(disk, there.name(), direction)));
    there
        .vm()
        .map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::needs)
        .orElse(List.of())
        .forEach(need -> configuration(need, there.name(), direction).ifPresent(copies::add));
    return new RemovedVm(
        there.name(), here, there, List.copyOf(copies), retained(here, direction.to()));
  }

  /** A user's PVC needs its volume, and a user's volume may be deleted with its PVC. */
  private List<ManagedObject> disk(Disk disk, String vm, Direction direction) {
    String at = direction.to().name();
    Optional<String> volume = disk.pvc().map(PersistentVolumeClaimFact::volumeName);
    boolean ours =
        !isForeign(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, disk.claim(), direction)
            && volume
                .filter(name -> isForeign(ResourceKind.PERSISTENT_VOLUME, "", name, direction))
                .isEmpty();
    if (!ours
        || isLast(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, disk.claim(), direction)
        || disk.attached()
        || !view.users(at, namespace, disk.claim()).equals(Set.of(vm))) {
      return List.of();
    }
    List<ManagedObject> copies = new ArrayList<>();
    made(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, disk.claim(), direction)
        .ifPresent(copies::add);
    for (String name : view.volumesFor(at, namespace, disk.claim())) {
      made(ResourceKind.PERSISTENT_VOLUME, "", name, direction).ifPresent(copies::add);
    }
    return List.copyOf(copies);
  }

  /**
   * Volumes whose original reclaim policy can be restored, because the other site no longer has
   * them. Until then, deleting a volume at one site would delete the data at both.
   */
  private List<ManagedObject> retained(Member here, ClusterId other) {
    Set<String> known =
        view.list(other.name(), ResourceKind.PERSISTENT_VOLUME, "").values().stream()
            .filter(PersistentVolumeFact.class::isInstance)
            .map(PersistentVolumeFact.class::cast)
            .filter(pv -> !isDeletedCopy(pv.meta()))
            .map(pv -> String.valueOf(pv.volumeHandle()))
            .collect(Collectors.toSet());
    List<ManagedObject> retained = new ArrayList<>();
    for (Disk disk : here.disks()) {
      disk.pv()
          .filter(pv -> pv.meta().annotations().containsKey(ApiGroups.RECLAIM_POLICY))
          .filter(pv -> !known.contains(String.valueOf(pv.volumeHandle())))
          .flatMap(pv ->
              disk.pvc()
                  .map(PersistentVolumeClaimFact::volumeName)
                  .map(name -> volume(name, pv.meta())))
          .ifPresent(retained::add);
    }
    return List.copyOf(retained);
  }

  /** Finalizers can keep it for longer than the VM, whose release is the last chance. */
  private static boolean isDeletedCopy(ObjectMeta meta) {
    return meta.deleting() && meta.annotations().containsKey(ApiGroups.COPY_OF);
  }

  private static ManagedObject volume(String name, ObjectMeta meta) {
    return new ManagedObject(ResourceKind.PERSISTENT_VOLUME, "", name, meta.uid());
  }

  private Optional<ManagedObject> configuration(Need need, String vm, Direction direction) {
    FactKey key = new FactKey(direction.to().name(), need.kind(), need.namespace(), need.name());
    if (need.isOutside(namespace) || !view.needing(key).equals(Set.of(vm))) {
      return Optional.empty();
    }
    return ResourceKind.CONFIGURATION.stream()
        .filter(kind -> kind.namespaced() && kind.qualified().equals(need.kind()))
        .findAny()
        .flatMap(kind -> made(kind, need.namespace(), need.name(), direction));
  }

  /** A copy that is marked as site-specific contains user data, so it is excluded. */
  private Optional<ManagedObject> made(
      ResourceKind kind, String in, String name, Direction direction) {
    return meta(direction.to(), kind, in, name)
        .filter(meta -> !meta.deleting() && !isForeign(kind, in, name, direction))
        .filter(_ -> !isLast(kind, in, name, direction))
        .filter(meta -> !"true".equals(meta.annotations().get(ApiGroups.SITE_SPECIFIC)))
        .map(meta -> new ManagedObject(kind, in, name, meta.uid()));
  }

  private boolean isLast(ResourceKind kind, String in, String name, Direction direction) {
    return keepsLastCopies
        && meta(direction.from(), kind, in, name)
            .filter(original -> !original.deleting())
            .isEmpty();
  }

  /** Whether the object exists, and the control plane is not known to have created it. */
  private boolean isForeign(ResourceKind kind, String in, String name, Direction direction) {
    String source = meta(direction.from(), kind, in, name).map(ObjectMeta::uid).orElse("");
    return meta(direction.to(), kind, in, name)
        .filter(meta -> !Provenance.of(in, name, meta, source).mayDelete())
        .isPresent();
  }

  private Optional<ObjectMeta> meta(ClusterId site, ResourceKind kind, String in, String name) {
    return view.get(ClusterFact.class, site.name(), kind, in, name).map(Facts::meta);
  }
}
