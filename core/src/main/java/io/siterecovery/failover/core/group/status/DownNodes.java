package io.siterecovery.failover.core.group.status;

import io.siterecovery.common.OutOfService;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.repair.RefusedLinks;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.status.DownNode;
import io.siterecovery.model.Availability;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the nodes that are down at a site whose API server is reachable.
 *
 * <p>Kubernetes takes up to 50 seconds to mark a dead node as not ready, which is too late to page
 * someone within a minute. So a node is also reported while it is only suspected.
 */
final class DownNodes {

  private final GroupObservation observed;
  private final NodeVerdicts verdicts;

  DownNodes(GroupObservation observed) {
    this.observed = observed;
    this.verdicts = observed.replication().verdicts(observed.now());
  }

  /** The node that is confirmed to be down, and on which KubeVirt still shows the VM. */
  Optional<String> hostOf(Site site, Member member) {
    return member.guestHosts().stream()
        .filter(node -> site.known() && verdicts.of(node).isDead() && isOn(member, node))
        .findFirst();
  }

  /**
   * @param members the status of the group's VMs
   */
  List<DownNode> all(List<MemberStatus> members) {
    Map<String, Availability> availability = new HashMap<>();
    members.forEach(vm -> availability.put(vm.name(), vm.availability()));
    return observed.sites().stream()
        .flatMap(site -> at(site).stream().map(node -> describe(site, node, availability)))
        .toList();
  }

  /** Whether the active site has a node that could get the out-of-service taint. */
  boolean hasUnreadyNode() {
    return observed.activeSite().flatMap(observed::site).filter(Site::known).stream()
        .flatMap(site -> site.nodes().byName().values().stream())
        .anyMatch(node -> !node.ready());
  }

  /**
   * The nodes with replicas that are ready again, and that the taint still keeps from running
   * anything.
   */
  List<Replication.Host> stillOutOfService() {
    return observed
        .replication()
        .hosts()
        .filter(host ->
            observed
                .site(host.cluster())
                .filter(Site::known)
                .map(site -> site.nodes().byName().get(host.node()))
                .filter(node -> node.ready() && node.taintKeys().contains(OutOfService.TAINT))
                .isPresent())
        .toList();
  }

  /**
   * The cordoned nodes that run, but have taken the group's replicas down. The DRBD Operator does
   * that when a drain evicts its holder pods. LINSTOR's replicas do not depend on pods.
   */
  List<Replication.Host> drained() {
    return observed.replication().unreportedPeers().stream()
        .filter(host -> verdicts.of(host.node()) == NodeVerdict.REPORTING)
        .filter(host ->
            observed
                .site(host.cluster())
                .filter(site -> site.known() && !isOfLinstor(site))
                .map(site -> site.nodes().byName().get(host.node()))
                .filter(NodeFact::unschedulable)
                .isPresent())
        .toList();
  }

  private static boolean isOfLinstor(Site site) {
    return site.members().stream()
        .flatMap(vm -> vm.disks().stream())
        .noneMatch(Member.Disk::isOfDrbdOperator);
  }

  private DownNode describe(Site site, String node, Map<String, Availability> availability) {
    LocalRestart restart = new LocalRestart(observed, site, at(site));
    boolean isActive = observed.activeSite().filter(site.cluster()::equals).isPresent();
    Set<String> notRecovered = observed.notRecoveredAt(site.cluster());
    List<Member> vms =
        site.members().stream()
            .filter(vm -> isActive && !notRecovered.contains(vm.name()))
            .filter(vm ->
                switch (availability.getOrDefault(vm.name(), Availability.STOPPED)) {
                  // The taint removes a VM from its node, which stays the cause until it runs
                  // again.
                  case DOWN ->
                      isOn(vm, node)
                          || hasReplica(node, observed.replication().of(Set.of(vm.name())));
                  case UNKNOWN -> isOn(vm, node);
                  case RUNNING, CANNOT_WRITE, STOPPED -> false;
                })
            .toList();
    return new DownNode(
        node,
        site.cluster().name(),
        verdicts.of(node).isDead(),
        hasReplica(node, observed.replication()),
        isOfLinstor(site),
        vms.stream().map(Member::name).toList(),
        vms.isEmpty() ? Optional.empty() : restart.obstacle(vms),
        new RefusedLinks(observed.replication(), observed.now())
            .isolate(observed.otherThan(site.cluster())));
  }

  private static boolean hasReplica(String node, Replication replication) {
    return replication.volumes().stream()
        .flatMap(volume -> volume.resource().stream())
        .flatMap(resource -> replication.reportsOf(resource).stream())
        .anyMatch(report -> report.node().equals(node) && report.hasDisk());
  }

  /** A running VM also has a pod on the target of a live migration. */
  private static boolean isOn(Member member, String node) {
    return member
        .instance()
        .filter(VirtualMachineInstanceFact::isRunning)
        .map(vmi -> node.equals(vmi.node()))
        .orElseGet(() -> member.guestHosts().contains(node));
  }

  private Set<String> at(Site site) {
    if (!site.known()) {
      return Set.of();
    }
    Set<String> down = new TreeSet<>(verdicts.at(site.cluster(), NodeVerdict::isDown));
    site.members().stream()
        .flatMap(member -> member.guestHosts().stream())
        .filter(node -> verdicts.of(node).isDown())
        .forEach(down::add);
    return Collections.unmodifiableSet(down);
  }
}
