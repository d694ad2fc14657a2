package io.siterecovery.failover.definitions;

import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.PvcBinding;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The volumes that a group's PVCs are bound to at each site. A disk is identified by its volume, so
 * a PVC that was recreated with the same name is a different disk.
 */
record PvcVolumes(TenantView view, Direction direction) {

  /** The volume to sync for a PVC; empty if it has none, or names another PVC's volume. */
  Optional<String> ofSource(ObjectRef pvc) {
    return new PvcBinding(view, pvc.namespace(), pvc.name()).usableAt(direction.from().name());
  }

  /** Compares the PVC's volume at the standby site with its volume at the source. */
  Backing backing(ObjectRef pvc) {
    Optional<String> here = volumeOf(direction.from(), pvc);
    Optional<String> there = volumeOf(direction.to(), pvc);
    if (here.isEmpty() || there.isEmpty() || here.equals(there)) {
      return Backing.PLAIN;
    }
    if (isSame(volume(direction.from(), here.get()), volume(direction.to(), there.get()))) {
      return new Backing.Alias(there.get());
    }
    return new Backing.Other(
        isUsed(pvc, there.get()) ? "it will be replaced once no VM uses it there" : "");
  }

  /**
   * Volumes at the standby site that are reserved for a PVC whose source now has a different
   * volume. A volume that is still bound at the source is excluded, because it backs some other
   * PVC. So is one that is gone there, because only this PV still leads to its data.
   */
  List<String> outdated(ObjectRef pvc) {
    Optional<String> now = ofSource(pvc);
    if (now.isEmpty()) {
      return List.of();
    }
    return view.volumesFor(direction.to().name(), pvc.namespace(), pvc.name()).stream()
        .filter(kept -> !kept.equals(now.get()))
        .filter(kept -> !view.attached(direction.to().name(), kept))
        .filter(kept -> !isSame(volume(direction.from(), now.get()), volume(direction.to(), kept)))
        .filter(kept ->
            volume(direction.from(), kept)
                .filter(source -> !source.phase().equals("Bound"))
                .isPresent())
        .toList();
  }

  /** Whether the standby PVC's volume was used by the source, and has been released there. */
  boolean isHandedOver(ObjectRef pvc) {
    Optional<String> there = volumeOf(direction.to(), pvc);
    return there.isPresent()
        && !isUsed(pvc, there.get())
        && view.volumesFor(direction.from().name(), pvc.namespace(), pvc.name()).stream()
            .map(name -> volume(direction.from(), name))
            .filter(here -> isSame(here, volume(direction.to(), there.get())))
            .anyMatch(here -> here.get().phase().equals("Released"));
  }

  /** Whether the PVC's volume at the standby site is not ready to be bound yet. */
  boolean isPending(ObjectRef pvc) {
    return volumeOf(direction.from(), pvc).filter(volume -> !isFreeFor(volume, pvc)).isPresent();
  }

  /**
   * Whether the standby site has reported the PVC, and the volume that it names. The PVC can be
   * created first, if it was bound after its last report.
   */
  boolean isCompleteAtStandby(ObjectRef pvc) {
    return view.list(direction.to().name(), pvc.kind(), pvc.namespace()).containsKey(pvc.name())
        && volumeOf(direction.to(), pvc).stream()
            .allMatch(name -> volume(direction.to(), name).isPresent());
  }

  private boolean isFreeFor(String volume, ObjectRef pvc) {
    return volume(direction.to(), volume)
        .filter(pv -> pv.phase().equals("Available"))
        .filter(pv -> pvc.namespace().equals(pv.claimNamespace()))
        .filter(pv -> pvc.name().equals(pv.claimName()))
        .isPresent();
  }

  private boolean isUsed(ObjectRef pvc, String volume) {
    String site = direction.to().name();
    return view.attached(site, volume)
        || view.users(site, pvc.namespace(), pvc.name()).stream()
            .anyMatch(vm -> isUp(pvc.namespace(), vm));
  }

  private boolean isUp(String namespace, String vm) {
    return view.get(
            VirtualMachineInstanceFact.class,
            direction.to().name(),
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            namespace,
            vm)
        .filter(guest -> !guest.isFinal())
        .isPresent();
  }

  private static boolean isSame(
      Optional<PersistentVolumeFact> one, Optional<PersistentVolumeFact> other) {
    return one.isPresent()
        && other.isPresent()
        && one.get().volumeHandle() != null
        && Objects.equals(one.get().volumeHandle(), other.get().volumeHandle())
        && Objects.equals(one.get().driver(), other.get().driver());
  }

  private Optional<String> volumeOf(ClusterId site, ObjectRef pvc) {
    return view.get(
            PersistentVolumeClaimFact.class,
            site.name(),
            ResourceKind.PERSISTENT_VOLUME_CLAIM,
            pvc.namespace(),
            pvc.name())
        .map(PersistentVolumeClaimFact::volumeName)
        .filter(name -> !name.isEmpty());
  }

  private Optional<PersistentVolumeFact> volume(ClusterId site, String name) {
    return view.get(
        PersistentVolumeFact.class, site.name(), ResourceKind.PERSISTENT_VOLUME, "", name);
  }
}
