package io.siterecovery.failover.core.proof;

import java.util.List;
import java.util.stream.Collectors;

/** Words DRBD commands for messages. */
public final class DrbdCommands {

    /**
     * Nodes with Piraeus do not have drbdadm themselves. The runbook, which pgctl prints, has the
     * command that opens a shell with it.
     */
    private static final String WHERE = " (where to run drbdadm: pgctl explain drbdadm)";

    private static final int MAX_REASONS = 3;

    static String resume(String resource) {
        return "drbdadm resume-io " + resource + WHERE;
    }

    public static List<String> texts(List<DrbdCommand> commands) {
        return commands.stream().map(DrbdCommand::text).distinct().toList();
    }

    /** Command lines as a list in a sentence. */
    public static String shown(List<String> commands) {
        return String.join("; ", commands) + WHERE;
    }

    /** Asks an administrator to run the commands, and says why no node agent does. */
    public static String manualAction(List<DrbdCommand> commands) {
        return "manual action required (%s); run %s"
                .formatted(whyManual(commands), shown(texts(commands)));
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
