package io.siterecovery.failover.core.group.power;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the VMs that are known to be unable to start at a site until a user acts. The boot order
 * does not wait for them, so that one fault does not keep a whole group down. It does wait for a VM
 * that is only slow, or about which too little is known.
 */
record BlockedVms(GroupObservation observed, Site site) {
  Set<String> all() {
    NodeVerdicts nodes = observed.replication().verdicts(observed.now());
    return site.members().stream()
        .filter(vm -> isBlocked(vm, nodes))
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  /** A VM first gets its own turn, so that it cannot boot too early if its fault is repaired. */
  private boolean isBlocked(Member vm, NodeVerdicts nodes) {
    if (vm.vm().isEmpty()) {
      return observed.sites().stream().anyMatch(other -> !other.known())
          || SyncDirection.of(observed).filter(sync -> sync.to().equals(site.cluster())).isEmpty();
    }
    if (PowerSwitch.isOff(vm)) {
      return false;
    }
    return vm.guestHosts().stream().anyMatch(node -> nodes.of(node) == NodeVerdict.DEAD)
        || (vm.power() != Power.UP
            && observed.replication().of(Set.of(vm.name())).volumes().stream()
                .anyMatch(volume -> isUnavailable(volume, nodes)));
  }

  private boolean isUnavailable(GroupVolume volume, NodeVerdicts nodes) {
    List<NodeReport> all =
        volume.resource().map(observed.replication()::reportsOf).orElse(List.of());
    List<NodeReport> here =
        all.stream().filter(report -> report.cluster().equals(site.cluster())).toList();
    // If only the other site has a replica left, a diskless node may still reach it.
    boolean isKnown =
        here.stream().anyMatch(this::isCurrent)
            || (!here.isEmpty() && all.stream().noneMatch(this::isCurrent));
    return isKnown
        && here.stream()
            .allMatch(
                report -> nodes.of(report.node()).isDead() || lacksData(report, volume.number()));
  }

  private boolean lacksData(NodeReport report, int number) {
    if (!isCurrent(report)) {
      return report.heartbeat() instanceof Replication.Heartbeat.Received last
          && !last.moduleLoaded();
    }
    return report
            .disk(number)
            .filter(disk ->
                disk.disk().is(DiskState.UP_TO_DATE) || disk.disk().is(DiskState.CONSISTENT))
            .isEmpty()
        && report.state().peers().stream()
            .noneMatch(peer ->
                report.isConnectedTo(peer.name())
                    && peer.volumes().stream()
                        .anyMatch(
                            v -> v.volume() == number && v.peerDisk().is(DiskState.UP_TO_DATE)));
  }

  private boolean isCurrent(NodeReport report) {
    return report.isCurrentAt(observed.now(), Freshness.REPORT);
  }
}
