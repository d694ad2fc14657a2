package io.siterecovery.pgctl.deployment.verify;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Times the steps of a verification, prints each as it ends, and collects them for {@code -o}. */
final class VerifyReport {

  private final Terminal terminal;
  private final ObjectNode document = ResourceJson.mapper().createObjectNode();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> failed = new ArrayList<>();

  VerifyReport(Terminal terminal, VerifyRun run) {
    this.terminal = terminal;
    document.put("deployment", run.zone().deployment());
    document.put("storageModel", run.zone().storageModel());
    document.put("namespace", run.namespace());
  }

  /**
   * Runs a step, and returns whether it passed.
   *
   * @param work returns what it found, or throws a {@link Failure} with the cause
   */
  boolean step(String name, Supplier<String> work) {
    long began = System.nanoTime();
    String message;
    boolean passed = true;
    try {
      message = work.get();
    } catch (RuntimeException e) {
      // Even a bug must not skip the cleanup.
      message = e instanceof Failure known ? known.sentence() : "unexpected error: " + e;
      passed = false;
    }
    double seconds = Math.round((System.nanoTime() - began) / 1e8) / 10.0;
    ObjectNode step = add(name, passed ? "Passed" : "Failed", message).put("seconds", seconds);
    String line = String.format(Locale.ROOT, "%s (%.1f s): %s", name, seconds, message);
    if (passed) {
      terminal.success(line);
    } else {
      terminal.failure(line);
      failed.add(name);
    }
    warnings.forEach(step.putArray("warnings")::add);
    warnings.forEach(terminal::warning);
    warnings.clear();
    return passed;
  }

  void skip(String name, String why) {
    add(name, "Skipped", why).put("seconds", 0.0).putArray("warnings");
    terminal.warning(name + ": skipped, " + why);
  }

  /** Adds a warning to the running step. */
  void warn(String text) {
    warnings.add(text);
  }

  /** The names of the steps that failed. */
  List<String> failed() {
    return List.copyOf(failed);
  }

  ObjectNode document() {
    return document;
  }

  private ObjectNode add(String name, String result, String message) {
    return document
        .withArray("/steps")
        .addObject()
        .put("name", name)
        .put("result", result)
        .put("message", message);
  }
}
