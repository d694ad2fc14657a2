package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.membership.ReplicaPlacement;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the VMs of a dead node can restart at their own site.
 *
 * <p>That is the better choice, because a failover also stops the group's other VMs and changes
 * their addresses. But Kubernetes restarts a VM on whatever data DRBD offers, and reports no loss.
 * So a replica at the other site counts only if it had every write that the dead node acknowledged.
 * Otherwise an emergency failover is needed, which shows the possible loss first.
 *
 * @param down the site's nodes that are down
 */
record LocalRestart(GroupObservation observed, Site site, Set<String> down) {

  /** Why not all of these VMs can restart at the site; empty if they can. */
  Optional<String> obstacle(List<Member> vms) {
    return vms.stream()
        .flatMap(vm -> missingDisk(vm).stream())
        .findFirst()
        .or(() -> missingNode(vms))
        .or(() ->
            vms.stream()
                .filter(LocalRestart::isUnschedulable)
                .findFirst()
                .map(vm ->
                    "Kubernetes finds no node for VM %s on %s"
                        .formatted(vm.name(), site.cluster())));
  }

  private static boolean isUnschedulable(Member vm) {
    return vm.vm()
        .map(VirtualMachineFact::printableStatus)
        .filter("ErrorUnschedulable"::equals)
        .isPresent();
  }

  private Optional<String> missingDisk(Member vm) {
    return observed.replication().of(Set.of(vm.name())).volumes().stream()
        .flatMap(volume -> missing(vm, volume).stream())
        .findFirst();
  }

  private Optional<String> missing(Member vm, GroupVolume volume) {
    List<NodeReport> reports =
        volume.resource().map(observed.replication()::reportsOf).orElse(List.of());
    List<NodeReport> usable =
        reports.stream()
            .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
            .filter(report ->
                report
                    .disk(volume.number())
                    .filter(disk ->
                        disk.disk().is(DiskState.UP_TO_DATE)
                            && !Boolean.FALSE.equals(disk.quorum()))
                    .isPresent())
            .toList();
    if (usable.isEmpty()) {
      return Optional.of(
          "no node can offer %s without a forced promotion".formatted(volume.describe()));
    }
    if (usable.stream().anyMatch(report -> report.cluster().equals(site.cluster()))) {
      return Optional.empty();
    }
    if (vm.disks().stream()
        .anyMatch(disk -> disk.claim().equals(volume.pvc()) && !allowsRemoteAccess(disk))) {
      return Optional.of(
          "no other node of %s can attach %s".formatted(site.cluster(), volume.describe()));
    }
    if (dependsOnTieBreaker(usable, reports, volume.number())) {
      return Optional.of(
          "only a tie-breaker keeps the quorum of %s, which may not survive another node joining"
              .formatted(volume.describe()));
    }
    boolean complete =
        reports.stream()
            .filter(report -> down.contains(report.node()))
            .allMatch(last ->
                usable.stream().anyMatch(other -> wasInSync(last, other.node(), volume.number())));
    return complete
        ? Optional.empty()
        : Optional.of(
            "the remaining replica of %s may lack recent writes".formatted(volume.describe()));
  }

  /**
   * A restart adds a diskless node, which changes the tie-breakers' vote. A quorum that is lost
   * that way does not come back.
   */
  private static boolean dependsOnTieBreaker(
      List<NodeReport> usable, List<NodeReport> all, int number) {
    DrbdResourceState.Options options = usable.getFirst().state().options();
    boolean hasQuorum = options == null || !"off".equals(options.quorum());
    return hasQuorum
        && usable.size() * 2L
            <= all.stream().filter(report -> report.disk(number).isPresent()).count();
  }

  private static boolean allowsRemoteAccess(Member.Disk disk) {
    return !disk.isOfDrbdOperator()
        && disk.storageClass()
            .filter(storage -> new ReplicaPlacement(storage.parameters()).allowsRemoteAccess())
            .isPresent();
  }

  private static boolean wasInSync(NodeReport last, String replica, int number) {
    return last.state().peers().stream()
        .filter(peer ->
            peer.name().equals(replica)
                && peer.connection().is(ConnectionState.CONNECTED)
                && "C".equals(peer.protocol()))
        .flatMap(peer -> peer.volumes().stream())
        .anyMatch(
            volume -> volume.volume() == number && volume.peerDisk().is(DiskState.UP_TO_DATE));
  }

  private Optional<String> missingNode(List<Member> vms) {
    Map<String, NodeFact> others = new HashMap<>(site.nodes().byName());
    others.keySet().removeAll(down);
    // Nothing removes DRBD's taints for a restart, as a failover does.
    boolean fits =
        !others.isEmpty()
            && StartCheck.of(
                    new Nodes(others, Set.of()),
                    Usage.UNREAD,
                    List.of(vms.stream().flatMap(vm -> vm.demand().stream()).toList()))
                .obstacles()
                .isEmpty();
    return fits
        ? Optional.empty()
        : Optional.of("no other node of %s can run its VMs".formatted(site.cluster()));
  }
}
