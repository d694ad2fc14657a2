package io.siterecovery.tenants.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallerRateLimiterTest {

  private long now;
  private final CallerRateLimiter limiter =
      new CallerRateLimiter(
          2,
          new TimeMeter() {
            @Override
            public long currentTimeNanos() {
              return now;
            }

            @Override
            public boolean isWallClockBased() {
              return false;
            }
          });

  @Test
  void a_caller_over_its_limit_waits_and_others_do_not() {
    ask(20, "eager");
    Problem refused = catchThrowableOfType(Problem.class, () -> limiter.acquire("eager"));
    assertThat(refused.kind()).isEqualTo(Problem.Kind.TOO_OFTEN);
    assertThat(refused.retryAfter()).hasValue(1);
    ask(20, "another");

    now += Duration.ofSeconds(1).toNanos();
    ask(2, "eager");
    assertThatThrownBy(() -> limiter.acquire("eager")).isInstanceOf(Problem.class);
  }

  @Test
  void a_refunded_request_does_not_count() {
    for (int i = 0; i < 100; i++) {
      limiter.acquire("one");
      limiter.refund("one");
    }
  }

  @Test
  void many_callers_do_not_fill_the_memory() {
    IntStream.range(0, 2 * CallerRateLimiter.MAX_BUCKETS)
        .forEach(i -> limiter.acquire("one of many " + i));
    assertThat(limiter.size()).isLessThanOrEqualTo(CallerRateLimiter.MAX_BUCKETS);
  }

  @Test
  void a_caller_that_was_idle_for_ten_seconds_has_its_whole_limit_again() {
    ask(20, "eager");
    now += Duration.ofSeconds(10).toNanos();
    ask(20, "eager");
    assertThatThrownBy(() -> limiter.acquire("eager")).isInstanceOf(Problem.class);
  }

  private void ask(int times, String party) {
    IntStream.range(0, times).forEach(_ -> limiter.acquire(party));
  }
}
