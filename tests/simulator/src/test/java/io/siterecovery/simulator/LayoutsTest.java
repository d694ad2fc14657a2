package io.siterecovery.simulator;

import static io.siterecovery.simulator.world.Situation.AUTOMATIC_FAILOVER;
import static io.siterecovery.simulator.world.Situation.CONFIRMED_FAILOVER;
import static io.siterecovery.simulator.world.Situation.FAILBACK_AFTER_A_SITE_LOSS;
import static io.siterecovery.simulator.world.Situation.PLANNED_FAILOVER;
import static io.siterecovery.simulator.world.Situation.WRITES_DURING_A_LINK_CUT;
import static io.siterecovery.simulator.world.Situation.WRITES_ON_A_DISKLESS_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.world.Situation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The layouts of deploy/linstor and of the DRBD Operator. */
@Tag("rescues")
class LayoutsTest {

  private static final int BATCH = 4;
  private static final int MAX_SCHEDULES = 60;

  @Test
  void a_tie_breaker_carries_production_through_a_link_cut_and_allows_automatic_failover() {
    reaches("thirdsite,replication,sites", WRITES_DURING_A_LINK_CUT, AUTOMATIC_FAILOVER);
  }

  @Test
  void vms_on_diskless_nodes_are_recovered_and_fail_back() {
    reaches(
        "diskless,rescues,replication",
        WRITES_ON_A_DISKLESS_NODE,
        CONFIRMED_FAILOVER,
        FAILBACK_AFTER_A_SITE_LOSS);
  }

  @Test
  void disks_of_the_drbd_operator_are_failed_over_and_recovered_and_fail_back() {
    reaches("operator", PLANNED_FAILOVER);
    reaches("operator,rescues,replication", CONFIRMED_FAILOVER, FAILBACK_AFTER_A_SITE_LOSS);
  }

  @Test
  void the_drbd_operator_has_no_diskless_nodes() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FaultKind.parse("default,operator,diskless"))
        .withMessage("operator cannot be combined with thirdsite, diskless or networks");
  }

  static Stream<String> mutants() {
    return Mutants.OF_LAYOUTS.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void a_bug_that_only_this_layout_shows_is_found(String name) {
    Set<FaultKind> faults = RevealingFaults.of(name);
    Outcome found =
        runUntil(faults, name, done -> done.stream().anyMatch(LayoutsTest::violates)).stream()
            .filter(LayoutsTest::violates)
            .min(Comparator.comparingLong(Outcome::seed))
            .orElseThrow();
    assertThat(run(List.of(found.seed()), faults, "").getFirst().violation()).isEmpty();
  }

  private static void reaches(String faults, Situation... situations) {
    List<String> wanted = Stream.of(situations).map(Situation::label).toList();
    List<Outcome> outcomes =
        runUntil(FaultKind.parse(faults), "", done -> results(done).containsAll(wanted));
    for (Outcome outcome : outcomes) {
      assertThat(outcome.violation())
          .as("bin/simulate --seed %d --faults %s", outcome.seed(), faults)
          .isEmpty();
    }
    assertThat(results(outcomes)).containsAll(wanted);
  }

  /**
   * A change to the control plane's calls changes what a seed does, so no seed is pinned. Whole
   * batches keep the set of seeds independent of the number of workers.
   */
  private static List<Outcome> runUntil(
      Set<FaultKind> faults, String mutant, Predicate<List<Outcome>> enough) {
    List<Long> seeds =
        LongStream.iterate(1, seed -> seed + 1)
            .filter(seed -> Schedule.picksAll(seed, faults))
            .limit(MAX_SCHEDULES)
            .boxed()
            .toList();
    List<Outcome> done = new ArrayList<>();
    for (int from = 0; from < MAX_SCHEDULES && !enough.test(done); from += BATCH) {
      done.addAll(run(seeds.subList(from, from + BATCH), faults, mutant));
    }
    return done;
  }

  private static List<Outcome> run(List<Long> seeds, Set<FaultKind> faults, String mutant) {
    List<Outcome> outcomes = new ArrayList<>();
    Workers.ALL.run(
        seeds.stream().<Job>map(seed -> new Job.Seeded(seed, faults, mutant, false)).iterator(),
        (_, outcome) -> outcomes.add(outcome));
    assertThat(outcomes).hasSameSizeAs(seeds);
    return outcomes;
  }

  private static boolean violates(Outcome outcome) {
    return outcome.violation().isPresent();
  }

  private static List<String> results(List<Outcome> outcomes) {
    return outcomes.stream().flatMap(outcome -> outcome.results().keySet().stream()).toList();
  }
}
