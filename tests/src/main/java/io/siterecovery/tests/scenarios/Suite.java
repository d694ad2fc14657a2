package io.siterecovery.tests.scenarios;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs trials one after another in one world of the sandbox. If it does not settle, the next gets a
 * new one.
 */
final class Suite implements AutoCloseable {

  private final Session session;
  private final Optional<Path> lab;
  private volatile @Nullable SandboxTestbed bed;
  private int worlds;

  /**
   * @param home the project's folder, built
   * @param folder an empty one, for the transcript and the state of each world
   * @param lab the folder with the kernel and DRBD; empty for the model
   */
  Suite(Path home, Path folder, Optional<Path> lab) {
    session = new Session(home, folder, SandboxTestbed.PACE, false);
    this.lab = lab;
  }

  /** Empty if the sandbox can play the scenario. */
  static Optional<String> whyNot(Scenario scenario) {
    return scenario.whyNot(Layout.OF_SANDBOX, _ -> Optional.empty());
  }

  /** Returns the violations. */
  List<String> run(Scenario scenario) {
    Trial.Outcome outcome = run(scenario.label(), scenario::run);
    outcome.results().forEach(result -> session.print(Verdict.summary(result)));
    return Verdict.violations(outcome);
  }

  /** Runs the sequence of a seed, and returns the violations. */
  List<String> run(long seed) {
    Sequence sequence = Sequence.of(seed);
    Trial.Outcome outcome = run("seed " + seed + ": " + sequence, sequence::run);
    Map<String, Long> failovers =
        outcome.results().stream()
            .flatMap(result -> result.failovers().stream())
            .collect(Collectors.groupingBy(r -> r, TreeMap::new, Collectors.counting()));
    session.print("    failovers " + failovers);
    outcome.results().stream()
        .filter(r -> r.evidence().lost() > 0 || r.evidence().openTwice() || r.manual())
        .forEach(result -> session.print(Verdict.summary(result)));
    return Verdict.violations(outcome);
  }

  private Trial.Outcome run(String title, Consumer<Trial> steps) {
    Trial.Outcome outcome = new Trial.Outcome(List.of(), true);
    SandboxTestbed current = bed;
    if (current == null) {
      current = new SandboxTestbed(session, session.folder().resolve("world-" + ++worlds), lab);
      bed = current;
      outcome = Trial.run(current, _ -> {});
    }
    Instant began = Instant.now();
    if (Verdict.violations(outcome).isEmpty()) {
      session.log("=== " + title);
      outcome = Trial.run(current, steps);
    }
    Verdict.of(title, began, outcome).forEach(session::print);
    if (!outcome.settled()) {
      closeWorld();
    }
    return outcome;
  }

  @Override
  public void close() {
    try (session) {
      closeWorld();
    }
  }

  /** Ctrl-C calls this from another thread. */
  private synchronized void closeWorld() {
    SandboxTestbed current = bed;
    bed = null;
    if (current != null) {
      current.close();
    }
  }
}
