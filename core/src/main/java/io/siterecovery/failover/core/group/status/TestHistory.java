package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus.Estimate;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ProtectionGroupStatusLastTestBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Summarizes a group's test failovers. The group's status preserves the result after the
 * TestFailover is deleted.
 */
public final class TestHistory {

  /** How long a successful test stays valid for a group without a test schedule. */
  private static final Duration DEFAULT_VALIDITY = Duration.ofDays(35);

  private final GroupObservation observed;

  public TestHistory(GroupObservation observed) {
    this.observed = observed;
  }

  /** The latest conclusive test, with the time of the last successful one. */
  Optional<LastTest> last() {
    return Stream.concat(
            observed.tested().stream(),
            observed.sites().stream()
                .flatMap(site -> site.copy().stream())
                .flatMap(copy -> Stream.ofNullable(copy.status().lastTest())))
        .reduce(TestHistory::both);
  }

  /** Merges two tests into the later one, keeping the latest success time. */
  static LastTest both(LastTest one, LastTest other) {
    LastTest later = other.finishedAt().isAfter(one.finishedAt()) ? other : one;
    Instant proven =
        Stream.of(one, other)
            .flatMap(test -> Stream.ofNullable(test.provenAt()))
            .max(Instant::compareTo)
            .orElse(null);
    LastTest earlier = later.equals(one) ? other : one;
    return ProtectionGroupStatusLastTestBuilder.builder(later)
        .provenAt(proven)
        .recoverySeconds(
            later.recoverySeconds() == null ? earlier.recoverySeconds() : later.recoverySeconds())
        .build();
  }

  /** For a group that has never failed over, the VM start time that a test has measured. */
  Optional<Estimate> estimate() {
    return observed
        .past()
        .estimate()
        .or(() ->
            last()
                .map(LastTest::recoverySeconds)
                .map(seconds -> Math.max(1, seconds))
                .map(seconds -> new Estimate(seconds, seconds, 1, Estimate.TEST)));
  }

  /** The condition {@code Tested}; empty for groups that were never tested and have no schedule. */
  public Optional<Condition> condition() {
    Optional<LastTest> last = last();
    Optional<TestSchedule> schedule =
        observed
            .definition()
            .map(Definition::spec)
            .flatMap(spec -> Optional.ofNullable(spec.testSchedule()));
    if (last.isEmpty() && schedule.isEmpty()) {
      return Optional.empty();
    }
    try {
      Optional<CronSchedule> times = schedule.map(ScheduledTestPolicy::times);
      return Optional.of(condition(last, schedule, times));
    } catch (IllegalArgumentException unreadable) {
      return Optional.of(
          tested(
              "False",
              "InvalidSchedule",
              "no tests are scheduled: testSchedule." + unreadable.getMessage()));
    }
  }

  private Condition condition(
      Optional<LastTest> last, Optional<TestSchedule> schedule, Optional<CronSchedule> times) {
    Optional<Instant> proven = last.flatMap(test -> Optional.ofNullable(test.provenAt()));
    String proof = proven.map(this::age).orElse("never");
    if (last.filter(test -> test.result().equals("Failed")).isPresent()) {
      LastTest failed = last.get();
      return tested(
          "False",
          "Failed",
          "the last test failed %s: %s (%s). Last successful test: %s"
              .formatted(age(failed.finishedAt()), failed.message(), failed.name(), proof));
    }
    Optional<Instant> owed =
        times
            .flatMap(t -> ScheduledTestPolicy.lastDue(schedule.orElseThrow(), t, observed.now()))
            .filter(at -> at.isAfter(createdAt()));
    boolean old =
        times.isPresent()
            ? owed.filter(at -> proven.isEmpty() || proven.get().isBefore(at)).isPresent()
            : proven.isEmpty() || proven.get().plus(DEFAULT_VALIDITY).isBefore(observed.now());
    if (old) {
      return tested(
          "False",
          "Old",
          "last successful test: %s%s. To run a test failover: %s"
              .formatted(
                  proof,
                  owed.map(at -> "; none has succeeded since the one scheduled for " + at)
                      .orElse(""),
                  Commands.test(observed.group())));
    }
    if (proven.isEmpty()) {
      return tested(
          "False",
          "NeverTested",
          "the first test is scheduled for "
              + times.flatMap(t -> t.next(observed.now())).orElseThrow());
    }
    return tested(
        "True",
        "Proven",
        "last successful test: %s (%s)".formatted(proof, last.orElseThrow().name()));
  }

  private Instant createdAt() {
    return observed.definition().map(d -> d.meta().createdAt()).orElse(Instant.EPOCH);
  }

  /** The age in days, so that the status does not change with each decision. */
  private String age(Instant at) {
    long days = Math.max(0, ChronoUnit.DAYS.between(at, observed.now()));
    return days == 0 ? "less than a day ago" : days == 1 ? "1 day ago" : days + " days ago";
  }

  private static Condition tested(String status, String reason, String message) {
    return GroupConditions.condition("Tested", status, reason, message);
  }
}
