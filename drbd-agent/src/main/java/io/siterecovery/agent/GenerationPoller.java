package io.siterecovery.agent;

import io.siterecovery.agent.core.GenerationWatch.Query;
import io.siterecovery.agent.core.NodeView;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the generation UUIDs that the view needs, one at a time. Confined to the loop. */
final class GenerationPoller {

  private final AgentConfig config;
  private final CommandRunner commands;
  private final Runnable onResponse;
  private boolean running;

  /**
   * @param onResponse called when the view has new values; it must call {@link #poll} again
   */
  GenerationPoller(AgentConfig config, CommandRunner commands, Runnable onResponse) {
    this.config = config;
    this.commands = commands;
    this.onResponse = onResponse;
  }

  void poll(NodeView view) {
    Optional<Query> due = running ? Optional.empty() : view.generationDue();
    if (due.isEmpty()) {
      return;
    }
    running = true;
    commands.run(
        Stream.concat(config.drbdsetup().stream(), due.get().arguments().stream()).toList(),
        output -> {
          running = false;
          view.generationRead(
              due.get(),
              output
                  .filter(CommandRunner.Output::succeeded)
                  .map(CommandRunner.Output::stdout)
                  .orElse(""));
          onResponse.run();
        });
  }
}
