package io.siterecovery.tests.failover;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** pgctl as a process, configured for a test's world. */
final class PgctlPrompt {

  private static final Pattern PROMPT =
      Pattern.compile("(?:\\[y/N]|Enter (.+) to confirm that [^:]+): $");

  private final Path home;

  PgctlPrompt(EmbeddedWorld world) {
    Path state = world.kubeconfig("cluster1").resolveSibling("");
    try {
      home = Files.createTempDirectory(state, "pgctl-");
      for (String cluster : List.of("cluster1", "cluster2", "cluster3")) {
        Files.copy(world.kubeconfig(cluster), home.resolve(cluster + ".kubeconfig"));
      }
      Files.writeString(
          home.resolve("config"),
          "PRIMARY_CLUSTER=cluster1\nDR_CLUSTER=cluster2\nQUORUM_CLUSTER=cluster3\n");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  PgctlInProcess inProcess() {
    return new PgctlInProcess(home);
  }

  /** Uses another credential for a cluster from now on. */
  void logIn(String cluster, String kubeconfig) throws IOException {
    Files.writeString(home.resolve(cluster + ".kubeconfig"), kubeconfig);
  }

  /** Starts a command line, without the name of the program. */
  Process start(String words) throws IOException {
    // The launcher has a class cache, which a JVM on the class path of the tests cannot have.
    List<String> command = new ArrayList<>(List.of("../bin/pgctl"));
    command.addAll(List.of(words.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PGCTL_HOME", home.toString());
    Process process = builder.start();
    process.getOutputStream().close();
    return process;
  }

  /** Types a command line, without the name of the program. */
  Kubectl.Answer type(String words) {
    try {
      return answer(start(words));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Types it at a terminal with its output piped to {@code tee}, and agrees to every prompt. */
  Kubectl.Answer confirm(String words) {
    String line = "set -o pipefail; ../bin/pgctl %s 2>&1 | tee /dev/null".formatted(words);
    ProcessBuilder builder =
        new ProcessBuilder("script", "-qec", line, "/dev/null").redirectErrorStream(true);
    builder.environment().put("PGCTL_HOME", home.toString());
    builder.environment().put("SHELL", "/bin/bash");
    try {
      Process process = builder.start();
      try (Writer keyboard = process.outputWriter(StandardCharsets.UTF_8);
          Reader screen = process.inputReader(StandardCharsets.UTF_8)) {
        StringBuilder text = new StringBuilder();
        for (int next = screen.read(); next >= 0; next = screen.read()) {
          Matcher prompt =
              PROMPT
                  .matcher(text.append((char) next))
                  .region(text.lastIndexOf("\n") + 1, text.length());
          if (next == ' ' && prompt.find()) {
            keyboard.append(Objects.requireNonNullElse(prompt.group(1), "y")).append('\n').flush();
          }
        }
        return new Kubectl.Answer(process.onExit().join().exitValue(), text.toString());
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs lines of the documentation in a shell. */
  Kubectl.Answer paste(Path directory, String lines) {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", lines)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().put("PGCTL_HOME", home.toString());
    builder
        .environment()
        .put("PATH", Path.of("../bin").toAbsolutePath() + ":" + System.getenv("PATH"));
    try {
      return answer(builder.start());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Kubectl.Answer answer(Process process) {
    try {
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Kubectl.Answer(process.waitFor(), text);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
