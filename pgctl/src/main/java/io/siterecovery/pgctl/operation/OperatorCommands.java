package io.siterecovery.pgctl.operation;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The commands that an administrator must run, merged into one line per node. */
public record OperatorCommands(List<ManualCommand> commands) {

  /** The last release lists them only in {@code operation}. */
  public static OperatorCommands of(FailoverStatus status) {
    return new OperatorCommands(
        Optional.ofNullable(status.manualCommands())
            .or(() ->
                Optional.ofNullable(status.operation())
                    .map(FailoverStatus.Operation::commands)
                    .map(entries -> entries.stream().map(ManualCommand::ofEntry).toList()))
            .orElse(List.of()));
  }

  public String heading() {
    return "Manual action required: run these commands "
        + (commands.stream().allMatch(one -> one.node() != null)
            ? "on the nodes listed:"
            : "in the pod of the LINSTOR controller. The new nodes must be LINSTOR satellites before replicas are created on them.");
  }

  /** For example {@code on n1: drbdadm primary --force r && drbdadm secondary r}. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    Map<String, Set<String>> byNode = new TreeMap<>();
    for (ManualCommand one : commands) {
      if (one.node() == null) {
        lines.add(one.command());
      } else {
        byNode.computeIfAbsent(one.node(), _ -> new LinkedHashSet<>()).add(one.command());
      }
    }
    byNode.forEach((node, all) -> lines.add("on " + node + ":  " + String.join("; ", all)));
    return lines;
  }

  public void print(Terminal terminal) {
    if (!commands.isEmpty()) {
      terminal.warning(heading());
      lines().forEach(line -> terminal.println("  " + line));
    }
  }
}
