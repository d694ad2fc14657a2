package io.siterecovery.pgctl.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ChangeFeed;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Prints the manual commands that concurrent failovers are waiting for. The commands are batched so
 * that the operator has to run only one line per node.
 */
public final class CommandPrompt {

  private static final int SECONDS_TO_COLLECT = 2;

  private final Terminal terminal;
  private final Set<ManualCommand> known = new HashSet<>();
  private final List<ManualCommand> fresh = new ArrayList<>();

  public CommandPrompt(ProgressPrinter printer) {
    this.terminal = printer.terminal();
    printer.every(SECONDS_TO_COLLECT, this::print);
  }

  /**
   * Watches the selected Failovers of a run's deployment in the background. With {@code
   * drbdActions: Manual}, only they say which commands the run is waiting for.
   */
  public void watch(StoredRun run, Predicate<JsonNode> selected) {
    ChangeFeed feed =
        new ChangeFeed(terminal, run.api(), ResourceKind.FAILOVER, run.namespace(), null)
            .withExisting();
    Thread.ofPlatform().daemon().start(() -> read(feed, selected));
  }

  private void read(ChangeFeed feed, Predicate<JsonNode> selected) {
    try {
      feed.forEach(failover -> {
        if (selected.test(failover)) {
          ResourceJson.status(failover, FailoverStatus.class).ifPresent(this::accept);
        }
      });
    } catch (Failure e) {
      terminal.warning("Manual DRBD commands cannot be shown here: " + e.sentence());
    }
  }

  public synchronized void accept(FailoverStatus status) {
    List<ManualCommand> commands = OperatorCommands.of(status).commands();
    if (known.addAll(commands)) {
      fresh.addAll(commands);
    }
  }

  private synchronized void print() {
    new OperatorCommands(fresh).print(terminal);
    fresh.clear();
  }
}
