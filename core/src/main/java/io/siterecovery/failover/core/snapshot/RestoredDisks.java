package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Decides which replicas the disks from {@code pgctl restore} still have to get. */
public final class RestoredDisks {

  /**
   * The resources that lack a replica at a site; none during a failover, or while a site is
   * unreachable. They are taken from the VMs, because a disk that was added to one counts among the
   * group's volumes only once it is replicated.
   */
  public static List<String> unreplicated(GroupObservation observed) {
    if (observed.operation().isPresent() || !observed.sites().stream().allMatch(Site::known)) {
      return List.of();
    }
    return observed.sites().stream()
        .flatMap(site -> site.members().stream())
        .flatMap(member -> member.disks().stream())
        .flatMap(disk -> disk.pv().map(PersistentVolumeFact::volumeHandle).stream())
        .map(handle -> VolumeHandle.of(handle).resource())
        .filter(resource -> resource.startsWith(Restores.RESOURCE_PREFIX))
        .filter(resource ->
            observed.sites().stream()
                .anyMatch(site ->
                    observed.replication().reportsOf(resource, site.cluster()).stream()
                        .noneMatch(NodeReport::hasDisk)))
        .distinct()
        .toList();
  }

  /**
   * The replicas to add. A copy can be attached long after it was made, when a node of its
   * predecessor has been replaced. The emptiest pool of the same name at that site then takes over.
   *
   * @param pending where the predecessor had replicas
   * @param linstor with the replicas of this resource only
   * @param sites the nodes of each site
   * @return empty if a site has no such pool online
   */
  public static Optional<List<Placement>> missing(
      List<Placement> pending, Linstor linstor, List<Set<String>> sites) {
    Set<String> covered = new HashSet<>();
    linstor.replicas().stream().filter(Replica::hasDisk).forEach(one -> covered.add(one.node()));
    List<Placement> missing = new ArrayList<>();
    List<Placement> gone = new ArrayList<>();
    for (Placement where : pending) {
      if (!linstor.pools().containsKey(where.toString())) {
        gone.add(where);
      } else if (covered.add(where.node())) {
        missing.add(where);
      }
    }
    for (Set<String> nodes : sites) {
      if (!gone.isEmpty() && Collections.disjoint(nodes, covered)) {
        Optional<Placement> substitute = substitute(gone, nodes, linstor);
        if (substitute.isEmpty()) {
          return Optional.empty();
        }
        missing.add(substitute.get());
      }
    }
    return Optional.of(missing);
  }

  private static Optional<Placement> substitute(
      List<Placement> gone, Set<String> nodes, Linstor linstor) {
    return nodes.stream()
        .sorted()
        .filter(linstor.online()::contains)
        .flatMap(node -> gone.stream().map(old -> new Placement(node, old.pool())))
        .filter(where -> linstor.pools().containsKey(where.toString()))
        .max(
            Comparator.comparingLong(
                where -> Objects.requireNonNull(linstor.pools().get(where.toString())).freeKib()));
  }

  private RestoredDisks() {}
}
