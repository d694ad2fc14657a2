package io.siterecovery.tests.scenarios;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs a program without input, and ends it at the time limit. */
final class Program {

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  /** A daemon that the program has started can keep the output open for good. */
  private static final Duration LAST_OUTPUT = Duration.ofSeconds(5);

  record Result(int code, String output) {}

  private Program() {}

  /**
   * @param unwanted ends the program early
   * @param progress gets each line of the output at once
   */
  static Result run(
      ProcessBuilder program, Duration limit, BooleanSupplier unwanted, Consumer<String> progress) {
    List<String> lines = new CopyOnWriteArrayList<>();
    Consumer<String> output = progress.andThen(lines::add);
    try {
      Process process = program.start();
      process.getOutputStream().close();
      Thread reader = Thread.ofVirtual().start(() -> read(process, output));
      Instant deadline = Instant.now().plus(limit);
      while (!process.waitFor(CHECK_INTERVAL)) {
        boolean late = Instant.now().isAfter(deadline);
        if (late) {
          output.accept("timed out after %d s".formatted(limit.toSeconds()));
        }
        if (late || unwanted.getAsBoolean()) {
          List<ProcessHandle> children = process.descendants().toList();
          process.toHandle().destroyForcibly();
          children.forEach(ProcessHandle::destroyForcibly);
          process.waitFor();
        }
      }
      reader.join(LAST_OUTPUT);
      return new Result(process.exitValue(), String.join("\n", lines));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static void read(Process process, Consumer<String> output) {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      lines.lines().forEach(output);
    } catch (IOException | UncheckedIOException e) {
      output.accept("cannot read the output: " + e.getMessage());
    }
  }
}
