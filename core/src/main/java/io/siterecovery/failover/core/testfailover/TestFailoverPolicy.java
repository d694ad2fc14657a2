package io.siterecovery.failover.core.testfailover;

import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.failover.core.testfailover.TestStep.CreateVolumes;
import io.siterecovery.failover.core.testfailover.TestStep.Enter;
import io.siterecovery.failover.core.testfailover.TestStep.Remove;
import io.siterecovery.failover.core.testfailover.TestStep.RemoveFinalizer;
import io.siterecovery.failover.core.testfailover.TestStep.Rest;
import io.siterecovery.failover.core.testfailover.TestStep.ResumeWrites;
import io.siterecovery.failover.core.testfailover.TestStep.StartMachines;
import io.siterecovery.failover.core.testfailover.TestStep.TakeSnapshots;
import io.siterecovery.failover.core.testfailover.TestStep.Verify;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Report;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides the next step of a test failover from its stored status and the observation.
 *
 * <p>A snapshot suspends production's writes. Until the node agents confirm that writes go on, the
 * policy takes no other step: unless LINSTOR has reported success, it resumes the writes, even
 * after a snapshot that another instance ordered.
 */
public final class TestFailoverPolicy {

    public static final String SNAPSHOTS = "CreatingSnapshots";
    public static final String VOLUMES = "CreatingVolumes";
    public static final String MACHINES = "CreatingVMs";
    public static final String VERIFYING = "VerifyingData";
    public static final String CLEANING = "CleaningUp";
    public static final String SUCCEEDED = "Succeeded";
    public static final String FAILED = "Failed";

    /**
     * How long the agents may take to confirm that writes go on. After that, writes are resumed
     * again.
     */
    private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(5);

    /**
     * How long writes may be suspended. LINSTOR itself needs seconds, and guests begin to report
     * errors after 30 s.
     */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);

    /** How soon to look for new reports of the agents, which arrive once a second. */
    private static final Duration SOON = Duration.ofMillis(500);

    /** If the copies are not created and started within this time, the test has failed. */
    public static final Duration LONGEST = Duration.ofMinutes(30);

    /** How long a test may wait for its turn. */
    private static final Duration LONGEST_WAIT = Duration.ofHours(24);

    private static final Duration NOTHING_TO_DO = Duration.ofHours(1);

    public static TestStep next(TestFailoverStatus status, TestObservation seen) {
        WritePause pause = status.writePause();
        if (pause != null && pause.until() == null) {
            return untilWritesRun(status, pause, seen);
        }
        if (status.phase() == null) {
            return seen.deleting() ? new RemoveFinalizer() : new Enter(begun(seen));
        }
        if (status.removedAt() != null) {
            return seen.deleting()
                    ? new RemoveFinalizer()
                    : new Rest(seen.now().plus(NOTHING_TO_DO));
        }
        if (status.phase().equals(CLEANING)) {
            return new Remove();
        }
        return removal(status, seen).<TestStep>map(Enter::new).orElseGet(() -> work(status, seen));
    }

    private static TestFailoverStatus begun(TestObservation seen) {
        TestFailoverStatus first =
                new TestFailoverStatus(
                        SNAPSHOTS,
                        null,
                        "checking whether a snapshot can be taken",
                        seen.now(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null);
        // Tools that restore backups leave out the status.
        return seen.restored()
                ? notBegun(
                        first,
                        "restored from a backup, after it was carried out; to test the group"
                                + " again, create another TestFailover",
                        seen.now())
                : first;
    }

    private static TestStep untilWritesRun(
            TestFailoverStatus status, WritePause pause, TestObservation seen) {
        boolean running = seen.writes() == Writes.RUNNING;
        return switch (seen.request()) {
            case Request.UnderWay() ->
                    isTooLong(pause, seen) ? resume(seen) : new Rest(seen.now().plus(SOON));
            case Request.Answered() ->
                    seen.writes() == Writes.SUSPENDED || isTooLong(pause, seen)
                            ? resume(seen)
                            : new Rest(seen.now().plus(SOON));
            case Request.Succeeded() -> {
                if (running) {
                    yield new Enter(
                            status.with(over(pause, seen))
                                    .in(VOLUMES, "copying the disks from their snapshots"));
                }
                yield seen.writes() == Writes.SUSPENDED
                                || seen.now().isAfter(pause.since().plus(CONFIRMED_WITHIN))
                        ? resume(seen)
                        : new Rest(seen.now().plus(SOON));
            }
            case Request.Failed(String why) ->
                    running
                            ? new Enter(failed(status.with(over(pause, seen)), why, seen))
                            : resume(seen);
            case Request.Unknown() ->
                    running
                            ? new Enter(
                                    failed(
                                            inconclusive(status.with(over(pause, seen))),
                                            "the control plane was restarted while the snapshot was"
                                                    + " taken; production's writes go on. Make another"
                                                    + " TestFailover",
                                            seen))
                            : resume(seen);
        };
    }

    /**
     * Whether writes must be resumed now: a failover needs the disks, or guests would soon report
     * errors.
     */
    private static boolean isTooLong(WritePause pause, TestObservation seen) {
        return seen.givesWay().isPresent()
                || (seen.writes() != Writes.RUNNING
                        && seen.now().isAfter(pause.since().plus(LONGEST_PAUSE)));
    }

    /**
     * Resumes the writes, and repeats that until the agents confirm it. After each attempt the
     * agents get some time to report.
     */
    private static TestStep resume(TestObservation seen) {
        boolean justDone =
                seen.writes() != Writes.SUSPENDED
                        && seen.resumed()
                                .filter(at -> seen.now().isBefore(at.plus(CONFIRMED_WITHIN)))
                                .isPresent();
        return justDone ? new Rest(seen.now().plus(SOON)) : new ResumeWrites();
    }

    private static WritePause over(WritePause pause, TestObservation seen) {
        return new WritePause(pause.by(), pause.since(), seen.now(), seen.pausedMillis());
    }

    /** If a test fails before its VMs run, its copies are useless and are removed at once. */
    private static TestFailoverStatus failed(
            TestFailoverStatus status, String why, TestObservation seen) {
        return status.result() == null
                ? status.ended(FAILED, CLEANING, why, seen.now())
                : status.in(CLEANING, why);
    }

    /** The status of a test that failed in its present step. */
    public static TestFailoverStatus refused(TestFailoverStatus status, String why, Instant now) {
        return status.ended(FAILED, CLEANING, why, now);
    }

    /** The status of a test that could not begin. It says nothing about the group. */
    public static TestFailoverStatus notBegun(TestFailoverStatus status, String why, Instant now) {
        return refused(inconclusive(status), why, now);
    }

    private static TestFailoverStatus inconclusive(TestFailoverStatus status) {
        return status.with(new Report(true, null, null, null, IsolationCheck.of(status)));
    }

    private static Optional<TestFailoverStatus> removal(
            TestFailoverStatus status, TestObservation seen) {
        if (status.result() == null && seen.givesWay().isPresent()) {
            return Optional.of(failed(inconclusive(status), seen.givesWay().get(), seen));
        }
        if (seen.givesWay().isPresent() || seen.deleting()) {
            String words =
                    Objects.requireNonNullElse(status.message(), "")
                            + seen.givesWay().map(why -> "; copies removed: " + why).orElse("");
            return Optional.of(
                    status.result() == null
                            ? failed(inconclusive(status), "deleted before it had ended", seen)
                            : status.in(CLEANING, words));
        }
        boolean over =
                status.result() != null
                        && (seen.automatic() || !seen.now().isBefore(endOfStay(status, seen)));
        return over
                ? Optional.of(status.in(CLEANING, Objects.requireNonNullElse(status.message(), "")))
                : Optional.empty();
    }

    private static Instant endOfStay(TestFailoverStatus status, TestObservation seen) {
        return Objects.requireNonNullElse(status.finishedAt(), seen.now()).plus(seen.retention());
    }

    private static TestStep work(TestFailoverStatus status, TestObservation seen) {
        String phase = Objects.requireNonNull(status.phase());
        Duration longest = phase.equals(SNAPSHOTS) ? LONGEST_WAIT : LONGEST;
        if (status.result() == null && seen.now().isAfter(begun(status, seen).plus(longest))) {
            return new Enter(
                    failed(
                            status,
                            "not done after %d minutes; last: %s"
                                    .formatted(longest.toMinutes(), status.message()),
                            seen));
        }
        return switch (phase) {
            case SNAPSHOTS -> new TakeSnapshots();
            case VOLUMES ->
                    IsolationCheck.of(status) == null
                            ? new CreateVolumes()
                            : new TestStep.CheckIsolation();
            case MACHINES -> new StartMachines();
            case VERIFYING -> new Verify();
            default -> new Rest(endOfStay(status, seen));
        };
    }

    /**
     * When the test itself began: before its snapshot was ordered, it may have waited for other
     * tests.
     */
    private static Instant begun(TestFailoverStatus status, TestObservation seen) {
        WritePause pause = status.writePause();
        return pause == null
                ? Objects.requireNonNullElse(status.startedAt(), seen.now())
                : pause.since();
    }

    private TestFailoverPolicy() {}
}
