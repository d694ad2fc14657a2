package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Groups with selectors, included resources, mapped networks and DNS names keep their invariants.
 */
@Tag("networks")
class NetworkRulesTest {
  /** The rule that must detect a mutant, by the first word of its name. */
  private static final Map<String, String> RULES =
      Map.of(
          "name",
          "DnsFollowsActiveSite",
          "closed",
          "PoliciesPrecedeVms",
          "granted",
          "WritesStayWithinGrants",
          "roundtrip",
          "OriginalsKeepTheirNetworks",
          "member",
          "OnlyUsersRemoveMembers");

  private static final int SCHEDULES = 25;

  @Test
  void the_invariants_hold_through_failovers_and_faults() {
    Set<FaultKind> faults = EnumSet.range(FaultKind.CALLS, FaultKind.TAINTS);
    faults.add(FaultKind.NETWORKS);
    assertThat(Workers.check(SCHEDULES, faults, "").ended("Completed Completed")).isPositive();
  }

  @Test
  void a_removed_vm_that_is_selected_again_keeps_its_copies() {
    Workers.check(
        SCHEDULES,
        EnumSet.of(FaultKind.NETWORKS, FaultKind.MEMBERS, FaultKind.ORDERS, FaultKind.CALLS),
        "");
  }

  @Test
  void a_missing_policy_blocks_no_rescue() {
    assertThat(
            Workers.check(SCHEDULES, EnumSet.of(FaultKind.NETWORKS, FaultKind.RESCUES), "")
                .ended("Completed Completed"))
        .isPositive();
  }

  static Stream<String> bugs() {
    return Mutants.OF_NETWORKS.stream()
        .map(Mutant::name)
        .filter(name -> !name.equals("name-unguarded"));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void a_planted_bug_is_found_by_its_invariant(String name) {
    isFound(name, 100);
  }

  /** The write must arrive after the next failover. */
  @Test
  @Tag("campaign")
  void a_late_write_of_a_name_is_found() {
    isFound("name-unguarded", 10_000);
  }

  private static void isFound(String name, int within) {
    MutantSearch.Result result =
        new MutantSearch(Workers.ALL, RevealingFaults.of(name), 1, within)
            .search(Mutants.named(name).orElseThrow());

    assertThat(result.baselineViolation()).as("without it").isEmpty();
    assertThat(result.rule()).isEqualTo(RULES.get(name.split("-", 2)[0]));
  }
}
