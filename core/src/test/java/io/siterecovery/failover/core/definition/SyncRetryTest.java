package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncRetryTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "TRANSIENT, , 2",
    "TRANSIENT, 2, 4",
    "TRANSIENT, 32, 60",
    "TRANSIENT, 600, 60",
    "REJECTED, , 60",
    "REJECTED, 2, 60",
    "REVERTED, , 600",
    "REVERTED, 600, 600"
  })
  void the_pause_depends_on_the_cause_and_on_the_previous_pause(
      SyncRetry.Cause cause, @Nullable Long previousSeconds, long seconds) {
    Optional<SyncRetry> previous =
        Optional.ofNullable(previousSeconds)
            .map(pause -> new SyncRetry(NOW, Duration.ofSeconds(pause)));
    assertThat(SyncRetry.after(cause, previous, NOW))
        .isEqualTo(new SyncRetry(NOW.plusSeconds(seconds), Duration.ofSeconds(seconds)));
  }

  @ParameterizedTest
  @CsvSource({"-5, true, 2", "0, true, 2", "1, false, 2", "30, false, 30"})
  void a_retry_is_never_requeued_immediately(long dueIn, boolean isDue, long requeuedIn) {
    SyncRetry retry = new SyncRetry(NOW.plusSeconds(dueIn), Duration.ofMinutes(1));
    assertThat(retry.isDue(NOW)).isEqualTo(isDue);
    assertThat(retry.requeueAt(NOW)).isEqualTo(NOW.plusSeconds(requeuedIn));
  }

  @ParameterizedTest
  @CsvSource({
    "4, 1, 0, false",
    "5, 59, 0, true",
    "5, 60, 0, false",
    "5, 1, 599, true",
    "5, 1, 600, false"
  })
  void five_writes_in_quick_succession_pause_the_sync_for_ten_minutes(
      int writes, long secondsApart, long secondsLater, boolean isPaused) {
    WriteStreak streak = WriteStreak.NONE;
    for (int i = 0; i < writes; i++) {
      streak = streak.withWrite(NOW.plusSeconds(i * secondsApart));
    }
    assertThat(streak.pausesWrites(streak.lastAt().plusSeconds(secondsLater))).isEqualTo(isPaused);
  }
}
