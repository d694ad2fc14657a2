package io.siterecovery.simulator;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the cheapest schedules, which lose no site. {@code mvn verify} runs the first of them. */
class SampleTest {

  @Test
  void no_invariant_breaks_in_50_schedules() {
    run(50);
  }

  @Test
  @Tag("safety")
  void no_invariant_breaks_in_200_schedules() {
    run(200);
  }

  private static void run(int schedules) {
    Workers.check(
        schedules,
        Set.of(
            FaultKind.CALLS,
            FaultKind.CRASHES,
            FaultKind.PAUSES,
            FaultKind.ORDERS,
            FaultKind.PEOPLE),
        "");
  }
}
