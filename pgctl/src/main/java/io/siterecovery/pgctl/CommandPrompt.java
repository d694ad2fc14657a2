package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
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
    private final Set<String> known = new HashSet<>();
    private final List<String> fresh = new ArrayList<>();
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
        String message = status.message();
        // Compare only the commands, because the rest of a message keeps changing.
        if (status.state() == null
                && message != null
                && known.addAll(OperatorCommands.in(List.of(message)).lines())) {
            fresh.add(message);
        }
    }

    private synchronized void print() {
        OperatorCommands commands = OperatorCommands.in(fresh);
        fresh.clear();
        if (!commands.isEmpty()) {
            terminal.warning(OperatorCommands.HEADING);
            commands.lines().forEach(line -> terminal.println("  " + line));
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
