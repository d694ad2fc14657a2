package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.group.model.RoutineTask;
import io.siterecovery.failover.core.group.model.RoutineTask.Kind;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which problems routine work explains.
 *
 * <p>A snapshot freezes a guest, and an upgrade restarts an agent. Each looks like a fault, and a
 * status that turns red every night teaches users to ignore it. So a task that is within its limit
 * excuses the problems that its kind causes to its own subject, and no others. A failover waits for
 * such a problem to end, and the findings leave it out.
 */
final class RoutineAllowance {

  private final GroupObservation observed;

  /** The end of the limit of each task that has not reached it. */
  private final Map<RoutineTask, Instant> ends = new HashMap<>();

  RoutineAllowance(GroupObservation observed) {
    this.observed = observed;
    observed.routine().since().forEach(this::allow);
    silentHosts().forEach(host -> restartOf(host).ifPresent(at -> allow(restart(host.node()), at)));
  }

  private void allow(RoutineTask task, Instant start) {
    Instant end = start.plus(task.kind().limit());
    if (observed.now().isBefore(end)) {
      ends.put(task, end);
    }
  }

  boolean allows(Kind kind, Problem.Subject subject) {
    return ends.containsKey(new RoutineTask(kind, subject));
  }

  boolean allowsPause(Member vm) {
    return RoutineWork.pause(vm, observed.snapshots())
        .filter(kind -> allows(kind, new Problem.Vm(vm.name())))
        .isPresent();
  }

  /** When the next task overruns. No event marks that moment. */
  Optional<Instant> nextOverrun() {
    return ends.values().stream().min(Comparator.naturalOrder());
  }

  boolean excusesAny() {
    return !ends.isEmpty();
  }

  boolean excuses(Problem problem) {
    return explanation(problem).isPresent();
  }

  /** The work that explains a problem. None does if one of the subject's disks has a real fault. */
  Optional<Kind> explanation(Problem problem) {
    Problem.Subject subject = problem.subject();
    return causesOf(problem.kind()).stream()
        .filter(kind -> excusesAny() && affecting(subject).anyMatch(one -> allows(kind, one)))
        .findFirst()
        .filter(_ -> reportsOn(subject).noneMatch(this::showsFault));
  }

  private static List<Kind> causesOf(Problem.Kind problem) {
    return switch (problem) {
      // A guest that does no work fails its readiness probe.
      case NO_ENDPOINT -> List.of(Kind.SCHEDULED_FREEZE, Kind.FREEZE, Kind.MIGRATION_PAUSE);
      case LOCKED -> List.of(Kind.VM_SNAPSHOT, Kind.VOLUME_MIGRATION);
      case UNCONFIRMED -> List.of(Kind.AGENT_RESTART);
      case UNREPORTED ->
          List.of(Kind.AGENT_RESTART, Kind.STORAGE_SNAPSHOT, Kind.LIVE_MIGRATION, Kind.RESIZE);
      case DEGRADED -> List.of(Kind.STORAGE_SNAPSHOT, Kind.LIVE_MIGRATION, Kind.RESIZE);
    };
  }

  /** The subject itself, the VMs that use it, and the nodes that report it. */
  private Stream<Problem.Subject> affecting(Problem.Subject subject) {
    Stream<Problem.Subject> vms =
        subject instanceof Problem.Disk(String resource)
            ? observed.replication().vmsOf(resource).stream().map(Problem.Vm::new)
            : Stream.empty();
    return Stream.concat(
        Stream.concat(Stream.of(subject), vms),
        reportsOn(subject).map(report -> new Problem.Node(report.node())));
  }

  private Stream<NodeReport> reportsOn(Problem.Subject subject) {
    Replication replication = observed.replication();
    Stream<String> resources =
        switch (subject) {
          case Problem.Disk(String resource) -> Stream.of(resource);
          case Problem.Vm(String vm) ->
              replication.volumes().stream()
                  .filter(volume -> volume.vm().equals(vm))
                  .flatMap(volume -> volume.resource().stream());
          case Problem.Node _ -> Stream.empty();
        };
    return resources.flatMap(resource -> replication.reportsOf(resource).stream());
  }

  private List<Replication.Host> silentHosts() {
    return observed.replication().reports().stream()
        .filter(this::isMissed)
        .map(report -> new Replication.Host(report.cluster(), report.node(), report.heartbeat()))
        .distinct()
        .toList();
  }

  /** When an agent last reported, if the rest of its node works. */
  private Optional<Instant> restartOf(Replication.Host host) {
    NodeVerdict verdict = observed.replication().verdicts(observed.now()).of(host.node());
    return (verdict == NodeVerdict.REPORTING || verdict == NodeVerdict.AGENT_DOWN)
            && host.heartbeat() instanceof Heartbeat.Received last
            && last.moduleLoaded()
        ? (last.complete() ? Optional.of(last.appendedAt()) : last.reloadingSince())
        : Optional.empty();
  }

  private static RoutineTask restart(String node) {
    return new RoutineTask(Kind.AGENT_RESTART, new Problem.Node(node));
  }

  private boolean isMissed(NodeReport report) {
    return !isCurrent(report) && (report.hasDisk() || report.isInUse());
  }

  private boolean showsFault(NodeReport report) {
    return isCurrent(report)
        ? isBroken(report)
        : isMissed(report) && !ends.containsKey(restart(report.node()));
  }

  /** No routine work costs a replica its disk, its quorum or its link to another replica. */
  private boolean isBroken(NodeReport report) {
    List<NodeReport> replicas = observed.replication().reportsOf(report.state().resource());
    return report.state().volumes().stream()
            .anyMatch(volume ->
                report.hasFailedDisk(volume.volume())
                    || (report.hasDisk() && Boolean.FALSE.equals(volume.quorum())))
        || (report.hasDisk()
            && report.state().peers().stream()
                .filter(peer -> !peer.connection().is(ConnectionState.CONNECTED))
                .anyMatch(peer ->
                    replicas.stream()
                        .anyMatch(other -> other.node().equals(peer.name()) && other.hasDisk())));
  }

  private boolean isCurrent(NodeReport report) {
    return report.isCurrentAt(observed.now(), Freshness.REPORT);
  }
}
