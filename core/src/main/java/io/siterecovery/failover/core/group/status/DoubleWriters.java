package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.status.DoubleWriter;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the listed or selected VMs that are running at both sites on one disk.
 *
 * <p>The fence cannot prevent this for a VM that has not joined its group, or in a group that has
 * no active site. So the check depends on neither membership nor ownership.
 *
 * <p>Two running VMIs of one name prove nothing: they may be different VMs with disks of their own,
 * or one may have died in a power cut that its API server has not noticed. Both must use the same
 * volume, and DRBD must report at each site that it takes writes.
 */
record DoubleWriters(GroupObservation observed) {

  List<DoubleWriter> all() {
    return Stream.concat(
            among(observed.sites(), observed.replication()),
            observed.restrictions().unjoined().stream()
                .flatMap(vms -> among(vms.sites(), vms.replication())))
        .toList();
  }

  private Stream<DoubleWriter> among(List<Site> sites, Replication replication) {
    return sites.getFirst().members().stream()
        .map(Member::name)
        .filter(
            vm ->
                sites.stream()
                    .allMatch(
                        site -> site.member(vm).filter(m -> m.power() == Power.UP).isPresent()))
        .filter(
            vm ->
                !Collections.disjoint(
                    writableVolumes(sites.getFirst(), vm, replication),
                    writableVolumes(sites.getLast(), vm, replication)))
        .map(vm -> new DoubleWriter(vm, stoppingAt(sites, vm), standby()));
  }

  private List<VolumeHandle> writableVolumes(Site site, String vm, Replication replication) {
    Member member = site.member(vm).orElseThrow();
    // An emergency failover can start a VM while the last report of its dead node is still recent
    // enough for messages. That source is then unreachable, or has been told to stop.
    Freshness freshness =
        site.known() && !member.isTerminating() ? Freshness.REPORT : Freshness.PROOF;
    List<String> resources =
        replication.reports().stream()
            .filter(report -> report.cluster().equals(site.cluster()))
            .filter(report -> report.isCurrentAt(observed.now(), freshness))
            .map(Replication.NodeReport::state)
            .filter(EmergencyAftermath::takesWrites)
            .map(DrbdResourceState::resource)
            .toList();
    return member.disks().stream()
        .flatMap(disk -> disk.pv().stream())
        .map(PersistentVolumeFact::volumeHandle)
        .filter(Objects::nonNull)
        .map(VolumeHandle::of)
        .filter(volume -> resources.contains(volume.resource()))
        .toList();
  }

  private static Optional<ClusterId> stoppingAt(List<Site> sites, String vm) {
    return sites.stream()
        .filter(site -> site.member(vm).filter(Member::halted).isPresent())
        .map(Site::cluster)
        .findFirst();
  }

  private Optional<ClusterId> standby() {
    return observed
        .activeSite()
        .filter(_ -> observed.frozenBy().isEmpty())
        .map(observed::otherThan);
  }
}
