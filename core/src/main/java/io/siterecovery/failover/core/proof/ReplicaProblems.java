package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.INCONSISTENT;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds what keeps a VM from running on one replica at the target of an emergency failover. */
record ReplicaProblems(Situation at, String resource) {

  /**
   * @param isVeto rule N forbids the start because of this problem, unless another replica is
   *     usable
   */
  record Problem(String node, ReplicaIssue issue, boolean isTransient, boolean isVeto) {}

  /**
   * @param disks those of the node that must be complete
   */
  List<Problem> of(NodeReport report, List<Volume> disks) {
    DrbdResourceState state = report.state();
    String node = report.node();
    List<Problem> own = new ArrayList<>();
    disks.stream()
        .filter(disk -> !disk.disk().is(UP_TO_DATE))
        // A live UpToDate peer would end the state Consistent, so that link is dead.
        .filter(disk ->
            disk.disk().is(CONSISTENT) || !hasCompletePeer(state, disk, this::servesAtTarget))
        .map(disk -> incomplete(report, disk))
        .forEach(own::add);
    if (state.suspended().stream().anyMatch(s -> !s.equals("no") && !s.equals("quorum"))) {
      own.add(suspended(node, state.suspended()));
    }
    if (Boolean.TRUE.equals(state.forceIoFailures())) {
      own.add(new Problem(node, report.issue(NodeProblem.IO_FAILURES_FORCED), false, true));
    }
    return own;
  }

  /** LINSTOR suspends writes for each snapshot, for some seconds at most. */
  private Problem suspended(String node, List<String> why) {
    boolean bySnapshot = why.contains("user");
    Optional<String> resumable = bySnapshot ? Optional.of(resource) : Optional.empty();
    return new Problem(node, new ReplicaIssue.IoSuspended(node, why, resumable), bySnapshot, true);
  }

  private Problem incomplete(NodeReport report, Volume disk) {
    String node = report.node();
    boolean isElsewhere = hasCompletePeer(report.state(), disk, _ -> true);
    if (disk.disk().is(DISKLESS)) {
      ReplicaIssue issue = new ReplicaIssue.VolumeFailed(node, disk.volume(), isElsewhere);
      return new Problem(node, issue, true, !isElsewhere);
    }
    return disk.disk().is(INCONSISTENT) && !isElsewhere
        ? new Problem(node, report.issue(NodeProblem.INCONSISTENT), false, true)
        : new Problem(node, report.issue(NodeProblem.NOT_UP_TO_DATE), true, false);
  }

  static boolean hasCompletePeer(DrbdResourceState state, Volume volume, Predicate<String> which) {
    return state.peers().stream()
        .filter(p -> p.connection().is(CONNECTED) && which.test(p.name()))
        .flatMap(p -> p.volumes().stream())
        .anyMatch(v -> v.volume() == volume.volume() && v.peerDisk().is(UP_TO_DATE));
  }

  /**
   * Whether a connected peer is a node of the target that can be relied on for reads. DRBD calls
   * the link to a failed node Connected until its timeout, but that node's agent is missed sooner.
   */
  private boolean servesAtTarget(String node) {
    return at.replication().reportsOf(resource, at.target()).stream()
        .anyMatch(r -> r.node().equals(node) && !mayHaveJustFailed(r));
  }

  private boolean mayHaveJustFailed(NodeReport report) {
    return report.heartbeat() instanceof Heartbeat.Received heartbeat
        && (!heartbeat.moduleLoaded()
            || (!Freshness.PROOF.isAlive(heartbeat.appendedAt(), at.now())
                && heartbeat.appendedAt().plus(Links.NOTICED_WITHIN).isAfter(at.now())));
  }
}
