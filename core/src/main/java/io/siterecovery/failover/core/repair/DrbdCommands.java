package io.siterecovery.failover.core.repair;

import io.siterecovery.failover.core.messages.ReplicaMessages;
import io.siterecovery.failover.core.refusal.ManualAction;
import java.util.List;
import java.util.stream.Collectors;

/** Summarizes lists of DRBD commands for messages. */
public final class DrbdCommands {

  private static final int MAX_REASONS = 3;

  public static List<String> texts(List<DrbdCommand> commands) {
    return commands.stream().map(DrbdCommand::text).distinct().toList();
  }

  /** Command lines as a list in a sentence. */
  public static String shown(List<String> commands) {
    return ReplicaMessages.commands(commands);
  }

  /** Asks an administrator to run the commands, and says why no node agent does. */
  public static String manualAction(List<DrbdCommand> commands) {
    return ReplicaMessages.manualAction(manual(commands));
  }

  public static ManualAction manual(List<DrbdCommand> commands) {
    return new ManualAction(texts(commands), whyManual(commands));
  }

  public static String whyManual(List<DrbdCommand> commands) {
    return commands.stream()
        .map(DrbdCommand::whyManual)
        .distinct()
        .limit(MAX_REASONS)
        .collect(Collectors.joining(", "));
  }

  private DrbdCommands() {}
}
