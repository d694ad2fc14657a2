package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.status.ReplacedDisk;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the data that VMs have lost sight of because their PVCs were created again.
 *
 * <p>A VM that is deleted and applied again gets fresh disks, which replicate as well as the old
 * ones did. Nothing has to be stored to notice that: a protected volume is retained, and keeps the
 * name of its deleted PVC until a user binds or deletes it.
 */
record ReplacedDisks(TenantView view, String namespace) {

  List<ReplacedDisk> of(Site active, Site standby) {
    return active.members().stream()
        .flatMap(vm -> vm.disks().stream().flatMap(disk -> of(vm, disk, List.of(active, standby))))
        .toList();
  }

  /** Both sites may have a PersistentVolume for the same data, so only the first is named. */
  private Stream<ReplacedDisk> of(Member vm, Disk disk, List<Site> sites) {
    String current = disk.pv().map(PersistentVolumeFact::volumeHandle).orElse(null);
    // KubeVirt replaces the PVC of a VM's TPM and EFI state at each migration, and copies its data.
    if (current == null
        || disk.pvc().filter(pvc -> pvc.stateOf() == null && pvc.volumeName() != null).isEmpty()) {
      return Stream.empty();
    }
    Map<VolumeHandle, ReplacedDisk> found = new LinkedHashMap<>();
    for (Site site : sites) {
      String cluster = site.cluster().name();
      for (String name : new TreeSet<>(view.volumesFor(cluster, namespace, disk.claim()))) {
        view.get(PersistentVolumeFact.class, cluster, ResourceKind.PERSISTENT_VOLUME, "", name)
            .filter(pv -> pv.phase().equals("Released") && !pv.meta().deleting())
            .map(PersistentVolumeFact::volumeHandle)
            .map(VolumeHandle::of)
            .ifPresent(handle ->
                found.putIfAbsent(
                    handle, new ReplacedDisk(vm.name(), disk.claim(), name, cluster)));
      }
    }
    found.remove(VolumeHandle.of(current));
    return found.values().stream();
  }
}
