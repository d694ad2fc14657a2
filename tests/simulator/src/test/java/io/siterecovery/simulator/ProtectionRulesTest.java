package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Protects and unprotects a writing VM under faults. No acknowledged write may be lost. */
@Tag("drbd-operator")
class ProtectionRulesTest {

  @Test
  void a_crash_at_any_write_costs_neither_data_nor_another_restart() {
    interrupt(6);
  }

  @Test
  @Tag("campaign")
  void no_interruption_at_any_write_costs_data_or_another_restart() {
    interrupt(1);
  }

  @Test
  void no_write_is_lost_under_random_faults() {
    Workers.check(100, FaultKind.ofProtections(), "");
  }

  /** Each line has what format 8 had stored after one of its writes, up to the removal. */
  static Stream<String> format8() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/protection-format-8.jsonl")).stream();
  }

  @ParameterizedTest(name = "write {index}")
  @MethodSource("format8")
  void an_operation_of_format_8_is_finished(String stored) {
    run(List.of(new Job.Resumed(false, stored)), resultOf(stored));
  }

  static Stream<String> format8BeforeTheCutover() throws IOException {
    return format8().takeWhile(stored -> !stored.contains("\"cutover\":true"));
  }

  @ParameterizedTest(name = "write {index}")
  @MethodSource("format8BeforeTheCutover")
  void a_copy_of_format_8_is_finished_in_place_by_a_new_operator(String stored) {
    run(List.of(new Job.Resumed(true, stored)), "Protected");
  }

  private static String resultOf(String stored) {
    return stored.contains("deletionTimestamp") ? "Deleted" : "Protected";
  }

  /**
   * @param oneOf each write gets this share of the kinds of interruption, in turn
   */
  private static void interrupt(int oneOf) {
    int writes =
        run(List.of(new Job.Protected(0, Mode.ENDS_BEFORE, Successor.SAME)), "Protected")
            .runTrace()
            .size();
    List<Job> jobs = new ArrayList<>();
    for (int at = 1; at <= writes; at++) {
      int number = at;
      for (Mode how : Mode.values()) {
        for (Successor who : Successor.values()) {
          if (number++ % oneOf == 0) {
            jobs.add(new Job.Protected(at, how, who));
          }
        }
      }
    }
    System.out.printf("%d writes, %d interruptions%n", writes, jobs.size());
    run(jobs, "Protected");
  }

  /** Returns one of the outcomes, which must all be good. */
  private static Outcome run(List<Job> jobs, String result) {
    List<Outcome> all = new ArrayList<>();
    List<String> harmed = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          all.add(outcome);
          outcome.violation().ifPresent(v -> harmed.add(job.written() + ": " + v));
        });
    assertThat(harmed).isEmpty();
    assertThat(all).hasSameSizeAs(jobs).allMatch(o -> o.results().equals(Map.of(result, 1)));
    return all.getFirst();
  }
}
