package io.siterecovery.agent.core;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A guest writes one byte a second, and the agent polls every five seconds. */
class CounterThrottleTest {

  private final CounterThrottle throttle = new CounterThrottle();

  @Test
  void the_intervals_double_up_to_half_a_minute() {
    assertThat(publishedAt(0, 130, PRIMARY, CONNECTING))
        .containsExactly(0, 5, 10, 20, 40, 70, 100, 130);
  }

  @Test
  void the_last_count_is_published_although_the_guest_has_become_idle() {
    publishedAt(0, 50, PRIMARY, CONNECTING);

    assertThat(throttle.due(Map.of(), at(65))).isEmpty();
    assertThat(throttle.due(Map.of(), at(70))).isEqualTo(state(50, PRIMARY, CONNECTING));
    assertThat(throttle.due(Map.of(), at(200))).isEmpty();
  }

  @Test
  void after_a_demotion_each_count_is_published_and_no_older_one_follows() {
    publishedAt(0, 50, PRIMARY, CONNECTING);

    assertThat(publishedAt(55, 65, SECONDARY, CONNECTING)).containsExactly(55, 60, 65);
    assertThat(throttle.due(Map.of(), at(200))).isEmpty();
  }

  @Test
  void nothing_is_deferred_while_the_peer_is_connected() {
    assertThat(publishedAt(0, 20, PRIMARY, CONNECTED)).containsExactly(0, 5, 10, 15, 20);
  }

  @Test
  void a_deferred_state_does_not_bring_back_a_removed_resource() {
    publishedAt(0, 50, PRIMARY, CONNECTING);

    Map<String, Optional<DrbdResourceState>> removed = Map.of("r0", Optional.empty());
    assertThat(throttle.due(removed, at(55))).isEqualTo(removed);
    assertThat(throttle.due(Map.of(), at(200))).isEmpty();
  }

  @Test
  void a_clock_that_is_set_back_defers_nothing() {
    publishedAt(0, 50, PRIMARY, CONNECTING);

    assertThat(throttle.due(Map.of(), at(-3600))).isEqualTo(state(50, PRIMARY, CONNECTING));
  }

  private List<Integer> publishedAt(int from, int to, Role role, ConnectionState link) {
    return IntStream.iterate(from, second -> second <= to, second -> second + 5)
        .filter(second -> !throttle.due(state(second, role, link), at(second)).isEmpty())
        .boxed()
        .toList();
  }

  private static Instant at(int second) {
    return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second);
  }

  private static Map<String, Optional<DrbdResourceState>> state(
      int second, Role role, ConnectionState link) {
    PeerVolume volume =
        new PeerVolume(
            0,
            Word.of(ReplicationState.OFF),
            Word.of(DiskState.OUTDATED),
            List.of(),
            null,
            second + 1L,
            0L,
            0L);
    Peer peer = new Peer("n2", 1, Word.of(link), Word.of(SECONDARY), 0L, List.of(volume));
    return Map.of(
        "r0",
        Optional.of(
            new DrbdResourceState(
                "n1",
                "r0",
                "i",
                0,
                Instant.EPOCH,
                Word.of(role),
                List.of(),
                null,
                null,
                null,
                List.of(),
                List.of(peer))));
  }
}
