package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Disks for which DRBD would let both sites write at once. linstor-csi allows that for live
 * migration while a volume is attached to two nodes. Then only the fence prevents the other site
 * from writing.
 */
final class TwoPrimaries {

  /**
   * Warnings for sites without an admission policy. Such a site accepts a start of the VM, and the
   * control plane stops the VM only a moment later.
   */
  static List<String> remarks(GroupObservation observed) {
    return observed.activeSite().stream()
        .flatMap(activeSite ->
            observed.sites().stream()
                .filter(site -> !site.cluster().equals(activeSite))
                .filter(TwoPrimaries::isFencedReactively)
                .flatMap(site -> remark(observed, activeSite, site).stream()))
        .toList();
  }

  /**
   * A sentence about each disk that is open at the standby site while it is connected to a Primary.
   * Any pod that names the PVC causes that, and the fence stops only VMs.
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

  private static boolean isFencedReactively(Site site) {
    return site.fenceEnforced().filter(holds -> !holds).isPresent();
  }

  private static Optional<String> remark(
      GroupObservation observed, ClusterId activeSite, Site other) {
    TreeSet<String> claims = new TreeSet<>();
    for (GroupVolume volume : observed.replication().volumes()) {
      if (volume.resource().filter(r -> allows(observed, r, activeSite, other)).isPresent()) {
        claims.add(volume.pvc());
      }
    }
    return claims.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("DRBD allows two primaries for %s, and %s has no admission policy to prevent the"
                    + " VM from starting. If it is started there, both sites can write until it is stopped")
                .formatted(String.join(", ", claims), other.cluster()));
  }

  private static boolean allows(
      GroupObservation observed, String resource, ClusterId activeSite, Site other) {
    Set<String> there =
        observed.replication().reportsOf(resource, other.cluster()).stream()
            .map(NodeReport::node)
            .collect(Collectors.toSet());
    return observed.replication().reportsOf(resource, activeSite).stream()
        .filter(r -> r.isCurrentAt(observed.now(), Freshness.REPORT))
        .flatMap(r -> r.state().peers().stream())
        .filter(peer -> there.contains(peer.name()))
        .map(Peer::allowTwoPrimaries)
        .anyMatch(Boolean.TRUE::equals);
  }

  private TwoPrimaries() {}
}
