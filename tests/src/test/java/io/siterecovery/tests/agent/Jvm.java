package io.siterecovery.tests.agent;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts processes with the class path of the tests. */
public final class Jvm {

  /** The command that runs a main class with the class path of the tests. */
  public static List<String> command(String main) {
    return new ArrayList<>(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            main));
  }

  static Process start(
      Path log, Map<String, String> environment, Class<?> main, List<String> arguments)
      throws IOException {
    List<String> command = command(main.getName());
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
  }

  /** Reads the output, so that the process never blocks on a full pipe. */
  static void drain(BufferedReader out) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            out.lines().forEach(line -> {});
          } catch (UncheckedIOException e) {
            // It was killed.
          }
        });
  }

  private Jvm() {}
}
