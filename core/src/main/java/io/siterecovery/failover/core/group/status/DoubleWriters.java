package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.status.DoubleWriter;
import java.time.Instant;
import java.util.List;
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
 *
 * <p>Even two recent reports are not enough. A guest that waits for a disk starts as soon as the
 * other one's node dies, and we would then advise stopping the only guest that is left. So each
 * agent must have sent a heartbeat after the other began to write. Kafka gives all of these their
 * time.
 */
record DoubleWriters(GroupObservation observed) {

  private record Candidate(DoubleWriter writer, boolean isConfirmed) {}

  private record Writer(VolumeHandle volume, NodeReport report) {
    /** A heartbeat of unknown age, as after a takeover, counts as expired only for a proof. */
    boolean wasAliveAfter(Writer other, Instant now) {
      return report.isCurrentAt(now, Freshness.PROOF)
          && report.heartbeat() instanceof Heartbeat.Received last
          && !last.appendedAt().isBefore(other.report().stateSince());
    }
  }

  List<DoubleWriter> all() {
    return candidates().filter(Candidate::isConfirmed).map(Candidate::writer).toList();
  }

  /** Whether the next heartbeats will decide. That ends at the latest when a report expires. */
  boolean awaitHeartbeats() {
    return !candidates().allMatch(Candidate::isConfirmed);
  }

  private Stream<Candidate> candidates() {
    return Stream.concat(
        among(observed.sites(), observed.replication()),
        observed.restrictions().unjoined().stream()
            .flatMap(vms -> among(vms.sites(), vms.replication())));
  }

  private Stream<Candidate> among(List<Site> sites, Replication replication) {
    return sites.getFirst().members().stream()
        .map(Member::name)
        .filter(vm -> sites.stream().allMatch(site -> runs(site, vm)))
        .flatMap(vm -> candidate(vm, sites, replication).stream());
  }

  /** A VMI that is being deleted counts too: its guest writes until it has shut down. */
  private static boolean runs(Site site, String vm) {
    return site.member(vm)
        .flatMap(Member::instance)
        .filter(vmi -> vmi.phase().equals("Running"))
        .isPresent();
  }

  private Optional<Candidate> candidate(String vm, List<Site> sites, Replication replication) {
    boolean isShared = false;
    // Each change of a disk's state would otherwise withdraw the finding for a moment.
    boolean isConfirmed = new StoredIncidents(observed).doubleWriters().anyMatch(vm::equals);
    for (Writer one : writers(sites.getFirst(), vm, replication)) {
      for (Writer other : writers(sites.getLast(), vm, replication)) {
        if (one.volume().equals(other.volume())) {
          isShared = true;
          isConfirmed |=
              one.wasAliveAfter(other, observed.now()) && other.wasAliveAfter(one, observed.now());
        }
      }
    }
    return isShared
        ? Optional.of(
            new Candidate(new DoubleWriter(vm, stoppingAt(sites, vm), standby()), isConfirmed))
        : Optional.empty();
  }

  private List<Writer> writers(Site site, String vm, Replication replication) {
    return site.member(vm).orElseThrow().disks().stream()
        .flatMap(disk -> disk.pv().map(PersistentVolumeFact::volumeHandle).stream())
        .map(VolumeHandle::of)
        .flatMap(volume ->
            replication.reportsOf(volume.resource(), site.cluster()).stream()
                .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
                .filter(report -> EmergencyAftermath.takesWrites(report.state()))
                .map(report -> new Writer(volume, report)))
        .toList();
  }

  private static Optional<ClusterId> stoppingAt(List<Site> sites, String vm) {
    return sites.stream()
        .filter(site ->
            site.member(vm)
                .filter(
                    member -> member.halted() || (member.vm().isEmpty() && member.isTerminating()))
                .isPresent())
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
