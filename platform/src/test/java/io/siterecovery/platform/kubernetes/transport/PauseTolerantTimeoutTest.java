package io.siterecovery.platform.kubernetes.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class PauseTolerantTimeoutTest {

  private final CompletableFuture<String> response = new CompletableFuture<>();

  @Test
  void a_call_without_a_response_times_out() {
    long begun = System.nanoTime();
    assertThatThrownBy(() ->
            PauseTolerantTimeout.of(Duration.ofMillis(60), response).get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(60_000_000);
  }

  @Test
  void a_pause_of_this_process_leaves_time_for_a_response_that_arrived_meanwhile() {
    Queue<Runnable> timers = new ArrayDeque<>();
    PauseTolerantTimeout.startTimer(response, 3, timers::add);
    // The clock has advanced further, but only one timer was running.
    timers.remove().run();
    assertThat(response).isNotDone();
    response.complete("here");
    timers.remove().run();
    assertThat(response).isCompletedWithValue("here");
    assertThat(timers).isEmpty();
  }
}
