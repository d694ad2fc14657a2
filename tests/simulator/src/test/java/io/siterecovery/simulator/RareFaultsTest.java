package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.oracle.Excuse;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Schedules with faults that change the protected objects or the control plane's records of them.
 */
@Tag("safety")
class RareFaultsTest {

  private static final int SCHEDULES = 50;

  /** A group's active site is recovered from the fences. */
  @Test
  void no_group_runs_twice_or_stays_dark_for_want_of_its_record() {
    holds(FaultKind.RECORDS);
  }

  @Test
  void invariants_hold_while_members_change() {
    holds(FaultKind.MEMBERS);
  }

  @Test
  void a_vm_that_runs_at_both_sites_before_it_joins_is_reported() {
    Workers.check(
        SCHEDULES,
        FaultKind.parse("doubles,calls,watches,topics,crashes,agents,stubborn"),
        "",
        Excuse.WAITS_TO_JOIN);
  }

  @Test
  void a_failover_that_is_recreated_after_its_failback_is_refused() {
    Tally tally = Workers.check(20, FaultKind.parse("failbacks,calls,crashes"), "");
    assertThat(tally.ended("Failed NameUsed")).isGreaterThan(10);
  }

  private static void holds(FaultKind fault) {
    Set<FaultKind> faults =
        EnumSet.of(
            fault,
            FaultKind.ORDERS,
            FaultKind.SITES,
            FaultKind.EMERGENCIES,
            FaultKind.CRASHES,
            FaultKind.PAUSES,
            FaultKind.CALLS);
    Workers.check(SCHEDULES, faults, "");
  }
}
