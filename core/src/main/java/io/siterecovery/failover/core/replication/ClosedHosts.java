package io.siterecovery.failover.core.replication;

import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds nodes where DRBD does not let a VM open its disks, although it would on another node of the
 * same site. KubeVirt does not know this, and does not reschedule the VM.
 */
public final class ClosedHosts {

  /**
   * @param replication the disks of one VM
   * @param hosts where the VM is scheduled
   */
  public static Set<String> among(
      Set<String> hosts, ClusterId site, Replication replication, Instant now) {
    Set<String> closed = new TreeSet<>();
    replication.volumes().stream()
        .map(GroupVolume::resource)
        .flatMap(resource -> resource.stream())
        .distinct()
        .forEach(
            resource -> closed.addAll(among(hosts, replication.reportsOf(resource, site), now)));
    return closed;
  }

  private static Set<String> among(Set<String> hosts, List<NodeReport> reports, Instant now) {
    Set<String> open = new TreeSet<>();
    Set<String> closed = new TreeSet<>();
    for (NodeReport report : reports) {
      if (report.hasDisk()) {
        (isOpen(report, now) ? open : closed).add(report.node());
      }
    }
    closed.retainAll(hosts);
    return hosts.containsAll(open) ? Set.of() : closed;
  }

  private static boolean isOpen(NodeReport report, Instant now) {
    return report.isCurrentAt(now, Freshness.PROOF)
        && (report.state().role().is(PRIMARY)
            || (Boolean.TRUE.equals(report.state().mayPromote())
                && report.state().volumes().stream()
                    .noneMatch(disk -> disk.disk().is(CONSISTENT))));
  }

  private ClosedHosts() {}
}
