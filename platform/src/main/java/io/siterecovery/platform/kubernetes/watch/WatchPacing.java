package io.siterecovery.platform.kubernetes.watch;

import io.siterecovery.platform.flowcontrol.DutyCycleLimiter;
import java.time.Duration;

/**
 * Decides when a stream with constant changes is read next. Failovers need far fewer reads, and
 * other work needs the processors.
 *
 * <p>Pure: instants are those of {@link System#nanoTime}.
 */
final class WatchPacing {

    private static final Duration MIN_READ_INTERVAL = Duration.ofMillis(2);

    /**
     * Added while one object changes again and again. Its waiting changes are merged, so that a
     * later read saves work. Changes of different objects would only be delayed.
     */
    private static final Duration DELAY_OF_REPETITIONS = Duration.ofMillis(18);

    /** A stream is read for half of the time at most. */
    private static final int DUTY_CYCLE_DIVISOR = 2;

    /**
     * Unused time that a stream can save, so that it is never slowed down while many groups fail
     * over.
     */
    private static final Duration MAX_SAVED_TIME = Duration.ofSeconds(5);

    /**
     * Each event of a read beyond this number for each object puts the next read off. A stream in
     * which an object changes hundreds of times a second is thus read five times a second.
     */
    private static final int USUAL_EVENTS_PER_OBJECT = 4;

    private static final Duration DELAY_PER_EXCESS_EVENT = Duration.ofMillis(5);
    private static final int MOST_EXCESS_EVENTS = 36;

    private final DutyCycleLimiter dutyCycle;
    private String lastObject = "";
    private int repetitions;

    WatchPacing(long now) {
        dutyCycle =
                new DutyCycleLimiter(MIN_READ_INTERVAL, DUTY_CYCLE_DIVISOR, MAX_SAVED_TIME, now);
    }

    /**
     * Records a read of so many events, which concerned so many objects.
     *
     * @param last the object of the last event
     */
    void record(long started, long ended, int events, int objects, String last) {
        repetitions =
                last.equals(lastObject) ? Math.min(repetitions + 1, USUAL_EVENTS_PER_OBJECT) : 0;
        lastObject = last;
        int excess =
                Math.clamp(
                        events - (long) USUAL_EVENTS_PER_OBJECT * objects, 0, MOST_EXCESS_EVENTS);
        dutyCycle.record(started, ended);
        dutyCycle.reserve(DELAY_PER_EXCESS_EVENT.multipliedBy(excess));
        if (repetitions == USUAL_EVENTS_PER_OBJECT) {
            dutyCycle.reserve(DELAY_OF_REPETITIONS);
        }
    }

    /** Time until the next read may start; zero if it may start now. */
    Duration delay(long now) {
        return dutyCycle.delay(now);
    }
}
