package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Proves that the simulation finds bugs: schedules must break a rule for each planted bug. */
@Tag("planted-bugs")
class MutantsTest {

  private static final int MAX = 10_000;
  private static final int QUICK = 200;

  /** Bugs that few schedules find. */
  private static final List<String> SOON =
      List.of(
          "close-after-stop",
          "grant-without-proof",
          "proof-before-close",
          "silence-is-stopped",
          "no-up-to-date-check",
          "told-is-stopped",
          "opened-before-grant",
          "started-while-moving",
          "undo-after-grant",
          "dry-run-for-real",
          "failed-without-undo",
          "each-action-once",
          "no-boot-order",
          "no-order-of-stops",
          "healthy-vm-not-recovered",
          "no-ownership",
          "history-ignored",
          "no-stop-in-an-emergency",
          "only-members-run-twice");

  static Stream<String> soon() {
    return SOON.stream();
  }

  static Stream<String> others() {
    return Mutants.OF_PLANNED_ONES.stream().map(Mutant::name).filter(name -> !SOON.contains(name));
  }

  @ParameterizedTest
  @MethodSource("soon")
  void is_found_soon(String mutant) {
    found(mutant, QUICK);
  }

  @ParameterizedTest
  @MethodSource("others")
  @Tag("campaign")
  void is_found(String mutant) {
    found(mutant, MAX);
  }

  static Stream<String> ofEmergencies() {
    return Mutants.OF_EMERGENCIES.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("ofEmergencies")
  @Tag("campaign")
  void is_found_when_sites_are_lost(String mutant) {
    found(mutant, MAX);
  }

  static Stream<String> ofRescues() {
    return Stream.of(
            Mutants.OF_RESCUES, Mutants.OF_LOSSES, Mutants.OF_SNAPSHOTS, Mutants.OF_START_GUARD)
        .flatMap(List::stream)
        .map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("ofRescues")
  void is_found_when_a_site_is_lost_for_good(String mutant) {
    found(mutant, QUICK);
  }

  @Test
  void an_eviction_of_a_frozen_guest_is_found() {
    found("pods-are-not-exempt", QUICK);
  }

  static Stream<String> ofGuards() {
    return Mutants.OF_GUARDS.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("ofGuards")
  void a_missing_check_of_the_node_agent_is_found(String mutant) {
    found(mutant, QUICK);
  }

  private static void found(String name, int within) {
    MutantSearch hunt = new MutantSearch(Workers.ALL, RevealingFaults.of(name), 1, within);
    MutantSearch.Result result = hunt.search(Mutants.named(name).orElseThrow());
    assertThat(result.baselineViolation()).as("without it").isEmpty();
    assertThat(result.detected()).as("found within " + within + " schedules").isTrue();
  }
}
