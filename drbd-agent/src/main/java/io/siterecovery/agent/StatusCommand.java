package io.siterecovery.agent;

import io.siterecovery.agent.core.EventsArguments;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.StatusTable;
import io.siterecovery.agent.core.StreamEnd;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.agent.core.Versions;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code drbd-agent status}: prints the present DRBD state of this node as a table. */
final class StatusCommand {

  private static final int EXIT_OK = 0;
  private static final int EXIT_FAILED = 1;

  /**
   * Prints the table.
   *
   * @return the exit code
   */
  static int run(List<String> drbdsetup, List<String> drbdadm, PrintStream out, PrintStream err) {
    out.println(versions(drbdadm) + "\n");
    Optional<CommandRunner.Output> dump = call(drbdsetup, EventsArguments.FULL.dumpArguments());
    if (dump.isEmpty() || !dump.get().succeeded()) {
      err.println("cannot read DRBD state: " + reason(dump));
      return EXIT_FAILED;
    }
    NodeView view = new NodeView("", "", new UnparsedLines());
    dump.get().stdout().lines().forEach(line -> view.read(line, Instant.now()));
    view.settle();
    if (!view.complete()) {
      err.println("cannot read DRBD state: the output of drbdsetup is incomplete");
      return EXIT_FAILED;
    }
    List<DrbdResourceState> states = new ArrayList<>();
    view.names().stream().sorted().forEach(name -> view.state(name).ifPresent(states::add));
    out.print(states.isEmpty() ? "no DRBD resources are configured\n" : StatusTable.of(states));
    return EXIT_OK;
  }

  private static String versions(List<String> drbdadm) {
    Versions versions =
        (drbdadm.isEmpty()
                ? Optional.<CommandRunner.Output>empty()
                : call(drbdadm, List.of("--version")))
            .map(reported -> Versions.read(reported.stdout()))
            .orElse(Versions.UNKNOWN);
    return versions.words().isEmpty()
        ? "versions unknown: drbdadm did not report them"
        : versions.words().entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", "));
  }

  private static String reason(Optional<CommandRunner.Output> dump) {
    return dump.map(reported ->
            StreamEnd.of(Optional.of(reported.exitCode()), reported.stderr().lines().toList())
                .text())
        .orElse("drbdsetup could not be run or timed out");
  }

  private static Optional<CommandRunner.Output> call(List<String> program, List<String> arguments) {
    List<String> command = Stream.concat(program.stream(), arguments.stream()).toList();
    return CommandRunner.runNow(command, StatusCommand::killWhenLate);
  }

  private static void killWhenLate(Process process) {
    AgentLoop.daemon(
            () -> {
              try {
                if (!process.waitFor(CommandRunner.MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                  CommandRunner.kill(process);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "drbd-agent-watchdog")
        .start();
  }

  private StatusCommand() {}
}
