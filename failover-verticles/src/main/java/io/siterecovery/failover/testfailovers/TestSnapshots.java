package io.siterecovery.failover.testfailovers;

import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.testfailovers.TestPlanner.Plan;
import io.siterecovery.failover.testfailovers.TestQueue.Turn;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Orders the snapshots of tests, one test at a time. */
final class TestSnapshots {

    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** Interval of the checks while another test uses the namespace or takes its snapshots. */
    private static final Duration TURN = Duration.ofSeconds(5);

    /** How long clusters, node agents or the storage may be silent before the test is given up. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    private final TestStore store;
    private final TestDisks disks;
    private final TestPlanner planner;
    private final TestQueue queue;
    private final TestProgress progress;
    private final Consumer<TestId> wake;

    /** Since when a cluster or a node agent has been silent that a test needs. */
    private final Map<TestId, Instant> unheardSince = new HashMap<>();

    /** Since when a call has failed that the plan of a test needs. */
    private final Map<TestId, Instant> silentSince = new HashMap<>();

    /**
     * The test that is being planned. Others see its resources only after its status was stored.
     */
    private @Nullable TestId planned;

    TestSnapshots(
            Ports ports,
            TestStore store,
            GroupViews views,
            TestDisks disks,
            TestPlanner planner,
            TestProgress progress,
            Consumer<TestId> wake) {
        this.store = store;
        this.disks = disks;
        this.planner = planner;
        this.queue = new TestQueue(ports, store, views);
        this.progress = progress;
        this.wake = wake;
    }

    /** Orders the snapshots of a test if it is its turn. Returns when to look again. */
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
            return progress.giveUp(
                    test,
                    "the test did not begin before %s; last: %s"
                            .formatted(test.spec().startBefore(), test.status().message()));
        }
        Optional<String> silence = planner.silence(test);
        if (silence.isPresent() && isPatient(test, unheardSince)) {
            return Optional.of(test.now().plus(RECHECK));
        }
        unheardSince.remove(test.id());
        Optional<String> refusal = silence.or(() -> planner.refusal(test));
        if (refusal.isPresent()) {
            return progress.giveUp(test, refusal.get());
        }
        return switch (queue.of(test)) {
            case Turn.Never(String why) -> progress.giveUp(test, why);
            case Turn.Later(String why) -> {
                progress.enter(test, test.status().in(TestFailoverPolicy.SNAPSHOTS, why));
                yield Optional.of(test.now().plus(TURN));
            }
            case Turn.Now() -> planAndTake(test);
        };
    }

    private Optional<Instant> planAndTake(TestContext test) {
        return switch (plan(test)) {
            case Plan.Refused(String why) -> progress.refuse(test, why);
            case Plan.Ready(TestFailoverStatus next) -> {
                // The status is stored first, so that the next instance knows of the snapshot and
                // resumes the writes.
                store.store(test.id(), test.fact(), next);
                disks.order(test, next, () -> wake.accept(test.id()));
                yield Optional.of(test.now().plus(RECHECK));
            }
        };
    }

    private static boolean isPatient(TestContext test, Map<TestId, Instant> silences) {
        Instant since = silences.computeIfAbsent(test.id(), _ -> test.now());
        return test.now().isBefore(since.plus(LONGEST_SILENCE));
    }

    private Plan plan(TestContext test) {
        try {
            Plan plan = planner.plan(test);
            silentSince.remove(test.id());
            return plan;
        } catch (KubernetesFailure silent) {
            if (silent.reason() == Reason.UNREACHABLE && isPatient(test, silentSince)) {
                throw silent;
            }
            silentSince.remove(test.id());
            return new Plan.Refused(disks.cannotPlan(silent));
        }
    }
}
