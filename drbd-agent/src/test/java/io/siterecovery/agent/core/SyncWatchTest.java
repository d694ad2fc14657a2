package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SyncWatchTest {

  private static final Instant T = Instant.parse("2026-11-20T22:50:00Z");
  private static final String PEER = " name:r0 peer-node-id:1 conn-name:bravo";
  private static final String CUT =
      "change connection" + PEER + " connection:NetworkFailure role:Unknown";

  private final NodeView view = new NodeView("alpha", "i", new UnparsedLines());

  @Test
  void with_protocol_c_it_is_in_sync_until_the_event_that_ends_it() {
    dump();
    configure("C");
    emit(T.plusSeconds(1), "change connection" + PEER + " ap-in-flight:512");
    assertThat(peer().inSync()).as("unacknowledged writes are not lost").isTrue();
    emit(T.plusSeconds(9), CUT);
    assertThat(peer().inSync()).isFalse();
    assertThat(peer().lastInSyncAt()).isEqualTo(T.plusSeconds(9));
    emit(T.plusSeconds(20), "change peer-device" + PEER + " volume:0 out-of-sync:8");
    assertThat(peer().lastInSyncAt()).isEqualTo(T.plusSeconds(9));
  }

  @Test
  void an_online_verify_ends_it_only_if_it_finds_a_difference() {
    dump();
    configure("C");
    emit(T.plusSeconds(1), "change peer-device" + PEER + " volume:0 replication:VerifyS");
    assertThat(peer().inSync()).isTrue();
    emit(T.plusSeconds(90), "change peer-device" + PEER + " volume:0 out-of-sync:8");
    assertThat(peer().lastInSyncAt()).isEqualTo(T.plusSeconds(90));
  }

  @Test
  void with_protocol_a_what_was_in_flight_is_known_only_from_the_figures() {
    dump();
    configure("A");
    view.sampled(T.plusSeconds(5));
    emit(T.plusSeconds(9), CUT);
    assertThat(peer().lastInSyncAt()).isEqualTo(T.plusSeconds(5));
  }

  @Test
  void data_in_flight_ends_it_and_its_arrival_begins_it_again() {
    dump();
    configure("A");
    emit(T.plusSeconds(5), "change connection" + PEER + " ap-in-flight:1984");
    assertThat(peer().inSync()).isFalse();
    assertThat(peer().lastInSyncAt()).isEqualTo(T);
    view.sampled(T.plusSeconds(6));
    assertThat(peer().lastInSyncAt()).isEqualTo(T);
    emit(T.plusSeconds(10), "change connection" + PEER + " ap-in-flight:0");
    assertThat(peer().inSync()).isTrue();
    assertThat(peer().lastInSyncAt()).as("it is so now").isNull();
  }

  @Test
  void while_the_protocol_is_not_known_nothing_may_be_in_flight() {
    dump();
    emit(T.plusSeconds(5), "change connection" + PEER + " ap-in-flight:1984");
    assertThat(peer().inSync()).isFalse();
  }

  @Test
  void without_reports_of_the_peer_its_sync_state_is_unknown() {
    emit(
        T,
        "exists resource name:r0",
        "exists connection" + PEER + " connection:Connected",
        "exists device name:r0 volume:0 disk:UpToDate",
        "exists peer-device" + PEER + " volume:0 replication:Established peer-disk:UpToDate",
        "exists -");
    assertThat(peer().inSync()).isNull();
    assertThat(peer().lastInSyncAt()).isNull();
  }

  @Test
  void a_peer_without_a_disk_has_nothing_to_be_in_sync_with() {
    dump();
    emit(T, "change peer-device" + PEER + " volume:0 peer-disk:Diskless peer-client:yes");
    assertThat(peer().inSync()).isNull();
  }

  /** a0, protocol A: alpha goes on writing after the cut at 22:53:51. */
  @Test
  void on_real_drbd_the_primary_knows_when_it_was_last_in_sync() throws IOException {
    Replay replay = new Replay();
    List<String> lines =
        Transcripts.lines(Transcripts.of("9.2.18", "alpha.boot2.events2-full.txt"));
    lines.stream()
        .takeWhile(line -> line.compareTo("2026-11-20T22:54:00") < 0)
        .forEach(replay::line);
    replay.end();
    Peer bravo = replay.view().state("a0").orElseThrow().peers().getFirst();
    assertThat(bravo.inSync()).isFalse();
    assertThat(bravo.lastInSyncAt())
        .isBetween(
            Instant.parse("2026-11-20T22:53:40Z"), Instant.parse("2026-11-20T22:53:51.662114Z"));
  }

  @Test
  void the_last_received_write_is_published_only_after_an_interruption() {
    dump();
    emit(T.plusSeconds(5), "change peer-device" + PEER + " volume:0 received:8");
    view.sampled(T.plusSeconds(10));
    emit(T.plusSeconds(15), "change peer-device" + PEER + " volume:0 received:16");
    view.sampled(T.plusSeconds(20));
    assertThat(peer().interruption()).isNull();

    emit(T.plusSeconds(24), CUT);
    assertThat(peer().interruption()).isEqualTo(interruption(24, 10, 15));

    emit(T.plusSeconds(25), "change peer-device" + PEER + " volume:0 received:20");
    assertThat(peer().interruption()).as("the final count").isEqualTo(interruption(24, 20, 24));

    emit(T.plusSeconds(60), "change connection" + PEER + " connection:Connected");
    assertThat(peer().interruption()).isNull();
  }

  @Test
  void writes_into_a_dead_link_have_not_crossed_it() {
    dump();
    emit(T.plusSeconds(5), "change peer-device" + PEER + " volume:0 sent:8");
    emit(
        T.plusSeconds(10),
        "change connection" + PEER + " ap-in-flight:16",
        "change peer-device" + PEER + " volume:0 sent:16");
    emit(T.plusSeconds(19), CUT + " ap-in-flight:0");

    assertThat(peer().interruption()).isEqualTo(interruption(19, 0, 5));
  }

  @Test
  void an_idle_link_had_no_write_since_it_was_first_seen() {
    dump();
    view.sampled(T.plusSeconds(5));
    emit(T.plusSeconds(9), CUT);

    assertThat(peer().interruption()).isEqualTo(interruption(9, 0, 0));
  }

  @Test
  void on_real_drbd_the_secondary_knows_when_it_last_received_a_write() throws IOException {
    Replay replay = new Replay();
    Transcripts.lines(Transcripts.of("9.3.3", "bravo.events2-full.txt")).stream()
        .takeWhile(line -> line.compareTo("2026-11-20T22:50:18") < 0)
        .forEach(replay::line);
    replay.end();

    Interruption alpha =
        Objects.requireNonNull(
            replay.view().state("r0").orElseThrow().peers().getFirst().interruption());
    assertThat(alpha.at()).isBetween("2026-11-20T22:50:17Z", "2026-11-20T22:50:18Z");
    assertThat(alpha.lastWriteBy()).isAfter(alpha.lastWriteAfter());
  }

  @Test
  void a_crash_as_asynchronous_primary_is_remembered_until_the_peer_is_primary() {
    dump();
    configure("A");
    DrbdResourceState primary = new CrashMemory("boot-1").on(state());
    emit(T, "change resource name:r0 role:Secondary");

    assertThat(restarted("boot-1", primary, T).crashedBefore()).as("the same boot").isNull();
    DrbdResourceState crashed = restarted("boot-2", primary, T);
    assertThat(crashed.crashedBefore()).isEqualTo(T);
    assertThat(restarted("boot-3", crashed, T.plusSeconds(9)).crashedBefore()).isEqualTo(T);

    emit(T, "change connection" + PEER + " role:Primary");
    assertThat(restarted("boot-3", crashed, T).crashedBefore()).isNull();
  }

  @Test
  void a_crash_loses_nothing_with_protocol_c_or_after_a_demotion() {
    dump();
    configure("C");
    assertThat(restarted("boot-2", new CrashMemory("boot-1").on(state()), T).crashedBefore())
        .isNull();

    configure("A");
    emit(T, "change resource name:r0 role:Secondary");
    assertThat(restarted("boot-2", new CrashMemory("boot-1").on(state()), T).crashedBefore())
        .isNull();
  }

  private DrbdResourceState restarted(String boot, DrbdResourceState last, Instant at) {
    CrashMemory memory = new CrashMemory(boot);
    memory.inherit(List.of(last), at);
    return memory.on(state());
  }

  private DrbdResourceState state() {
    return view.state("r0").orElseThrow();
  }

  private static Interruption interruption(int at, int after, int by) {
    return new Interruption(T.plusSeconds(at), T.plusSeconds(after), T.plusSeconds(by));
  }

  private void dump() {
    emit(
        T,
        "exists resource name:r0 role:Primary",
        "exists connection" + PEER + " connection:Connected role:Secondary ap-in-flight:0",
        "exists device name:r0 volume:0 disk:UpToDate",
        "exists peer-device"
            + PEER
            + " volume:0 replication:Established peer-disk:UpToDate peer-client:no"
            + " received:0 sent:0 out-of-sync:0",
        "exists -");
  }

  private void configure(String protocol) {
    view.configured(
        Map.of(
            "r0",
            new ResourceOptions(
                new Options("off", null), Map.of(1, new ResourceOptions.Peer(protocol, false)))));
  }

  private void emit(Instant at, String... lines) {
    for (String line : lines) {
      view.read(line, at);
    }
    view.settle();
  }

  private Peer peer() {
    return view.state("r0").orElseThrow().peers().getFirst();
  }
}
