package io.siterecovery.failover.core.replication;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Confirms with DRBD that a guest exists. KubeVirt shows a guest as running for minutes after its
 * node has died, and for a moment after the node has returned, so its word is not enough.
 *
 * @param counts whether a report is evidence
 */
public record OpenDisks(Replication replication, Predicate<NodeReport> counts) {

  /**
   * One open disk is enough, because a VM may list a disk that its guest gets only when it
   * restarts. DRBD cannot speak for a VM that has no known resource.
   *
   * @param hosts the nodes on which KubeVirt shows the guest; an empty name stands for any node
   */
  public boolean confirm(List<GroupVolume> disks, Set<String> hosts) {
    List<String> resources = disks.stream().flatMap(disk -> disk.resource().stream()).toList();
    return resources.isEmpty()
        || resources.stream()
            .flatMap(resource -> replication.reportsOf(resource).stream())
            .anyMatch(report -> counts.test(report) && isOpenOn(hosts, report));
  }

  /** A node without an agent is vouched for by a peer that sees it as Primary. */
  private static boolean isOpenOn(Set<String> hosts, NodeReport report) {
    return (report.isInUse() && (hosts.contains(report.node()) || hosts.contains("")))
        || report.state().peers().stream()
            .anyMatch(peer -> hosts.contains(peer.name()) && peer.role().is(Role.PRIMARY));
  }
}
