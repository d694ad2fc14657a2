package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;

import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.StuckReplicas;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets {@code force: true} accept blocks that are marked out of sync between connected replicas.
 *
 * <p>Safety: marks say which data a VM starts with, not who can write. Every other part of the
 * proof still applies, and {@link LossEstimate} reports the marks as a possible loss.
 */
public final class AcceptedMarks {

  private static final Set<LinkProblem> MARKS =
      EnumSet.of(
          LinkProblem.OUT_OF_SYNC,
          LinkProblem.OUT_OF_SYNC_UNTIL_AGENT_REPAIRS,
          LinkProblem.OUT_OF_SYNC_UNTIL_VERIFIED,
          LinkProblem.OUT_OF_SYNC_UNTIL_APPROVED);

  /**
   * @param remaining the replicas of one resource that still count
   * @param gaps the gaps of rule P for them
   */
  static List<ProofGap> among(List<ProofGap> gaps, Replication remaining, Situation situation) {
    List<ProofGap> marks = gaps.stream().filter(gap -> isMarks(gap.issue())).toList();
    return !situation.confirmed()
            || marks.isEmpty()
            || maySoonBeRepaired(marks, remaining, situation)
        ? List.of()
        : marks;
  }

  /**
   * A repair loses nothing, so it gets its time. Once the source is fenced no link is dropped, and
   * a verify or resync has until {@code DRBD_WAIT_TIME}.
   */
  private static boolean maySoonBeRepaired(
      List<ProofGap> marks, Replication remaining, Situation situation) {
    Stream<DrbdCommand> byAgents =
        new StuckReplicas(remaining, situation.now())
            .staleLinks().stream().filter(repair -> repair.agentCanRun() && !repair.hasFailed());
    if (situation.from().isEmpty()) {
      return byAgents.anyMatch(DrbdCommand::dropsLink);
    }
    return !situation.waited()
        && (byAgents.anyMatch(repair -> !repair.dropsLink())
            || marks.stream()
                .anyMatch(gap ->
                    inner(gap.issue()) instanceof ReplicaIssue.OnLink link
                        && link.problem() == LinkProblem.OUT_OF_SYNC_UNTIL_VERIFIED));
  }

  /** The issue without advice on a repair, which is too late once the group has failed over. */
  static ReplicaIssue accepted(ReplicaIssue issue) {
    if (issue instanceof ReplicaIssue.OfDisks(var disks, var resource, var inner)) {
      return new ReplicaIssue.OfDisks(disks, resource, accepted(inner));
    }
    if (issue instanceof ReplicaIssue.NeedsRepair(var node, var peer, _)) {
      return new ReplicaIssue.OnLink(node, peer, LinkProblem.OUT_OF_SYNC);
    }
    return issue instanceof ReplicaIssue.OnLink(var node, var peer, _)
        ? new ReplicaIssue.OnLink(node, peer, LinkProblem.OUT_OF_SYNC)
        : issue;
  }

  /** The most that a reporting replica has marked on an idle link to or from the target. */
  public static long bytes(SiteLink link) {
    Set<String> targets =
        link.targets().stream()
            .filter(r -> r.hasDisk() && r.isCurrentAt(link.now(), link.freshness()))
            .map(NodeReport::node)
            .collect(Collectors.toSet());
    return Stream.concat(link.sources().stream(), link.targets().stream())
        .filter(r -> r.hasDisk() && r.isCurrentAt(link.now(), link.freshness()))
        .flatMap(r ->
            r.state().peers().stream()
                .filter(p -> targets.contains(r.node()) || targets.contains(p.name())))
        .filter(peer -> peer.connection().is(CONNECTED))
        .filter(peer ->
            peer.volumes().stream()
                .allMatch(v ->
                    !Boolean.TRUE.equals(v.client())
                        && (v.replication().is(ESTABLISHED) || Links.isVerified(v))))
        .mapToLong(Links::outOfSync)
        .max()
        .orElse(0);
  }

  private static boolean isMarks(ReplicaIssue issue) {
    return inner(issue) instanceof ReplicaIssue.NeedsRepair
        || (inner(issue) instanceof ReplicaIssue.OnLink link && MARKS.contains(link.problem()));
  }

  private static ReplicaIssue inner(ReplicaIssue issue) {
    return issue instanceof ReplicaIssue.OfDisks ofDisks ? ofDisks.issue() : issue;
  }

  private AcceptedMarks() {}
}
