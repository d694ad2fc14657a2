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

    private final CompletableFuture<String> answer = new CompletableFuture<>();

    @Test
    void a_call_without_an_answer_times_out() {
        long begun = System.nanoTime();
        assertThatThrownBy(
                        () ->
                                PauseTolerantTimeout.of(Duration.ofMillis(60), answer)
                                        .get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(60_000_000);
    }

    @Test
    void a_standstill_of_ours_leaves_time_for_an_answer_that_has_come_meanwhile() {
        Queue<Runnable> timers = new ArrayDeque<>();
        PauseTolerantTimeout.startTimer(answer, 3, timers::add);
        // The clock has advanced further, but only one timer was running.
        timers.remove().run();
        assertThat(answer).isNotDone();
        answer.complete("here");
        timers.remove().run();
        assertThat(answer).isCompletedWithValue("here");
        assertThat(timers).isEmpty();
    }
}
