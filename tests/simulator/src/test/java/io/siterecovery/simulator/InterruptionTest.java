package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * InterruptionsAreHarmless: interrupts each write of each operation. The sender ends before the
 * write, ends after it, or gets no answer. Then the same instance or another one continues. The
 * result must be the same as without the interruption.
 */
@Tag("takeover")
class InterruptionTest {

  /**
   * A build runs every fifth case. Together these cases cover each write, each interruption and
   * both successors.
   */
  @ParameterizedTest
  @EnumSource
  void ends_as_without_it(Operation operation) {
    interrupt(operation, 5);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("campaign")
  void ends_as_without_any_of_them(Operation operation) {
    interrupt(operation, 1);
  }

  /** Until a failover has locked its group, it has changed nothing, and expires like a request. */
  @Test
  void a_failover_that_has_locked_its_group_outlasts_a_long_outage() {
    List<String> writes = new ArrayList<>();
    Workers.ALL.run(
        List.of(job(Operation.PLANNED, 0, Mode.ENDS_AFTER, Successor.SAME)).iterator(),
        (_, outcome) -> writes.addAll(outcome.runTrace()));
    List<Job> jobs =
        IntStream.rangeClosed(1, writes.size())
            .dropWhile(at -> !writes.get(at - 1).contains("GroupOwnership"))
            .mapToObj(at -> job(Operation.PLANNED, at, Mode.ENDS_AFTER, Successor.LATE))
            .toList();
    List<String> others = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          if (outcome.violation().isPresent()
              || !outcome.results().toString().contains(Operation.PLANNED.end())) {
            others.add(job.written() + ": " + outcome.violation() + outcome.results());
          }
        });
    assertThat(jobs).as("of " + writes).hasSizeGreaterThan(5);
    assertThat(others).as("of " + writes).isEmpty();
  }

  private static void interrupt(Operation operation, int oneOf) {
    List<Outcome> calm = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(job(operation, 0, Mode.ENDS_BEFORE, Successor.SAME)).iterator(),
        (_, outcome) -> calm.add(outcome));
    Outcome undisturbed = calm.getFirst();
    assertThat(undisturbed.violation()).isEmpty();
    assertThat(undisturbed.results().toString()).contains(operation.end());
    List<Job> jobs = new ArrayList<>();
    int number = 0;
    for (int at = 1; at <= undisturbed.runTrace().size(); at++) {
      for (Mode how : Mode.values()) {
        for (Successor who : List.of(Successor.SAME, Successor.ANOTHER)) {
          if ((number++ + at) % oneOf == 0) {
            jobs.add(job(operation, at, how, who));
          }
        }
      }
    }
    List<String> others = new ArrayList<>();
    List<Outcome> all = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          all.add(outcome);
          boolean same = outcome.results().equals(undisturbed.results());
          if (!same || outcome.violation().isPresent()) {
            others.add(job.written() + ": " + outcome.violation() + outcome.results());
          }
        });
    System.out.printf(
        "%s: %d writes, %d interruptions%n", operation, undisturbed.runTrace().size(), all.size());
    assertThat(others).as("without: " + undisturbed.results()).isEmpty();
    assertThat(all).hasSameSizeAs(jobs).isNotEmpty();
  }

  private static Job job(Operation operation, int at, Mode how, Successor who) {
    return new Job.Interrupted(operation, at, how, who, false);
  }
}
