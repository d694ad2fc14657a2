package io.siterecovery.failover.plans;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.TestScheduler;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.resolve.PlanResolver;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunSpecBuilder;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Creates the test runs that the plans' {@code testSchedule} requires, and deletes old ones. */
public final class ScheduledRuns implements Capability {

  /** Leaves room for the time in the name of a run. */
  private static final int MAX_PREFIX = 200;

  private final DeploymentServices services;
  private final ResourceStore<RecoveryPlanSpec, RecoveryPlanStatus> plans;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final TestScheduler<RecoveryRunSpec, RecoveryRunStatus> scheduler;
  private final RunObserver observer;
  private final ReconcileQueue<String> queue;

  /** The latest time that was served for each plan, so that a deleted run is not created again. */
  private final Map<String, Instant> served = new HashMap<>();

  public ScheduledRuns(DeploymentServices services) {
    this.services = services;
    this.plans = services.store(TypedKind.RECOVERY_PLAN);
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.scheduler = new TestScheduler<>(runs, ScheduledRuns::hasEnded);
    this.observer = new RunObserver(services);
    this.queue = services.runtime().queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.namesIn(plans).forEach(queue::enqueue);
    for (Change change : batch.changes()) {
      if (change instanceof Change.Resource run && run.is(ResourceKind.RECOVERY_RUN)) {
        runs.cached(run.object().name())
            .filter(ScheduledRuns::hasEnded)
            .flatMap(TypedResource::readableSpec)
            .map(RecoveryRunSpec::plan)
            .ifPresent(queue::enqueue);
      }
    }
  }

  private Optional<Instant> reconcile(String name) {
    var plan = plans.cached(name);
    Optional<TestSchedule> schedule = plan.map(found -> found.spec().testSchedule());
    if (schedule.isEmpty() || !services.runtime().isActive()) {
      served.remove(name);
      return Optional.empty();
    }
    return scheduler.reconcile(
        new ScheduledPlan(plan.orElseThrow()), schedule.get(), services.runtime().now());
  }

  private static boolean hasEnded(TypedResource<?, ?> run) {
    return RequestPolicy.hasEnded(run.fact());
  }

  private boolean isBusy() {
    return services.views().groups().stream().anyMatch(services.views()::isInOperation)
        || !runs.cached().stream().allMatch(ScheduledRuns::hasEnded);
  }

  /** If the groups are not all at one site, the run is refused and says so. */
  private String standbySite(RecoveryPlanSpec spec, Inventory inventory) {
    ClusterId dr = new ClusterId(services.tenant().dr());
    boolean failedOver =
        PlanResolver.resolve(spec, inventory, _ -> false).plan().stages().stream()
            .flatMap(stage -> stage.namedGroups().stream())
            .flatMap(group ->
                services.views().ownership(new GroupId(group.namespace(), group.name())).stream())
            .anyMatch(observed -> observed.ownership().owner().isAt(dr));
    return failedOver ? services.tenant().primary() : dr.name();
  }

  private final class ScheduledPlan implements TestScheduler.Subject<RecoveryRunSpec> {

    private final TypedResource<RecoveryPlanSpec, RecoveryPlanStatus> plan;

    ScheduledPlan(TypedResource<RecoveryPlanSpec, RecoveryPlanStatus> plan) {
      this.plan = plan;
    }

    @Override
    public ObjectRef ref() {
      return plan.ref();
    }

    @Override
    public ObjectMeta meta() {
      return plan.meta();
    }

    @Override
    public String prefix() {
      String name = plan.name();
      return name.length() <= MAX_PREFIX ? name + "-test" : new CloneNames("-test").of(name);
    }

    @Override
    public boolean isTestedBy(RecoveryRunSpec run) {
      return plan.name().equals(run.plan());
    }

    @Override
    public boolean hasRun(Instant due) {
      return due.equals(served.get(plan.name()));
    }

    @Override
    public void served(Instant due) {
      served.put(plan.name(), due);
    }

    /** A test waits for failovers and for other runs. */
    @Override
    public Optional<RecoveryRunSpec> test(Instant due, TestSchedule schedule) {
      Inventory inventory = observer.inventory(services.runtime().now());
      if (!inventory.complete() || isBusy()) {
        return Optional.empty();
      }
      return Optional.of(
          RecoveryRunSpecBuilder.builder()
              .plan(plan.name())
              .type(RecoveryRunSpec.TEST)
              .targetCluster(standbySite(plan.spec(), inventory))
              .reason("scheduled test")
              .testNamespace(schedule.testNamespace())
              .keepNetworks(schedule.keepNetworks())
              .probeAddresses(schedule.probeAddresses())
              .build());
    }
  }
}
