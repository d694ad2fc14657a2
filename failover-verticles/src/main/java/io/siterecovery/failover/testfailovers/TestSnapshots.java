package io.siterecovery.failover.testfailovers;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.testfailovers.TestPreparation.Result;
import io.siterecovery.failover.testfailovers.TestQueue.Turn;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Requests snapshots for one test at a time. */
final class TestSnapshots {

  private static final Duration RECHECK = Duration.ofSeconds(1);

  /** Interval of the checks while another test uses the namespace or takes its snapshots. */
  private static final Duration QUEUE_POLL_INTERVAL = Duration.ofSeconds(5);

  /** How long clusters, node agents or storage may be unreachable before the test is abandoned. */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofMinutes(1);

  /** How long a test waits for a new group or member to be set up at the standby site. */
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(1);

  private final ResourceStore<TestFailoverSpec, TestFailoverStatus> store;
  private final TestDisks disks;
  private final TestPreparation preparation;
  private final NetworkPreparation networks;
  private final TestQuota quota;
  private final TestQueue queue;
  private final TestProgress progress;
  private final Consumer<TestId> enqueue;

  /** Since when a cluster or node agent that a test needs has not been reporting. */
  private final Map<TestId, Instant> unreportedSince = new HashMap<>();

  /** Since when the calls to plan a test have been failing. */
  private final Map<TestId, Instant> failingSince = new HashMap<>();

  /** The test that is being planned. Others see its resources only after its status was stored. */
  private @Nullable TestId planned;

  TestSnapshots(
      Ports ports,
      ResourceStore<TestFailoverSpec, TestFailoverStatus> store,
      GroupViews views,
      TestDisks disks,
      TestPreparation preparation,
      NetworkPreparation networks,
      TestQuota quota,
      TestProgress progress,
      Consumer<TestId> enqueue) {
    this.store = store;
    this.disks = disks;
    this.preparation = preparation;
    this.networks = networks;
    this.quota = quota;
    this.queue = new TestQueue(ports, store, views);
    this.progress = progress;
    this.enqueue = enqueue;
  }

  /** Requests the snapshots of a test if it is next. Returns when to requeue. */
  Optional<Instant> take(TestContext test) {
    if (planned != null) {
      return Optional.of(test.now().plus(RECHECK));
    }
    planned = test.id();
    try {
      return inTurn(test);
    } finally {
      planned = null;
    }
  }

  private Optional<Instant> inTurn(TestContext test) {
    if (test.isTooLate()) {
      return progress.abandon(
          test,
          "the test did not start before %s; last status: %s"
              .formatted(test.spec().startBefore(), test.status().message()));
    }
    Optional<String> missing = preparation.missingReports(test);
    if (missing.isPresent() && isWithinTimeout(test, unreportedSince)) {
      return Optional.of(test.now().plus(RECHECK));
    }
    unreportedSince.remove(test.id());
    Optional<String> pending = TestPreparation.pendingSetup(test.observed());
    Instant startedAt = Objects.requireNonNullElse(test.status().startedAt(), Instant.EPOCH);
    if (pending.isPresent() && test.now().isBefore(startedAt.plus(SETUP_TIMEOUT))) {
      return progress.enter(test, test.status().in(TestFailoverPolicy.SNAPSHOTS, pending.get()));
    }
    Optional<String> refusal = missing.or(() -> preparation.refusal(test));
    if (refusal.isPresent()) {
      return progress.abandon(test, refusal.get());
    }
    return switch (queue.of(test)) {
      case Turn.Never(String why) -> progress.abandon(test, why);
      case Turn.Later(String why) -> {
        progress.enter(test, test.status().in(TestFailoverPolicy.SNAPSHOTS, why));
        yield Optional.of(test.now().plus(QUEUE_POLL_INTERVAL));
      }
      case Turn.Now() -> planAndTake(test);
    };
  }

  private Optional<Instant> planAndTake(TestContext test) {
    return switch (withinQuota(test, prepare(test))) {
      case Result.Unavailable(String why) -> progress.abandon(test, why);
      case Result.Refused(String why) ->
          test.isEarlier() ? progress.abandon(test, why) : progress.refuse(test, why);
      case Result.Ready(TestFailoverStatus next) when test.isEarlier() ->
          progress.enter(test, next);
      case Result.Ready(TestFailoverStatus next) -> {
        // The status is stored first, so that the next instance knows of the snapshot and
        // resumes the writes.
        store.writeRequestStatus(test.resource(), next);
        disks.requestSnapshots(test, next, () -> enqueue.accept(test.id()));
        yield Optional.of(test.now().plus(RECHECK));
      }
    };
  }

  private static boolean isWithinTimeout(TestContext test, Map<TestId, Instant> waitingSince) {
    Instant since = waitingSince.computeIfAbsent(test.id(), _ -> test.now());
    return test.now().isBefore(since.plus(UNREACHABLE_TIMEOUT));
  }

  private Result withinQuota(TestContext test, Result prepared) {
    return prepared instanceof Result.Ready(TestFailoverStatus next)
        ? quota.refusal(test, next).<Result>map(Result.Unavailable::new).orElse(prepared)
        : prepared;
  }

  private Result prepare(TestContext test) {
    try {
      Result prepared = preparation.prepare(test);
      if (prepared instanceof Result.Ready(TestFailoverStatus next)) {
        prepared = networks.add(test, next);
      }
      failingSince.remove(test.id());
      return prepared;
    } catch (KubernetesFailure failure) {
      if (failure.reason() == Reason.UNREACHABLE && isWithinTimeout(test, failingSince)) {
        throw failure;
      }
      failingSince.remove(test.id());
      return new Result.Refused(disks.planFailureMessage(failure));
    }
  }
}
