package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;

/**
 * Disks that DRBD replicates between both sites. The storage class alone does not show this,
 * because it only applies to new volumes: a volume may have no class, or may have got its second
 * replica later.
 */
public record ReplicatedDisks(GroupObservation observed) {

  /** Whether only the deployment's DRBD Operator can get the disk to the other site. */
  public boolean needsOperator(Disk disk) {
    return observed.restrictions().usesDrbdOperator()
        && disk.storageClass().filter(ReplicaPlacement::spans).isEmpty();
  }

  boolean include(Member member, Disk disk) {
    String whole = disk.pv().map(PersistentVolumeFact::volumeHandle).orElse("");
    String handle = whole.endsWith("/0") ? whole.substring(0, whole.length() - 2) : whole;
    return !handle.isEmpty()
        && observed.sites().size() > 1
        && observed.replication().volumes().stream()
            .filter(volume -> volume.vm().equals(member.name()))
            .filter(volume -> volume.pvc().equals(disk.claim()))
            .filter(volume -> volume.handle().equals(handle))
            .anyMatch(this::isAtBothSites);
  }

  /**
   * Whether both sites have a replica. {@link ReplicationHealth} checks whether they are in sync.
   */
  private boolean isAtBothSites(GroupVolume volume) {
    return volume.resource().isPresent()
        && observed.sites().stream()
            .allMatch(site ->
                observed.replication().reportsOf(volume.resource().get(), site.cluster()).stream()
                    .anyMatch(r -> r.disk(volume.number()).isPresent()));
  }
}
