package io.siterecovery.failover.runtime;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles one subject. Only one step runs at a time, and another one follows if the loop was
 * woken meanwhile. A failed step is repeated with exponential back-off; no other class repeats it.
 *
 * <p>While a step awaits an answer, other loops run.
 */
public final class ReconcileLoop {

    /** One step of the loop. */
    public interface Step {
        /** Returns when to run again if nothing wakes the loop before; empty: never. */
        Optional<Instant> run() throws Exception;
    }

    private static final Duration FIRST_RETRY = Duration.ofMillis(20);
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);
    private static final int ROUNDS_BEFORE_YIELD = 64;

    private final TenantExecutor executor;
    private final Clock clock;
    private final ReconcileErrors errors;
    private final String subject;
    private final RandomGenerator jitter;
    private final Step step;
    private boolean running;
    private boolean woken;
    private boolean closed;
    private TenantExecutor.@Nullable Timer timer;
    private ReconcileErrors.@Nullable Streak streak;

    ReconcileLoop(
            TenantExecutor executor,
            Clock clock,
            RandomGenerator jitter,
            ReconcileErrors errors,
            String subject,
            Step step) {
        this.executor = executor;
        this.clock = clock;
        this.jitter = jitter;
        this.errors = errors;
        this.subject = subject;
        this.step = step;
    }

    public void wake() {
        woken = true;
        if (!running && !closed) {
            running = true;
            executor.take(this::rounds);
        }
    }

    /** Whether the loop does nothing until it is woken. */
    boolean isIdle() {
        return !running && !woken && timer == null;
    }

    public void close() {
        closed = true;
        cancelTimer();
    }

    private void rounds() {
        int rounds = 0;
        try {
            while (woken && !closed && rounds++ < ROUNDS_BEFORE_YIELD) {
                woken = false;
                cancelTimer();
                Optional<Instant> next = step.run();
                streak = null;
                next.ifPresent(at -> wakeIn(Duration.between(clock.instant(), at)));
            }
        } catch (Exception e) {
            failed(e);
        } finally {
            running = false;
        }
        if (woken && streak == null && !closed) {
            wake();
        }
    }

    private void failed(Exception e) {
        if (closed) {
            return;
        }
        streak = errors.report(subject, e, streak, clock.instant());
        int failures = streak.failures();
        long most =
                Math.min(
                        LAST_RETRY.toMillis(),
                        FIRST_RETRY.toMillis() << Math.min(failures - 1, 10));
        wakeIn(Duration.ofMillis(most / 2 + jitter.nextLong(most / 2 + 1)));
    }

    private void wakeIn(Duration delay) {
        cancelTimer();
        if (!closed) {
            timer = executor.after(delay, this::wake);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
