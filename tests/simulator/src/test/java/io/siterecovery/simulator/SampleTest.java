package io.siterecovery.simulator;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs schedules in {@code mvn verify}. Schedules with lost sites take too long for it. */
class SampleTest {

  private static final int SCHEDULES = 200;

  @Test
  void no_invariant_breaks_in_the_first_schedules() {
    Workers.check(
        SCHEDULES,
        Set.of(
            FaultKind.CALLS,
            FaultKind.CRASHES,
            FaultKind.PAUSES,
            FaultKind.ORDERS,
            FaultKind.PEOPLE),
        "");
  }
}
