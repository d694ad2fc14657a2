package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.pgctl.failover.OperatorCommands;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Prints the manual commands that concurrent failovers are waiting for. The commands are batched so
 * that the operator has to run only one line per node.
 */
final class CommandPrompt implements AutoCloseable {

    private static final int SECONDS_TO_COLLECT = 2;

    private final Terminal terminal;
    private final Set<ManualCommand> known = new HashSet<>();
    private final List<ManualCommand> fresh = new ArrayList<>();
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().daemon().unstarted(task));

    CommandPrompt(Terminal terminal) {
        this.terminal = terminal;
        var _ =
                clock.scheduleWithFixedDelay(
                        this::print, SECONDS_TO_COLLECT, SECONDS_TO_COLLECT, TimeUnit.SECONDS);
    }

    synchronized void accept(FailoverStatus status) {
        List<ManualCommand> commands = OperatorCommands.of(status).commands();
        if (known.addAll(commands)) {
            fresh.addAll(commands);
        }
    }

    private synchronized void print() {
        new OperatorCommands(fresh).print(terminal);
        fresh.clear();
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
