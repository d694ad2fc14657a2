package io.siterecovery.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiServerClockTest {

  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final String HEADER = "Thu, 01 Jan 2026 12:00:00 GMT";

  private long nanos = 123;

  @ParameterizedTest
  @ValueSource(ints = {-600, -1, 3, 600})
  void a_wrong_machine_takes_the_time_of_the_server(int ahead) {
    ApiServerClock clock = new ApiServerClock(NOON.plusSeconds(ahead), () -> nanos);
    clock.request().accept(HEADER);
    nanos += Duration.ofSeconds(5).toNanos();
    assertThat(clock.instant()).isEqualTo(NOON.plusSeconds(5));
  }

  @Test
  void a_response_that_is_slow_or_has_no_time_does_not_set_a_correct_clock() {
    ApiServerClock clock = new ApiServerClock(NOON.plusMillis(900), () -> nanos);
    Consumer<@Nullable String> responded = clock.request();
    nanos += Duration.ofSeconds(30).toNanos();
    responded.accept(HEADER);
    clock.request().accept(null);
    clock.request().accept("noon");
    assertThat(clock.instant()).isEqualTo(NOON.plusMillis(30_900));
  }
}
