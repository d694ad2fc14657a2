package io.siterecovery.platform.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DutyCycleLimiterTest {

    private static final long MILLI = 1_000_000;
    private static final long FOREVER = 60_000 * MILLI;

    private final DutyCycleLimiter limiter =
            new DutyCycleLimiter(Duration.ofMillis(20), 2, Duration.ofSeconds(5), 0);

    @Test
    void occasional_work_is_never_delayed() {
        for (long now = 0; now < FOREVER; now += 25 * MILLI) {
            assertThat(limiter.delay(now)).isZero();
            limiter.record(now, now + MILLI);
        }
    }

    @Test
    void constant_work_runs_every_20_ms_after_its_burst() {
        assertThat(turns(MILLI)).isBetween(3_200, 3_300);
    }

    @Test
    void long_turns_get_half_of_the_time() {
        assertThat(turns(100 * MILLI)).isBetween(320, 330);
    }

    @Test
    void savings_have_an_end() {
        limiter.record(FOREVER, FOREVER + 3_000 * MILLI);
        assertThat(limiter.delay(FOREVER + 3_000 * MILLI)).isZero();
        limiter.record(FOREVER + 3_000 * MILLI, FOREVER + 6_000 * MILLI);
        assertThat(limiter.delay(FOREVER + 6_000 * MILLI)).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void reserved_time_is_taken_from_the_savings_first() {
        limiter.reserve(Duration.ofSeconds(5));
        assertThat(limiter.delay(0)).isZero();
        limiter.reserve(Duration.ofMillis(180));
        assertThat(limiter.delay(0)).isEqualTo(Duration.ofMillis(180));
    }

    /** The turns in a minute of a reader that uses each one immediately. */
    private int turns(long length) {
        int turns = 0;
        for (long now = 0; now < FOREVER; now += length) {
            now += limiter.delay(now).toNanos();
            limiter.record(now, now + length);
            turns++;
        }
        return turns;
    }
}
