package io.siterecovery.pgctl;

import io.siterecovery.pgctl.failover.FailoverWatch;
import io.siterecovery.pgctl.output.Terminal;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A status line that shows what pgctl is waiting for, and the elapsed time. */
final class StatusLine implements AutoCloseable {

    private final Terminal terminal;
    private final long began = System.nanoTime();
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().daemon().unstarted(task));
    private volatile String what;

    StatusLine(Terminal terminal, String what) {
        this.terminal = terminal;
        this.what = what;
        var _ = clock.scheduleAtFixedRate(this::draw, 0, 1, TimeUnit.SECONDS);
    }

    void update(String waiting) {
        what = waiting;
        draw();
    }

    private void draw() {
        if (!clock.isShutdown()) {
            terminal.wait(FailoverWatch.secondsSince(began) + " s  " + what);
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
