package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rule P: when the target of a planned failover may start.
 *
 * <p>For all volumes of all VMs, nothing at the source can write any more, and the target has all
 * data. A missing report never means "stopped", "empty" or "no": a fact that was not reported after
 * Close is a gap.
 */
public final class PlannedProof {

  /**
   * The gaps of the proof; empty if the target may start.
   *
   * @param from per site id, the end of {@code site-<id>.drbd} that was read after Close: earlier
   *     records prove nothing
   */
  public static List<ProofGap> gaps(
      Replication replication,
      ClusterId source,
      ClusterId target,
      Map<String, Long> from,
      Optional<SourceInspection> inspection,
      Instant now) {
    ProofGaps gaps = new ProofGaps();
    gaps.addAll(leftAt(source, inspection));
    gaps.addAll(volumes(replication, source, target, from, now));
    return gaps.toList();
  }

  /** The VMs that still run at the source, according to its API server. */
  static List<ProofGap> leftAt(ClusterId source, Optional<SourceInspection> inspection) {
    return inspection
        .map(SourceInspection::leftovers)
        .orElseGet(() ->
            List.of(
                ProofGap.transientForGroup(
                    new ReplicaIssue.AtSite(source, SiteProblem.NOT_INSPECTED))));
  }

  /** The gaps in the reports of the node agents. */
  static List<ProofGap> volumes(
      Replication replication,
      ClusterId source,
      ClusterId target,
      Map<String, Long> from,
      Instant now) {
    return each(
        replication,
        now,
        proof -> {
          proof.lasting(source, target);
          proof.closed(from, source, target);
        });
  }

  /**
   * The part of the proof that does not depend on the stop of the VMs, so it can be checked before
   * Close.
   */
  static List<ProofGap> lasting(
      Replication replication, ClusterId source, ClusterId target, Instant now) {
    return each(replication, now, proof -> proof.lasting(source, target));
  }

  private static List<ProofGap> each(
      Replication replication, Instant now, Consumer<VolumeProof> question) {
    ProofGaps gaps = new ProofGaps();
    replication.omitted().forEach(disk -> gaps.add(ProofGap.unresolved(disk)));
    for (GroupVolume volume : replication.volumes()) {
      if (volume.resource().isEmpty()) {
        gaps.add(ProofGap.unresolved(volume));
      } else {
        question.accept(new VolumeProof(replication, volume, volume.resource().get(), now, gaps));
      }
    }
    return gaps.toList();
  }

  private static final class VolumeProof {

    private final Replication replication;
    private final GroupVolume volume;
    private final String resource;
    private final Replicas replicas;
    private final ProofGaps gaps;

    VolumeProof(
        Replication replication, GroupVolume volume, String resource, Instant now, ProofGaps gaps) {
      this.replication = replication;
      this.volume = volume;
      this.resource = resource;
      this.replicas = new Replicas(replication, resource, volume.number(), now, Freshness.PROOF);
      this.gaps = gaps;
    }

    void lasting(ClusterId source, ClusterId target) {
      Set<String> receivers =
          replicas.withDisk(target).stream().map(NodeReport::node).collect(Collectors.toSet());
      Stream.of(
              replicas.unreachableNodes(source),
              replicas.unreachableNodes(target),
              replicas.unreported(source),
              replicas.missingDisks(target),
              replicas.incompleteDisks(target),
              replicas.writeObstacles(target),
              replicas.connections(source, receivers::contains),
              replicas.connections(target, _ -> true),
              replicas.missingConnections(target, source))
          .flatMap(List::stream)
          .forEach(fault -> lack(fault.issue(), fault.isTransient()));
    }

    void closed(Map<String, Long> from, ClusterId source, ClusterId target) {
      List<NodeReport> sources = replicas.withDisk(source);
      for (NodeReport report :
          Stream.of(sources, replicas.withDisk(target)).flatMap(List::stream).toList()) {
        requireReportAfterClose(report, from);
        requireNoPrimaryPeer(report);
      }
      // A VM may run on a diskless node. If that node is not reporting, the nodes with a disk
      // are enough, because all its writes go to them.
      replication.reportsOf(resource, source).stream()
          .filter(r -> sources.contains(r) || replicas.isReporting(r))
          .forEach(this::requireNoWrites);
    }

    private void requireReportAfterClose(NodeReport report, Map<String, Long> from) {
      Long start = from.get(report.siteId());
      require(
          start != null && report.acknowledgedOffset() >= start,
          report.issue(NodeProblem.NO_REPORT_SINCE_FENCING));
    }

    private void requireNoPrimaryPeer(NodeReport report) {
      for (Peer peer : report.state().peers()) {
        require(
            !peer.connection().is(CONNECTED) || peer.role().is(SECONDARY),
            new ReplicaIssue.WrongPeerRole(report.node(), peer.name(), peer.role().text()));
      }
    }

    private void requireNoWrites(NodeReport report) {
      DrbdResourceState state = report.state();
      require(
          state.role().is(SECONDARY),
          new ReplicaIssue.WrongRole(report.node(), state.role().text()));
      for (Volume disk : state.volumes()) {
        if (disk.volume() == volume.number()) {
          require(!Boolean.TRUE.equals(disk.open()), report.issue(NodeProblem.DEVICE_OPEN));
          require(isZero(disk.upperPending()), report.issue(NodeProblem.IO_PENDING));
        }
      }
      replicas.dataPeers(report).forEach(peer -> requireNothingInFlight(report, peer));
    }

    private void requireNothingInFlight(NodeReport report, Peer peer) {
      require(noneLeft(peer.apInFlightBytes()), report.issue(peer, LinkProblem.DATA_IN_FLIGHT));
      Optional<PeerVolume> at = replicas.volumeAt(peer);
      // These counters include the requests of a verification, which writes nothing.
      require(
          at.filter(v -> !Links.isVerified(v))
              .map(v -> noneLeft(v.pending()) && noneLeft(v.unacked()))
              .orElse(true),
          report.issue(peer, LinkProblem.WRITES_NOT_ACKNOWLEDGED));
    }

    private void require(boolean holds, ReplicaIssue otherwise) {
      if (!holds) {
        lack(otherwise, true);
      }
    }

    private void lack(ReplicaIssue issue, boolean mayPass) {
      gaps.add(
          Set.of(volume.vm()),
          new ReplicaIssue.OfDisks(volume.describe(), resource, issue),
          mayPass);
    }

    /** This counter must be reported, because data safety depends on it: absent is not zero. */
    private static boolean isZero(@Nullable Long amount) {
      return amount != null && amount == 0;
    }

    /**
     * Old versions of drbd-utils do not print these counters. Their absence counts as zero, because
     * the other checks make up for it.
     */
    private static boolean noneLeft(@Nullable Long amount) {
      return amount == null || amount == 0;
    }
  }

  private PlannedProof() {}
}
