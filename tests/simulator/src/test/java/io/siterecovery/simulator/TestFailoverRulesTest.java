package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.world.Linstor.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Interrupts test failovers at each call, with and without faults of LINSTOR. Production must take
 * writes again soon, and no copy may reach it.
 */
@Tag("test-failover")
class TestFailoverRulesTest {

  @ParameterizedTest
  @EnumSource
  void no_interruption_of_a_test_failover_harms_production(Fault fault) {
    interrupt(fault, 15);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("campaign")
  void production_is_not_harmed_by_any_interruption(Fault fault) {
    interrupt(fault, 1);
  }

  /**
   * Two snapshots at once would suspend a Primary twice, and LINSTOR would resume it after the
   * first one.
   */
  @Test
  void twenty_groups_are_tested_one_snapshot_after_the_other() {
    Outcome outcome = run(List.of(job(20, 0, Fault.NONE, ""))).getFirst();
    assertThat(outcome.violation()).isEmpty();
    assertThat(outcome.results()).isEqualTo(Map.of("Succeeded", 20));
  }

  static Stream<String> mutants() {
    return Mutants.OF_TEST_FAILOVERS.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void a_planted_bug_is_found(String mutant) {
    List<Job> jobs = new ArrayList<>();
    for (int at = 3; at <= 8; at++) {
      jobs.add(new Job.Tested(1, at, Mode.ENDS_AFTER, Successor.SAME, Fault.DIES, mutant, false));
    }
    jobs.add(job(1, 0, Fault.NONE, mutant));
    assertThat(jobs).anyMatch(job -> run(List.of(job)).getFirst().violation().isPresent());
  }

  private static void interrupt(Fault fault, int oneOf) {
    Outcome undisturbed = run(List.of(job(1, 0, fault, ""))).getFirst();
    assertThat(undisturbed.violation()).isEmpty();
    assertThat(undisturbed.results())
        .containsOnlyKeys(fault == Fault.NONE ? "Succeeded" : "Failed");
    List<Job> jobs = new ArrayList<>();
    int number = 0;
    for (int at = 1; at <= undisturbed.runTrace().size(); at++) {
      for (Mode how : Mode.values()) {
        for (Successor who : Successor.values()) {
          if ((number++ + at) % oneOf == 0) {
            jobs.add(new Job.Tested(1, at, how, who, fault, "", false));
          }
        }
      }
    }
    List<Outcome> all = run(jobs);
    System.out.printf(
        "%s: %d calls, %d interruptions%n", fault, undisturbed.runTrace().size(), all.size());
    assertThat(all).hasSameSizeAs(jobs).isNotEmpty();
  }

  private static Job job(int groups, int at, Fault fault, String mutant) {
    return new Job.Tested(groups, at, Mode.ENDS_BEFORE, Successor.SAME, fault, mutant, false);
  }

  private static List<Outcome> run(List<Job> jobs) {
    List<Outcome> all = new ArrayList<>();
    List<String> harmed = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          all.add(outcome);
          outcome.violation().ifPresent(v -> harmed.add(job.written() + ": " + v));
        });
    boolean planted = jobs.stream().anyMatch(job -> !((Job.Tested) job).mutant().isEmpty());
    assertThat(planted ? List.of() : harmed).isEmpty();
    return all;
  }
}
