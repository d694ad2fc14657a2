package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The writes that make VMs prefer their replicas break no invariant. */
@Tag("placement")
class PlacementTest {

  private static final int SCHEDULES = 25;

  @Test
  void the_invariants_hold_through_failovers_and_faults() {
    Set<FaultKind> faults = FaultKind.usual();
    faults.add(FaultKind.PLACEMENT);
    assertThat(Workers.check(SCHEDULES, faults, "").ended("Completed Completed")).isPositive();
  }

  @Test
  void these_schedules_write_the_affinity_at_both_sites() {
    List<String> trace = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(new Job.Seeded(1, Set.of(FaultKind.PLACEMENT), "", true)).iterator(),
        (_, outcome) -> trace.addAll(outcome.runTrace()));
    assertThat(trace)
        .filteredOn(line -> line.contains("{\"template\":{\"spec\":{\"affinity\""))
        .anyMatch(line -> line.contains("✓ east"))
        .anyMatch(line -> line.contains("✓ west"));
  }
}
