package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.forecast.ResourceOutlook;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.model.ReplicaNodes;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.group.power.PowerPolicy;
import io.siterecovery.failover.core.group.power.WaitingVms;
import io.siterecovery.failover.core.snapshot.SnapshotReport;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ProtectionGroupStatus.DoubleRun;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import io.siterecovery.model.ProtectionGroupStatusMemberStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the status of each member VM at one site. */
final class MemberStatuses {

  private final GroupObservation observed;
  private final ReplicationHealth replication;
  private final UnrecoveredVms unmoved;
  private final DivergedVms diverged;
  private final SiteLossConditions siteLoss;
  private final VmAvailability availability;
  private final SnapshotReport snapshots;

  MemberStatuses(
      GroupObservation observed,
      ReplicationHealth replication,
      UnrecoveredVms unmoved,
      DivergedVms diverged,
      SiteLossConditions siteLoss,
      VmAvailability availability,
      SnapshotReport snapshots) {
    this.snapshots = snapshots;
    this.siteLoss = siteLoss;
    this.availability = availability;
    this.observed = observed;
    this.replication = replication;
    this.unmoved = unmoved;
    this.diverged = diverged;
  }

  /**
   * @param before the stored status of the group's object
   */
  List<MemberStatus> of(Site site, Site home, ProtectionGroupStatus before) {
    WaitingVms waiting = PowerPolicy.waiting(observed, site);
    Indexed<MemberStatus> stored = Indexed.by(MemberStatus::name, members(before).toList());
    Shared shared =
        new Shared(
            home,
            waiting,
            new ReplicaNodes(observed.replication(), site.cluster()),
            new LauncherSizes(observed),
            new DoubleRuns(observed).all(),
            new EmergencyAftermath(observed, replication.verdict(), diverged).ranElsewhere(),
            siteLoss.byPvc());
    return site.members().stream()
        .map(m -> member(site, m, shared, stored.with(m.name())))
        .toList();
  }

  /** What is computed once for all members. */
  private record Shared(
      Site home,
      WaitingVms waiting,
      ReplicaNodes replicas,
      LauncherSizes sizes,
      Map<String, DoubleRun> doubleRuns,
      Map<String, String> ranElsewhere,
      Map<String, ResourceOutlook> byPvc) {}

  private MemberStatus member(Site site, Member member, Shared shared, List<MemberStatus> before) {
    WaitingVms waiting = shared.waiting();
    List<VolumeStatus> old =
        before.stream()
            .flatMap(m -> m.volumes() == null ? Stream.of() : m.volumes().stream())
            .toList();
    String state =
        member.vm().isEmpty()
            ? "Missing"
            : switch (member.power()) {
              case UP -> "Running";
              case DOWN -> waiting.has(member) ? "Waiting" : "Stopped";
              case BETWEEN, UNKNOWN -> member.vm().get().halted() ? "Stopping" : "Starting";
            };
    List<VolumeStatus> volumes =
        replication.volumes(site.cluster(), member.name(), old).stream()
            .map(volume -> withStandby(volume, shared.byPvc().get(volume.pvc())))
            .toList();
    DivergedData oldDivergence =
        before.stream().findFirst().map(MemberStatus::divergence).orElse(null);
    Optional<String> left = unmoved.why(member.name());
    List<Instant> times = snapshots.times(member.name());
    return ProtectionGroupStatusMemberStatusBuilder.builder()
        .name(member.name())
        .state(left.isPresent() && member.power() == Power.DOWN ? "LeftBehind" : state)
        .reason(
            left.or(() -> waiting.reason(member))
                .or(() -> availability.obstacle(site, member))
                .orElse(reason(member, state, shared.replicas())))
        .volumes(volumes.isEmpty() ? null : volumes)
        .divergence(diverged.of(member.name(), oldDivergence).orElse(null))
        .launcher(shared.sizes().toStore(member.name()).orElse(null))
        .availability(availability.of(shared.home(), member.name()))
        .ranAtBothSites(shared.doubleRuns().get(member.name()))
        .ranElsewhereOn(shared.ranElsewhere().get(member.name()))
        .snapshots(times.isEmpty() ? null : times)
        .build();
  }

  private VolumeStatus withStandby(VolumeStatus volume, @Nullable ResourceOutlook outlook) {
    if (outlook == null) {
      return volume.withStandby("Unknown", null);
    }
    Optional<ResourceOutlook.Lag> lag = outlook.lag();
    Instant lastInSync = lag.flatMap(ResourceOutlook.Lag::lastInSync).orElse(null);
    if (diverged.includes(String.valueOf(volume.drbdResource()))) {
      return volume.withStandby("Diverged", lastInSync);
    }
    return volume.withStandby(
        lag.map(behind ->
                !behind.interrupted()
                    ? "Asynchronous"
                    : outlook.isInterrupted() ? "Behind" : "Unknown")
            .orElse("InSync"),
        lastInSync);
  }

  private static Stream<MemberStatus> members(ProtectionGroupStatus status) {
    return status.virtualMachines() == null ? Stream.of() : status.virtualMachines().stream();
  }

  private static @Nullable String reason(Member member, String state, ReplicaNodes replicas) {
    if (PowerSwitch.isHeldForRestore(member)) {
      return "stopped by pgctl restore. If that command was interrupted, run it again, or start the VM to keep its current disks";
    }
    return member
        .takenBy()
        .map(other -> "belongs to protection group " + other)
        .or(() ->
            member
                .vm()
                .filter(vm -> isInProgress(member, vm))
                .map(VirtualMachineFact::printableStatus)
                .filter(p -> !p.equals(state)))
        .or(() ->
            member
                .instance()
                .filter(VirtualMachineInstanceFact::isRunning)
                .map(VirtualMachineInstanceFact::node)
                .flatMap(node -> replicas.remoteDisk(member.name(), node)))
        .orElse(null);
  }

  /** Whether the VM is starting or stopping, or is down although it has to run. */
  private static boolean isInProgress(Member member, VirtualMachineFact vm) {
    return switch (member.power()) {
      case UP -> false;
      case BETWEEN, UNKNOWN -> true;
      case DOWN -> !vm.halted();
    };
  }

  /** The {@code currentState} of the group at this site. */
  String currentState(Site site) {
    Set<String> left = observed.notRecoveredAt(site.cluster());
    if (site.members().isEmpty()
        || site.members().stream().anyMatch(m -> m.vm().isEmpty() && !left.contains(m.name()))) {
      return "unknown";
    }
    if (site.members().stream().allMatch(m -> m.power() == Power.UP)) {
      return "running";
    }
    return site.members().stream().allMatch(m -> m.power() == Power.DOWN) ? "stopped" : "mixed";
  }
}
