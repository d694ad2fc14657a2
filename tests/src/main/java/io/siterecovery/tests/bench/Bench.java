package io.siterecovery.tests.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ParseResult;

/** {@code bin/bench}: one subcommand for each benchmark. */
@Command(
    name = "bin/bench",
    description = {
      "Benchmark Site Recovery on this machine.",
      "Each benchmark prints a table, followed by its results as one line of JSON with the ratio first."
    },
    subcommands = {
      AgentBench.class,
      FailoverBench.class,
      HelpCommand.class,
      PageBench.class,
      PgctlBench.class,
      PlanBench.class,
      SandboxBench.class,
      StormBench.class,
      TenantsBench.class
    },
    mixinStandardHelpOptions = true)
public final class Bench {

  private Bench() {}

  public static void main(String[] arguments) {
    // After Ctrl-C, nothing else would stop the child processes.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
    int code =
        new CommandLine(new Bench()).setExecutionExceptionHandler(Bench::failed).execute(arguments);
    BenchFolders.end(code);
    System.exit(code);
  }

  private static int failed(Exception failure, CommandLine command, ParseResult parsed)
      throws Exception {
    if (failure instanceof InvalidOption) {
      command.getErr().println(failure.getMessage());
      return ExitCode.USAGE;
    }
    throw failure;
  }

  /** The project's folder. */
  static Path home() {
    return Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
  }

  static void requireRange(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new InvalidOption(
          "%s must be between %d and %d, got %d".formatted(what, min, max, value));
    }
  }

  static void pause(Duration time) {
    new CompletableFuture<@Nullable Void>()
        .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  static Duration timed(Runnable work) {
    long begun = System.nanoTime();
    work.run();
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  static long medianMillis(List<Duration> times) {
    return times.stream().sorted().toList().get(times.size() / 2).toMillis();
  }

  private static final class InvalidOption extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidOption(String message) {
      super(message);
    }
  }
}
