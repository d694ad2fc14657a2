package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The table "Events during a run" of docs/concepts/recovery-runs.md: what becomes of a run after
 * each event in each phase.
 */
class RunEventsTest extends RunWorld {

  private static final List<String> PHASES =
      List.of("Preparing", "Stopping", "Waiting", "Verifying", "RollingBack", "emergency");

  /**
   * The result, or Waiting, and where db and web are: at the source, at the target, or neither. The
   * emergency run waits for its approval. A dash marks what cannot happen.
   */
  private static final String TABLE =
      """
      nothing         | Verified tt   | Verified tt   | Verified tt | Verified tt   | RolledBack ss | Verified tt
      source lost     | Partial ss    | Partial --    | Verified tt | Verified tt   | Partial --    | Verified tt
      source returns  | Verified tt   | RolledBack ss | Verified tt | Verified tt   | RolledBack ss | Verified tt
      target lost     | RolledBack ss | RolledBack ss | Waiting ts  | Waiting tt    | RolledBack ss | Partial ts
      web failed over | Verified tt   | Partial st    | Verified tt | -             | Partial st    | Verified tt
      db failed back  | RolledBack ss | -             | Partial ss  | Unverified st | -             | Partial ss
      web failed back | RolledBack ss | RolledBack ss | Partial ts  | Unverified ts | RolledBack ss | Partial ts
      web deleted     | RolledBack s- | -             | -           | Verified t-   | -             | Partial t-
      plan deleted    | Verified tt   | Verified tt   | Verified tt | Verified tt   | RolledBack ss | Verified tt
      restart         | Verified tt   | Verified tt   | Verified tt | Verified tt   | RolledBack ss | Verified tt
      guest hangs     | RolledBack ss | RolledBack ss | -           | -             | RolledBack ss | Partial ts
      cancel          | RolledBack ss | RolledBack ss | Unverified tt | Unverified tt | RolledBack ss | Partial ts
      late answer     | -             | -             | Waiting ts  | -             | -             | Verified tt
      """;

  static Stream<Arguments> cells() {
    return TABLE
        .lines()
        .map(line -> line.split(" *\\| *", -1))
        .flatMap(row ->
            IntStream.range(0, PHASES.size())
                .mapToObj(i -> Arguments.of(row[0], PHASES.get(i), row[i + 1])))
        .filter(cell -> !"-".equals(cell.get()[2]));
  }

  @ParameterizedTest(name = "{0} in {1}: {2}")
  @MethodSource("cells")
  void a_run_copes_with(String event, String phase, String expected) {
    reach(phase);
    happen(event);
    settle();

    assertThat(outcome()).as(run.status().message()).isEqualTo(expected);
    assertThat(touchedAfterOthers).isEmpty();
    if (run.hasEnded()) {
      assertThat(run.steps())
          .allMatch(Steps::isDone)
          .extracting(Step::name)
          .containsExactlyElementsOf(
              run.isEmergency()
                  ? List.of(DB, "dba", WEB, "check")
                  : List.of("drain", DB, "dba", WEB, "check", "undrain"));
    }
  }

  @Test
  void a_run_that_was_overtaken_says_what_it_had_recovered() {
    reach("emergency");
    happen("db failed back");
    reconcile();

    assertThat(run.status().message())
        .isEqualTo(
            "shop/db was taken out of the run by Failover back; 1 of 2 groups had been recovered on west: shop/db. To see where they are now, run: pgctl status");
  }

  @Test
  void a_failback_after_the_recovery_does_not_deny_the_recovery() {
    reach("Verifying");
    happen("db failed back");
    happen("web failed back");
    settle();

    assertThat(run.status().message()).endsWith("; all groups were recovered on west");
  }

  @Test
  void a_run_stored_without_epochs_notices_later_changes() {
    reach("emergency");
    RunDraft stored = new RunDraft(run, now);
    stored.groups().forEach(step -> stored.edit(step, edit -> edit.epoch = null));
    run = run.with(stored.status());
    reconcile();
    happen("web failed back");
    settle();

    assertThat(outcome()).isEqualTo("Partial ts");
  }

  @Test
  void an_emergency_is_not_overtaken_by_the_rollback_of_the_run_that_it_takes_over() {
    reach("Preparing");
    others.add(run);
    run = newRun("rescue", "'plan':'shop','type':'emergency'");
    run = run.with(accept(run).orElseThrow());
    reconcile();
    move(WEB, EAST, "run-run-shop.web-1");
    others.clear();
    reconcile();

    assertThat(run.steps()).allMatch(step -> step.overtakenBy() == null);
  }

  @Test
  void a_split_service_is_mentioned_before_the_approval() {
    reach("Waiting");
    assertThat(run.status().message()).startsWith("dba is waiting");

    happen("late answer");

    assertThat(run.status().message())
        .startsWith(
            "the service is split between the sites, with shop/db on west and shop/web on east. dba is waiting");
  }

  @Test
  void a_rollback_that_cannot_finish_names_the_hooks_that_it_did_not_run() {
    reach("Stopping");
    happen("source lost");
    settle();

    assertThat(run.steps().getLast().message())
        .isEqualTo("not run: not all groups are running on east");
    assertThat(run.status().message()).contains("These afterRollback steps were not run: undrain");
  }

  @Test
  void a_guest_that_hangs_in_its_shutdown_delays_the_other_stages_by_a_minute() {
    reach("Stopping");
    cancel();
    report(
        DB,
        "{'step':'RollingBack','operation':{'stepSince':'%s'},'virtualMachines':[{'name':'db-1','cluster':'east','state':'Starting'}]}"
            .formatted(now));
    pass(60);
    assertThat(spec(WEB).path("cancel").asBoolean()).isFalse();
    assertThat(run.status().message()).contains("waiting for shop/db (not running yet: db-1)");

    pass(1);
    assertThat(spec(WEB).path("cancel").asBoolean()).isTrue();
    assertThat(run.hasEnded()).isFalse();
  }

  private void happen(String event) {
    switch (event) {
      case "nothing" -> {}
      case "source lost" -> source = new Source.Unreachable(now);
      case "source returns" -> {
        source = new Source.Unreachable(now);
        reconcile();
        failUnverified();
        source = new Source.Reachable(now);
      }
      case "target lost" -> targetUp = false;
      case "web failed over" -> move(WEB, WEST, "over");
      case "db failed back" -> move(DB, EAST, "back");
      case "web failed back" -> move(WEB, EAST, "back");
      case "web deleted" -> delete(WEB);
      case "plan deleted" -> stages = "";
      case "restart" -> restart();
      case "guest hangs" -> guestsHang = true;
      case "cancel" -> cancel();
      case "late answer" -> expireHolds();
      default -> throw new IllegalArgumentException(event);
    }
  }
}
