package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerClockTest {

  private final ServerClock clock =
      new ServerClock(Clock.fixed(Instant.parse("2026-01-01T12:02:00.400Z"), ZoneOffset.UTC));

  @Test
  void a_machine_that_is_two_minutes_ahead_takes_the_time_of_the_server() {
    clock.set("Thu, 01 Jan 2026 12:00:00 GMT");
    assertThat(clock.now()).isEqualTo("2026-01-01T12:00:00Z");
  }

  @Test
  void the_local_clock_stays_if_it_agrees_or_the_header_is_useless() {
    for (String header : List.of("Thu, 01 Jan 2026 12:02:00 GMT", "yesterday")) {
      clock.set(header);
      assertThat(clock.now()).isEqualTo("2026-01-01T12:02:00.400Z");
    }
  }
}
