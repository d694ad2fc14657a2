package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.adapter.TestScheduler;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpec.GroupReference;
import io.siterecovery.model.TestFailoverSpecBuilder;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.Optional;

/**
 * Creates the TestFailovers that the groups' {@code testSchedule} requires in {@code dr-<d>}, and
 * deletes old ones.
 */
public final class ScheduledTests implements Capability {

  private final String namespace;
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final TestScheduler<TestFailoverSpec, TestFailoverStatus> scheduler;
  private final ReconcileQueue<GroupId> queue;

  public ScheduledTests(DeploymentServices services) {
    this.namespace = services.tenant().namespace();
    this.runtime = services.runtime();
    this.views = services.views();
    this.scheduler =
        new TestScheduler<>(
            services.store(TypedKind.TEST_FAILOVER),
            test -> test.readableStatus().map(TestFailoverStatus::removedAt).isPresent());
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.redefined().forEach(this::enqueue);
    for (Change change : batch.changes()) {
      if (change instanceof Change.Resource test && test.is(ResourceKind.TEST_FAILOVER)) {
        test.group().ifPresent(this::enqueue);
      }
    }
  }

  @Override
  public void enqueue(GroupId group) {
    if (views.testSchedule(group).isPresent()) {
      queue.enqueue(group);
    }
  }

  private Optional<Instant> reconcile(GroupId group) {
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    Optional<Definition> definition = observed.definition();
    Optional<TestSchedule> schedule = views.testSchedule(group);
    if (definition.isEmpty()
        || schedule.isEmpty()
        || views.leaving(group)
        || !runtime.mayActFor(group, observed.ownership())) {
      return Optional.empty();
    }
    Optional<ClusterId> site = definition.get().at();
    ObjectRef ref =
        new ObjectRef(
            site.map(ClusterId::name).orElse(FactKey.QUORUM),
            ResourceKind.PROTECTION_GROUP,
            site.isPresent() ? group.namespace() : namespace,
            group.name());
    return scheduler.reconcile(
        new ScheduledGroup(ref, definition.get().meta(), observed), schedule.get(), observed.now());
  }

  private record ScheduledGroup(ObjectRef ref, ObjectMeta meta, GroupObservation observed)
      implements TestScheduler.Subject<TestFailoverSpec> {

    @Override
    public String prefix() {
      return observed.group().ownershipName();
    }

    @Override
    public boolean isTestedBy(TestFailoverSpec test) {
      return test.protectionGroupRef().name().equals(ref.name());
    }

    /** The group's status at either site records its last finished test. */
    @Override
    public boolean hasRun(Instant due) {
      return observed.sites().stream()
          .flatMap(site -> site.object().stream())
          .flatMap(copy -> Optional.ofNullable(copy.status().lastTest()).stream())
          .map(test -> test.name().substring(test.name().lastIndexOf('/') + 1))
          .anyMatch(ScheduledTestPolicy.name(observed.group(), due)::equals);
    }

    @Override
    public Optional<TestFailoverSpec> test(Instant due, TestSchedule schedule) {
      return Optional.of(
          TestFailoverSpecBuilder.builder()
              .protectionGroupRef(new GroupReference(ref.name(), observed.group().namespace()))
              .testNamespace(schedule.testNamespace())
              .verification(schedule.verification())
              .keepNetworks(schedule.keepNetworks())
              .probeAddresses(schedule.probeAddresses())
              .cleanupPolicy("Automatic")
              .startBefore(due.plus(ScheduledTestPolicy.window(schedule)))
              .build());
    }
  }
}
