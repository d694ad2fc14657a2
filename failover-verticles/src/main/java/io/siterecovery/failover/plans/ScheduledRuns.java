package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.Inventory;
import io.siterecovery.failover.core.plan.PlanResolver;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.testfailover.CopyNames;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.ScheduledTest;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Creates the test runs that the plans' {@code testSchedule} requires, and deletes old ones. */
public final class ScheduledRuns implements Capability {

    private static final ResourceKind PLAN = ResourceKind.RECOVERY_PLAN;
    private static final ResourceKind RUN = ResourceKind.RECOVERY_RUN;

    /** Interval of the checks while a due test waits for a failover or another run. */
    private static final Duration RECHECK = Duration.ofSeconds(30);

    /** Leaves room for the time in the name of a run. */
    private static final int MAX_PREFIX = 200;

    private final DeploymentServices services;
    private final PlanObjects objects;
    private final RunObserver observer;
    private final ReconcileQueue<String> queue;

    /**
     * The latest time that was served for each plan, so that a deleted run is not created again.
     */
    private final Map<String, Instant> served = new HashMap<>();

    public ScheduledRuns(DeploymentServices services) {
        this.services = services;
        this.objects = new PlanObjects(services);
        this.observer = new RunObserver(services, objects);
        this.queue = services.runtime().queue(_ -> Urgency.TELLS, this::reconcile);
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()) {
            objects.cached(PLAN).keySet().forEach(queue::enqueue);
        }
        for (Change change : batch.changes()) {
            if (change instanceof Change.Resource plan && plan.is(PLAN)) {
                queue.enqueue(plan.object().name());
            } else if (change instanceof Change.Resource run && run.is(RUN)) {
                objects.cached(RUN, run.object().name())
                        .filter(RequestPolicy::hasEnded)
                        .ifPresent(ended -> queue.enqueue(ended.spec().path("plan").asText()));
            }
        }
    }

    private Optional<Instant> reconcile(String name) {
        CustomResourceFact plan = objects.cached(PLAN, name).orElse(null);
        if (plan == null || !plan.spec().has("testSchedule") || !services.runtime().isActive()) {
            served.remove(name);
            return Optional.empty();
        }
        RecoveryPlanSpec spec = ResourceJson.read("spec", plan.spec(), RecoveryPlanSpec.class);
        TestSchedule schedule = Objects.requireNonNull(spec.testSchedule());
        CronSchedule times;
        try {
            times = ScheduledTestPolicy.times(schedule);
        } catch (IllegalArgumentException reportedInCondition) {
            return Optional.empty();
        }
        Instant now = services.runtime().now();
        List<ScheduledTest> made = made(name);
        made.stream()
                .map(ScheduledTest::due)
                .max(Instant::compareTo)
                .ifPresent(due -> served.put(name, due));
        ScheduledTestPolicy.Step step =
                ScheduledTestPolicy.next(
                        schedule,
                        times,
                        plan.meta().createdAt(),
                        at -> at.equals(served.get(name)),
                        made,
                        now);
        for (String old : step.surplus()) {
            objects.cached(RUN, old)
                    .ifPresent(
                            run ->
                                    await(
                                            objects.delete(
                                                    RUN,
                                                    old,
                                                    run.meta().uid(),
                                                    DeletionReason.HISTORY_LIMIT)));
        }
        if (step.due().isPresent()) {
            Inventory inventory = observer.inventory(now);
            if (!inventory.complete() || isBusy()) {
                return Optional.of(now.plus(RECHECK));
            }
            create(name, plan, schedule, standbySite(spec, inventory), step.due().get());
        }
        return Optional.of(step.until());
    }

    private boolean isBusy() {
        return services.views().groups().stream().anyMatch(services.views()::isInOperation)
                || !objects.cached(RUN).values().stream().allMatch(RequestPolicy::hasEnded);
    }

    /** If the groups are not all at one site, the run is refused and says so. */
    private String standbySite(RecoveryPlanSpec spec, Inventory inventory) {
        ClusterId dr = new ClusterId(services.tenant().dr());
        boolean failedOver =
                PlanResolver.resolve(spec, inventory, _ -> false).plan().stages().stream()
                        .flatMap(stage -> stage.namedGroups().stream())
                        .flatMap(
                                group ->
                                        services
                                                .views()
                                                .ownership(
                                                        new GroupId(
                                                                group.namespace(), group.name()))
                                                .stream())
                        .anyMatch(observed -> observed.ownership().owner().isAt(dr));
        return failedOver ? services.tenant().primary() : dr.name();
    }

    private List<ScheduledTest> made(String plan) {
        List<ScheduledTest> made = new ArrayList<>();
        objects.cached(RUN)
                .forEach(
                        (name, run) -> {
                            try {
                                Instant due =
                                        Instant.parse(
                                                run.meta()
                                                        .annotations()
                                                        .getOrDefault(ApiGroups.SCHEDULED_FOR, ""));
                                if (name.equals(runName(plan, due))
                                        && run.spec().path("plan").asText().equals(plan)) {
                                    made.add(
                                            new ScheduledTest(
                                                    name, due, RequestPolicy.hasEnded(run)));
                                }
                            } catch (DateTimeParseException createdByUser) {
                                // Only the schedule's own runs count.
                            }
                        });
        return made;
    }

    private static String runName(String plan, Instant due) {
        return ScheduledTestPolicy.name(
                plan.length() <= MAX_PREFIX ? plan + "-test" : new CopyNames("-test").of(plan),
                due);
    }

    private void create(
            String name,
            CustomResourceFact plan,
            TestSchedule schedule,
            String target,
            Instant due) {
        RecoveryRunSpec spec =
                new RecoveryRunSpec(
                        name,
                        null,
                        RecoveryRunSpec.TEST,
                        target,
                        null,
                        "scheduled test",
                        null,
                        null,
                        null,
                        schedule.testNamespace(),
                        null,
                        null);
        try {
            await(
                    objects.create(
                            RUN,
                            runName(name, due),
                            spec,
                            Map.of(ApiGroups.SCHEDULED_FOR, due.toString())));
        } catch (KubernetesFailure failure) {
            if (RunEffects.isRefusal(failure)) {
                new Events(services.ports())
                        .write(
                                services.ports().quorum(),
                                new Events.InvolvedObject(
                                        PLAN,
                                        services.tenant().namespace(),
                                        name,
                                        plan.meta().uid()),
                                "TestNotOrdered",
                                "failed to create the test scheduled for %s: %s. Apply the current CRDs and rbac-quorum.yaml"
                                        .formatted(due, failure.message()),
                                true,
                                services.runtime().now());
            } else if (failure.reason() != Reason.ALREADY_EXISTS) {
                throw failure;
            }
        }
        served.put(name, due);
    }
}
