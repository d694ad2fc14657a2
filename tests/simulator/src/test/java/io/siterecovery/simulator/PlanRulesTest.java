package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.PlanSchedule.Course;
import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Recovery runs keep their invariants, and end the same way, whichever write is interrupted. */
@Tag("plans")
class PlanRulesTest {
  /** The rule that must detect a mutant, by the first word of its name. */
  private static final Map<String, String> RULES =
      Map.ofEntries(
          Map.entry("approved", "ApprovalPrecedesTransfer"),
          Map.entry("bubble", "HooksStayInTestNetwork"),
          Map.entry("commit", "CommitPrecedesTransfer"),
          Map.entry("consent", "HooksNeedConsent"),
          Map.entry("forward", "CommittedRunsFinish"),
          Map.entry("honest", "RunResultIsTrue"),
          Map.entry("once", "OneObjectPerAttempt"),
          Map.entry("recorded", "EveryStepHasAResult"),
          Map.entry("rescue", "RunsNeverBlockEmergencies"),
          Map.entry("returned", "RollbackRestoresService"),
          Map.entry("seen", "RunsYieldToUsers"),
          Map.entry("stages", "StageOrder"));

  @ParameterizedTest
  @EnumSource
  void sampled_interruptions_do_not_change_the_outcome(Course course) {
    interrupt(course, Integer.getInteger("plans.oneOf", 151));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("campaign")
  void no_interruption_changes_the_outcome(Course course) {
    interrupt(course, 1);
  }

  /** The Failover of the first stage expires in such an outage, unless it has locked its group. */
  @Test
  void a_long_outage_at_the_start_of_an_emergency_run_costs_no_group() {
    expect(
        IntStream.rangeClosed(1, 12)
            .<Job>mapToObj(at ->
                new Job.Planned(Course.EMERGENCY, at, Mode.ENDS_AFTER, Successor.LATE, "", false))
            .toList());
  }

  static Stream<String> mutants() {
    return Mutants.OF_PLANS.stream().map(Mutant::name);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void a_planted_bug_is_found_by_its_invariant(String mutant) {
    String rule = mutant.split("-", 2)[0];
    Course course =
        mutant.equals("consent-hook")
            ? Course.WITHDRAWN
            : Map.of(
                    "returned",
                    Course.CANCELLED,
                    "rescue",
                    Course.PREEMPTED,
                    "bubble",
                    Course.TEST,
                    "forward",
                    Course.EVACUATED,
                    "seen",
                    Course.OVERTAKEN,
                    "recorded",
                    Course.SUPERSEDED)
                .getOrDefault(rule, Course.APPROVED);

    assertThat(undisturbed(course, mutant).violation())
        .map(Violation::rule)
        .hasValue(Objects.requireNonNull(RULES.get(rule)));
  }

  private static String expected(Course course) {
    return switch (course) {
      case OVERTAKEN -> "Failed Partial, 2 at east, 1 at west";
      case APPROVED, EXPIRED, PREEMPTED, EVACUATED -> "Completed Verified, 0 at east, 3 at west";
      case EMERGENCY, WITHDRAWN -> "Completed Unverified, 0 at east, 3 at west";
      case TEST -> "Completed Verified, 3 at east, 0 at west";
      case CANCELLED, UNVERIFIABLE -> "Failed RolledBack, 3 at east, 0 at west";
      case REJECTED -> "Failed Unverified, 0 at east, 3 at west";
      case SUPERSEDED -> "Failed Partial, Completed Unverified, 0 at east, 3 at west";
    };
  }

  /** A test gives up if its instance ends during a snapshot, so that production's writes resume. */
  private static boolean isExpected(Job.Planned job, Outcome outcome) {
    Set<String> results = outcome.results().keySet();
    return results.contains(expected(job.course()))
        || (job.course() == Course.TEST
            && results.contains("Failed Partial in a snapshot, 3 at east, 0 at west"))
        || (job.who() == Successor.LATE
            && afterALongOutage(job.course()).stream().anyMatch(results::contains));
  }

  /** The other outcomes of the courses that depend on the time. */
  private static List<String> afterALongOutage(Course course) {
    return switch (course) {
      // The link is back before the control plane.
      case UNVERIFIABLE -> List.of(expected(Course.APPROVED));
      // The holds expire before the commit.
      case EXPIRED -> List.of(expected(Course.CANCELLED));
      // A test ends where any other run asks for a confirmation.
      case TEST ->
          List.of(
              "Failed Partial after an outage, 3 at east, 0 at west",
              "Failed Unverified after an outage, 3 at east, 0 at west");
      default -> List.of();
    };
  }

  private static void interrupt(Course course, int oneOf) {
    Outcome undisturbed = undisturbed(course, "");
    assertThat(undisturbed.violation()).isEmpty();
    assertThat(undisturbed.results()).containsOnlyKeys(expected(course));
    List<Job> jobs = new ArrayList<>();
    int number = 0;
    for (int at = 1; at <= undisturbed.runTrace().size(); at++) {
      for (Mode how : Mode.values()) {
        for (Successor who : Successor.values()) {
          if (number++ % oneOf == 0) {
            jobs.add(new Job.Planned(course, at, how, who, "", false));
          }
        }
      }
    }
    System.out.printf(
        "%s: %d writes, %d interruptions%n", course, undisturbed.runTrace().size(), jobs.size());
    expect(jobs);
  }

  private static void expect(List<Job> jobs) {
    List<String> wrong = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          if (outcome.violation().isPresent() || !isExpected((Job.Planned) job, outcome)) {
            wrong.add("%s: %s %s".formatted(job.written(), outcome.violation(), outcome.results()));
          }
        });
    assertThat(jobs).isNotEmpty();
    assertThat(wrong).isEmpty();
  }

  private static Outcome undisturbed(Course course, String mutant) {
    List<Outcome> all = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(new Job.Planned(course, 0, Mode.ENDS_BEFORE, Successor.SAME, mutant, false))
            .iterator(),
        (_, outcome) -> all.add(outcome));
    return all.getFirst();
  }
}
