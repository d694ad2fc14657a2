package io.siterecovery.failover.core.forecast;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.QuorumVotes;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The reports of one resource as they would be after some nodes lost power and DRBD detected it.
 * Forecasts pass them to {@link EmergencyProof}, so that they follow exactly the rules of a real
 * failover. Only DRBD's quorum count is modelled, by {@link QuorumVotes}, which a test compares
 * with recordings of DRBD 9.3.3.
 */
record AssumedSiteLoss(Replication present, Set<String> lost, Instant now) {

  Replication reports() {
    return new Replication(
        present.volumes(),
        present.reports().stream().map(this::after).toList(),
        present.removed(),
        present.unreportedPeers());
  }

  private NodeReport after(NodeReport report) {
    if (lost.contains(report.node())) {
      return with(report, report.state(), new Heartbeat.Missing());
    }
    // A heartbeat that is a little late must not change the forecast.
    return report.isCurrentAt(now, Freshness.REPORT)
        ? with(
            report,
            survivor(report),
            new Heartbeat.Received(report.state().incarnation(), now, true)
                .withClockBehind(report.clockBehind()))
        : report;
  }

  private DrbdResourceState survivor(NodeReport report) {
    DrbdResourceState state = report.state();
    boolean quorum = QuorumVotes.of(report, present.reports()).survivesLossOf(lost::contains);
    List<Peer> peers =
        state.peers().stream().map(p -> isCut(p) ? cut(p, report.toNodeClock(now)) : p).toList();
    boolean mayPromote =
        quorum
            && !state.role().is(PRIMARY)
            && peers.stream().noneMatch(p -> p.role().is(PRIMARY))
            && state.volumes().stream().allMatch(v -> hasData(v, peers));
    return new DrbdResourceState(
        state.node(),
        state.resource(),
        state.incarnation(),
        state.sequence(),
        state.observedAt(),
        state.role(),
        // A failover waits for the end of a snapshot, which suspends I/O for a moment.
        state.suspended().stream().filter(why -> !why.equals("user")).toList(),
        state.forceIoFailures(),
        mayPromote,
        state.promotionScore(),
        state.volumes().stream().map(v -> withQuorum(v, quorum)).toList(),
        peers,
        state.options(),
        state.quorumWithoutPeer());
  }

  private static boolean hasData(Volume volume, List<Peer> peers) {
    return volume.disk().is(UP_TO_DATE)
        || peers.stream()
            .flatMap(peer -> peer.volumes().stream())
            .anyMatch(v -> v.volume() == volume.volume() && v.peerDisk().is(UP_TO_DATE));
  }

  private boolean isCut(Peer peer) {
    return lost.contains(peer.name()) && peer.connection().is(CONNECTED);
  }

  private static Peer cut(Peer peer, Instant at) {
    return new Peer(
        peer.name(),
        peer.nodeId(),
        Word.of(ConnectionState.CONNECTING),
        Word.of(Role.UNKNOWN),
        0L,
        peer.volumes().stream().map(v -> cut(v, QuorumVotes.isDiskless(peer))).toList(),
        peer.protocol(),
        peer.allowTwoPrimaries(),
        false,
        Boolean.TRUE.equals(peer.inSync()) ? at : peer.lastInSyncAt(),
        peer.tiebreaker());
  }

  private static PeerVolume cut(PeerVolume volume, boolean diskless) {
    return new PeerVolume(
        volume.volume(),
        Word.of(ReplicationState.OFF),
        Word.of(DiskState.DUNKNOWN),
        volume.resyncSuspended(),
        null,
        volume.outOfSyncBytes(),
        0L,
        0L,
        diskless,
        null,
        null,
        volume.verifyNeeded(),
        volume.newer(),
        volume.unexplained(),
        volume.verifiedBytes());
  }

  private static Volume withQuorum(Volume v, boolean quorum) {
    return new Volume(
        v.volume(), v.disk(), quorum, v.open(), v.sizeBytes(), v.upperPending(), v.client());
  }

  private static NodeReport with(NodeReport report, DrbdResourceState state, Heartbeat heartbeat) {
    return new NodeReport(
        report.cluster(),
        report.siteId(),
        report.node(),
        state,
        heartbeat,
        report.acknowledgedOffset(),
        report.reportedAt(),
        report.stateSince(),
        AgentActions.MANUAL);
  }
}
