package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.DiskState.DISKLESS;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.OnNode;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether the quorum that a replica reports proves that no other node can write. */
public final class QuorumEvidence {

  /**
   * @param disks the node's disks of the group's volumes
   */
  static List<ProofGap> gaps(NodeReport report, List<Volume> disks) {
    DrbdResourceState state = report.state();
    Options options = state.options();
    ProofGaps gaps = new ProofGaps();
    if (options == null || options.quorum() == null) {
      gaps.add(ProofGap.transientForGroup(report.issue(NodeProblem.QUORUM_SETTING_UNKNOWN)));
    } else if (!isMajority(options.quorum(), voters(state))) {
      gaps.add(lasting(new ReplicaIssue.QuorumNotMajority(report.node(), options.quorum())));
    }
    if (!disks.stream().allMatch(v -> Boolean.TRUE.equals(v.quorum()))) {
      gaps.add(lasting(report.issue(NodeProblem.NO_QUORUM)));
    }
    if (!Boolean.TRUE.equals(state.mayPromote())) {
      gaps.add(ProofGap.transientForGroup(report.issue(NodeProblem.NOT_PROMOTABLE)));
    }
    forced(report).map(QuorumEvidence::lasting).ifPresent(gaps::add);
    return gaps.toList();
  }

  /**
   * Reasons why the source may still write although the target has a majority. A node that was
   * promoted by force, as in an earlier emergency failover, keeps its quorum until it reconnects.
   * Its last report counts, however old it is.
   */
  static List<ReplicaIssue> atSource(Replication replication, String resource, ClusterId source) {
    List<NodeReport> reports = replication.reportsOf(resource, source);
    if (reports.isEmpty()) {
      return List.of(new ReplicaIssue.AtSite(source, SiteProblem.QUORUM_NOT_REPORTED));
    }
    List<NodeReport> present =
        reports.stream().filter(r -> !replication.removed().contains(r.node())).toList();
    return Stream.concat(
            present.stream()
                .filter(QuorumEvidence::hasQuorum)
                .flatMap(report -> forced(report).stream()),
            disklessWriters(replication, resource, source).stream()
                .map(n -> new OnNode(n, NodeProblem.DISKLESS_MAY_KEEP_QUORUM)))
        .toList();
  }

  /**
   * The nodes of the source that have no disk and can write to one there. Such a node takes its
   * quorum from the disk, and DRBD 9.3.3 does not count again when the disk loses it later.
   */
  public static List<String> disklessWriters(
      Replication replication, String resource, ClusterId source) {
    List<NodeReport> reports = replication.reportsOf(resource, source);
    if (reports.stream().noneMatch(NodeReport::hasDisk)) {
      return List.of();
    }
    Stream<String> reported =
        reports.stream()
            .filter(r -> !r.hasDisk() && !r.state().volumes().isEmpty())
            .map(NodeReport::node);
    Set<String> hosts =
        Stream.concat(
                reports.stream().map(NodeReport::node),
                replication.unreportedPeers().stream()
                    .filter(host -> host.cluster().equals(source))
                    .map(Replication.Host::node))
            .collect(Collectors.toSet());
    Stream<String> observed =
        replication.reports().stream()
            .filter(r -> r.state().resource().equals(resource))
            .flatMap(r -> r.state().peers().stream())
            .filter(QuorumVotes::isDiskless)
            .map(Peer::name)
            .filter(hosts::contains);
    return Stream.concat(reported, observed)
        .filter(node -> !replication.removed().contains(node))
        .distinct()
        .sorted()
        .toList();
  }

  private static boolean hasQuorum(NodeReport report) {
    return report.state().volumes().stream().anyMatch(v -> Boolean.TRUE.equals(v.quorum()));
  }

  private static Optional<ReplicaIssue> forced(NodeReport report) {
    Boolean forced = report.state().quorumWithoutPeer();
    if (forced == null) {
      return Optional.of(report.issue(NodeProblem.QUORUM_MAYBE_FORCED));
    }
    return forced ? Optional.of(report.issue(NodeProblem.QUORUM_FORCED)) : Optional.empty();
  }

  /**
   * Counts replicas with a disk, including those of removed hosts: DRBD counts a removed host until
   * its configuration is changed.
   */
  private static int voters(DrbdResourceState state) {
    return 1 + (int) state.peers().stream().filter(QuorumEvidence::votes).count();
  }

  private static boolean votes(Peer peer) {
    return peer.volumes().isEmpty()
        || !peer.volumes().stream()
            .allMatch(v -> v.peerDisk().is(DISKLESS) || Boolean.TRUE.equals(v.client()));
  }

  private static boolean isMajority(String quorum, int voters) {
    return switch (quorum) {
      case "majority", "all" -> true;
      default -> quorum.matches("\\d{1,3}") && Integer.parseInt(quorum) * 2 > voters;
    };
  }

  private static ProofGap lasting(ReplicaIssue issue) {
    return new ProofGap(Set.of(), issue, false);
  }

  private QuorumEvidence() {}
}
