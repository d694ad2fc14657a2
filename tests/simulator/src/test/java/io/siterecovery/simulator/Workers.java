package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The worker processes that all tests in this JVM share, because a JVM needs 30 s of CPU time to
 * warm up. They run at low priority: the end-to-end tests of the same build have real-time
 * deadlines, and schedules do not.
 */
final class Workers {

  static final WorkerPool ALL =
      new WorkerPool(Runtime.getRuntime().availableProcessors(), "nice", "-n", "19");

  private record Known(Set<FaultKind> faults, long seed, String rule) {}

  /** Known violations, which docs/internals/simulator.md lists with these seeds. */
  private static final Set<Known> KNOWN =
      Set.of(
          new Known(
              FaultKind.parse("calls,crashes,pauses,orders,sites,emergencies,members"),
              42,
              "StandbyVmsStop"),
          new Known(FaultKind.aroundPlannedOnes(), 102, "ReplicationIsRepaired"));

  /**
   * Runs the first schedules with these faults. Only known violations may occur.
   *
   * @param mutant empty for no planted bug
   */
  static Tally check(int schedules, Set<FaultKind> faults, String mutant) {
    Tally tally = new Tally();
    List<String> broken = new ArrayList<>();
    ALL.run(
        LongStream.rangeClosed(1, schedules)
            .mapToObj(seed -> (Job) new Job.Seeded(seed, faults, mutant, false))
            .iterator(),
        (_, outcome) -> {
          tally.add(outcome);
          outcome
              .violation()
              .filter(found -> !isKnown(faults, outcome.seed(), found.rule()))
              .ifPresent(
                  violation ->
                      broken.add(
                          "bin/simulate --seed %d --faults %s: %s"
                              .formatted(outcome.seed(), FaultKind.write(faults), violation)));
        });
    assertThat(broken).isEmpty();
    assertThat(tally.schedules()).isEqualTo(schedules);
    return tally;
  }

  private static boolean isKnown(Set<FaultKind> faults, long seed, String rule) {
    return KNOWN.contains(new Known(faults, seed, rule));
  }

  private Workers() {}
}
