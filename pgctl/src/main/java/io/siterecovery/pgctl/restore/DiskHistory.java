package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.cluster.LinstorClient.Definition;
import io.siterecovery.pgctl.cluster.LinstorClient.Replica;
import io.siterecovery.pgctl.cluster.LinstorClient.Snapshot;
import io.siterecovery.pgctl.cluster.LinstorClient.Volume;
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

  /**
   * A property of a restored resource: {@code <namespace>/<vm>:<resource>,…}. It names its VM
   * because a clone inherits it.
   */
  static final String PREDECESSORS = "Aux/siterecovery/predecessors";

  private static final int MAX_PREDECESSORS = 30;

  /**
   * @param nodes those of the VM's site
   */
  static List<DiskHistory> read(
      ProtectedVm vm, List<VmDisk> disks, LinstorClient linstor, Set<String> nodes) {
    List<JsonNode> contents = contents(vm);
    return disks.stream().map(disk -> read(vm, disk, contents, linstor, nodes)).toList();
  }

  private static DiskHistory read(
      ProtectedVm vm,
      VmDisk disk,
      List<JsonNode> contents,
      LinstorClient linstor,
      Set<String> nodes) {
    Definition current =
        linstor
            .definition(disk.resource())
            .orElseThrow(
                () ->
                    refusal(
                        "LINSTOR does not have the volume %s of PVC %s. Check that spec.linstor in the ProtectionZone names its controller"
                            .formatted(disk.resource(), disk.claim())));
    VolumeOrigin.of(current.properties())
        .filter(origin -> !origin.allowsBindingIn(vm.namespace()))
        .ifPresent(
            origin -> {
              throw refusal("the volume of PVC " + disk.claim() + " " + origin.mismatch());
            });
    Optional<String> member = member(linstor.volumes(disk.resource()), disk);
    Set<String> resources = new LinkedHashSet<>(List.of(disk.resource()));
    String recorded = current.properties().path(PREDECESSORS).asText();
    if (recorded.startsWith(key(vm))) {
      resources.addAll(List.of(recorded.substring(key(vm).length()).split(",", -1)));
    }
    savedByKubeVirt(contents, disk)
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
            .flatMap(resource -> linstor.snapshots(resource).stream())
            .filter(
                snapshot -> member.isPresent() && member(snapshot.volumes(), disk).equals(member))
            // Another deployment in the same LINSTOR may have a namespace of the same name.
            .filter(
                snapshot ->
                    snapshot.nodes().stream()
                        .anyMatch(node -> nodes.contains(node) || isOn(node, replicas)))
            .sorted(Comparator.comparing(Snapshot::at))
            .toList(),
        replicas);
  }

  private static Optional<String> member(Map<Integer, Volume> volumes, VmDisk disk) {
    return Optional.ofNullable(volumes.get(disk.number())).map(Volume::member);
  }

  /** A VirtualMachineRestore replaces a disk too, and leaves only these objects as a trace. */
  private static List<JsonNode> contents(ProtectedVm vm) {
    try {
      return vm.api().list(ResourceKind.VM_SNAPSHOT_CONTENT, vm.namespace()).stream()
          .filter(
              one -> one.at("/spec/source/virtualMachine/metadata/name").asText().equals(vm.name()))
          .toList();
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
      return List.of();
    }
  }

  private static Stream<String> savedByKubeVirt(List<JsonNode> contents, VmDisk disk) {
    return contents.stream()
        .flatMap(content -> content.at("/spec/volumeBackups").valueStream())
        .filter(backup -> backup.path("volumeName").asText().equals(disk.name()))
        .map(backup -> backup.at("/persistentVolumeClaim/spec/volumeName").asText())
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
                .map(replica -> new Placement(replica.node(), String.valueOf(replica.pool()))),
            Placement.parse(pending).stream())
        .distinct()
        .toList();
  }

  /** The value of {@link #PREDECESSORS} for the disk that replaces this one. */
  String lineage(ProtectedVm vm) {
    return Stream.concat(
            Stream.of(disk.resource()), snapshots.reversed().stream().map(Snapshot::resource))
        .distinct()
        .limit(MAX_PREDECESSORS)
        .collect(Collectors.joining(",", key(vm), ""));
  }

  /**
   * The node to restore on: preferably one at the VM's site that has the current disk.
   *
   * @param nodes those of the VM's site
   */
  Optional<String> node(Snapshot snapshot, Set<String> nodes, List<String> online) {
    return snapshot.nodes().stream()
        .filter(node -> online.contains(node) && (nodes.contains(node) || isOn(node, replicas)))
        .max(
            Comparator.<String, Boolean>comparing(nodes::contains)
                .thenComparing(node -> isOn(node, replicas)));
  }

  private static boolean isOn(String node, List<Placement> replicas) {
    return replicas.stream().anyMatch(replica -> replica.node().equals(node));
  }

  private static String key(ProtectedVm vm) {
    return vm.namespace() + "/" + vm.name() + ":";
  }
}
