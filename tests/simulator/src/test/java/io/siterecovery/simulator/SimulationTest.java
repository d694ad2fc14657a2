package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdAction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs thousands of schedules, none of which may break an invariant. */
@Tag("safety")
class SimulationTest {

  private static final Set<FaultKind> ALL = FaultKind.usual();

  @Test
  void no_invariant_breaks_in_300_schedules() {
    aroundPlannedOnes(300);
  }

  @Test
  @Tag("campaign")
  void no_invariant_breaks_in_10000_schedules() {
    aroundPlannedOnes(10_000);
  }

  @Test
  void no_invariant_breaks_in_150_schedules_of_lost_sites() {
    whenSitesAreLost(150);
  }

  @Test
  @Tag("campaign")
  void no_invariant_breaks_in_5000_schedules_of_lost_sites() {
    whenSitesAreLost(5_000);
  }

  @Test
  void node_agents_run_no_harmful_request_in_100_schedules() {
    Tally tally = Workers.check(100, EnumSet.of(FaultKind.REQUESTS), "");
    // An agent that refuses everything would break no rule either.
    assertThat(DrbdAction.values())
        .allMatch(action -> tally.ended("DRBD action " + action.word()) > 0);
  }

  @Test
  void nothing_is_written_in_an_hour_in_which_nothing_happens() {
    Workers.check(10, EnumSet.noneOf(FaultKind.class), "");
  }

  @Test
  void a_seed_gives_the_same_run_in_each_process() {
    try (WorkerPool fresh = new WorkerPool(1)) {
      assertThat(stories(fresh, "")).isEqualTo(stories(Workers.ALL, "")).hasSize(12);
    }
  }

  private static void aroundPlannedOnes(int schedules) {
    Tally tally = Workers.check(schedules, FaultKind.aroundPlannedOnes(), "");
    // A control plane that does nothing would break no rule either.
    assertThat(tally.ended("Completed Completed")).isGreaterThan(schedules / 2);
    assertThat(tally.ended("Completed DryRun")).isGreaterThan(schedules / 50);
    assertThat(tally.ended("Failed Cancelled")).isGreaterThan(schedules / 100);
    assertThat(tally.ended("Failed SourceDidNotStop")).isPositive();
  }

  private static void whenSitesAreLost(int schedules) {
    Tally tally = Workers.check(schedules, ALL, "");
    assertThat(tally.ended("Completed Completed")).isGreaterThan(schedules / 2);
    assertThat(tally.ended("Failed ConfirmationNeeded")).isPositive();
  }

  /** The traces of a few seeds. */
  private static Set<List<String>> stories(WorkerPool workers, String bugs) {
    Set<List<String>> stories = ConcurrentHashMap.newKeySet();
    List<Job> jobs =
        LongStream.rangeClosed(101, 112)
            .mapToObj(seed -> (Job) new Job.Seeded(seed, ALL, bugs, true))
            .toList();
    workers.run(jobs.iterator(), (_, outcome) -> stories.add(withoutUuids(outcome.runTrace())));
    return stories;
  }

  /** Removes the random names of Kubernetes Events. */
  private static List<String> withoutUuids(List<String> trace) {
    return trace.stream().map(l -> l.replaceAll("[0-9a-f]{8}-[0-9a-f]{4}", "#")).toList();
  }
}
