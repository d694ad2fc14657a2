package io.siterecovery.platform.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WatchPacingTest {

    private static final long MILLI = Duration.ofMillis(1).toNanos();

    private final WatchPacing pacing = new WatchPacing(0);
    private long now;

    @Test
    void a_stream_that_one_object_floods_is_read_five_times_a_second() {
        readAsSoonAsPermitted(100, 200, 1);
        assertThat(pacing.delay(now)).hasMillis(199);
    }

    @Test
    void as_many_events_of_different_objects_are_read_half_of_the_time() {
        readAsSoonAsPermitted(10_000, 200, 200);
        assertThat(pacing.delay(now)).hasMillis(1);
    }

    @Test
    void single_changes_of_one_object_are_read_fifty_times_a_second() {
        readAsSoonAsPermitted(1_000, 1, 1);
        assertThat(pacing.delay(now)).hasMillis(19);
    }

    @Test
    void the_burst_of_a_failover_is_read_without_delay() {
        readAsSoonAsPermitted(200, 4, 1);
        assertThat(now).isEqualTo(200 * MILLI);
    }

    /** Each read takes a millisecond. */
    private void readAsSoonAsPermitted(int reads, int events, int objects) {
        for (int i = 0; i < reads; i++) {
            long started = now + pacing.delay(now).toNanos();
            now = started + MILLI;
            pacing.record(started, now, events, objects, "vm-" + i % objects);
        }
    }
}
