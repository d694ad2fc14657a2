package io.siterecovery.pgctl.failover;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The DRBD commands that an operator must run before failovers can continue, merged into one line
 * per node.
 */
public final class OperatorCommands {

    public static final String HEADING =
            "Manual action required: run these commands on the nodes listed:";

    /** A reason may follow the node: {@code on n2, which has older data: drbdadm down r}. */
    private static final Pattern COMMAND =
            Pattern.compile("\\bon ([^\\s,:]+)(?:, [^:;]*)?: (drbdadm [^;(\n]*[^;(\n ])");

    private final Map<String, Set<String>> byNode = new TreeMap<>();

    /** Extracts the commands from Failover status messages. */
    public static OperatorCommands in(Iterable<String> messages) {
        OperatorCommands all = new OperatorCommands();
        for (String message : messages) {
            COMMAND.matcher(message)
                    .results()
                    .forEach(
                            command ->
                                    all.byNode
                                            .computeIfAbsent(
                                                    command.group(1), _ -> new LinkedHashSet<>())
                                            .add(command.group(2)));
        }
        return all;
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    /** For example {@code on n1: drbdadm primary --force r && drbdadm secondary r}. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        byNode.forEach(
                (node, commands) -> lines.add("on " + node + ":  " + String.join("; ", commands)));
        return lines;
    }
}
