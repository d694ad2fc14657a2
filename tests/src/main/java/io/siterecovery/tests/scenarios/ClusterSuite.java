package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs scenarios on a user's clusters. There is no second set of clusters to go on with, so a trial
 * that does not settle ends the run.
 */
final class ClusterSuite implements AutoCloseable {

  private static final Duration POLL = Duration.ofSeconds(2);

  /** A guest writes once a second, if its node has the time. */
  private static final Duration FROZEN_AFTER = Duration.ofSeconds(5);

  /** The sites have the deployment's names. This one only appears in messages. */
  private static final String QUORUM = "quorum-cluster";

  private final ClusterFile file;
  private final Session session;
  private final List<String> results = new ArrayList<>();
  private int trials;
  private int passed;

  /**
   * @param home the project's folder, built
   * @param folder an empty one, for the transcript and the guests' logs
   */
  ClusterSuite(Path home, Path folder, ClusterFile file) {
    this.file = file;
    session = new Session(home, folder, new Session.Pace(file.limit(), POLL, FROZEN_AFTER), true);
  }

  /** Empty if the file allows the scenario. */
  static Optional<String> whyNot(ClusterFile file, Scenario scenario) {
    return scenario.whyNot(
        file.vms().stream().map(TestVm::layout).toList(), fault -> Commands.whyNot(file, fault));
  }

  /**
   * Returns true if all passed, and nothing is left that should be removed.
   *
   * @param keep leaves the VMs protected, for the next run
   * @throws Failure if the clusters do not match the file. Nothing was changed then
   */
  boolean run(List<Scenario> scenarios, boolean keep) {
    try (ClusterTestbed bed = connect()) {
      new ClusterChecks(file, bed.clusters()).requireRoom();
      bed.tryDrbdStatus();
      List<String> wanted = file.vms().stream().map(TestVm::fingerprint).toList();
      if (!remove(bed, wanted::contains)) {
        return false;
      }
      boolean removed = true;
      try {
        runTrials(bed, scenarios, keep);
      } finally {
        bed.disks().close();
        if (keep) {
          session.log("kept the VMs; remove them with --clean");
        } else {
          removed = remove(bed, _ -> false);
        }
      }
      session.print("\nResults:");
      results.forEach(session::print);
      bed.unchecked().forEach(rule -> session.print("Not checked: " + rule));
      session.print(
          "%d of %d passed on the clusters of %s".formatted(passed, trials, file.deployment()));
      return passed == trials && removed;
    }
  }

  private void runTrials(ClusterTestbed bed, List<Scenario> scenarios, boolean keep) {
    bed.disks().start();
    boolean settled =
        play(bed, "protect", true, () -> Trial.run(bed, t -> new Protection(bed, t).protect()));
    for (Scenario scenario : scenarios) {
      settled = play(bed, scenario.label(), settled, () -> Trial.run(bed, scenario::run));
    }
    if (!keep) {
      play(
          bed,
          "unprotect",
          settled,
          () -> Trial.runLast(bed, t -> new Protection(bed, t).unprotect()));
    }
  }

  /** Returns false if no further trial can run. */
  private boolean play(
      ClusterTestbed bed, String title, boolean possible, Supplier<Trial.Outcome> trial) {
    trials++;
    if (!possible || session.isInterrupted()) {
      results.add("NOT RUN " + title);
      return false;
    }
    session.log("=== " + title);
    Instant began = Instant.now();
    Trial.Outcome outcome = trial.get();
    List<String> lines = new ArrayList<>(Verdict.of(title, began, outcome));
    for (Trial.Result result : outcome.results()) {
      lines.add(
          Verdict.summary(result)
              + "; starts checked: "
              + bed.disks().checkedStarts(result.layout()));
    }
    lines.forEach(session::print);
    results.addAll(lines);
    if (Verdict.violations(outcome).isEmpty()) {
      passed++;
    }
    return outcome.settled();
  }

  /** Removes what earlier runs have left, and returns true if that is all gone. */
  boolean clean() {
    try (ClusterTestbed bed = connect()) {
      return remove(bed, _ -> false);
    }
  }

  private ClusterTestbed connect() {
    var clusters = new Clusters(file.kubeconfigs(), QUORUM, file.deployment(), file.namespace());
    new ClusterChecks(file, clusters).requireIdentity();
    ClusterTestbed bed = new ClusterTestbed(file, session, clusters);
    bed.pgctl().requireKubeconfigs();
    return bed;
  }

  private boolean remove(ClusterTestbed bed, Predicate<String> kept) {
    Map<String, String> left = new Removal(bed).removeAll(kept);
    left.forEach((name, why) ->
        session.print(
            "NOT REMOVED %s: %s. Fix that, and run again with --clean".formatted(name, why)));
    return left.isEmpty();
  }

  /** Makes {@link #run} repair the faults, remove the VMs and return. For another thread. */
  void interrupt() {
    session.log("interrupted; restoring power and links, and cleaning up");
    session.interrupt();
  }

  @Override
  public void close() {
    session.close();
  }
}
