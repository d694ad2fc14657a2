package io.siterecovery.platform.flowcontrol;

import java.time.Duration;

/**
 * Limits how much of its time a reader with a constant backlog may work. Each read reserves a
 * multiple of its duration, and the next read starts after that. Unused time is saved up to a limit
 * and lets later reads start at once.
 *
 * <p>Pure: instants are those of {@link System#nanoTime}.
 */
public final class DutyCycleLimiter {

    private final long minimum;
    private final int multiple;
    private final long maxSaved;
    private long reservedUntil;

    /**
     * Starts with the maximum of saved time.
     *
     * @param minimum time that each read reserves at least
     * @param multiple of a read's duration that it reserves
     * @param maxSaved limit of the saved time
     */
    public DutyCycleLimiter(Duration minimum, int multiple, Duration maxSaved, long now) {
        this.minimum = minimum.toNanos();
        this.multiple = multiple;
        this.maxSaved = maxSaved.toNanos();
        this.reservedUntil = now - this.maxSaved;
    }

    /** Records a read. */
    public void record(long started, long ended) {
        long from = Math.max(reservedUntil, started - maxSaved);
        reservedUntil = from + Math.max(minimum, multiple * (ended - started));
    }

    /** Reserves more time than the reads themselves do. */
    public void reserve(Duration time) {
        reservedUntil += time.toNanos();
    }

    /** Time until the next read may start; zero if it may start now. */
    public Duration delay(long now) {
        return Duration.ofNanos(Math.max(0, reservedUntil - now));
    }
}
