package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class QuorumVotesTest {

  @ParameterizedTest
  @CsvFileSource(resources = "/recorded-quorum.txt")
  void predicts_the_quorum_that_real_drbd_reported_after_losing_a_site(String row) {
    String[] field = row.split(" ", -1);
    Word<DiskState> disk = Word.parse(DiskState.class, field[4]);
    Volume own =
        new Volume(0, disk, field[5].equals("yes"), false, 0L, 0L, disk.is(DiskState.DISKLESS));
    List<Peer> peers =
        Arrays.stream(field).skip(7).map(p -> peer(field[2], p.split("/", -1))).toList();
    DrbdResourceState state = Fixtures.quorum(Fixtures.state(field[0], ""), field[3]);
    state = Fixtures.peers(Fixtures.volume(state, own), peers);
    NodeReport report =
        new NodeReport(
            SOURCE, "site", field[0], state, new Heartbeat.Received("run-1", NOW, true), 0);

    QuorumVotes votes = QuorumVotes.of(report, List.of(report));

    assertThat(votes.survivesLossOf(node -> node.startsWith(field[1])))
        .isEqualTo(field[6].equals("yes"));
  }

  private static Peer peer(String resource, String[] field) {
    PeerVolume volume =
        new PeerVolume(
            0,
            Word.of(ReplicationState.ESTABLISHED),
            Word.parse(DiskState.class, field[2]),
            List.of("no"),
            null,
            0L,
            0L,
            0L,
            field[3].equals("yes"),
            null,
            null,
            null,
            null,
            null,
            null);
    return new Peer(
        field[0],
        0,
        Word.parse(ConnectionState.class, field[1]),
        Word.of(Role.SECONDARY),
        0L,
        List.of(volume),
        "C",
        false,
        null,
        null,
        !(resource.equals("pvc-client") && field[0].equals("cluster1-node2")));
  }
}
