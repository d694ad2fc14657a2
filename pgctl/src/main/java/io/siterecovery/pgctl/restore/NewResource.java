package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Definition;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.pgctl.cli.Poll;
import io.siterecovery.pgctl.cluster.LinstorClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The LINSTOR resource that a snapshot is restored into, with its disk, or with all disks of a
 * consistency group. Each step can be repeated, so an interrupted command continues where it
 * stopped.
 *
 * <p>The resource is restored on one node only, and the control plane adds the other replicas. With
 * {@code ForceInitialSync}, LINSTOR would overwrite all restored replicas but one anyway, and keep
 * the one whose node comes first in the alphabet. The VM might then depend on the other site for
 * hours, and run on that site's version of the snapshot. See docs/adr/0084-restore.md.
 */
record NewResource(List<DiskHistory> histories, Snapshot snapshot, String node, String resource) {

  /** Present until a guest may have written to the resource. Only until then can it be reused. */
  private static final String UNUSED = "Aux/siterecovery/unused";

  /**
   * Without these two, a replica that is added later comes up empty, or lacks the last writes
   * before the snapshot, and is UpToDate all the same.
   */
  private static final String FORCE_SYNC = "DrbdOptions/ForceInitialSync";

  private static final String FIRST_NODE = "Linstor/Drbd/InitialUptoDateOn";

  /** linstor-csi sets this during a live migration, and a snapshot keeps it. */
  private static final String TWO_PRIMARIES = "DrbdOptions/Net/allow-two-primaries";

  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_REPEATS = 100;

  /**
   * Chooses the names, and changes nothing. They differ between the sites, so that what an
   * interrupted restore has left at one site never conflicts with a disk that is synced there.
   */
  static NewResource plan(
      ProtectedVm vm,
      List<DiskHistory> histories,
      Snapshot snapshot,
      String node,
      LinstorClient linstor) {
    for (int repeat = 0; repeat < MAX_REPEATS; repeat++) {
      String identity =
          String.join(
              "/",
              vm.site().name(),
              histories.getFirst().disk().resource(),
              snapshot.resource(),
              snapshot.name(),
              "" + repeat);
      String id = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString();
      NewResource planned =
          new NewResource(histories, snapshot, node, Restores.RESOURCE_PREFIX + id);
      if (planned.isAvailable(vm, linstor)) {
        return planned;
      }
    }
    throw refusal(
        "this snapshot has been restored %d times. Delete the PVCs that you no longer need"
            .formatted(MAX_REPEATS));
  }

  private boolean isAvailable(ProtectedVm vm, LinstorClient linstor) {
    Optional<Definition> definition = linstor.definition(resource);
    return definition.isEmpty()
        ? disks().stream().allMatch(disk -> disk.isUnclaimed(vm))
        : definition.get().properties().has(UNUSED)
            && disks().stream().allMatch(disk -> disk.isResumable(vm));
  }

  List<NewDisk> disks() {
    return histories.stream().map(one -> new NewDisk(one.disk(), snapshot, resource)).toList();
  }

  void create(ProtectedVm vm, LinstorClient linstor) {
    DiskHistory old = histories.getFirst();
    // They come first, so that pgctl status finds whatever an abandoned restore leaves in LINSTOR.
    disks().forEach(disk -> disk.createVolume(vm));
    if (linstor.definition(resource).isEmpty()) {
      linstor.createDefinition(resource, old.resourceGroup(), Map.of(UNUSED, "true"));
    }
    linstor.restore(snapshot, node, resource);
    String origin = awaitData(linstor);
    // The CSI driver would keep the resource forever for a volume that has no PersistentVolume.
    linstor.volumes(resource).keySet().stream()
        .filter(number -> histories.stream().noneMatch(one -> one.disk().number() == number))
        .forEach(number -> linstor.deleteVolume(resource, number));
    // The restore has copied the properties of the original.
    linstor.replaceVolumeProperty(resource, FIRST_NODE, origin);
    linstor.changeProperties(
        resource,
        Map.of(
            FORCE_SYNC,
            "true",
            VolumeOrigin.NAMESPACE,
            vm.namespace(),
            VolumeOrigin.CLAIM,
            disks().getFirst().claim(),
            Restores.PREDECESSORS,
            old.lineage(vm),
            Restores.PENDING_REPLICAS,
            Placement.format(old.replicas())),
        List.of(TWO_PRIMARIES));
    disks().forEach(disk -> disk.createPvc(vm));
  }

  /** Must come before anything can write to the disk. */
  void markUsed(LinstorClient linstor) {
    linstor.changeProperties(resource, Map.of(), List.of(UNUSED));
  }

  /** Returns the node that has it, which an earlier attempt may have chosen. */
  private String awaitData(LinstorClient linstor) {
    return Poll.until(
            READY_TIMEOUT,
            () ->
                linstor.replicas(resource).stream()
                    .filter(Replica::isUsable)
                    .map(Replica::node)
                    .findFirst())
        .orElseThrow(() ->
            refusal(
                "the restored volume has not become UpToDate on %s. For the cause, run linstor error-reports list. To start again, run linstor resource-definition delete %s, and then this command"
                    .formatted(node, resource)));
  }
}
