package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;

/**
 * Disks for which DRBD would let both sites write at once. linstor-csi allows that for live
 * migration while a volume is attached to two nodes. Then only the fence prevents the other site
 * from writing.
 */
final class TwoPrimaries {

  /**
   * A sentence about each disk that is open at the standby site while it is connected to a Primary.
   * A pod that is older than the fence can cause that, and so can a process on the node.
   */
  static List<String> openAtStandby(GroupObservation observed) {
    return observed.activeSite().stream()
        .flatMap(active ->
            observed.replication().reports().stream()
                .filter(report -> !report.cluster().equals(active)))
        .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
        .filter(TwoPrimaries::isSecondPrimary)
        .map(report ->
            "%s is open on %s. To find the pod, %s"
                .formatted(
                    observed.replication().disksOf(report.state().resource()),
                    report.node(),
                    Commands.runOn(
                        report.cluster(),
                        Commands.listPods(observed.group().namespace(), report.node()))))
        .toList();
  }

  private static boolean isSecondPrimary(NodeReport report) {
    return report.state().role().is(Role.PRIMARY)
        && report.state().volumes().stream().noneMatch(v -> Boolean.FALSE.equals(v.open()))
        && report.state().peers().stream().anyMatch(peer -> peer.role().is(Role.PRIMARY));
  }

  private TwoPrimaries() {}
}
