package io.siterecovery.failover.view.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Times are in seconds. A heartbeat expires after three. */
class ViewLagTest {
  private final Map<String, RoutedBeat> heartbeats = new HashMap<>();
  private int catchUps;
  private final ViewLag lag = new ViewLag(() -> catchUps++, () -> {});

  @BeforeEach
  void start() {
    lag.start(at(0));
    lag.onHeartbeats(new RoutedBeats("west", "id", Map.of()), at(0));
    lag.endsAt("id", 10, at(0), at(0));
    lag.endsAt("id", 11, at(0), at(0));
    hear("a", 10, 0, 0);
  }

  @Test
  void a_heartbeat_expires_once_the_topic_has_nothing_after_it() {
    assertThat(lag.isBehind(at(3))).isFalse();
    assertThat(lag.knownAt(at(5))).isEqualTo(at(3));
    assertThat(lag.sitesInDoubt(at(5))).containsExactly("id");

    lag.endsAt("id", 11, at(4), at(5));

    assertThat(catchUps).isOne();
    assertThat(lag.sitesInDoubt(at(1_000_000))).isEmpty();
    assertThat(lag.lostSince(at(0), at(1_000_000))).hasSeconds(2);
  }

  @Test
  void a_topic_that_grows_keeps_the_view_behind_until_it_has_a_current_heartbeat() {
    lag.endsAt("id", 15, at(4), at(4));
    lag.endsAt("id", 20, at(9), at(9));
    assertThat(lag.isBrieflyBehind(at(12))).isTrue();
    hear("a", 13, 3, 12);
    assertThat(lag.knownAt(at(13))).isEqualTo(at(6));
    assertThat(lag.isOverloaded(at(13))).isTrue();
    assertThat(catchUps).isZero();

    hear("a", 30, 20, 20);

    assertThat(catchUps).isOne();
    assertThat(lag.lostSince(at(0), at(22))).hasSeconds(17);
    assertThat(lag.lostSince(at(15), at(22))).hasSeconds(5);
    assertThat(lag.lostSince(at(21), at(22))).isZero();
  }

  @Test
  void a_site_whose_last_record_is_no_heartbeat_is_unreachable_when_its_topic_stops_growing() {
    lag.endsAt("id", 12, at(4), at(4));
    lag.endsAt("id", 12, at(7), at(7));
    assertThat(lag.isBehind(at(7))).isTrue();

    lag.endsAt("id", 12, at(8), at(8));
    assertThat(lag.isBehind(at(8))).isFalse();
  }

  @Test
  void a_later_heartbeat_of_another_node_shows_that_one_is_unreachable() {
    hear("b", 11, 2, 2);
    assertThat(lag.isBehind(at(4))).isTrue();

    hear("b", 13, 4, 4);
    assertThat(lag.isBehind(at(7))).isFalse();
  }

  @Test
  void a_heartbeat_that_was_read_late_expires_once_the_topic_has_nothing_after_it() {
    hear("a", 11, 1, 1);
    hear("a", 14, 2, 60);
    lag.endsAt("id", 15, at(62), at(63));

    assertThat(lag.isBehind(at(63))).isFalse();
  }

  @Test
  void unread_records_of_a_recreated_topic_are_not_taken_for_silence() {
    hear("a", 1000, 1, 1);
    lag.endsAt("id", 5, at(5), at(5));
    assertThat(lag.isBehind(at(5))).isTrue();

    // The router may publish the heartbeat from the old topic again.
    hear("a", 1000, 1, 6);
    assertThat(lag.isBehind(at(6))).isTrue();

    hear("a", 6, 7, 7);
    assertThat(lag.isBehind(at(7))).isFalse();
  }

  @Test
  void a_recreated_topic_that_is_empty_shows_silence() {
    lag.endsAt("id", 0, at(4), at(4));

    assertThat(lag.isBehind(at(4))).isFalse();
  }

  @Test
  void late_facts_count_once_however_many_there_are() {
    lag.unavailable("id", at(4));
    lag.finished(at(10), at(12));
    lag.finished(at(20), at(30));
    lag.finished(at(21), at(31));

    assertThat(lag.lostSince(at(5), at(40))).hasSeconds(8);
  }

  @Test
  void records_from_before_the_start_cost_no_time() {
    lag.finished(at(-500), at(1));

    assertThat(lag.lostSince(at(-600), at(2))).hasSeconds(1);
  }

  private void hear(String node, long offset, int appendedAt, int now) {
    heartbeats.put(node, new RoutedBeat(offset, at(appendedAt), "run", 1, true, null));
    lag.onHeartbeats(new RoutedBeats("west", "id", heartbeats), at(now));
  }

  private static Instant at(int seconds) {
    return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(seconds);
  }
}
