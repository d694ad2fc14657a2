package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.collections.Indexed;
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
import io.siterecovery.failover.core.replication.OpenDisks;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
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

  private static final String UNCONFIRMED = "Running, but no node agent sees its disks open";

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
    Indexed<GroupVolume> disks = Indexed.by(GroupVolume::vm, observed.replication().volumes());
    return new Side(
        site.known(),
        site.members().stream()
            .filter(m -> !left.contains(m.name()))
            .map(m -> {
              boolean isUnconfirmed = isUnconfirmed(m, disks.with(m.name()));
              return new Vm(
                  m.name(),
                  m.vm().isPresent(),
                  isUnconfirmed ? Power.UNKNOWN : m.effectivePower(),
                  m.fencingToken(),
                  site.fencedBy(m.name()).filter(_ -> site.fencesAll(m)),
                  waiting.shown(m.name()),
                  Optional.ofNullable(timeouts.get(m.name())),
                  new Remains(
                      m.hosts(),
                      m.halted(),
                      isUnconfirmed ? UNCONFIRMED : m.problem(),
                      down(m, nodes)),
                  resting.isIntentionallyStopped(site, m),
                  m.disks().stream().filter(d -> d.pvc().isEmpty()).map(d -> d.claim()).toList());
            })
            .toList(),
        desiredPower(site),
        false,
        site.closedNodes(),
        missingPolicies(site.cluster()),
        unjoined,
        site.members().stream().map(Member::name).filter(left::contains).toList());
  }

  private boolean isUnconfirmed(Member member, List<GroupVolume> disks) {
    return member.effectivePower() == Power.UP
        && !new OpenDisks(
                observed.replication(),
                report -> report.isCurrentAt(observed.now(), Freshness.PROOF))
            .confirm(disks, member.guestHosts());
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
