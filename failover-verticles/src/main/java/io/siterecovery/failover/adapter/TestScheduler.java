package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.ScheduledTest;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.Step;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.platform.KubernetesFailure;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Creates the tests that a {@code testSchedule} requires in {@code dr-<d>}, and deletes old ones. A
 * group's tests are TestFailovers, and a plan's are RecoveryRuns.
 */
public final class TestScheduler<S extends Record, T extends Record> {

  /** Interval of the checks while a due test has to wait. */
  private static final Duration RECHECK = Duration.ofSeconds(30);

  /** The group or plan that has a schedule. */
  public interface Subject<S> {

    ObjectRef ref();

    ObjectMeta meta();

    /** The beginning of the names of its tests. */
    String prefix();

    boolean isTestedBy(S test);

    /** Whether the test of a scheduled time has run, even if its object is gone. */
    boolean hasRun(Instant due);

    /** The test of a scheduled time; empty while it has to wait. */
    Optional<S> test(Instant due, TestSchedule schedule);

    /** Reports the latest time whose test exists, or was rejected by the API server. */
    default void served(Instant due) {}
  }

  private final ResourceStore<S, T> tests;
  private final Predicate<TypedResource<S, T>> isOver;

  /** The scheduled time of each subject's last rejected test, so that it is reported once. */
  private final Map<ObjectRef, Instant> rejected = new HashMap<>();

  /**
   * @param isOver whether a test has ended, and nothing is left of its copies
   */
  public TestScheduler(ResourceStore<S, T> tests, Predicate<TypedResource<S, T>> isOver) {
    this.tests = tests;
    this.isOver = isOver;
  }

  /** Returns when to reconcile again; empty if the schedule is invalid. */
  public Optional<Instant> reconcile(Subject<S> subject, TestSchedule schedule, Instant now) {
    CronSchedule times;
    try {
      times = ScheduledTestPolicy.times(schedule);
    } catch (IllegalArgumentException reportedInCondition) {
      return Optional.empty();
    }
    List<ScheduledTest> existing =
        tests.cached().stream().flatMap(test -> scheduled(subject, test).stream()).toList();
    existing.stream().map(ScheduledTest::due).max(Instant::compareTo).ifPresent(subject::served);
    Step step =
        ScheduledTestPolicy.next(
            schedule, times, subject.meta().createdAt(), subject::hasRun, existing, now);
    Optional<S> test = step.due().flatMap(due -> subject.test(due, schedule));
    test.ifPresent(spec -> create(subject, spec, step.due().orElseThrow(), now));
    step.surplus().forEach(name -> tests.cached(name).ifPresent(this::delete));
    boolean waits = step.due().isPresent() && test.isEmpty();
    return Optional.of(waits ? now.plus(RECHECK) : step.until());
  }

  /** Empty unless the schedule has created the test. Tests of users are never deleted. */
  private Optional<ScheduledTest> scheduled(Subject<S> subject, TypedResource<S, T> test) {
    try {
      return Optional.ofNullable(test.meta().annotations().get(ApiGroups.SCHEDULED_FOR))
          .map(Instant::parse)
          .filter(due -> test.name().equals(name(subject, due)))
          .filter(_ -> test.specMatches(subject::isTestedBy))
          .map(due -> new ScheduledTest(test.name(), due, isOver.test(test)));
    } catch (DateTimeParseException createdByUser) {
      return Optional.empty();
    }
  }

  private void create(Subject<S> subject, S spec, Instant due, Instant now) {
    try {
      await(
          tests.create(name(subject, due), spec, Map.of(ApiGroups.SCHEDULED_FOR, due.toString())));
    } catch (KubernetesFailure failure) {
      switch (failure.reason()) {
        case ALREADY_EXISTS -> {}
        case FORBIDDEN, INVALID, NOT_FOUND -> reportRejection(subject, due, failure, now);
        case CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
      }
    }
    subject.served(due);
  }

  private void reportRejection(
      Subject<S> subject, Instant due, KubernetesFailure failure, Instant now) {
    if (!due.equals(rejected.put(subject.ref(), due))) {
      String message =
          "failed to create the test scheduled for %s in %s: %s. Apply the current CRDs and rbac-quorum.yaml"
              .formatted(due, tests.ports().tenant().namespace(), failure.message());
      new ResourceHandle(tests.ports(), tests.view(), subject.ref())
          .recordEvent(subject.meta().uid(), "TestNotOrdered", message, true, now);
    }
  }

  private void delete(TypedResource<S, T> test) {
    ResourceHandle object = tests.handle(test.ref());
    await(object.unlessGone(object.delete(test.meta().uid(), DeletionReason.HISTORY_LIMIT)));
  }

  private static String name(Subject<?> subject, Instant due) {
    return ScheduledTestPolicy.name(subject.prefix(), due);
  }
}
