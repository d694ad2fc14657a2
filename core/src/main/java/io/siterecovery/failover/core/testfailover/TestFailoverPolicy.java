package io.siterecovery.failover.core.testfailover;

import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Sharing;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.failover.core.testfailover.TestStep.CreateVolumes;
import io.siterecovery.failover.core.testfailover.TestStep.Enter;
import io.siterecovery.failover.core.testfailover.TestStep.Remove;
import io.siterecovery.failover.core.testfailover.TestStep.RemoveFinalizer;
import io.siterecovery.failover.core.testfailover.TestStep.ResumeWrites;
import io.siterecovery.failover.core.testfailover.TestStep.StartMachines;
import io.siterecovery.failover.core.testfailover.TestStep.TakeSnapshots;
import io.siterecovery.failover.core.testfailover.TestStep.Verify;
import io.siterecovery.failover.core.testfailover.TestStep.Wait;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides the next step of a test failover from its stored status and the observation.
 *
 * <p>A snapshot suspends production writes. The policy takes no other step until the node agents
 * confirm that writes have resumed. Unless LINSTOR reported success, it resumes them itself, even
 * if another instance requested the snapshot.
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
   * How long the agents have to confirm that writes have resumed before the request is repeated.
   */
  private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(5);

  /**
   * How long writes may be suspended. LINSTOR itself needs seconds, and guests begin to report
   * errors after 30 s.
   */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  /** Poll interval for agent reports, which arrive once a second. */
  private static final Duration SOON = Duration.ofMillis(500);

  /** If the copies are not created and started within this time, the test has failed. */
  public static final Duration MAX_DURATION = Duration.ofMinutes(30);

  /** How long a test may wait for its turn. */
  private static final Duration MAX_WAIT = Duration.ofHours(24);

  private static final Duration NOTHING_TO_DO = Duration.ofHours(1);

  public static TestStep next(TestFailoverStatus status, TestObservation observed) {
    WritePause pause = status.writePause();
    if (pause != null && pause.until() == null) {
      return untilWritesRun(status, pause, observed);
    }
    if (status.phase() == null) {
      return observed.deleting() ? new RemoveFinalizer() : new Enter(begun(observed));
    }
    if (status.removedAt() != null) {
      return observed.deleting()
          ? new RemoveFinalizer()
          : new Wait(observed.now().plus(NOTHING_TO_DO));
    }
    if (status.phase().equals(CLEANING)) {
      return new Remove();
    }
    return removal(status, observed)
        .<TestStep>map(Enter::new)
        .orElseGet(() -> work(status, observed));
  }

  private static TestFailoverStatus begun(TestObservation observed) {
    TestFailoverStatus first =
        TestFailoverStatusBuilder.builder()
            .phase(SNAPSHOTS)
            .message("checking whether a snapshot can be taken")
            .startedAt(observed.now())
            .build();
    // Tools that restore backups leave out the status.
    return observed.restored()
        ? notBegun(
            first,
            "this TestFailover has already run and was restored from a backup; create a new"
                + " one to test the group again",
            observed.now())
        : first;
  }

  private static TestStep untilWritesRun(
      TestFailoverStatus status, WritePause pause, TestObservation observed) {
    boolean running = observed.writes() == Writes.RUNNING;
    return switch (observed.request()) {
      case Request.UnderWay() ->
          isTooLong(pause, observed) ? resume(observed) : new Wait(observed.now().plus(SOON));
      case Request.Answered() ->
          observed.writes() == Writes.SUSPENDED || isTooLong(pause, observed)
              ? resume(observed)
              : new Wait(observed.now().plus(SOON));
      case Request.Succeeded() -> {
        if (running) {
          yield new Enter(
              status
                  .with(over(pause, observed))
                  .in(VOLUMES, "copying the disks from their snapshots"));
        }
        yield observed.writes() == Writes.SUSPENDED
                || observed.now().isAfter(pause.since().plus(CONFIRMED_WITHIN))
            ? resume(observed)
            : new Wait(observed.now().plus(SOON));
      }
      case Request.Failed(String why) ->
          running
              ? new Enter(failed(status.with(over(pause, observed)), why, observed))
              : resume(observed);
      case Request.Unknown() ->
          running
              ? new Enter(
                  failed(
                      inconclusive(status.with(over(pause, observed))),
                      "the control plane restarted during the snapshot; production writes"
                          + " have resumed. Create a new TestFailover",
                      observed))
              : resume(observed);
    };
  }

  /**
   * Whether writes must be resumed now: a failover needs the disks, or guests would soon report
   * errors.
   */
  private static boolean isTooLong(WritePause pause, TestObservation observed) {
    return observed.preemptedBy().isPresent()
        || (observed.writes() != Writes.RUNNING
            && observed.now().isAfter(pause.since().plus(MAX_PAUSE)));
  }

  /**
   * Resumes the writes, and repeats that until the agents confirm it. After each attempt the agents
   * get some time to report.
   */
  private static TestStep resume(TestObservation observed) {
    boolean justDone =
        observed.writes() != Writes.SUSPENDED
            && observed
                .resumed()
                .filter(at -> observed.now().isBefore(at.plus(CONFIRMED_WITHIN)))
                .isPresent();
    return justDone ? new Wait(observed.now().plus(SOON)) : new ResumeWrites();
  }

  private static WritePause over(WritePause pause, TestObservation observed) {
    return new WritePause(pause.by(), pause.since(), observed.now(), observed.pausedMillis());
  }

  /** If a test fails before its VMs run, its copies are useless and are removed at once. */
  private static TestFailoverStatus failed(
      TestFailoverStatus status, String why, TestObservation observed) {
    return status.result() == null
        ? status.ended(FAILED, CLEANING, why, observed.now())
        : status.in(CLEANING, why);
  }

  /** The status of a test that failed in its present step. */
  public static TestFailoverStatus refused(TestFailoverStatus status, String why, Instant now) {
    return status.ended(FAILED, CLEANING, why, now);
  }

  /** The status of a test that could not start, and is therefore inconclusive. */
  public static TestFailoverStatus notBegun(TestFailoverStatus status, String why, Instant now) {
    return refused(inconclusive(status), why, now);
  }

  private static TestFailoverStatus inconclusive(TestFailoverStatus status) {
    return status.with(
        TestFailoverStatusReportBuilder.builder()
            .inconclusive(true)
            .isolation(IsolationCheck.of(status))
            .build());
  }

  private static Optional<TestFailoverStatus> removal(
      TestFailoverStatus status, TestObservation observed) {
    if (status.result() == null && observed.preemptedBy().isPresent()) {
      return Optional.of(failed(inconclusive(status), observed.preemptedBy().get(), observed));
    }
    if (observed.preemptedBy().isPresent() || observed.deleting()) {
      String words =
          Objects.requireNonNullElse(status.message(), "")
              + observed.preemptedBy().map(why -> "; copies removed: " + why).orElse("");
      return Optional.of(
          status.result() == null
              ? failed(inconclusive(status), "deleted before it finished", observed)
              : status.in(CLEANING, words));
    }
    boolean over =
        status.result() != null
            && (observed.automatic() || !observed.now().isBefore(retentionEnd(status, observed)));
    return over
        ? Optional.of(status.in(CLEANING, Objects.requireNonNullElse(status.message(), "")))
        : Optional.empty();
  }

  private static Instant retentionEnd(TestFailoverStatus status, TestObservation observed) {
    return Objects.requireNonNullElse(status.finishedAt(), observed.now())
        .plus(observed.retention());
  }

  private static TestStep work(TestFailoverStatus status, TestObservation observed) {
    String phase = Objects.requireNonNull(status.phase());
    boolean held = phase.equals(MACHINES) && observed.sharing() == Sharing.HELD;
    Duration longest = phase.equals(SNAPSHOTS) || held ? MAX_WAIT : MAX_DURATION;
    if (status.result() == null && observed.now().isAfter(begun(status, observed).plus(longest))) {
      return new Enter(
          failed(
              status,
              "timed out after %d minutes; last status: %s"
                  .formatted(longest.toMinutes(), status.message()),
              observed));
    }
    return switch (phase) {
      case SNAPSHOTS -> new TakeSnapshots();
      case VOLUMES ->
          IsolationCheck.of(status) == null ? new CreateVolumes() : new TestStep.CheckIsolation();
      case MACHINES -> held ? new Wait(observed.now().plus(NOTHING_TO_DO)) : new StartMachines();
      case VERIFYING -> new Verify();
      default -> new Wait(retentionEnd(status, observed));
    };
  }

  /** When the test started, excluding the time it was queued behind other tests, or held. */
  private static Instant begun(TestFailoverStatus status, TestObservation observed) {
    if (observed.sharing() == Sharing.RELEASED && status.virtualMachines() != null) {
      return status.virtualMachines().stream()
          .map(TestFailoverStatus.Machine::since)
          .filter(Objects::nonNull)
          .min(Instant::compareTo)
          .orElse(observed.now());
    }
    WritePause pause = status.writePause();
    return pause == null
        ? Objects.requireNonNullElse(status.startedAt(), observed.now())
        : pause.since();
  }

  private TestFailoverPolicy() {}
}
