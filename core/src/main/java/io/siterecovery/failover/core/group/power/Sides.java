package io.siterecovery.failover.core.group.power;

import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.group.membership.UnprotectedMembers;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reduces the observation of a group to what FailoverPolicy waits for at each site. */
public record Sides(GroupObservation observed) {

  /** The state of a site in the form that decisions about a Failover use. */
  public Side of(Site site) {
    return of(site, UnprotectedMembers.of(observed, site, true));
  }

  /**
   * The active site as a target. Of the VMs that have not joined, it lacks only those elsewhere.
   */
  public Side ofActive(Site site) {
    PendingMembers pending = observed.restrictions().pending();
    return of(
        site,
        pending.unprotected().stream()
            .filter(vm -> !pending.runsAt(site.cluster(), vm.name()))
            .toList());
  }

  private Side of(Site site, List<UnprotectedVm> unjoined) {
    WaitingVms waiting = PowerPolicy.waiting(observed, site);

    Map<String, Duration> timeouts = startTimeouts();

    Set<String> left =
        observed
            .ownership()
            .map(o -> o.ownership().notRecoveredAt(site.cluster()))
            .orElse(Set.of());
    IdleVms resting = new IdleVms(observed);
    NodeVerdicts nodes = observed.replication().verdicts(observed.now());
    return new Side(
        site.known(),
        site.members().stream()
            .filter(m -> !left.contains(m.name()))
            .map(m ->
                new Vm(
                    m.name(),
                    m.vm().isPresent(),
                    power(site, m, nodes),
                    m.fencingToken(),
                    site.fencedBy(m.name()).filter(_ -> site.fencesAll(m)),
                    waiting.shown(m.name()),
                    Optional.ofNullable(timeouts.get(m.name())),
                    new Remains(m.hosts(), m.halted(), m.problem(), down(m, nodes)),
                    resting.isIntentionallyStopped(site, m),
                    m.disks().stream().filter(d -> d.pvc().isEmpty()).map(d -> d.claim()).toList()))
            .toList(),
        desiredPower(site),
        false,
        site.closedNodes(),
        missingPolicies(site.cluster()),
        unjoined);
  }

  /**
   * KubeVirt shows a guest as running for minutes after its node has died, and for a moment after
   * the node has returned. The node's agent starts later than the kubelet that corrects this.
   */
  private Power power(Site site, Member member, NodeVerdicts nodes) {
    Power power = member.effectivePower();
    String node = member.instance().map(VirtualMachineInstanceFact::node).orElse(null);
    if (power != Power.UP || node == null) {
      return power;
    }
    boolean mayHaveBooted =
        nodes.of(node) != NodeVerdict.REPORTING || site.closedNodes().contains(node);
    return nodes.of(node).isDown() || (mayHaveBooted && hasNoDiskOpen(member, node))
        ? Power.UNKNOWN
        : power;
  }

  /** Whether DRBD's peers see the node, and see it as Secondary for all disks of the VM. */
  private boolean hasNoDiskOpen(Member member, String node) {
    List<Peer> seen =
        observed.replication().of(Set.of(member.name())).volumes().stream()
            .flatMap(volume -> volume.resource().stream())
            .flatMap(resource -> observed.replication().reportsOf(resource).stream())
            .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
            .filter(report -> report.isConnectedTo(node))
            .flatMap(report -> report.state().peers().stream())
            .filter(peer -> peer.name().equals(node))
            .toList();
    return !seen.isEmpty() && seen.stream().allMatch(peer -> peer.role().is(Role.SECONDARY));
  }

  private static Map<String, NodeVerdict> down(Member member, NodeVerdicts nodes) {
    return member.hosts().stream()
        .filter(node -> nodes.of(node).isDown())
        .collect(Collectors.toMap(node -> node, nodes::of));
  }

  /** The network policies that the group has at the other site, and lacks at this one. */
  public List<String> missingPolicies(ClusterId site) {
    return new IncludedResources(observed, observed.otherThan(site)).missingPolicies();
  }

  private DesiredPower desiredPower(Site site) {
    return observed.specAt(site).filter(spec -> "stopped".equals(spec.desiredState())).isPresent()
        ? DesiredPower.STOPPED
        : DesiredPower.RUNNING;
  }

  /** Start timeouts of the VMs that have their own. */
  private Map<String, Duration> startTimeouts() {
    Map<String, Duration> timeouts = new HashMap<>();
    for (ProtectionGroupSpec.Member member : observed.desiredMembers()) {
      if (member.startTimeoutSeconds() != null) {
        timeouts.put(member.name(), Duration.ofSeconds(member.startTimeoutSeconds()));
      }
    }
    return timeouts;
  }
}
