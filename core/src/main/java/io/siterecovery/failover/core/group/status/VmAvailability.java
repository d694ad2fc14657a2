package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.group.model.RoutineTask;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.group.power.IdleVms;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.OpenDisks;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.Availability;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a VM does its work. KubeVirt shows a guest as running while its disks are frozen,
 * and for minutes after its node has died, so DRBD has to confirm it.
 */
final class VmAvailability {

  private static final String PAUSED_BY_USER = "PausedByUser";

  private final GroupObservation observed;
  private final Indexed<GroupVolume> volumes;
  private final DownNodes nodes;
  private final RoutineAllowance routine;

  /** An overrun stays a fault although a new instance has started to count again. */
  private final Set<String> couldNotWrite;

  /** Computed once, because it reads every member. */
  private final boolean isFrozen;

  VmAvailability(GroupObservation observed, DownNodes nodes, RoutineAllowance routine) {
    this.routine = routine;
    this.couldNotWrite = new StoredIncidents(observed).couldNotWrite();
    this.observed = observed;
    this.nodes = nodes;
    this.isFrozen = observed.frozenBy().isPresent();
    this.volumes = Indexed.by(GroupVolume::vm, observed.replication().volumes());
  }

  /**
   * @param home the active site, or the source of a failover
   */
  Availability of(Site home, String vm) {
    Member member = home.member(vm).filter(_ -> home.known() && !isFrozen).orElse(null);
    if (member == null) {
      return Availability.UNKNOWN;
    }
    if (member.power() != Power.UP) {
      return isStoppedOnPurpose(home, member) ? Availability.STOPPED : Availability.DOWN;
    }
    if (nodes.hostOf(home, member).isPresent()) {
      return Availability.DOWN;
    }
    if (pause(member).filter(PAUSED_BY_USER::equals).isPresent()) {
      return Availability.STOPPED;
    }
    if (isBlocked(home, member) || hasOverrun(home, member)) {
      return Availability.CANNOT_WRITE;
    }
    // The other site sees that the disks are open, but not whether they take writes.
    return new OpenDisks(observed.replication(), report -> isCurrent(home.cluster(), report))
            .confirm(volumes.with(vm), member.guestHosts())
        ? Availability.RUNNING
        : Availability.UNKNOWN;
  }

  /**
   * Whether a fault of its storage keeps the VM from writing. Only that is a reason to fail over.
   */
  boolean isBlocked(Site site, Member member) {
    return (pause(member).filter(reason -> !reason.equals(PAUSED_BY_USER)).isPresent()
            && RoutineWork.pause(member, observed.snapshots()).isEmpty())
        || inUse(site.cluster(), member.name())
            .anyMatch(report -> fault(report.state()).isPresent());
  }

  private boolean hasOverrun(Site site, Member member) {
    boolean isNew = !couldNotWrite.contains(member.name());
    return (pause(member).isPresent() && !(isNew && routine.allowsPause(member)))
        || inUse(site.cluster(), member.name())
            .map(NodeReport::state)
            .anyMatch(state -> isSuspendedByUser(state) && !mayBeSuspended(state.resource()));
  }

  /** Whether a snapshot is still within the time for which it may pause the writes to a disk. */
  boolean mayBeSuspended(String resource) {
    return observed.replication().vmsOf(resource).stream().noneMatch(couldNotWrite::contains)
        && routine.allows(RoutineTask.Kind.STORAGE_SNAPSHOT, new Problem.Disk(resource));
  }

  /** Why a VM that KubeVirt shows at a site does not do its work there. */
  Optional<String> obstacle(Site site, Member member) {
    return nodes
        .hostOf(site, member)
        .map(node -> "its node " + node + " is down")
        .or(() ->
            writeObstacle(site.cluster(), member.name())
                .map(why ->
                    why
                        + pause(member)
                            .map(reason -> ", and " + described(member, reason))
                            .orElse("")))
        .or(() -> pause(member).map(reason -> described(member, reason)));
  }

  private static Optional<String> pause(Member member) {
    return member
        .instance()
        .filter(VirtualMachineInstanceFact::isRunning)
        .map(VirtualMachineInstanceFact::paused);
  }

  private String described(Member member, String pause) {
    return switch (pause) {
      case PAUSED_BY_USER -> "a user has paused it";
      case "PausedIOError" ->
          "KubeVirt has paused it after an I/O error, as when a storage pool is full. Fix that, then run: "
              + Commands.unpause(member.name(), observed.group().namespace());
      case VirtualMachineInstanceFact.FROZEN -> "its file systems are frozen, as for a snapshot";
      default -> "KubeVirt has paused it (%s)".formatted(pause);
    };
  }

  private Optional<String> writeObstacle(ClusterId site, String vm) {
    return inUse(site, vm)
        .flatMap(
            report -> obstacle(report.state()).map(what -> report.node() + " " + what).stream())
        .findFirst();
  }

  private Stream<NodeReport> inUse(ClusterId site, String vm) {
    return resources(vm).flatMap(resource -> current(site, resource)).filter(NodeReport::isInUse);
  }

  private static Optional<String> obstacle(DrbdResourceState state) {
    return fault(state)
        .or(() ->
            Optional.of("has suspended I/O (user), as for a snapshot")
                .filter(_ -> isSuspendedByUser(state)));
  }

  private static boolean isSuspendedByUser(DrbdResourceState state) {
    return state.suspended().contains("user");
  }

  private static Optional<String> fault(DrbdResourceState state) {
    if (state.volumes().stream().anyMatch(volume -> Boolean.FALSE.equals(volume.quorum()))) {
      return Optional.of("has lost DRBD quorum");
    }
    if (state.suspended().stream().anyMatch(why -> !Set.of("", "no", "user").contains(why))) {
      return Optional.of("has suspended I/O (%s)".formatted(String.join(", ", state.suspended())));
    }
    if (Boolean.TRUE.equals(state.forceIoFailures())) {
      return Optional.of("fails all I/O after a forced demotion");
    }
    boolean hasData =
        state.volumes().stream()
            .allMatch(volume ->
                volume.disk().is(DiskState.UP_TO_DATE)
                    || state.peers().stream()
                        .flatMap(peer -> peer.volumes().stream())
                        .anyMatch(peer ->
                            peer.volume() == volume.volume()
                                && peer.peerDisk().is(DiskState.UP_TO_DATE)));
    return hasData ? Optional.empty() : Optional.of("reaches no up-to-date replica");
  }

  private boolean isStoppedOnPurpose(Site home, Member member) {
    IdleVms idle = new IdleVms(observed);
    if (observed.notRecoveredAt(home.cluster()).contains(member.name())) {
      return false;
    }
    // A failover sets the desired state of its source to stopped, which no user asked for.
    boolean failingOver =
        observed
            .ownership()
            .filter(o ->
                o.ownership().lock().isPresent() || o.ownership().owner() instanceof Owner.Moving)
            .isPresent();
    return idle.isIntentionallyStopped(home, member)
        || (!failingOver
            && (idle.neverRan(home, member)
                || observed
                    .specAt(home)
                    .filter(spec ->
                        "stopped".equals(spec.desiredState())
                            || (Boolean.TRUE.equals(spec.paused()) && member.halted()))
                    .isPresent()));
  }

  private Stream<String> resources(String vm) {
    return volumes.with(vm).stream().flatMap(volume -> volume.resource().stream());
  }

  private Stream<NodeReport> current(ClusterId site, String resource) {
    return observed.replication().reportsOf(resource).stream()
        .filter(report -> isCurrent(site, report));
  }

  private boolean isCurrent(ClusterId site, NodeReport report) {
    return report.cluster().equals(site) && report.isCurrentAt(observed.now(), Freshness.REPORT);
  }
}
