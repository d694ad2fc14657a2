package io.siterecovery.failover.runtime;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger LOG = LoggerFactory.getLogger(ReconcileLoop.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(20);
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);
    private static final int ROUNDS_BEFORE_YIELD = 64;

    private final TenantExecutor executor;
    private final Clock clock;
    private final String tenant;
    private final String subject;
    private final RandomGenerator jitter;
    private final Step step;
    private boolean running;
    private boolean woken;
    private boolean closed;
    private TenantExecutor.@Nullable Timer timer;
    private int failures;
    private String lastFailure = "";

    ReconcileLoop(
            TenantExecutor executor,
            Clock clock,
            RandomGenerator jitter,
            String tenant,
            String subject,
            Step step) {
        this.executor = executor;
        this.clock = clock;
        this.jitter = jitter;
        this.tenant = tenant;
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
                failures = 0;
                lastFailure = "";
                next.ifPresent(at -> wakeIn(Duration.between(clock.instant(), at)));
            }
        } catch (Exception e) {
            failed(e);
        } finally {
            running = false;
        }
        if (woken && failures == 0 && !closed) {
            wake();
        }
    }

    private void failed(Exception e) {
        if (closed) {
            return;
        }
        failures++;
        String failure = String.valueOf(e.getMessage());
        if (!failure.equals(lastFailure)) {
            lastFailure = failure;
            LOG.atWarn()
                    .addKeyValue("tenant", tenant)
                    .addKeyValue("subject", subject)
                    .addKeyValue("reason", failure)
                    .setCause(e instanceof NullPointerException ? e : null)
                    .log("reconciliation failed; retrying later");
        }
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
