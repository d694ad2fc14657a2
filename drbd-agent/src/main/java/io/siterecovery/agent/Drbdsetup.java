package io.siterecovery.agent;

import io.siterecovery.agent.core.GenerationWatch.Query;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs drbdsetup for one resource, without a shell, and blocks until it ends or times out. */
record Drbdsetup(List<String> command, String node, Duration timeout) {

  /** A pipe holds this much. A command that prints more blocks until it times out. */
  private static final int MAX_OUTPUT_BYTES = 64 << 10;

  private static final Pattern MINOR = Pattern.compile("exists device .* minor:(\\d+)");

  /** A command that did not succeed. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean timedOut;

    Failure(List<String> arguments, String cause, boolean timedOut) {
      super("drbdsetup " + String.join(" ", arguments) + " " + cause);
      this.timedOut = timedOut;
    }

    /** Whether the kernel may still carry out the command. */
    boolean timedOut() {
      return timedOut;
    }
  }

  /** The kernel's current state; absent if there is no such resource. */
  Optional<DrbdResourceState> state(String resource, boolean withGenerations) throws Failure {
    List<String> dump = List.of("events2", "--statistics", "--now", resource);
    NodeView view = new NodeView(node, "", new UnparsedLines());
    run(dump).lines().forEach(line -> view.read(line, null));
    // A peer whose line is missing would be mistaken for a disconnected one.
    if (!view.complete() || view.takeNeedsRecheck()) {
      throw new Failure(dump, "printed an incomplete state", false);
    }
    for (Optional<Query> due = view.generationDue();
        withGenerations && due.isPresent();
        due = view.generationDue()) {
      view.generationRead(due.get(), run(due.get().arguments()));
    }
    return view.state(resource);
  }

  /** The minor numbers of the resource's devices. */
  List<String> minors(String resource) throws Failure {
    return MINOR.matcher(run("events2", "--now", resource)).results().map(m -> m.group(1)).toList();
  }

  String run(String... arguments) throws Failure {
    return run(List.of(arguments));
  }

  String run(List<String> arguments) throws Failure {
    try {
      Process process =
          new ProcessBuilder(Stream.concat(command.stream(), arguments.stream()).toList())
              .redirectErrorStream(true)
              .start();
      // The output is read last: a process that is blocked in the kernel never closes it.
      try (InputStream output = process.getInputStream()) {
        process.getOutputStream().close();
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
          CommandRunner.kill(process);
          throw new Failure(arguments, "timed out after " + timeout.toSeconds() + " s", true);
        }
        String text = new String(output.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
        if (process.exitValue() != 0) {
          throw new Failure(
              arguments,
              "exited with code %d: %s".formatted(process.exitValue(), oneLine(text)),
              false);
        }
        return text;
      }
    } catch (IOException e) {
      throw new Failure(arguments, "could not be run: " + e.getMessage(), false);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Failure(arguments, "was interrupted", true);
    }
  }

  /** The first line is often only "Invalid configuration request", and the cause follows it. */
  private static String oneLine(String output) {
    return output.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
