package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.oracle.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The worker processes that all tests in this JVM share, because a JVM needs 30 s of CPU time to
 * warm up. They run at low priority: the end-to-end tests beside them in {@code mvn verify} have
 * real-time deadlines, and schedules do not.
 */
final class Workers {

  static final WorkerPool ALL =
      new WorkerPool(Runtime.getRuntime().availableProcessors(), "nice", "-n", "19");

  /** Excused situations are rare. If one becomes common, its excuse probably hides a bug. */
  private static final int MAX_EXCUSED_PERCENT = 5;

  /**
   * Runs the first schedules with these faults. The seeds are fixed, so that a commit always gets
   * the same result.
   *
   * @param mutant empty for no planted bug
   * @param provoked situations that these faults are meant to cause, which must then be common
   */
  static Tally check(int schedules, Set<FaultKind> faults, String mutant, Excuse... provoked) {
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
              .ifPresent(violation ->
                  broken.add(
                      "bin/simulate --seed %d --faults %s: %s"
                          .formatted(outcome.seed(), FaultKind.write(faults), violation)));
        });
    assertThat(broken).isEmpty();
    assertThat(tally.schedules()).isEqualTo(schedules);
    int rare = 2 + schedules * MAX_EXCUSED_PERCENT / 100;
    for (Excuse excuse : Excuse.values()) {
      if (List.of(provoked).contains(excuse)) {
        assertThat(tally.ended(excuse.label())).as(excuse.label()).isGreaterThan(rare);
      } else {
        assertThat(tally.ended(excuse.label())).as(excuse.label()).isLessThanOrEqualTo(rare);
      }
    }
    return tally;
  }

  private Workers() {}
}
