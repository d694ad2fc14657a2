package io.siterecovery.failover.plans;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.readiness.PlanReadiness;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.run.KeptTestWarnings;
import io.siterecovery.failover.core.plan.site.PlanAssignment;
import io.siterecovery.failover.runtime.Debouncer;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.Runs;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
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
  private final ResourceStore<RecoveryPlanSpec, RecoveryPlanStatus> plans;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final RunObserver observer;
  private final HookCheckCache hooks;
  private final ReconcileQueue<String> queue;
  private final Debouncer allPlans;

  /** Shared by the plans of one pass, because it resolves all of them. */
  private @Nullable PlanAssignment assignment;

  public RecoveryPlans(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.plans = services.store(TypedKind.RECOVERY_PLAN);
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.observer = new RunObserver(services);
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
        runs.cached(run.object().name())
            .flatMap(RecoveryPlans::measuredPlan)
            .ifPresent(queue::enqueue);
      }
      groupsChanged |=
          change instanceof Change.GroupSpec
              || change instanceof Change.GroupStatus
              || change instanceof Change.Group
              || (change instanceof Change.Resource test && test.is(ResourceKind.TEST_FAILOVER));
    }
    if (groupsChanged && !plans.cached().isEmpty()) {
      allPlans.schedule(DELAY);
    }
  }

  private void enqueueAll() {
    assignment = null;
    plans.cached().forEach(plan -> queue.enqueue(plan.name()));
  }

  private Optional<Instant> reconcile(String name) {
    var plan = plans.cached(name).orElse(null);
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
    RecoveryPlanStatus before = plan.status();
    RecoveryPlanSpec spec = plan.spec();
    RecoveryPlanStatus status =
        PlanReadiness.of(
                spec,
                plan.meta().generation(),
                before,
                inventory,
                newRuns(name, before),
                hooks.of(plan, now),
                now)
            .with(part)
            .withWarnings(warnings(plan, spec, inventory));
    if (!status.equals(before)) {
      plans.writeStatus(plan, status);
      if (before.groupCount() != null && status.groupCount() == null) {
        warnOfInvalid(plan, status, now);
      }
    }
    return hooks.expiry(plan);
  }

  private List<String> warnings(
      TypedResource<?, ?> plan, RecoveryPlanSpec spec, Inventory inventory) {
    return Stream.concat(
            KeptTestWarnings.of(spec, inventory, KeptTests.locations(services)).stream(),
            hooks.warnings(plan).stream())
        .limit(RecoveryRunStatus.MAX_WARNINGS)
        .toList();
  }

  /** Whoever deletes a group with kubectl or Git is not looking at its plans. */
  private void warnOfInvalid(TypedResource<?, ?> plan, RecoveryPlanStatus status, Instant now) {
    plans
        .named(plan.name())
        .recordEvent(
            plan.meta().uid(),
            "PlanInvalid",
            "The plan has become invalid: "
                + Objects.requireNonNull(status.conditions()).getFirst().message(),
            true,
            now);
  }

  /** Finished runs may be kept for years, so only those that the status lacks are parsed. */
  private List<Run> newRuns(String plan, RecoveryPlanStatus status) {
    Instant until = status.history() == null ? Instant.EPOCH : status.history().until();
    return runs.cached().stream()
        .filter(run -> measuredPlan(run).filter(plan::equals).isPresent())
        .filter(run -> Instant.parse(statusField(run, "finishedAt")).isAfter(until))
        .map(Runs::of)
        .toList();
  }

  /** The plan of a completed run. */
  private static Optional<String> measuredPlan(
      TypedResource<RecoveryRunSpec, RecoveryRunStatus> run) {
    return statusField(run, "phase").equals("Completed")
        ? run.readableSpec().map(RecoveryRunSpec::plan)
        : Optional.empty();
  }

  private static String statusField(TypedResource<?, ?> run, String name) {
    return run.fact().status().path(name).asText();
  }
}
