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

/**
 * Decides when a group's {@code testSchedule} creates a TestFailover, and which old ones are
 * deleted. A scheduled time is skipped if its window has ended.
 */
public final class ScheduledTestPolicy {

    private static final Duration USUAL_WINDOW = Duration.ofHours(2);
    private static final Duration SHORTEST_WINDOW = Duration.ofMinutes(1);
    private static final int USUAL_NUMBER = 3;
    private static final DateTimeFormatter MINUTES =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Limits the wait for the next time, because the clock may be set in the meantime. */
    private static final Duration LONGEST_REST = Duration.ofHours(12);

    /**
     * A TestFailover that the schedule has created.
     *
     * @param due the scheduled time for which it was created
     * @param over whether nothing is left of its copies
     */
    public record Made(String name, Instant due, boolean over) {}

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
            TestSchedule wished,
            CronSchedule times,
            Instant since,
            Set<String> ended,
            List<Made> made,
            Instant now) {
        Optional<Instant> due =
                times.latest(now)
                        .filter(since::isBefore)
                        .filter(at -> now.isBefore(at.plus(window(wished))))
                        .filter(at -> !ended.contains(name(group, at)))
                        .filter(at -> made.stream().noneMatch(one -> one.due().equals(at)));
        List<String> surplus =
                made.stream()
                        .filter(Made::over)
                        .sorted(Comparator.comparing(Made::due).reversed())
                        .skip(Objects.requireNonNullElse(wished.keep(), USUAL_NUMBER))
                        .map(Made::name)
                        .toList();
        Instant latest = now.plus(LONGEST_REST);
        Instant until = times.next(now).filter(latest::isAfter).orElse(latest);
        return new Step(due, surplus, until);
    }

    /**
     * The name of the TestFailover for a scheduled time. The same time gives the same name, so that
     * only one is created.
     */
    public static String name(GroupId group, Instant due) {
        return group.ownershipName() + "-" + MINUTES.format(due);
    }

    /**
     * The times at which a schedule creates a test.
     *
     * @throws IllegalArgumentException with the fault in words for users
     */
    public static CronSchedule times(TestSchedule wished) {
        if (window(wished).compareTo(SHORTEST_WINDOW) < 0) {
            throw new IllegalArgumentException(
                    "window: %s is too short for a test to begin; write at least 1m"
                            .formatted(wished.window()));
        }
        return CronSchedule.parse(wished.cron(), wished.timeZone());
    }

    /** How long after its scheduled time a test may begin. */
    public static Duration window(TestSchedule wished) {
        return wished.window() == null ? USUAL_WINDOW : RetentionTime.parse(wished.window());
    }

    /**
     * The last scheduled time for which a result must exist by now: its window has ended, and so
     * has the time that a test may take.
     */
    public static Optional<Instant> owed(TestSchedule wished, CronSchedule times, Instant now) {
        return times.latest(now.minus(window(wished)).minus(TestFailoverPolicy.LONGEST));
    }

    private ScheduledTestPolicy() {}
}
