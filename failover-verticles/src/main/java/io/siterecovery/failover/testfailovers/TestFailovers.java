package io.siterecovery.failover.testfailovers;

import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.testfailover.IsolationCheck;
import io.siterecovery.failover.core.testfailover.RetentionTime;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.core.testfailover.TestObservation;
import io.siterecovery.failover.core.testfailover.TestStep;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestIsolation;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reconciles TestFailovers. Failovers never wait for them: a test ends as soon as a failover of its
 * group starts.
 */
public final class TestFailovers implements Capability {

  private static final Duration RECHECK = Duration.ofSeconds(1);
  private static final Duration RESUME_INTERVAL = Duration.ofMillis(500);

  private final Ports ports;
  private final TenantRuntime runtime;
  private final TenantView view;
  private final GroupViews views;
  private final ResourceStore<TestFailoverSpec, TestFailoverStatus> store;
  private final TestProgress progress;
  private final TestSnapshots snapshots;
  private final TestDisks disks;
  private final IsolationJob isolation;
  private final TestNetworks networks;
  private final TestQuota quota;
  private final TestMachines machines = new TestMachines();
  private final ReconcileQueue<TestId> queue;

  /** Tests that have not ended. */
  private final Set<TestId> open = new HashSet<>();

  public TestFailovers(DeploymentServices services) {
    this.ports = services.ports();
    this.runtime = services.runtime();
    this.view = services.view();
    this.views = services.views();
    TestIsolation settings =
        Objects.requireNonNullElse(ports.tenant().zone().testIsolation(), TestIsolation.DEFAULT);
    this.isolation = new IsolationJob(settings);
    this.networks = new TestNetworks(settings);
    this.quota = new TestQuota(services);
    this.store = services.store(TypedKind.TEST_FAILOVER);
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    this.progress =
        new TestProgress(
            ports,
            store,
            new RequesterLookup(ports, view, ResourceKind.TEST_FAILOVER),
            queue::enqueue);
    this.disks =
        ports.tenant().usesDrbdOperator()
            ? new OperatorDisks(ports, view)
            : new LinstorDisks(ports, view, views, runtime::now);
    this.snapshots =
        new TestSnapshots(
            ports,
            store,
            views,
            disks,
            new TestPreparation(disks, views, runtime.instanceId()),
            new NetworkPreparation(services, settings),
            quota,
            progress,
            queue::enqueue);
  }

  @Override
  public void changed(ChangeBatch batch) {
    Set<TestId> due = new LinkedHashSet<>(open);
    if (batch.everything()) {
      store.cachedEverywhere().forEach(test -> due.add(TestId.of(test)));
    }
    for (Change change : batch.changes()) {
      if (change instanceof Change.Resource test && test.is(ResourceKind.TEST_FAILOVER)) {
        due.add(TestId.of(test.object()));
      }
    }
    due.forEach(queue::enqueue);
  }

  @Override
  public void close() {
    disks.close();
  }

  private Optional<Instant> reconcile(TestId id) {
    var found = view.resource(TypedKind.TEST_FAILOVER, id.cluster(), id.namespace(), id.name());
    if (found.isEmpty()) {
      forget(id);
      return Optional.empty();
    }
    var resource = found.get();
    if (resource.readableSpec().isEmpty() || resource.readableStatus().isEmpty()) {
      return Optional.empty();
    }
    TestFailoverStatus status = resource.status();
    if (status.removedAt() != null && !resource.meta().deleting()) {
      forget(id);
      return Optional.empty();
    }
    GroupId group = group(id, resource.spec());
    if (!runtime.mayActFor(group, views.ownership(group))) {
      return Optional.empty();
    }
    Instant now = runtime.now();
    TestContext test =
        new TestContext(id, resource, group, views.observe(group, runtime.instanceId(), now), now);
    open.add(id);
    return execute(test, TestFailoverPolicy.next(status, observe(test)));
  }

  private void forget(TestId id) {
    open.remove(id);
    disks.forget(id);
  }

  private GroupId group(TestId id, TestFailoverSpec spec) {
    String name = spec.protectionGroupRef().name();
    String namespace = spec.protectionGroupRef().namespace();
    if (!id.isOnQuorum()) {
      // A test that names another namespace is refused, and must not observe that group.
      return new GroupId(id.namespace(), name);
    }
    if (namespace == null) {
      List<GroupId> called = views.groups().stream().filter(g -> g.name().equals(name)).toList();
      return called.size() == 1 ? called.getFirst() : new GroupId(id.namespace(), name);
    }
    return new GroupId(namespace, name);
  }

  private TestObservation observe(TestContext test) {
    TestDisks.Snapshots observed = disks.observe(test);
    return new TestObservation(
        test.now(),
        test.fact().meta().deleting(),
        RequestPolicy.isRestored(test.fact()),
        interruption(test),
        observed.request(),
        observed.writes(),
        observed.pausedMillis(),
        observed.resumed(),
        "Automatic".equals(test.spec().cleanupPolicy()),
        RetentionTime.parse(test.spec().retentionTime()),
        test.sharing());
  }

  private Optional<String> interruption(TestContext test) {
    if (views.leaving(test.group())) {
      return Optional.of("the deployment is being removed");
    }
    if (test.isWaiting()) {
      return Optional.empty();
    }
    if (views.isInOperation(test.group())) {
      return Optional.of("a failover of the group started, which ends the test");
    }
    String where = test.status().cluster();
    boolean moved =
        where != null
            && test.observed()
                .ownership()
                .filter(o -> o.ownership().owner().isAt(new ClusterId(where)))
                .isPresent();
    return moved ? Optional.of("the group is now active on " + where) : disks.spaceShortage(test);
  }

  private Optional<Instant> execute(TestContext test, TestStep step) {
    try {
      return switch (step) {
        case TestStep.Enter(TestFailoverStatus next) -> progress.enter(test, next);
        case TestStep.TakeSnapshots() -> snapshots.take(test);
        case TestStep.ResumeWrites() -> {
          disks.resumeWrites(test);
          yield Optional.of(test.now().plus(RESUME_INTERVAL));
        }
        case TestStep.CreateVolumes() -> {
          disks.create(test, objects(test));
          objects(test).restrictLike(test.group().namespace());
          yield progress.enter(test, IsolationCheck.begin(test.status()));
        }
        case TestStep.CheckIsolation() ->
            progress.enter(
                test,
                networks
                    .establish(test, site(test))
                    .orElseGet(() -> isolation.run(test, site(test))));
        case TestStep.StartMachines() ->
            progress.enter(test, networks.altered(test, site(test)).orElseGet(() -> start(test)));
        case TestStep.Verify() -> progress.enter(test, machines.verify(test, site(test)));
        case TestStep.Remove() -> remove(test);
        case TestStep.RemoveFinalizer() -> {
          store.removeFinalizer(test.resource());
          forget(test.id());
          yield Optional.empty();
        }
        case TestStep.Wait(Instant until) -> {
          Instant next = test.now().plus(SpaceWatch.INTERVAL);
          boolean early = SpaceWatch.hasCopies(test.status()) && next.isBefore(until);
          yield Optional.of(early ? next : until);
        }
      };
    } catch (LinstorRefusal refused) {
      return refused(test, step, refused, String.valueOf(refused.getMessage()));
    } catch (KubernetesFailure failure) {
      return switch (failure.reason()) {
        case FORBIDDEN, INVALID, ALREADY_EXISTS, NOT_FOUND ->
            refused(test, step, failure, failure.message());
        case CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
      };
    }
  }

  /** A VM's state changes after it has got its pod, so each pod is checked against the quota. */
  private TestFailoverStatus start(TestContext test) {
    TestFailoverStatus next = machines.start(test, site(test));
    return next.equals(test.status())
        ? next
        : quota
            .violation(test)
            .map(why -> TestFailoverPolicy.notBegun(next, why, test.now()))
            .orElse(next);
  }

  /** Ends a test if an object cannot be created. A deletion that fails is repeated. */
  private Optional<Instant> refused(
      TestContext test, TestStep step, RuntimeException failure, String why) {
    boolean isMaking =
        step instanceof TestStep.TakeSnapshots
            || step instanceof TestStep.CreateVolumes
            || step instanceof TestStep.CheckIsolation
            || step instanceof TestStep.StartMachines
            || step instanceof TestStep.Verify;
    if (!isMaking) {
      throw failure;
    }
    return progress.refuse(test, why);
  }

  private Optional<Instant> remove(TestContext test) {
    return test.status().cluster() == null || isRemoved(test)
        ? progress.enter(test, test.status().removed(test.now()))
        : Optional.of(test.now().plus(RECHECK));
  }

  /** Deletes the objects in the order of their dependencies. Returns true when nothing is left. */
  private boolean isRemoved(TestContext test) {
    TestCleanup cleanup =
        new TestCleanup(
            new Deletions(ports), site(test), test.namespace(), test.owner(), test.names());
    List<String> copies = TestMachines.machines(test.status()).stream().map(Machine::name).toList();
    return cleanup.removeMachines(copies)
        && disks.remove(test, cleanup)
        && cleanup.removeNamespace();
  }

  private TestObjects objects(TestContext test) {
    return test.objects(site(test));
  }

  private KubernetesApi site(TestContext test) {
    return ports.cluster(Objects.requireNonNull(test.status().cluster()));
  }
}
