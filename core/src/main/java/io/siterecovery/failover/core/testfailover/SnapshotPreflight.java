package io.siterecovery.failover.core.testfailover;

import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.VolumeHandle;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether LINSTOR can take snapshots of all disks, and from which replicas, before any call
 * changes anything. LINSTOR itself refuses a snapshot only after it has suspended production's
 * writes.
 */
public final class SnapshotPreflight {

  /**
   * A disk of the group.
   *
   * @param bound whether the active site has bound or reserved this very volume for the PVC
   */
  public record Wanted(String vm, String claim, String resource, int volume, boolean bound) {

    /** The disk with the binding that these volumes of the active site show. */
    public Wanted boundBy(Collection<PersistentVolumeFact> active, String namespace) {
      VolumeHandle handle = new VolumeHandle(resource, volume);
      return new Wanted(
          vm,
          claim,
          resource,
          volume,
          active.stream()
              .filter(pv -> !pv.phase().equals("Released"))
              .filter(pv -> namespace.equals(pv.claimNamespace()) && claim.equals(pv.claimName()))
              .map(PersistentVolumeFact::volumeHandle)
              .anyMatch(other -> other != null && VolumeHandle.of(other).equals(handle)));
    }
  }

  /**
   * The state of LINSTOR.
   *
   * @param online nodes whose satellite is online
   * @param pools by {@code <node>/<pool>}
   * @param unfinished resources that have an unfinished snapshot
   * @param owners by resource, the PVC for which it was created; absent if LINSTOR has not recorded
   *     it
   */
  public record Linstor(
      Set<String> online,
      List<Replica> replicas,
      Map<String, Pool> pools,
      Set<String> unfinished,
      Map<String, VolumeOrigin> owners) {

    /**
     * A snapshot whose controller restarted meanwhile stays unfinished for ever. So one is in the
     * way only while it pauses writes, which is the only part that a second one can disturb.
     */
    public Linstor withoutInterrupted(GroupObservation observed) {
      return new Linstor(
          online,
          replicas,
          pools,
          unfinished.stream().filter(one -> isPaused(observed, one)).collect(Collectors.toSet()),
          owners);
    }
  }

  /** Whether a node reports that a snapshot has paused the writes of a resource. */
  public static boolean isPaused(GroupObservation observed, String resource) {
    return observed.replication().reportsOf(resource).stream()
        .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
        .anyMatch(report -> report.state().suspended().contains("user"));
  }

  /**
   * @param nodes by resource, the node whose replica is copied
   * @param refusals reasons against the snapshots; empty if there are none
   */
  public record Verdict(Map<String, String> nodes, List<String> refusals) {}

  /**
   * Validates all disks together.
   *
   * @param site nodes of the cluster where the copies are to run
   * @param namespace of the group
   */
  public static Verdict of(
      List<Wanted> disks, Set<String> site, String namespace, Linstor linstor, CloneSpace space) {
    Map<String, String> nodes = new HashMap<>();
    List<String> refusals = new ArrayList<>();
    for (Wanted disk : disks) {
      String name = "disk " + disk.claim() + " (" + disk.resource() + ")";
      List<Replica> all =
          linstor.replicas().stream()
              .filter(r -> r.resource().equals(disk.resource()) && r.hasDisk())
              .toList();
      Optional<String> foreign = foreign(disk, namespace, linstor);
      if (foreign.isPresent()) {
        refusals.add(foreign.get());
        continue;
      }
      for (Replica replica : all) {
        Pool pool = linstor.pools().get(replica.node() + "/" + replica.pool());
        if (pool == null || !pool.takesSnapshots()) {
          refusals.add(
              "%s: storage pool %s of node %s does not support snapshots"
                  .formatted(name, replica.pool(), replica.node()));
        }
      }
      if (all.stream().anyMatch(Replica::resizing)) {
        refusals.add(name + " is being resized");
      }
      if (linstor.unfinished().contains(disk.resource())) {
        refusals.add(name + ": another snapshot is in progress");
      }
      List<Replica> usable =
          all.stream()
              .filter(r -> site.contains(r.node()))
              .filter(r -> linstor.online().contains(r.node()))
              .filter(Replica::isUsable)
              .toList();
      if (usable.isEmpty()) {
        refusals.add(name + why(all, site, linstor.online()));
      } else {
        nodes.put(disk.resource(), best(disk, usable, disks, linstor, site));
      }
    }
    List<Replica> copied =
        linstor.replicas().stream()
            .filter(replica -> replica.node().equals(nodes.get(replica.resource())))
            .toList();
    refusals.addAll(space.refusals(copied, linstor.pools()));
    return new Verdict(Map.copyOf(nodes), refusals.stream().distinct().toList());
  }

  /** Why the data of a disk may be another namespace's. */
  public static Optional<String> foreign(Wanted disk, String namespace, Linstor linstor) {
    return Optional.ofNullable(linstor.owners().get(disk.resource()))
        .filter(owner -> !mayBelongTo(owner, namespace, disk))
        .map(owner -> "disk %s (%s) %s".formatted(disk.claim(), disk.resource(), owner.mismatch()));
  }

  private static boolean mayBelongTo(VolumeOrigin owner, String namespace, Wanted disk) {
    return owner.isFor(namespace, disk.claim())
        || (disk.bound() && owner.allowsBindingIn(namespace));
  }

  private static String why(List<Replica> all, Set<String> site, Set<String> online) {
    Set<String> there = new TreeSet<>();
    for (Replica replica : all) {
      if (site.contains(replica.node())) {
        there.add(
            replica.node()
                + (!online.contains(replica.node())
                    ? " is offline"
                    : replica.isInService()
                        ? " is not UpToDate"
                        : " is inactive, or being deleted or evacuated"));
      }
    }
    return there.isEmpty()
        ? " has no replica on the test cluster"
        : " has no usable replica on the test cluster: " + String.join(", ", there);
  }

  /** Prefers the node with most disks of the VM, so that the copy finds its disks in one place. */
  private static String best(
      Wanted disk, List<Replica> usable, List<Wanted> disks, Linstor linstor, Set<String> site) {
    List<String> ofVm =
        disks.stream()
            .filter(d -> d.vm().equals(disk.vm()))
            .map(Wanted::resource)
            .distinct()
            .toList();
    return usable.stream()
        .map(Replica::node)
        .max(
            Comparator.<String>comparingLong(node ->
                    linstor.replicas().stream()
                        .filter(r -> r.node().equals(node))
                        .filter(r -> site.contains(node))
                        .filter(Replica::isUsable)
                        .filter(r -> ofVm.contains(r.resource()))
                        .count())
                .thenComparing(Comparator.reverseOrder()))
        .orElseThrow();
  }

  private SnapshotPreflight() {}
}
