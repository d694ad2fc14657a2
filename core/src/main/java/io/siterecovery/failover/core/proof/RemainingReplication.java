package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.proof.ReplicaProblems.Problem;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the replication that an emergency failover still has to verify: one resource without
 * the skipped nodes. At the source these are unreachable, disconnected nodes, which the user has
 * confirmed to be off.
 */
record RemainingReplication(Replication all, TargetReplicas replicas) {

  Replication of(String resource) {
    LostPeers lostPeers = replicas.lostPeers();
    Stream<String> passedOver =
        replicas.hasEnoughUsable()
            ? Stream.concat(replicas.problems().stream().map(Problem::node), resyncing())
            : replicas.hostsWithPermanentProblems().stream();
    Set<String> out =
        Stream.of(
                passedOver,
                lostPeers.cutOff().map(NodeReport::node),
                lostPeers.peersWithoutReport().stream())
            .flatMap(nodes -> nodes)
            .collect(Collectors.toSet());
    return new Replication(
        all.volumes().stream()
            .filter(v -> v.resource().filter(resource::equals).isPresent())
            .toList(),
        all.reports().stream().filter(r -> !out.contains(r.node())).map(this::asConfirmed).toList(),
        Stream.concat(all.removed().stream(), out.stream()).collect(Collectors.toSet()));
  }

  /** Nodes whose disks are incomplete while another usable replica of the target is complete. */
  private Stream<String> resyncing() {
    List<String> incomplete =
        replicas.usable().stream().filter(r -> !isComplete(r)).map(NodeReport::node).toList();
    return incomplete.size() < replicas.usable().size() ? incomplete.stream() : Stream.empty();
  }

  private boolean isComplete(NodeReport report) {
    return replicas.disks(report).allMatch(disk -> disk.disk().is(UP_TO_DATE));
  }

  /** Reports a Consistent disk as UpToDate if a user's confirmation is enough to use it. */
  private NodeReport asConfirmed(NodeReport report) {
    if (!replicas.usable().contains(report) || !replicas.mayBeForced(report)) {
      return report;
    }
    DrbdResourceState state = report.state();
    List<Volume> sure =
        state.volumes().stream()
            .map(v ->
                v.disk().is(DISKLESS)
                    ? v
                    : new Volume(
                        v.volume(),
                        Word.of(UP_TO_DATE),
                        true,
                        v.open(),
                        v.sizeBytes(),
                        v.upperPending()))
            .toList();
    return new NodeReport(
        report.cluster(),
        report.siteId(),
        report.node(),
        new DrbdResourceState(
            state.node(),
            state.resource(),
            state.incarnation(),
            state.sequence(),
            state.observedAt(),
            state.role(),
            List.of("no"),
            state.forceIoFailures(),
            state.mayPromote(),
            state.promotionScore(),
            sure,
            state.peers()),
        report.heartbeat(),
        report.acknowledgedOffset(),
        report.reportedAt(),
        report.stateSince(),
        AgentActions.MANUAL);
  }
}
