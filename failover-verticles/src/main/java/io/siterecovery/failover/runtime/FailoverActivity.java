package io.siterecovery.failover.runtime;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Knows whether the failovers of other deployments need the processors now. A failover needs them
 * around its steps, and not while it waits for guests. Shared by all deployments, on their threads.
 */
public final class FailoverActivity {

    private static final long ACTIVE_AFTER_A_STEP = Duration.ofSeconds(1).toNanos();

    private record Step(Object deployment, long at) {}

    private final LongSupplier nanoTime;
    private Step last;

    /** The last step of any deployment except that of {@link #last}. */
    private Step lastOfAnother;

    public FailoverActivity(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        last = new Step(this, nanoTime.getAsLong() - ACTIVE_AFTER_A_STEP);
        lastOfAnother = last;
    }

    public synchronized void stepped(Object deployment) {
        if (!last.deployment().equals(deployment)) {
            lastOfAnother = last;
        }
        last = new Step(deployment, nanoTime.getAsLong());
    }

    public synchronized boolean isActiveBesides(Object deployment) {
        Step step = last.deployment().equals(deployment) ? lastOfAnother : last;
        return nanoTime.getAsLong() - step.at() < ACTIVE_AFTER_A_STEP;
    }
}
