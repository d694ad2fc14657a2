package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.LossEstimate.Verdict;
import io.siterecovery.failover.core.proof.Replication.Beat;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LossEstimateTest {

    private static final Instant IN_SYNC_AT = NOW.minusSeconds(90);

    private @Nullable String protocol = "C";
    private ConnectionState connection = ConnectionState.CONNECTING;
    private DiskState peerDisk = DiskState.DUNKNOWN;
    private @Nullable Long outOfSync = 4096L;
    private @Nullable Long inFlight = 512L;

    @Test
    void a_planned_move_loses_nothing_and_tells_each_replicas_last_word() {
        LossEstimate loss = of(Rule.P);
        assertThat(loss.verdict()).isEqualTo(Verdict.NO_LOSS);
        assertThat(loss.volumes())
                .containsExactly(
                        "vm-disk (pvc-1): n1 Secondary UpToDate (0 s ago), n2 Secondary UpToDate (0"
                                + " s ago)");
    }

    @Test
    void a_vm_stopped_while_connected_loses_no_data() {
        connection = ConnectionState.CONNECTED;
        assertThat(of(Rule.R).verdict()).isEqualTo(Verdict.NO_LOSS);
    }

    @Test
    void a_vm_stopped_while_disconnected_loses_its_out_of_sync_bytes() {
        LossEstimate loss = of(Rule.R);
        assertThat(loss.verdict()).isEqualTo(Verdict.LOSSY);
        assertThat(loss.bytes()).contains(4608L);
        assertThat(loss.inSyncAt()).contains(IN_SYNC_AT);
    }

    @Test
    void with_a_quorum_nothing_is_lost_that_both_sides_had_to_acknowledge() {
        assertThat(of(Rule.Q).verdict()).isEqualTo(Verdict.NO_LOSS);
        protocol = "A";
        assertThat(of(Rule.Q).verdict()).isEqualTo(Verdict.LOSSY);
        protocol = null;
        assertThat(of(Rule.Q).verdict()).isEqualTo(Verdict.LOSSY);
    }

    @Test
    void a_quorum_with_an_inconsistent_replica_does_not_show_that_nothing_is_lost() {
        peerDisk = DiskState.INCONSISTENT;
        assertThat(of(Rule.Q).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void without_a_proof_the_loss_is_unknown() {
        LossEstimate loss = of(Rule.F);
        assertThat(loss.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(loss.bytes()).isEmpty();
        assertThat(loss.inSyncAt()).contains(IN_SYNC_AT);
    }

    @Test
    void a_figure_that_was_never_said_is_not_zero() {
        for (boolean sync : new boolean[] {true, false}) {
            outOfSync = sync ? null : Long.valueOf(0);
            inFlight = sync ? Long.valueOf(0) : null;
            assertThat(of(Rule.R).verdict()).isEqualTo(Verdict.UNKNOWN);
        }
    }

    @Test
    void a_dead_host_that_was_connected_proves_nothing() {
        NodeReport source = with(sourceReport(), s -> peer(s, this::cut));
        NodeReport cut = with(targetReport(), s -> peer(s, this::cut));
        connection = ConnectionState.CONNECTED;
        NodeReport dead = silent(with(targetReport(), s -> peer(s, this::cut)), "n3");
        assertThat(
                        LossEstimate.of(Rule.R, replication(source, cut, dead), SOURCE, TARGET, NOW)
                                .verdict())
                .isEqualTo(Verdict.LOSSY);
    }

    @Test
    void a_stopped_writer_that_is_silent_counts_nothing() {
        NodeReport source = silent(with(sourceReport(), s -> peer(s, this::cut)), "n1");
        NodeReport target = with(targetReport(), s -> peer(s, this::cut));
        assertThat(
                        LossEstimate.of(Rule.R, replication(source, target), SOURCE, TARGET, NOW)
                                .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void with_protocol_a_a_dead_source_host_may_have_had_more_writes() {
        connection = ConnectionState.CONNECTED;
        for (String each : List.of("A", "C")) {
            protocol = each;
            NodeReport source = with(sourceReport(), s -> peer(s, this::cut));
            NodeReport target = with(targetReport(), s -> peer(s, this::cut));
            Replication seen = replication(source, silent(source, "n3"), target);
            assertThat(LossEstimate.of(Rule.R, seen, SOURCE, TARGET, NOW).verdict())
                    .isEqualTo(each.equals("A") ? Verdict.UNKNOWN : Verdict.NO_LOSS);
        }
    }

    private static NodeReport silent(NodeReport report, String node) {
        return new NodeReport(
                report.cluster(),
                report.siteId(),
                node,
                report.state(),
                new Beat.Silent(),
                report.seenThrough());
    }

    private LossEstimate of(Rule rule) {
        NodeReport source = with(sourceReport(), s -> peer(s, this::cut));
        NodeReport target = with(targetReport(), s -> peer(s, this::cut));
        return LossEstimate.of(rule, replication(source, target), SOURCE, TARGET, NOW);
    }

    private Peer cut(Peer p) {
        PeerVolume volume =
                new PeerVolume(
                        0,
                        Word.of(ReplicationState.OFF),
                        Word.of(peerDisk),
                        List.of("no"),
                        null,
                        outOfSync,
                        0L,
                        0L);
        return new Peer(
                p.name(),
                p.nodeId(),
                Word.of(connection),
                p.role(),
                inFlight,
                List.of(volume),
                protocol,
                false,
                false,
                IN_SYNC_AT);
    }
}
