package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitmapWatchTest {

  private static final String PEER = " name:r0 peer-node-id:1 conn-name:bravo";
  private static final String THIRD = " name:r0 peer-node-id:2 conn-name:charlie";

  private NodeView view = new NodeView("alpha", "i", new UnparsedLines());

  BitmapWatchTest() {
    emit(
        "exists resource name:r0 role:Secondary",
        "exists connection" + PEER + " connection:Connecting role:Unknown ap-in-flight:0",
        "exists connection" + THIRD + " connection:Connected role:Primary",
        "exists device name:r0 volume:0 disk:UpToDate",
        "exists peer-device" + PEER + " volume:0 replication:Off peer-disk:DUnknown out-of-sync:56",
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
    emit("change connection" + PEER + " role:Primary");
    emit("change connection" + PEER + " role:Secondary");
    link("VerifyS", 0);
    link("Established", 48);
    assertThat(volume().newer()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"Secondary, 4072,", "Secondary, 4100, true", "Primary, 4072, true"})
  void marks_from_the_peers_bitmap_do_not_make_this_node_newer(
      String thirdRole, int kibAtReconnect, Boolean newer) {
    emit("change connection" + THIRD + " role:" + thirdRole);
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
    emit("change peer-device" + PEER + " volume:0 peer-disk:Outdated");
    link("Established", 80);
    link("SyncSource", 80);
    emit("change peer-device" + PEER + " volume:0 peer-disk:UpToDate");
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
    emit("change peer-device" + THIRD + " volume:0 peer-disk:UpToDate");
    connect("Established", 0);
    assertThat(volume().verifyNeeded()).isNull();
  }

  @Test
  void differences_found_by_a_manual_verify_stay_unexplained_across_a_reconnect() {
    restart(newProcess(), "Primary", "Established", 0);
    link("VerifyS", 0);
    link("Established", 4);
    assertThat(volume().unexplained()).isTrue();
    assertThat(peersBehind()).isEmpty();

    link("Off", 4);
    connect("Established", 0);
    link("VerifyS", 0);
    link("Established", 4);
    assertThat(peersBehind()).isEmpty();

    link("SyncSource", 4);
    link("Established", 0);
    assertThat(volume().unexplained()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"56, 1", "60, 0"})
  void a_verify_that_finds_more_than_the_peer_has_missed_allows_no_resync(int kib, int behind) {
    connect("Established", 0);
    link("VerifyS", 0);
    link("Established", kib);
    assertThat(peersBehind()).hasSize(behind);
  }

  @Test
  void a_second_verify_that_finds_more_ends_the_permission_to_resync() {
    connect("Established", 0);
    link("VerifyS", 0);
    link("Established", 48);
    link("VerifyS", 48);
    assertThat(peersBehind()).containsExactly(1);
    link("Established", 52);
    assertThat(peersBehind()).isEmpty();
  }

  @Test
  void marks_that_a_primary_has_when_the_agent_starts_are_unexplained() {
    restart(newProcess(), "Primary", "Established", 4);
    assertThat(volume().unexplained()).isTrue();
  }

  @Test
  void a_new_stream_still_needs_the_verify() {
    connect("Established", 0);
    restart(view.next("j").next("k"), "Secondary", "Established", 0);
    assertThat(volume().verifyNeeded()).isTrue();
    assertThat(volume().outOfSyncBytes()).isEqualTo(56 << 10);
    assertThat(peer().inSync()).isFalse();
    assertThat(peer().lastInSyncAt()).isNull();

    link("VerifyS", 0);
    link("Established", 0);
    assertThat(peer().inSync()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"Primary, 1", "Secondary, 0"})
  void after_a_restart_only_a_node_that_has_stayed_primary_knows_its_data_to_be_newer(
      String role, int behind) {
    emit("change resource name:r0 role:" + role);
    connect("Established", 0);
    link("VerifyS", 0);
    link("Established", 48);
    DrbdResourceState last = view.state("r0").orElseThrow();

    restart(newProcess(), role, "Established", 48);
    view.inherit(List.of(last));
    assertThat(volume().newer()).isTrue();
    assertThat(peersBehind()).hasSize(behind);
  }

  @ParameterizedTest
  @CsvSource({"Established, 0, true", "SyncSource, 56,", "Off, 56,"})
  void marks_that_vanished_while_no_agent_ran_need_a_verify(
      String replication, int kib, Boolean needed) {
    DrbdResourceState last = view.state("r0").orElseThrow();
    restart(newProcess(), "Secondary", replication, kib);
    view.inherit(List.of(last));
    assertThat(volume().verifyNeeded()).isEqualTo(needed);
  }

  @Test
  void a_resource_that_comes_up_late_after_a_boot_still_needs_the_verify() {
    connect("Established", 0);
    DrbdResourceState last = view.state("r0").orElseThrow();
    view = newProcess();
    emit("exists -");
    view.inherit(List.of(last));
    emit(
        "create resource name:r0 role:Secondary",
        "create connection" + PEER + " connection:StandAlone role:Unknown",
        "create device name:r0 volume:0 disk:UpToDate",
        "create peer-device" + PEER + " volume:0 replication:Off peer-disk:DUnknown out-of-sync:0");
    assertThat(volume().verifyNeeded()).isTrue();
  }

  @Test
  void an_interrupted_verify_resumes_behind_its_position_until_more_blocks_are_forgotten() {
    emit("change device name:r0 volume:0 size:" + (1L << 30));
    connect("Established", 0);
    verifying("50.00");
    link("Off", 8);
    connect("SyncSource", 8);
    link("Established", 0);
    long first = peer().resumableAt();
    assertThat(first).isBetween(511L << 30, (512L << 30) - (512 << 20));

    verifying("0.00");
    view.verifyStarted("r0", 1, first);
    verifying("50.00");
    link("Off", 8);
    assertThat(peer().resumableAt()).isBetween(766L << 30, (768L << 30) - (512 << 20));

    connect("Established", 8);
    assertThat(peer().resumableAt()).isZero();
    link("Established", 0);
    assertThat(peer().resumableAt()).isZero();
  }

  @Test
  void a_verify_that_the_agent_has_not_started_may_have_begun_at_zero() {
    emit("change device name:r0 volume:0 size:" + (1L << 30));
    connect("Established", 0);
    verifying("50.00");
    link("Off", 0);
    connect("Established", 0);
    long first = peer().resumableAt();
    verifying("40.00");
    assertThat(peer().resumableAt()).isPositive().isEqualTo(first);
  }

  private void verifying(String percent) {
    emit("change peer-device" + PEER + " volume:0 replication:VerifyS done:" + percent);
  }

  private static NodeView newProcess() {
    return new NodeView("alpha", "j", new UnparsedLines());
  }

  private void restart(NodeView next, String role, String replication, int kib) {
    view = next;
    emit(
        "exists resource name:r0 role:" + role,
        "exists connection" + PEER + " connection:Connected role:Secondary ap-in-flight:0",
        "exists device name:r0 volume:0 disk:UpToDate",
        "exists peer-device%s volume:0 replication:%s peer-disk:UpToDate out-of-sync:%d"
            .formatted(PEER, replication, kib),
        "exists -");
  }

  private Set<Integer> peersBehind() {
    return ActionGuard.peersBehind(view.state("r0").orElseThrow());
  }

  private void connect(String replication, int kib) {
    emit(
        "change connection" + PEER + " connection:Connected role:Secondary",
        "change peer-device%s volume:0 replication:%s peer-disk:UpToDate out-of-sync:%d"
            .formatted(PEER, replication, kib));
  }

  private void link(String replication, int kib) {
    emit(
        "change peer-device%s volume:0 replication:%s out-of-sync:%d"
            .formatted(PEER, replication, kib));
  }

  private void emit(String... lines) {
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
