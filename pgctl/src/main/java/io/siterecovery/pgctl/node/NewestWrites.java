package io.siterecovery.pgctl.node;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import io.siterecovery.common.linstor.Replica;
import io.siterecovery.model.Availability;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Set;

/**
 * Finds the disks whose last writes may be only on a node that is about to be removed. Pure.
 *
 * <p>A replica that has lost its link stays UpToDate, so LINSTOR cannot tell. A replica at the
 * other site counts only if a current status says that it was in sync, or that the VM runs without
 * the node.
 *
 * @param site the nodes of its cluster
 * @param replicas all that LINSTOR has
 */
record NewestWrites(String node, Set<String> site, List<Replica> replicas) {

  /**
   * A warning for each such disk.
   *
   * @param group one that may be active at the node's site
   */
  List<String> warnings(Group group, boolean isStale) {
    return orEmpty(group.status().virtualMachines()).stream()
        .flatMap(vm ->
            orEmpty(vm.volumes()).stream()
                .filter(this::isLastAtSite)
                .filter(volume -> isStale || !isElsewhere(vm, volume)))
        .map(volume ->
            "%s may have writes to PVC %s/%s that the other site lacks"
                .formatted(node, group.namespace(), volume.pvc()))
        .distinct()
        .toList();
  }

  private static boolean isElsewhere(MemberStatus vm, VolumeStatus volume) {
    return vm.availability() == Availability.RUNNING || "InSync".equals(volume.standby());
  }

  private boolean isLastAtSite(VolumeStatus volume) {
    List<Replica> here =
        replicas.stream()
            .filter(one -> one.resource().equals(volume.drbdResource()))
            .filter(one -> site.contains(one.node()) || one.node().equals(node))
            .toList();
    return here.stream().anyMatch(one -> one.node().equals(node) && one.hasDisk())
        && here.stream().noneMatch(one -> !one.node().equals(node) && one.isUsable());
  }
}
