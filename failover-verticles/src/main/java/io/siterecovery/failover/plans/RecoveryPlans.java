package io.siterecovery.failover.plans;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.Inventory;
import io.siterecovery.failover.core.plan.KeptTestWarnings;
import io.siterecovery.failover.core.plan.PlanAssignment;
import io.siterecovery.failover.core.plan.PlanReadiness;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.runtime.Debouncer;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the conditions and the forecast of each plan up to date. No run depends on it. */
public final class RecoveryPlans implements Capability {

    /** Groups change in bursts, and one pass after a burst is enough. */
    private static final Duration DELAY = Duration.ofSeconds(1);

    private final DeploymentServices services;
    private final TenantRuntime runtime;
    private final Ports ports;
    private final PlanObjects objects;
    private final RunObserver observer;
    private final HookCheckCache hooks;
    private final ReconcileQueue<String> queue;
    private final Debouncer allPlans;

    /** Shared by the plans of one pass, because it resolves all of them. */
    private @Nullable PlanAssignment assignment;

    public RecoveryPlans(DeploymentServices services) {
        this.services = services;
        this.runtime = services.runtime();
        this.ports = services.ports();
        this.objects = new PlanObjects(services);
        this.observer = new RunObserver(services, objects);
        this.hooks = new HookCheckCache(services);
        this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
        this.allPlans = runtime.debouncer(this::enqueueAll);
    }

    @Override
    public void changed(ChangeBatch batch) {
        boolean groupsChanged = batch.everything();
        for (Change change : batch.changes()) {
            if (change instanceof Change.Resource plan && plan.is(ResourceKind.RECOVERY_PLAN)) {
                queue.enqueue(plan.object().name());
                // Another plan may gain or lose groups.
                assignment = null;
                groupsChanged = true;
            } else if (change instanceof Change.Resource run && run.is(ResourceKind.RECOVERY_RUN)) {
                objects.cached(ResourceKind.RECOVERY_RUN, run.object().name())
                        .filter(RecoveryPlans::isMeasurement)
                        .ifPresent(
                                completed -> queue.enqueue(completed.spec().path("plan").asText()));
            }
            groupsChanged |=
                    change instanceof Change.GroupSpec
                            || change instanceof Change.GroupStatus
                            || change instanceof Change.Group
                            || (change instanceof Change.Resource test
                                    && test.is(ResourceKind.TEST_FAILOVER));
        }
        if (groupsChanged && !objects.cached(ResourceKind.RECOVERY_PLAN).isEmpty()) {
            allPlans.schedule(DELAY);
        }
    }

    private void enqueueAll() {
        assignment = null;
        objects.cached(ResourceKind.RECOVERY_PLAN).keySet().forEach(queue::enqueue);
    }

    private Optional<Instant> reconcile(String name) {
        CustomResourceFact plan = objects.cached(ResourceKind.RECOVERY_PLAN, name).orElse(null);
        if (plan == null) {
            return Optional.empty();
        }
        Instant now = runtime.now();
        Inventory inventory = observer.inventory(now);
        if (!inventory.complete()) {
            return observer.nextInventory(now);
        }
        if (assignment == null) {
            assignment = observer.assignment(inventory);
        }
        RecoveryPlanStatus.SiteRecovery part = assignment.describe(name);
        RecoveryPlanStatus before =
                ResourceJson.read("status", plan.status(), RecoveryPlanStatus.class);
        RecoveryPlanSpec spec = ResourceJson.read("spec", plan.spec(), RecoveryPlanSpec.class);
        RecoveryPlanStatus status =
                PlanReadiness.of(
                                spec,
                                plan.meta().generation(),
                                before,
                                inventory,
                                newRuns(name, before),
                                hooks.of(name, plan, now),
                                now)
                        .with(part)
                        .withWarnings(warnings(plan, spec, inventory));
        if (!status.equals(before)) {
            objects.writeStatus(ResourceKind.RECOVERY_PLAN, name, plan, status);
            if (before.groupCount() != null && status.groupCount() == null) {
                warnOfInvalid(name, plan, status, now);
            }
        }
        return hooks.expiry(plan);
    }

    private List<String> warnings(
            CustomResourceFact plan, RecoveryPlanSpec spec, Inventory inventory) {
        return Stream.concat(
                        KeptTestWarnings.of(spec, inventory, KeptTests.places(services)).stream(),
                        hooks.warnings(plan).stream())
                .limit(RecoveryRunStatus.MAX_WARNINGS)
                .toList();
    }

    /** Whoever deletes a group with kubectl or Git is not looking at its plans. */
    private void warnOfInvalid(
            String name, CustomResourceFact plan, RecoveryPlanStatus status, Instant now) {
        new Events(ports)
                .write(
                        ports.quorum(),
                        new Events.InvolvedObject(
                                ResourceKind.RECOVERY_PLAN,
                                ports.tenant().namespace(),
                                name,
                                plan.meta().uid()),
                        "PlanInvalid",
                        "The plan has become invalid: "
                                + Objects.requireNonNull(status.conditions()).getFirst().message(),
                        true,
                        now);
    }

    /** Finished runs may be kept for years, so only those that the status lacks are parsed. */
    private List<Run> newRuns(String plan, RecoveryPlanStatus status) {
        Instant until = status.history() == null ? Instant.MIN : status.history().until();
        return objects.cached(ResourceKind.RECOVERY_RUN).entrySet().stream()
                .filter(
                        run ->
                                isMeasurement(run.getValue())
                                        && run.getValue().spec().path("plan").asText().equals(plan)
                                        && Instant.parse(
                                                        run.getValue()
                                                                .status()
                                                                .path("finishedAt")
                                                                .asText())
                                                .isAfter(until))
                .map(run -> Run.of(run.getKey(), run.getValue()))
                .toList();
    }

    private static boolean isMeasurement(CustomResourceFact run) {
        return run.spec().has("plan") && run.status().path("phase").asText().equals("Completed");
    }
}
