package io.siterecovery.failover.core.loss;

import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.failover.core.proof.LostPeers;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.DataLosses;
import io.siterecovery.model.FailoverStatus.LastContact;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds out when a site was last heard from, and whether the other site had all writes then. */
public final class LastContacts {

  /** Empty if a node of the source still reports, or if its nodes failed at different times. */
  public static Optional<LastContact> of(SiteLink link) {
    Predicate<NodeReport> reports = r -> r.isCurrentAt(link.now(), link.freshness());
    // Without reports from the target either, the fault may be on the way to us.
    if (link.sources().stream().anyMatch(reports) || link.targets().stream().noneMatch(reports)) {
      return Optional.empty();
    }
    // The last report of a node that neither stored nor used the disk says nothing about it.
    return DataLosses.together(
        link.sources().stream()
            .filter(r -> r.hasDisk() || r.isInUse())
            .map(report -> of(report, link))
            .toList());
  }

  /** Empty if one of the disks has none. */
  public static Optional<LastContact> together(List<Optional<LastContact>> disks) {
    return disks.stream().allMatch(Optional::isPresent)
        ? DataLosses.together(disks.stream().flatMap(Optional::stream).toList())
        : Optional.empty();
  }

  private static LastContact of(NodeReport report, SiteLink link) {
    Instant time = SiteLink.lastReported(report).truncatedTo(ChronoUnit.SECONDS);
    // A diskless Primary has a connection of its own to each replica.
    boolean reachesTarget =
        !report.state().role().is(PRIMARY)
            || link.targets().stream()
                .filter(NodeReport::hasDisk)
                .allMatch(target -> LostPeers.isConnected(report, target.node()));
    Instant earliest = time.minus(Links.NOTICED_WITHIN).minus(DataLosses.SAME_OUTAGE);
    return new LastContact(
        report.cluster().name(),
        time,
        link.isSynchronous()
            && link.isReplicating()
            && link.measured() == 0
            && reachesTarget
            && link.lastInSync().filter(at -> !at.isBefore(earliest)).isPresent());
  }

  private LastContacts() {}
}
