package io.siterecovery.pgctl.restore;

import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.replica.ReplicaRepair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The points that some disks of a VM can go back to, and what is known about each. The list and the
 * restore both decide from it, so they cannot disagree. Only {@link #read} calls anything.
 *
 * @param others the rest of the VM's disks
 * @param shared the disks that other VMs have too
 * @param recorded the VirtualMachineSnapshots of all VMs in the namespace
 */
record Catalog(
    String vm,
    List<DiskHistory> disks,
    List<VmDisk> others,
    Set<String> shared,
    List<VmSnapshot> recorded,
    Nodes nodes) {

  /**
   * @param here the nodes of the VM's site
   * @param there those of the other site; none if it cannot be read
   * @param online those that LINSTOR can reach
   */
  record Nodes(Set<String> here, Set<String> there, Set<String> online) {}

  static Catalog read(ProtectedVm vm, List<VmDisk> disks, LinstorClient linstor) {
    Set<String> online = linstor.onlineNodes();
    Nodes nodes =
        new Nodes(
            ReplicaRepair.nodesOf(vm.api()),
            vm.atOtherSite(ReplicaRepair::nodesOf).orElse(Set.of()),
            online);
    List<VmSnapshot> recorded = VmSnapshot.read(vm, linstor);
    return new Catalog(
        vm.name(),
        disks.stream().map(disk -> DiskHistory.read(vm, disk, recorded, linstor, nodes)).toList(),
        VmDisk.others(vm, disks),
        VmDisk.shared(vm, disks).keySet(),
        recorded,
        nodes);
  }

  List<String> names() {
    return disks.stream().map(one -> one.disk().name()).toList();
  }

  /**
   * Oldest first. Another VM's snapshots are left out: it may share a disk, or have got one that
   * this VM had before a restore.
   */
  List<RestorePoint<Snapshot>> points() {
    Map<String, List<Snapshot>> byDisk = new HashMap<>();
    for (DiskHistory disk : disks) {
      byDisk.put(
          disk.disk().name(),
          disk.snapshots().stream()
              .filter(
                  one -> takers(one).isEmpty() || takers(one).stream().anyMatch(this::isOfThisVm))
              .filter(one -> !isOfAnotherDisk(one, disk))
              .toList());
    }
    return RestorePoint.of(byDisk, point -> !takers(point).isEmpty()).stream()
        .filter(point -> !isRestOfAnotherVm(point))
        .toList();
  }

  /**
   * A disk's predecessor can be another disk of the same VM: users attach a copy beside its
   * original, or the damaged disk beside the restored one, to move files between them. The disk
   * must not go back to what was saved as that other one.
   */
  private boolean isOfAnotherDisk(Snapshot snapshot, DiskHistory history) {
    VmDisk disk = history.disk();
    if (snapshot.resource().equals(disk.resource())) {
      return false;
    }
    List<VmDisk> neighbors =
        Stream.concat(disks.stream().map(DiskHistory::disk), others.stream())
            .filter(other -> !other.name().equals(disk.name()))
            .toList();
    List<VmSnapshot> takers = takers(snapshot);
    if (takers.isEmpty()) {
      // Without the objects, only a snapshot of the disk's own shows that it existed by then.
      Instant end = snapshot.at().plus(RestorePoint.MAX_SPREAD);
      return neighbors.stream()
              .anyMatch(other ->
                  other.resource().equals(snapshot.resource()) && other.number() == disk.number())
          && history.snapshots().stream()
              .anyMatch(own -> own.resource().equals(disk.resource()) && own.at().isBefore(end));
    }
    String volume = volume(snapshot);
    return takers.stream()
        .map(VmSnapshot::volumes)
        .allMatch(saved ->
            saved.containsKey(disk.name())
                ? !volume.equals(saved.get(disk.name()))
                : neighbors.stream().anyMatch(other -> volume.equals(saved.get(other.name()))));
  }

  /**
   * The objects that name the other VM may be gone with their site. Shared disks alone are this
   * VM's snapshot only if it had none of its other disks yet.
   */
  private boolean isRestOfAnotherVm(RestorePoint<Snapshot> point) {
    List<String> lacking = point.lacking(names());
    return !lacking.isEmpty()
        && shared.containsAll(point.snapshots().keySet())
        && takers(point).stream()
            .allMatch(one -> lacking.stream().anyMatch(one.volumes()::containsKey));
  }

  Consistency consistency(RestorePoint<Snapshot> point) {
    List<Consistency> said =
        takers(point).stream().map(VmSnapshot::consistency).distinct().toList();
    if (Set.copyOf(point.snapshots().values()).size() == 1
        && disksOf(point).map(one -> one.disk().number()).distinct().count() > 1) {
      return Consistency.GROUP;
    }
    return said.size() == 1 ? said.getFirst() : Consistency.UNKNOWN;
  }

  /** The names of all disks that KubeVirt saved with the point, as far as that is known. */
  List<String> saved(RestorePoint<Snapshot> point) {
    return takers(point).stream()
        .flatMap(one -> one.volumes().keySet().stream())
        .distinct()
        .toList();
  }

  /** The node to restore on: preferably one at the VM's site that has the current disk. */
  Optional<String> node(DiskHistory disk, RestorePoint<Snapshot> point) {
    return onlineNodes(disk, point)
        .max(
            Comparator.<String, Boolean>comparing(nodes.here()::contains)
                .thenComparing(disk::hasReplicaOn));
  }

  /** Whether each disk that the point has is on an online node. */
  boolean isOnline(RestorePoint<Snapshot> point) {
    return disksOf(point).allMatch(disk -> node(disk, point).isPresent());
  }

  /** The sites that could restore the point without the other one. */
  List<String> sites(RestorePoint<Snapshot> point, String here, String there) {
    List<String> sites = new ArrayList<>();
    for (boolean isHere : List.of(true, false)) {
      if (disksOf(point)
          .allMatch(disk ->
              onlineNodes(disk, point).anyMatch(node -> nodes.here().contains(node) == isHere))) {
        sites.add(isHere ? here : there);
      }
    }
    return sites;
  }

  private Stream<DiskHistory> disksOf(RestorePoint<Snapshot> point) {
    return disks.stream().filter(disk -> point.snapshots().containsKey(disk.disk().name()));
  }

  private Stream<String> onlineNodes(DiskHistory disk, RestorePoint<Snapshot> point) {
    return Optional.ofNullable(point.snapshots().get(disk.disk().name())).stream()
        .flatMap(snapshot -> snapshot.nodes().stream())
        .filter(node -> nodes.online().contains(node) && disk.isOfDeployment(node, nodes));
  }

  /** This VM's snapshots that may have taken all of the point. */
  private List<VmSnapshot> takers(RestorePoint<Snapshot> point) {
    Set<Snapshot> all = Set.copyOf(point.snapshots().values());
    return all.stream()
        .flatMap(one -> takers(one).stream())
        .filter(this::isOfThisVm)
        .distinct()
        .filter(taker -> all.stream().allMatch(one -> takers(one).contains(taker)))
        .toList();
  }

  private List<VmSnapshot> takers(Snapshot snapshot) {
    return VmSnapshot.thatTook(snapshot, volume(snapshot), recorded);
  }

  /** The CSI driver names a resource after its PersistentVolume, but an administrator need not. */
  private String volume(Snapshot snapshot) {
    return Stream.concat(disks.stream().map(DiskHistory::disk), others.stream())
        .filter(disk -> disk.resource().equals(snapshot.resource()))
        .map(disk -> disk.pv().at("/metadata/name").asText())
        .findFirst()
        .orElse(snapshot.resource());
  }

  private boolean isOfThisVm(VmSnapshot snapshot) {
    return snapshot.vm().equals(vm);
  }
}
