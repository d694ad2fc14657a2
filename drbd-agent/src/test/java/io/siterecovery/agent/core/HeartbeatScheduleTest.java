package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HeartbeatScheduleTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private static Instant next(String now, boolean awaited) {
    Instant at = Instant.parse(now);
    return at.plus(HeartbeatSchedule.untilNext(at, SECOND, awaited));
  }

  @Test
  void agents_that_started_at_different_times_send_heartbeats_together() {
    assertThat(next("2026-01-01T00:00:00.370Z", false))
        .isEqualTo(next("2026-01-01T00:00:00.910Z", false))
        .isEqualTo("2026-01-01T00:00:01Z");
    assertThat(next("2026-01-01T00:00:01Z", false)).isEqualTo("2026-01-01T00:00:02Z");
  }

  @Test
  void a_failover_waits_a_tenth_of_a_second_at_most() {
    assertThat(next("2026-01-01T00:00:00.370Z", true)).isEqualTo("2026-01-01T00:00:00.400Z");
    assertThat(next("2026-01-01T00:00:00.400Z", true)).isEqualTo("2026-01-01T00:00:00.500Z");
  }

  @Test
  void a_demotion_does_not_wait_for_the_end_of_the_interval() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    AtomicBoolean awaited = new AtomicBoolean();
    AtomicInteger sent = new AtomicInteger();
    Deque<Duration> delays = new ArrayDeque<>();
    Deque<Runnable> tasks = new ArrayDeque<>();
    HeartbeatSchedule schedule =
        new HeartbeatSchedule(
            now::get,
            SECOND,
            awaited::get,
            (delay, task) -> {
              delays.add(delay);
              tasks.add(task);
            },
            sent::incrementAndGet);
    schedule.send();
    schedule.changed();
    assertThat(delays).containsExactly(SECOND);

    now.set(Instant.parse("2026-01-01T00:00:00.260Z"));
    awaited.set(true);
    schedule.changed();
    schedule.changed();
    assertThat(delays).containsExactly(SECOND, Duration.ofMillis(40));

    Runnable replaced = tasks.remove();
    tasks.remove().run();
    assertThat(sent).hasValue(2);
    replaced.run();
    assertThat(sent).as("one series of heartbeats").hasValue(2);
    assertThat(tasks).hasSize(1);
  }
}
