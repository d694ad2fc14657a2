package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.group.model.DiskChanges;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.VolumeHandle;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides what a failover does with a disk that a VM has at one site, while its definition at the
 * other site does not. Such a disk is <em>added</em>, and is one of two kinds:
 *
 * <ul>
 *   <li>An <em>extra</em> disk, if the other definition has no disk that this one lacks. The VM
 *       there is complete without it, and can be recovered. If the disk may hold data, it is
 *       <em>omitted</em>: a failover must report its data as lost.
 *   <li>A <em>replacement</em> otherwise. It may have taken over the data of a disk that the other
 *       definition still has, which is then outdated.
 * </ul>
 *
 * @param replicas the last report of each node about a DRBD resource
 */
public record AddedDisks(List<Site> sites, Function<String, Collection<RoutedDrbdState>> replicas) {

  /**
   * Whether the disk cannot reach the other site, or has not yet, so that the VM there goes without
   * it. The VM is then recovered from its other disks.
   */
  public boolean staysAt(Site site, Member member, Disk disk) {
    DiskChanges changes = changes(site, member);
    return disk.hasVolume()
        ? changes.isExtra(disk.claim())
            && (!isReplicated(disk) || awaitsFirstSync(disk, other(site)))
        : changes.added().contains(disk.claim());
  }

  /** Whether the disk may have taken over the data of one that the other site's VM still has. */
  public boolean isReplacement(Site site, Member member, Disk disk) {
    DiskChanges changes = changes(site, member);
    return disk.hasVolume() && changes.replaces() && changes.added().contains(disk.claim());
  }

  /**
   * The disks whose data a failover from this site would leave behind. A site that is lost may have
   * created a PVC without reporting it.
   */
  public Stream<GroupVolume> omitted(Site site, Member member) {
    DiskChanges changes = changes(site, member);
    return member.disks().stream()
        .filter(disk -> changes.isExtra(disk.claim()))
        .filter(disk -> disk.hasVolume() || (disk.pvc().isEmpty() && !site.known()))
        .map(disk ->
            new GroupVolume(
                member.name(),
                disk.claim(),
                Optional.empty(),
                0,
                "the VM on %s does not have this disk".formatted(other(site).cluster())));
  }

  private boolean isReplicated(Disk disk) {
    return disk.isOfDrbdOperator()
        || (disk.pvc().filter(pvc -> Boolean.TRUE.equals(pvc.sharedFiles())).isEmpty()
            && !ReplicaPlacement.isLocal(
                disk, sites.stream().map(site -> site.cluster().name()).toList(), replicas));
  }

  /** The last reports of a lost site prove nothing, and the surviving VM needs all its disks. */
  private boolean awaitsFirstSync(Disk disk, Site other) {
    return other.known()
        && disk.pv()
            .map(PersistentVolumeFact::volumeHandle)
            .filter(handle -> isUpToDate(VolumeHandle.of(handle), other))
            .isEmpty();
  }

  private boolean isUpToDate(VolumeHandle handle, Site site) {
    return replicas.apply(handle.resource()).stream()
        .filter(replica -> replica.cluster().equals(site.cluster().name()))
        .flatMap(replica -> replica.state().volumes().stream())
        .anyMatch(
            volume -> volume.volume() == handle.number() && volume.disk().is(DiskState.UP_TO_DATE));
  }

  private DiskChanges changes(Site site, Member member) {
    return DiskChanges.of(member.vm(), other(site).member(member.name()).flatMap(Member::vm));
  }

  private Site other(Site site) {
    return sites.getFirst().cluster().equals(site.cluster()) ? sites.getLast() : sites.getFirst();
  }
}
