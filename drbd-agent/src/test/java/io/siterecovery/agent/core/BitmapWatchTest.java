package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitmapWatchTest {

    private static final String PEER = " name:r0 peer-node-id:1 conn-name:bravo";
    private static final String THIRD = " name:r0 peer-node-id:2 conn-name:charlie";

    private final NodeView view = new NodeView("alpha", "i", new UnparsedLines());

    BitmapWatchTest() {
        say(
                "exists resource name:r0 role:Secondary",
                "exists connection" + PEER + " connection:Connecting role:Unknown ap-in-flight:0",
                "exists connection" + THIRD + " connection:Connected role:Primary",
                "exists device name:r0 volume:0 disk:UpToDate",
                "exists peer-device"
                        + PEER
                        + " volume:0 replication:Off peer-disk:DUnknown out-of-sync:56",
                "exists peer-device"
                        + THIRD
                        + " volume:0 replication:Established peer-disk:Diskless out-of-sync:0",
                "exists -");
    }

    @Test
    void blocks_that_are_cleared_without_a_resync_count_until_a_verify_has_ended() {
        connect("Established", 56);
        assertThat(volume().verifyNeeded()).isTrue();
        link("Established", 0);
        assertThat(volume().outOfSyncBytes()).isEqualTo(56 << 10);
        assertThat(peer().inSync()).isFalse();

        link("VerifyS", 0);
        assertThat(volume().verifyNeeded()).isTrue();
        link("Established", 0);
        assertThat(volume().verifyNeeded()).isNull();
        assertThat(volume().outOfSyncBytes()).isZero();
        assertThat(peer().inSync()).isTrue();
    }

    @Test
    void differences_that_the_verify_finds_are_this_nodes_until_they_are_copied() {
        connect("Established", 0);
        link("VerifyT", 0);
        link("Established", 48);
        assertThat(volume().verifyNeeded()).isNull();
        assertThat(volume().newer()).isTrue();
        assertThat(volume().outOfSyncBytes()).isEqualTo(48 << 10);
        link("SyncSource", 48);
        link("Established", 0);
        assertThat(volume().newer()).isNull();
    }

    @Test
    void neither_an_interrupted_verify_nor_a_later_resync_covers_them() {
        connect("Established", 0);
        link("VerifyS", 0);
        link("Off", 8);
        link("SyncSource", 8);
        link("Established", 0);
        assertThat(volume().verifyNeeded()).isTrue();
        assertThat(volume().outOfSyncBytes()).isEqualTo(56 << 10);
    }

    @Test
    void they_are_not_newer_after_the_peer_has_been_primary() {
        connect("Established", 0);
        say("change connection" + PEER + " role:Primary");
        say("change connection" + PEER + " role:Secondary");
        link("VerifyS", 0);
        link("Established", 48);
        assertThat(volume().newer()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"Secondary, 4072,", "Secondary, 4100, true", "Primary, 4072, true"})
    void marks_from_the_peers_bitmap_do_not_make_this_node_newer(
            String thirdRole, int kibAtReconnect, Boolean newer) {
        say("change connection" + THIRD + " role:" + thirdRole);
        link("Off", 0);
        connect("Established", 0);
        link("Established", 4096);
        link("Off", kibAtReconnect);
        connect("Established", 0);
        assertThat(volume().verifyNeeded()).isTrue();

        link("VerifyT", 0);
        link("Established", 4);
        assertThat(volume().newer()).isEqualTo(newer);
    }

    @ParameterizedTest
    @CsvSource({"SyncSource, 4, true", "SyncSource, 0,", "SyncTarget, 4,"})
    void blocks_that_a_resync_leaves_marked_are_newer_at_its_source(
            String resync, int kibLeft, Boolean newer) {
        connect("SyncTarget", 56);
        link("Established", 0);

        link(resync, 88);
        link("Established", kibLeft);
        assertThat(volume().newer()).isEqualTo(newer);
    }

    @Test
    void a_resync_of_later_marks_for_an_outdated_peer_does_not_cover_the_cleared_ones() {
        connect("Established", 56);
        say("change peer-device" + PEER + " volume:0 peer-disk:Outdated");
        link("Established", 80);
        link("SyncSource", 80);
        say("change peer-device" + PEER + " volume:0 peer-disk:UpToDate");
        link("Established", 0);

        assertThat(volume().verifyNeeded()).isTrue();
    }

    @Test
    void a_resync_at_the_handshake_needs_no_verify() {
        connect("WFBitMapS", 56);
        link("Established", 0);
        assertThat(volume().verifyNeeded()).isNull();
    }

    @Test
    void a_resync_soon_after_the_handshake_needs_no_verify() {
        connect("Established", 56);
        link("WFBitMapS", 56);
        link("Established", 0);
        assertThat(volume().verifyNeeded()).isNull();
    }

    @Test
    void the_bitmap_of_a_secondary_does_not_count_beside_that_of_a_primary() {
        say("change peer-device" + THIRD + " volume:0 peer-disk:UpToDate");
        connect("Established", 0);
        assertThat(volume().verifyNeeded()).isNull();
    }

    private void connect(String replication, int kib) {
        say(
                "change connection" + PEER + " connection:Connected role:Secondary",
                "change peer-device%s volume:0 replication:%s peer-disk:UpToDate out-of-sync:%d"
                        .formatted(PEER, replication, kib));
    }

    private void link(String replication, int kib) {
        say(
                "change peer-device%s volume:0 replication:%s out-of-sync:%d"
                        .formatted(PEER, replication, kib));
    }

    private void say(String... lines) {
        for (String line : lines) {
            view.read(line, Instant.EPOCH);
        }
        view.settle();
    }

    private Peer peer() {
        return view.state("r0").orElseThrow().peers().getFirst();
    }

    private PeerVolume volume() {
        return peer().volumes().getFirst();
    }
}
