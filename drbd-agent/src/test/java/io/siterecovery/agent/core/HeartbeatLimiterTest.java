package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class HeartbeatLimiterTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final HeartbeatLimiter pace = new HeartbeatLimiter();

  @Test
  void a_few_changes_in_a_row_are_confirmed_at_once_and_many_every_10_ms() {
    for (int heartbeat = 0; heartbeat < 4; heartbeat++) {
      assertThat(pace.delay(NOW).isPositive()).isFalse();
      pace.sent(NOW);
    }
    assertThat(pace.delay(NOW)).hasMillis(10);
    pace.sent(NOW.plusMillis(10));
    assertThat(pace.delay(NOW.plusMillis(10))).hasMillis(10);
    assertThat(pace.delay(NOW.plusSeconds(1)).isPositive()).isFalse();
  }

  @Test
  void while_a_peer_is_cut_off_each_heartbeat_is_followed_by_one_that_names_it() {
    assertThat(pace.isFollowed(false)).isFalse();
    assertThat(pace.isFollowed(true)).isTrue();
    assertThat(pace.isFollowed(true)).as("that was the second one").isFalse();
    assertThat(pace.isFollowed(true)).isTrue();
  }
}
