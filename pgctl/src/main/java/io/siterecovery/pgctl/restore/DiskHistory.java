package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Definition;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.restore.Catalog.Nodes;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The snapshots of a disk, and of the disks that it has replaced.
 *
 * <p>The user of this command can reach all of LINSTOR, and often acts for a tenant. Whatever a
 * tenant can write, such as a PVC, a label or a VirtualMachineSnapshotContent, may name another
 * tenant's volume. So a resource counts only on evidence that tenants cannot write: the binding of
 * its PersistentVolume, or a property in LINSTOR.
 *
 * @param snapshots those on a node of this deployment, oldest first
 * @param replicas where the current disk has replicas, or was to get them
 */
record DiskHistory(
    VmDisk disk, String resourceGroup, List<Snapshot> snapshots, List<Placement> replicas) {

  private static final int MAX_PREDECESSORS = 30;

  static DiskHistory read(
      ProtectedVm vm, VmDisk disk, List<VmSnapshot> recorded, LinstorClient linstor, Nodes nodes) {
    Definition current =
        linstor
            .definition(disk.resource())
            .orElseThrow(() ->
                refusal(
                    "LINSTOR does not have the volume %s of PVC %s. Check that spec.linstor in the ProtectionZone names its controller"
                        .formatted(disk.resource(), disk.claim())));
    VolumeOrigin.of(current.properties())
        .filter(origin -> !origin.allowsBindingIn(vm.namespace()))
        .ifPresent(origin -> {
          throw refusal("the volume of PVC " + disk.claim() + " " + origin.mismatch());
        });
    Optional<String> member = member(linstor.volumes(disk.resource()), disk);
    Set<String> resources = new LinkedHashSet<>(List.of(disk.resource()));
    resources.addAll(Restores.predecessors(current.properties(), vm.namespace(), vm.name()));
    savedByKubeVirt(vm, recorded, disk)
        .filter(
            resource -> !resources.contains(resource) && isOf(vm.namespace(), resource, linstor))
        .limit(MAX_PREDECESSORS)
        .toList()
        .forEach(resources::add);
    List<Placement> replicas = placements(disk, current, linstor);
    return new DiskHistory(
        disk,
        current.resourceGroup(),
        resources.stream()
            .flatMap(resource -> linstor.restorePoints(resource).stream())
            .filter(
                snapshot -> member.isPresent() && member(snapshot.volumes(), disk).equals(member))
            .filter(snapshot ->
                snapshot.nodes().stream().anyMatch(node -> isOfDeployment(node, nodes, replicas)))
            .sorted(Comparator.comparing(Snapshot::at))
            .toList(),
        replicas);
  }

  /** Whether a snapshot of the disk's resource, or of a predecessor, has the disk's volume. */
  static boolean isIn(Snapshot snapshot, VmDisk disk, LinstorClient linstor) {
    return member(snapshot.volumes(), disk).equals(member(linstor.volumes(disk.resource()), disk));
  }

  private static Optional<String> member(Map<Integer, Volume> volumes, VmDisk disk) {
    return Optional.ofNullable(volumes.get(disk.number())).map(Volume::member);
  }

  /** A VirtualMachineRestore or an edit replaces a disk too, and leaves no other trace. */
  private static Stream<String> savedByKubeVirt(
      ProtectedVm vm, List<VmSnapshot> recorded, VmDisk disk) {
    return recorded.stream()
        .filter(one -> one.vm().equals(vm.name()))
        .flatMap(one -> Stream.ofNullable(one.volumes().get(disk.name())))
        .filter(name -> name.matches("\\w[\\w-]{1,47}"))
        .distinct();
  }

  private static boolean isOf(String namespace, String resource, LinstorClient linstor) {
    return linstor
        .definition(resource)
        .flatMap(definition -> VolumeOrigin.of(definition.properties()))
        .filter(origin -> origin.proves(namespace))
        .isPresent();
  }

  private static List<Placement> placements(
      VmDisk disk, Definition current, LinstorClient linstor) {
    String pending =
        disk.resource().startsWith(Restores.RESOURCE_PREFIX)
            ? current.properties().path(Restores.PENDING_REPLICAS).asText()
            : "";
    return Stream.concat(
            linstor.replicas(disk.resource()).stream()
                .filter(Replica::hasDisk)
                .map(replica -> new Placement(replica.node(), replica.pool())),
            Placement.parse(pending).stream())
        .distinct()
        .toList();
  }

  /** The value of {@link Restores#PREDECESSORS} for the disk that replaces this one. */
  String lineage(ProtectedVm vm) {
    return Stream.concat(
            Stream.of(disk.resource()), snapshots.reversed().stream().map(Snapshot::resource))
        .distinct()
        .limit(MAX_PREDECESSORS)
        .collect(Collectors.joining(",", key(vm), ""));
  }

  /**
   * Lets an existing disk, which is about to replace this one, list this one's snapshots beside its
   * own.
   */
  void passOn(ProtectedVm vm, DiskHistory next, LinstorClient linstor) {
    List<Snapshot> both =
        Stream.concat(snapshots.stream(), next.snapshots.stream())
            .sorted(Comparator.comparing(Snapshot::at))
            .toList();
    String lineage = new DiskHistory(disk, resourceGroup, both, replicas).lineage(vm);
    linstor.changeProperties(
        next.disk.resource(), Map.of(Restores.PREDECESSORS, lineage), List.of());
  }

  boolean hasReplicaOn(String node) {
    return isOn(node, replicas);
  }

  boolean isOfDeployment(String node, Nodes nodes) {
    return isOfDeployment(node, nodes, replicas);
  }

  /** Another deployment in the same LINSTOR may have a namespace of the same name. */
  private static boolean isOfDeployment(String node, Nodes nodes, List<Placement> replicas) {
    return nodes.here().contains(node) || nodes.there().contains(node) || isOn(node, replicas);
  }

  private static boolean isOn(String node, List<Placement> replicas) {
    return replicas.stream().anyMatch(replica -> replica.node().equals(node));
  }

  private static String key(ProtectedVm vm) {
    return vm.namespace() + "/" + vm.name() + ":";
  }
}
