package io.siterecovery.sandbox.quickstart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A service of the product in a process of its own. It is started again when it ends, as in a
 * cluster, so tests may kill it.
 */
public final class ServiceProcess implements AutoCloseable {

  static final String PORT = "SITE_RECOVERY_HTTP_PORT";
  static final String METRICS_PORT = "SITE_RECOVERY_METRICS_PORT";

  private static final String JAVA_OPTIONS = "SITE_RECOVERY_JAVA_OPTIONS";

  private static final Duration RESTART_AFTER = Duration.ofSeconds(1);
  private static final Duration STOP_WITHIN = Duration.ofSeconds(10);
  private static final Duration WRITE_CACHE_WITHIN = Duration.ofMinutes(1);
  private static final int EARLY_ENDS = 3;
  private static final int SIGNAL_EXIT = 128;
  private static final Duration EARLY = Duration.ofSeconds(30);

  private final Path program;
  private final List<String> command;
  private final Map<String, String> environment;
  private final Path log;
  private final Path pidFile;
  private final ProgressPrinter progress;
  private @Nullable Process process;
  private int earlyEnds;
  private boolean staysDown;
  private boolean closed;

  private ServiceProcess(
      Path program,
      Map<String, String> environment,
      StateFolder state,
      String name,
      ProgressPrinter progress,
      List<String> arguments) {
    this.program = program;
    this.command = Stream.concat(Stream.of(program.toString()), arguments.stream()).toList();
    this.environment = environment;
    this.log = state.resolve(name + ".log");
    this.pidFile = state.resolve(name + ".pid");
    this.progress = progress;
  }

  /**
   * @param program to start
   * @param environment its settings
   * @param name of its log and of the file with its process id
   */
  static ServiceProcess start(
      Path program,
      Map<String, String> environment,
      StateFolder state,
      String name,
      ProgressPrinter progress,
      String... arguments) {
    ServiceProcess started =
        new ServiceProcess(program, environment, state, name, progress, List.of(arguments));
    started.launch();
    return started;
  }

  /** Process id; a dead one is started again under another. */
  public synchronized long pid() {
    return process == null ? 0 : process.pid();
  }

  public Path log() {
    return log;
  }

  /** The port of {@code /readyz} on 127.0.0.1. */
  public int port() {
    return Integer.parseInt(environment.getOrDefault(PORT, ""));
  }

  /** The port of {@code /metrics} on 127.0.0.1. */
  public int metricsPort() {
    return Integer.parseInt(environment.getOrDefault(METRICS_PORT, String.valueOf(port())));
  }

  synchronized void requireRestartable() {
    if (earlyEnds >= EARLY_ENDS) {
      throw new QuickstartFailure("%s cannot start: see %s".formatted(program.getFileName(), log));
    }
  }

  /** Kills the process. It is not started again before {@link #revive}. */
  public synchronized void kill() {
    staysDown = true;
    if (process != null) {
      process.destroyForcibly();
    }
  }

  public synchronized void revive() {
    if (staysDown) {
      staysDown = false;
      launch();
    }
  }

  private synchronized void launch() {
    if (closed || staysDown) {
      return;
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(ServiceProcess::isForeignSetting);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // Parent and child were built together, so the child must not change with a later build.
    builder.environment().put("SITE_RECOVERY_SKIP_BUILD", "1");
    builder.environment().putAll(environment);
    ClassCache.of(program)
        .map(ClassCache::javaOptions)
        .ifPresent(more -> builder.environment().merge(JAVA_OPTIONS, more, "%s %s"::formatted));
    long begun = System.nanoTime();
    try {
      Process launched = builder.start();
      process = launched;
      Files.writeString(pidFile, launched.pid() + "\n");
      var _ = launched.onExit().thenAccept(ended -> ended(ended, begun));
    } catch (IOException e) {
      throw new QuickstartFailure("cannot start " + program + ": " + e.getMessage(), e);
    }
  }

  private synchronized void ended(Process ended, long begun) {
    // The process was revived already and has a successor.
    if (closed || staysDown || !ended.equals(process)) {
      return;
    }
    // A killed process is started again without a limit.
    boolean killed = ended.exitValue() > SIGNAL_EXIT;
    boolean early = !killed && System.nanoTime() - begun < EARLY.toNanos();
    earlyEnds = early ? earlyEnds + 1 : 0;
    if (earlyEnds >= EARLY_ENDS) {
      progress.log(
          "%s exited with code %d, %d times in a row: see %s",
          program.getFileName(), ended.exitValue(), earlyEnds, log);
      return;
    }
    progress.log("%s exited with code %d; restarting it", program.getFileName(), ended.exitValue());
    CompletableFuture.delayedExecutor(RESTART_AFTER.toMillis(), TimeUnit.MILLISECONDS)
        .execute(this::launch);
  }

  @Override
  public void close() {
    Process last;
    synchronized (this) {
      closed = true;
      last = process;
    }
    if (last == null) {
      return;
    }
    boolean writesCache = ClassCache.of(program).filter(ClassCache::isMissing).isPresent();
    Duration limit = writesCache ? WRITE_CACHE_WITHIN : STOP_WITHIN;
    last.destroy();
    try {
      last.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      last.destroyForcibly().onExit().join();
    } catch (InterruptedException e) {
      last.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isForeignSetting(String variable) {
    return variable.startsWith("SITE_RECOVERY_") && !variable.equals(JAVA_OPTIONS);
  }
}
