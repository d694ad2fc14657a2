package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The replicas of one disk at the target of an emergency whose source is silent. */
abstract class EmergencyScene {

  static final SourceInspection GONE = new SourceInspection(List.of(), List.of(), List.of());

  final Node target = new Node();
  final Node source = new Node();
  final Node third = new Node();
  boolean three;
  boolean waited;
  boolean sourceReachable;
  boolean confirmed;
  Optional<SourceInspection> inspection = Optional.empty();

  /** The target is disconnected from a source that was Primary, and has the quorum. */
  EmergencyScene() {
    target.connection = ConnectionState.CONNECTING;
    target.peerRole = Role.UNKNOWN;
    source.connection = ConnectionState.CONNECTING;
    source.role = Role.PRIMARY;
    source.reportedAt = NOW.minusSeconds(60);
    source.seenThrough = 50;
  }

  void theSourceIsStoppedAndConnected() {
    sourceReachable = true;
    inspection = Optional.of(GONE);
    target.connection = ConnectionState.CONNECTED;
    target.peerRole = Role.SECONDARY;
    source.connection = ConnectionState.CONNECTED;
    source.role = Role.SECONDARY;
    source.reportedAt = NOW;
    source.seenThrough = 100;
  }

  void assertMissing(String words) {
    assertThat(evaluate().missing()).anyMatch(m -> m.contains(words));
  }

  void assertNever(String words) {
    assertThat(EmergencyProof.vetoes(situation(both()))).anyMatch(m -> m.message().contains(words));
    assertMissing(words);
  }

  Evidence evaluate() {
    return evaluate(both());
  }

  Evidence evaluate(Replication replication) {
    return EmergencyProof.evaluate(situation(replication));
  }

  Replication both() {
    NodeReport one = source.report("n1", "n2", SOURCE);
    NodeReport two = target.report("n2", "n1", TARGET);
    return three ? replication(one, two, third.report("n3", "n1", TARGET)) : replication(one, two);
  }

  Situation situation(Replication replication) {
    return new Situation(
        replication,
        SOURCE,
        TARGET,
        Optional.of(CLOSED_AT),
        sourceReachable,
        inspection,
        confirmed,
        waited,
        NOW);
  }

  static final class Node {
    Role role = Role.SECONDARY;
    DiskState disk = DiskState.UP_TO_DATE;
    ConnectionState connection = ConnectionState.CONNECTED;
    Role peerRole = Role.SECONDARY;
    String suspended = "no";
    boolean ioFailures;
    boolean open;
    boolean quorum = true;
    boolean mayPromote = true;
    @Nullable Boolean quorumWithoutPeer = false;
    @Nullable String quorumOption = "majority";
    Instant reportedAt = NOW;
    long seenThrough = 200;
    int morePeers;
    ConnectionState toThem = ConnectionState.CONNECTED;
    boolean clients;
    @Nullable Boolean client;
    @Nullable Boolean inSync;
    @Nullable Instant lastInSync;

    private List<Peer> peers(Peer first) {
      PeerVolume other =
          new PeerVolume(
              0,
              Word.of(ReplicationState.ESTABLISHED),
              Word.of(clients ? DiskState.DISKLESS : DiskState.UP_TO_DATE),
              List.of("no"),
              null,
              0L,
              0L,
              0L);
      List<Peer> all = new ArrayList<>(List.of(first));
      for (int i = 0; i < morePeers; i++) {
        all.add(
            new Peer("x" + i, 5 + i, Word.of(toThem), Word.of(Role.SECONDARY), 0L, List.of(other)));
      }
      return all;
    }

    NodeReport report(String node, String peer, ClusterId at) {
      PeerVolume volume =
          new PeerVolume(
              0,
              Word.of(ReplicationState.ESTABLISHED),
              Word.of(DiskState.UP_TO_DATE),
              List.of("no"),
              null,
              0L,
              0L,
              0L);
      DrbdResourceState state =
          new DrbdResourceState(
              node,
              RESOURCE,
              "run-1",
              7,
              NOW,
              Word.of(role),
              List.of(suspended),
              ioFailures,
              mayPromote,
              10101,
              List.of(new Volume(0, Word.of(disk), quorum, open, 1L << 30, 0L, client)),
              peers(
                  new Peer(
                      peer,
                      1,
                      Word.of(connection),
                      Word.of(peerRole),
                      0L,
                      List.of(volume),
                      "C",
                      false,
                      inSync,
                      lastInSync,
                      null)),
              new Options(quorumOption, "suspend-io"),
              quorumWithoutPeer);
      return new NodeReport(
          at,
          at.equals(SOURCE) ? "site1" : "site2",
          node,
          state,
          new Heartbeat.Received("run-1", reportedAt, true),
          seenThrough);
    }
  }
}
