package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.VolumeHandle;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the VMs that need a VolumeGroupSnapshot. KubeVirt takes one snapshot for each disk. For a
 * member of a consistency group, linstor-csi then pauses the writes, takes a snapshot of the whole
 * resource, fails, and never deletes that snapshot.
 */
public final class ConsistencyGroup {

  /** linstor-csi gives it to the resources of consistency groups. */
  private static final String RESOURCE_PREFIX = "cg-";

  public static boolean isUsedBy(GroupObservation observed, Member vm) {
    return vm.disks().stream().anyMatch(disk -> isMember(observed, disk));
  }

  /** The label alone proves nothing, because it counts only when the volume is created. */
  private static boolean isMember(GroupObservation observed, Disk disk) {
    return handle(disk)
        .filter(handle ->
            handle.number() > 0
                || handle.resource().startsWith(RESOURCE_PREFIX)
                || (handle.resource().startsWith(Restores.RESOURCE_PREFIX)
                    && label(disk).isPresent())
                || observed.replication().reportsOf(handle.resource()).stream()
                    .anyMatch(report -> report.state().volumes().size() > 1))
        .isPresent();
  }

  /**
   * The VM's PVCs that have the label in vain, because no two of them share a resource. The user
   * then relies on an order of writes that DRBD does not keep. Beside a group that exists, a
   * separate disk needs the label for snapshots, and is no mistake.
   */
  public static List<String> labeledInVain(Member vm) {
    List<Disk> labeled =
        vm.disks().stream()
            .filter(disk -> label(disk).isPresent() && !disk.isOfDrbdOperator())
            .toList();
    long resources =
        labeled.stream()
            .flatMap(disk -> handle(disk).stream())
            .map(VolumeHandle::resource)
            .distinct()
            .count();
    return resources > 1 && resources == labeled.size()
        ? labeled.stream().map(Disk::claim).toList()
        : List.of();
  }

  private static Optional<VolumeHandle> handle(Disk disk) {
    return disk.pv().map(PersistentVolumeFact::volumeHandle).map(VolumeHandle::of);
  }

  /** The values of the label that select the VM's PVCs. */
  static List<String> labels(Member vm) {
    return written(vm).flatMap(disk -> label(disk).stream()).distinct().sorted().toList();
  }

  /** The PVCs that the selector would miss. */
  static List<String> unlabeled(Member vm) {
    return written(vm).filter(disk -> label(disk).isEmpty()).map(Disk::claim).toList();
  }

  private static Stream<Disk> written(Member vm) {
    List<String> claims = SnapshotManifests.disks(vm);
    return vm.disks().stream().filter(disk -> claims.contains(disk.claim()));
  }

  private static Optional<String> label(Disk disk) {
    return disk.pvc().map(PersistentVolumeClaimFact::consistencyGroup);
  }

  private ConsistencyGroup() {}
}
