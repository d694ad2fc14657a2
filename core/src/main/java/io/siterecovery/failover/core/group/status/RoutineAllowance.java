package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.RoutineTask;
import io.siterecovery.failover.core.group.model.RoutineTask.Kind;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which findings routine work explains.
 *
 * <p>A snapshot freezes a guest, and an upgrade restarts an agent. Each looks like a fault, and a
 * status that turns red every night teaches users to ignore it. So a task that is within its limit
 * excuses the findings that its kind causes, and no others. The conditions stay as they are,
 * because a failover does have to wait for the task.
 */
final class RoutineAllowance {

  private static final Set<String> OF_REPLICATION =
      Set.of("ReplicationNotHealthy", "NoSecondReplica", "NotReported");

  private final GroupObservation observed;

  /** The end of the limit of each task that has not reached it. */
  private final Map<RoutineTask, Instant> ends = new HashMap<>();

  private final boolean isAnyAgentLost;

  RoutineAllowance(GroupObservation observed) {
    this.observed = observed;
    observed.routine().since().forEach(this::allow);
    List<Replication.Host> silent = silentHosts();
    silent.forEach(host -> restartOf(host).ifPresent(at -> allow(restart(host), at)));
    isAnyAgentLost = !silent.stream().map(RoutineAllowance::restart).allMatch(ends::containsKey);
  }

  private void allow(RoutineTask task, Instant start) {
    Instant end = start.plus(task.kind().limit());
    if (observed.now().isBefore(end)) {
      ends.put(task, end);
    }
  }

  boolean allows(Kind kind, String vm) {
    return ends.containsKey(new RoutineTask(kind, vm));
  }

  boolean allowsPause(Member vm) {
    return RoutineWork.pause(vm, observed.snapshots())
        .filter(kind -> allows(kind, vm.name()))
        .isPresent();
  }

  /** When the next task overruns. No event marks that moment. */
  Optional<Instant> nextOverrun() {
    return ends.values().stream().min(Comparator.naturalOrder());
  }

  /** The reasons of the warnings that are expected now. */
  Set<String> excusedReasons() {
    Set<String> reasons = new HashSet<>();
    if (!ends.isEmpty() && !isAnyAgentLost && !hasBrokenReplica()) {
      ends.keySet().forEach(task -> reasons.addAll(causedBy(task.kind())));
    }
    return reasons;
  }

  private static Set<String> causedBy(Kind kind) {
    return switch (kind) {
      // A guest that does no work fails its readiness probe.
      case SCHEDULED_FREEZE, FREEZE, MIGRATION_PAUSE -> Set.of("NotReachable");
      case VM_SNAPSHOT, VOLUME_MIGRATION -> Set.of("SnapshotRunning");
      case STORAGE_SNAPSHOT, LIVE_MIGRATION -> OF_REPLICATION;
      case RESIZE -> and("Reprotecting", "NotRecoverable");
      case AGENT_RESTART -> and("StateUnknown");
    };
  }

  private static Set<String> and(String... more) {
    Set<String> all = new HashSet<>(OF_REPLICATION);
    all.addAll(List.of(more));
    return all;
  }

  private List<Replication.Host> silentHosts() {
    return observed.replication().reports().stream()
        .filter(report -> !isCurrent(report) && (report.hasDisk() || report.isInUse()))
        .map(report -> new Replication.Host(report.cluster(), report.node(), report.heartbeat()))
        .distinct()
        .toList();
  }

  /** When an agent last reported, if both Kubernetes and DRBD show that its node works. */
  private Optional<Instant> restartOf(Replication.Host host) {
    boolean isReady =
        observed
            .site(host.cluster())
            .filter(GroupObservation.Site::known)
            .map(site -> site.nodes().byName().get(host.node()))
            .filter(NodeFact::ready)
            .isPresent();
    return isReady
            && observed.replication().isConnectedTo(host.node(), observed.now())
            && host.heartbeat() instanceof Heartbeat.Received last
            && last.moduleLoaded()
        ? (last.complete() ? Optional.of(last.appendedAt()) : last.reloadingSince())
        : Optional.empty();
  }

  private static RoutineTask restart(Replication.Host host) {
    return new RoutineTask(Kind.AGENT_RESTART, host.node());
  }

  /** No routine work costs a replica its disk, its quorum or its link to another replica. */
  private boolean hasBrokenReplica() {
    return observed.replication().reports().stream()
        .filter(this::isCurrent)
        .anyMatch(this::isBroken);
  }

  private boolean isBroken(NodeReport report) {
    List<NodeReport> replicas = observed.replication().reportsOf(report.state().resource());
    return report.state().volumes().stream()
            .anyMatch(
                volume ->
                    report.hasFailedDisk(volume.volume())
                        || (report.hasDisk() && Boolean.FALSE.equals(volume.quorum())))
        || (report.hasDisk()
            && report.state().peers().stream()
                .filter(peer -> !peer.connection().is(ConnectionState.CONNECTED))
                .anyMatch(
                    peer ->
                        replicas.stream()
                            .anyMatch(
                                other -> other.node().equals(peer.name()) && other.hasDisk())));
  }

  private boolean isCurrent(NodeReport report) {
    return report.isCurrentAt(observed.now(), Freshness.REPORT);
  }
}
