package io.siterecovery.failover.core.testfailover;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a group's {@code testSchedule} creates a TestFailover, and which old ones are
 * deleted. A scheduled time is skipped if its window has ended.
 */
public final class ScheduledTestPolicy {

  private static final Duration DEFAULT_WINDOW = Duration.ofHours(2);
  private static final Duration MIN_WINDOW = Duration.ofMinutes(1);
  private static final int DEFAULT_KEEP = 3;
  private static final DateTimeFormatter MINUTES =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Limits the wait for the next time, because the clock may be set in the meantime. */
  private static final Duration MAX_REST = Duration.ofHours(12);

  /**
   * A TestFailover that the schedule has created.
   *
   * @param due the scheduled time for which it was created
   * @param over whether nothing is left of its copies
   */
  public record ScheduledTest(String name, Instant due, boolean over) {}

  /**
   * The decision for a group's scheduled tests.
   *
   * @param due the scheduled time for which a TestFailover is created
   * @param surplus names of TestFailovers that are deleted
   * @param until when to decide again
   */
  public record Step(Optional<Instant> due, List<String> surplus, Instant until) {}

  /**
   * The next step.
   *
   * @param since when the group was created: earlier times do not count
   * @param ended names of TestFailovers that have ended, even if their objects are gone
   */
  public static Step next(
      GroupId group,
      TestSchedule desired,
      CronSchedule times,
      Instant since,
      Set<String> ended,
      List<ScheduledTest> made,
      Instant now) {
    return next(desired, times, since, at -> ended.contains(name(group, at)), made, now);
  }

  /**
   * @param hasRun whether the test of a scheduled time has run, even if its object is gone
   */
  public static Step next(
      TestSchedule desired,
      CronSchedule times,
      Instant since,
      Predicate<Instant> hasRun,
      List<ScheduledTest> made,
      Instant now) {
    Optional<Instant> due =
        times
            .latest(now)
            .filter(since::isBefore)
            .filter(at -> now.isBefore(at.plus(window(desired))))
            .filter(hasRun.negate())
            .filter(at -> made.stream().noneMatch(one -> one.due().equals(at)));
    List<String> surplus =
        made.stream()
            .filter(ScheduledTest::over)
            .sorted(Comparator.comparing(ScheduledTest::due).reversed())
            .skip(Objects.requireNonNullElse(desired.keep(), DEFAULT_KEEP))
            .map(ScheduledTest::name)
            .toList();
    Instant latest = now.plus(MAX_REST);
    Instant until = times.next(now).filter(latest::isAfter).orElse(latest);
    return new Step(due, surplus, until);
  }

  /**
   * The name of the TestFailover for a scheduled time. The same time gives the same name, so that
   * only one is created.
   */
  public static String name(GroupId group, Instant due) {
    return name(group.ownershipName(), due);
  }

  public static String name(String prefix, Instant due) {
    return prefix + "-" + MINUTES.format(due);
  }

  /**
   * The times at which a schedule creates a test.
   *
   * @throws IllegalArgumentException with a user-facing message
   */
  public static CronSchedule times(TestSchedule desired) {
    var _ = window(desired.window());
    return CronSchedule.parse(desired.cron(), desired.timeZone());
  }

  /** How long after its scheduled time a test may begin. */
  public static Duration window(TestSchedule desired) {
    return window(desired.window());
  }

  /**
   * Reads the window of any schedule.
   *
   * @throws IllegalArgumentException with a user-facing message
   */
  public static Duration window(@Nullable String text) {
    Duration window = text == null ? DEFAULT_WINDOW : RetentionTime.parse(text);
    if (window.compareTo(MIN_WINDOW) < 0) {
      throw new IllegalArgumentException(
          "window: %s is too short; the minimum is 1m".formatted(text));
    }
    return window;
  }

  /**
   * The last scheduled time for which a result must exist by now: its window has ended, and so has
   * the time that a test may take.
   */
  public static Optional<Instant> lastDue(TestSchedule desired, CronSchedule times, Instant now) {
    return times.latest(now.minus(window(desired)).minus(TestFailoverPolicy.MAX_DURATION));
  }

  private ScheduledTestPolicy() {}
}
