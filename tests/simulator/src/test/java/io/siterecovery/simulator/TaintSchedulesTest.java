package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.TaintMutants;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Schedules in which DRBD taints nodes. A taint must not be removed while another group needs it.
 */
@Tag("placement")
class TaintSchedulesTest {

  private static final int SCHEDULES = 50;
  private static final int QUICK = 200;

  @Test
  void no_invariant_breaks_where_nodes_are_closed() {
    Set<FaultKind> faults = EnumSet.copyOf(FaultKind.aroundPlannedOnes());
    faults.add(FaultKind.TAINTS);
    assertThat(Workers.check(SCHEDULES, faults, "").ended("Completed Completed")).isPositive();
  }

  static Stream<String> planted() {
    return TaintMutants.all().stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("planted")
  void a_planted_bug_is_found(String name) {
    MutantSearch hunt = new MutantSearch(Workers.ALL, EnumSet.of(FaultKind.TAINTS), 1, QUICK);
    Mutant mutant =
        TaintMutants.all().stream().filter(m -> m.name().equals(name)).findFirst().orElseThrow();
    MutantSearch.Result result = hunt.search(mutant);
    assertThat(result.baselineViolation()).as("without it").isEmpty();
    assertThat(result.rule()).isEqualTo("OnlyRecordedUntaints");
  }
}
