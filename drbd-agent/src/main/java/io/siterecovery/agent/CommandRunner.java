package io.siterecovery.agent;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs short commands one after the other. Their thread exists only while it is needed. */
final class CommandRunner implements AutoCloseable {

  static final Duration MAX = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_WAITING = 16;
  private static final long IDLE_SECONDS = 2;

  /** Exit codes above this mean that a signal ended the command. */
  private static final int SIGNAL = 128;

  record Output(int exitCode, String stdout, String stderr) {
    boolean succeeded() {
      return exitCode == 0;
    }

    /** Whether the command was killed, by the agent after a timeout or by another process. */
    boolean wasKilled() {
      return exitCode > SIGNAL;
    }
  }

  private final AgentLoop loop;
  private final ThreadPoolExecutor executor;
  private volatile @Nullable Process running;

  CommandRunner(String name, AgentLoop loop) {
    this.loop = loop;
    this.executor =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            task -> AgentLoop.daemon(task, name));
    executor.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs a command.
   *
   * @param done called on the loop with the output. It is empty if the command could not run, took
   *     longer than {@link #MAX}, or printed more than any DRBD command does
   */
  void run(List<String> command, Consumer<Optional<Output>> done) {
    try {
      executor.execute(() -> {
        Optional<Output> output = run(command);
        loop.execute(() -> done.accept(output));
      });
    } catch (RejectedExecutionException e) {
      loop.execute(() -> done.accept(Optional.empty()));
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
    Process process = running;
    if (process != null) {
      process.destroyForcibly();
    }
  }

  private Optional<Output> run(List<String> command) {
    try {
      return runNow(
          command,
          process -> {
            running = process;
            loop.later(MAX, () -> kill(process));
          });
    } finally {
      running = null;
    }
  }

  /**
   * Runs a command on this thread.
   *
   * @param started receives the process, so that it can be killed after a timeout
   */
  static Optional<Output> runNow(List<String> command, Consumer<Process> started) {
    try {
      Process process = new ProcessBuilder(command).start();
      started.accept(process);
      try (InputStream stdout = process.getInputStream();
          InputStream stderr = process.getErrorStream()) {
        process.getOutputStream().close();
        byte[] printed = stdout.readNBytes(MAX_BYTES);
        byte[] complained = stderr.readNBytes(MAX_BYTES);
        boolean whole = printed.length < MAX_BYTES && complained.length < MAX_BYTES;
        int exitCode = process.waitFor();
        return whole
            ? Optional.of(new Output(exitCode, text(printed), text(complained)))
            : Optional.empty();
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
