package io.siterecovery.simulator.control;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Duration;

/** Delays work for all deployments, as if others had the memory. */
final class MemoryContention implements TenantExecutor {

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

    private final TenantExecutor turns;
    private boolean waits;

    MemoryContention(TenantExecutor turns) {
        this.turns = turns;
    }

    @Override
    public void take(Runnable work) {
        turns.take(work);
    }

    @Override
    public Timer after(Duration delay, Runnable work) {
        return turns.after(delay, work);
    }

    @Override
    public boolean isCrowded() {
        return true;
    }

    @Override
    public boolean enter(boolean urgent, Runnable admitted) {
        if (!waits) {
            waits = true;
            turns.after(
                    LONGEST_WAIT,
                    () -> {
                        waits = false;
                        admitted.run();
                    });
        }
        return false;
    }
}
