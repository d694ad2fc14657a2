package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The results of a group's test failovers. The status of the group's objects keeps the result after
 * the TestFailover was deleted.
 */
final class ProofByTest {

    /** How long a proof counts for a group without a test schedule. */
    private static final Duration A_MONTH = Duration.ofDays(35);

    private final GroupObservation seen;

    ProofByTest(GroupObservation seen) {
        this.seen = seen;
    }

    /** The last test that had a result, with the time of the last proof. */
    Optional<LastTest> last() {
        return Stream.concat(
                        seen.tested().stream(),
                        seen.sites().stream()
                                .flatMap(site -> site.copy().stream())
                                .flatMap(copy -> Stream.ofNullable(copy.status().lastTest())))
                .reduce(ProofByTest::both);
    }

    /** The later one of two tests, with the later time of proof. */
    static LastTest both(LastTest one, LastTest other) {
        LastTest later = other.finishedAt().isAfter(one.finishedAt()) ? other : one;
        Instant proven =
                Stream.of(one, other)
                        .flatMap(test -> Stream.ofNullable(test.provenAt()))
                        .max(Instant::compareTo)
                        .orElse(null);
        LastTest earlier = later.equals(one) ? other : one;
        return new LastTest(
                later.name(),
                later.result(),
                later.finishedAt(),
                proven,
                later.message(),
                later.recoverySeconds() == null
                        ? earlier.recoverySeconds()
                        : later.recoverySeconds());
    }

    /** How long the VMs take to start, for a group that was never moved. */
    Optional<String> estimate() {
        return last().flatMap(test -> Optional.ofNullable(test.recoverySeconds()))
                .map(seconds -> Math.max(1, seconds) + " s, to start the VMs (from a test)");
    }

    /**
     * The condition {@code Tested}; empty for groups that were never tested and have no schedule.
     */
    Optional<Condition> condition() {
        Optional<LastTest> last = last();
        Optional<TestSchedule> schedule =
                seen.definition()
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
                            "no test is made: testSchedule." + unreadable.getMessage()));
        }
    }

    private Condition condition(
            Optional<LastTest> last,
            Optional<TestSchedule> schedule,
            Optional<CronSchedule> times) {
        Optional<Instant> proven = last.flatMap(test -> Optional.ofNullable(test.provenAt()));
        String proof = proven.map(this::age).orElse("never");
        if (last.filter(test -> test.result().equals("Failed")).isPresent()) {
            LastTest failed = last.get();
            return tested(
                    "False",
                    "Failed",
                    "the last test failed %s: %s (%s); copies of all VMs last worked: %s"
                            .formatted(
                                    age(failed.finishedAt()),
                                    failed.message(),
                                    failed.name(),
                                    proof));
        }
        Optional<Instant> owed =
                times.flatMap(t -> ScheduledTestPolicy.owed(schedule.orElseThrow(), t, seen.now()))
                        .filter(at -> at.isAfter(createdAt()));
        boolean old =
                times.isPresent()
                        ? owed.filter(at -> proven.isEmpty() || proven.get().isBefore(at))
                                .isPresent()
                        : proven.isEmpty() || proven.get().plus(A_MONTH).isBefore(seen.now());
        if (old) {
            return tested(
                    "False",
                    "Old",
                    "copies of all VMs last worked: %s%s. Order a test: pgctl test %s -n %s"
                            .formatted(
                                    proof,
                                    owed.map(at -> "; nothing was proven since the test due " + at)
                                            .orElse(""),
                                    seen.group().name(),
                                    seen.group().namespace()));
        }
        if (proven.isEmpty()) {
            return tested(
                    "False",
                    "NeverTested",
                    "the first test is due "
                            + times.flatMap(t -> t.next(seen.now())).orElseThrow());
        }
        return tested(
                "True",
                "Proven",
                "copies of all VMs worked %s (%s)".formatted(proof, last.orElseThrow().name()));
    }

    private Instant createdAt() {
        return seen.definition().map(d -> d.meta().createdAt()).orElse(Instant.EPOCH);
    }

    /** The age in days, so that the status does not change with each decision. */
    private String age(Instant at) {
        long days = Math.max(0, ChronoUnit.DAYS.between(at, seen.now()));
        return days == 0 ? "less than a day ago" : days == 1 ? "1 day ago" : days + " days ago";
    }

    private static Condition tested(String status, String reason, String message) {
        return GroupConditions.condition("Tested", status, reason, message);
    }
}
