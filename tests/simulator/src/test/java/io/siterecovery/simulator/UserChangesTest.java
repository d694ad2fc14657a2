package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The control plane deletes, reverts and overlooks nothing that a user made. */
@Tag("resource-sync")
class UserChangesTest {

  private static final int SCHEDULES = 50;
  private static final int MAX_SCHEDULES_FOR_A_BUG = 200;

  @Test
  void edits_and_clones_outlast_failovers_and_lost_sites() {
    Workers.check(
        SCHEDULES,
        EnumSet.of(
            FaultKind.CHANGES,
            FaultKind.ORDERS,
            FaultKind.SITES,
            FaultKind.EMERGENCIES,
            FaultKind.CRASHES,
            FaultKind.CALLS),
        "");
  }

  @Test
  void no_pod_writes_at_the_site_that_does_not_own_its_disk() {
    Workers.check(
        SCHEDULES,
        EnumSet.of(FaultKind.PODS, FaultKind.ORDERS, FaultKind.SITES, FaultKind.EMERGENCIES),
        "");
  }

  static Stream<String> bugs() {
    return Mutants.OF_USER_CHANGES.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void a_planted_bug_is_found(String name) {
    MutantSearch.Result result =
        new MutantSearch(Workers.ALL, RevealingFaults.of(name), 1, MAX_SCHEDULES_FOR_A_BUG)
            .search(Mutants.named(name).orElseThrow());

    assertThat(result.baselineViolation()).as("without it").isEmpty();
    assertThat(result.detected()).isTrue();
  }
}
