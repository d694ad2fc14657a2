package io.siterecovery.failover.snapshots;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.snapshot.Schedule;
import io.siterecovery.failover.core.snapshot.SnapshotManifests.Request;
import io.siterecovery.failover.core.snapshot.SnapshotPolicy;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.UserText;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Carries out {@code spec.snapshots}. A deployment takes one snapshot at a time, because writes
 * stay paused for as long as LINSTOR is busy. Groups take turns, one VM each.
 */
public final class ScheduledSnapshots implements Capability {

  private static final Duration DEBOUNCE = Duration.ofMillis(200);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Interval of the checks while a due snapshot has to wait. */
  private static final Duration RECHECK = Duration.ofSeconds(15);

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final SnapshotStore store;
  private final LinstorRoute route;
  private final SnapshotInventories inventories;
  private final ReconcileQueue<GroupId> queue;

  /** The first group has the turn. */
  private final SequencedSet<GroupId> line = new LinkedHashSet<>();

  /** Keeps the changes of a busy group from repeating calls that have had no success. */
  private final Map<GroupId, Instant> notBefore = new HashMap<>();

  public ScheduledSnapshots(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.views = services.views();
    this.store = new SnapshotStore(services);
    this.route = LinstorRoute.of(services.ports());
    this.inventories = new SnapshotInventories(services.view(), route);
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    if (views.hasSnapshotSchedule(group)) {
      queue.enqueueAfter(group, DEBOUNCE);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile(GroupId group) {
    Optional<Schedule> schedule = schedule(group);
    if (schedule.isEmpty()) {
      leaveLine(group);
      notBefore.remove(group);
      store.forget(group);
      inventories.forget(group);
      return Optional.empty();
    }
    if (!isTaking(group) && isResting(group)) {
      return Optional.ofNullable(notBefore.get(group));
    }
    try {
      return Optional.of(step(group, schedule.get()));
    } catch (KubernetesFailure | LinstorRefusal failure) {
      rest(group);
      return Optional.of(waitFor(group, explained(failure)));
    }
  }

  /** A quota and an admission policy refuse with the same code as a missing role. */
  static String explained(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    if (Fallbacks.isForbidden(failure) && message.contains("exceeded quota")) {
      return message + ". Raise the quota to keep + 2 snapshots for each VM, or lower keep";
    }
    return Fallbacks.isForbidden(failure) && message.matches(".* cannot \\w+ resource .*")
        ? message + ". Apply the current roles in deploy/"
        : message;
  }

  private Optional<Schedule> schedule(GroupId group) {
    GroupObservation observed = observe(group);
    try {
      return Schedule.in(observed)
          .filter(_ -> !views.leaving(group) && runtime.mayActFor(group, observed.ownership()))
          .map(Schedule::of);
    } catch (IllegalArgumentException reportedInCondition) {
      return Optional.empty();
    }
  }

  private Instant step(GroupId group, Schedule schedule) {
    boolean wasTaking = isTaking(group);
    views.sites().stream()
        .filter(views::known)
        .forEach(site -> store.refresh(observe(group), site));
    Map<String, String> obstacles = new HashMap<>();
    delete(
        group, policy(group, schedule).abandoned(), DeletionReason.SNAPSHOT_ABANDONED, obstacles);
    if (isTaking(group)) {
      return runtime.now().plus(POLL_INTERVAL);
    }
    if (wasTaking) {
      leaveLine(group);
    }
    if (!views.isInOperation(group)) {
      expire(group, schedule, obstacles);
    }
    if (policy(group, schedule).due().isEmpty()) {
      store.setVmObstacles(group, obstacles);
      leaveLine(group);
      Instant now = runtime.now();
      return Stream.of(
              Optional.of(now.plus(SnapshotStore.LIST_INTERVAL).plus(POLL_INTERVAL)),
              schedule.times().next(now),
              inventories.next(group).map(at -> at.plus(POLL_INTERVAL)).filter(now::isBefore))
          .flatMap(Optional::stream)
          .min(Comparator.naturalOrder())
          .orElseThrow();
    }
    Optional<String> holdup = holdup(group, schedule);
    if (holdup.isPresent()) {
      return waitFor(group, holdup.get());
    }
    line.add(group);
    return line.getFirst().equals(group)
        ? takeOne(group, schedule, obstacles)
        : runtime.now().plus(RECHECK);
  }

  /** What stays is decided on a reading of LINSTOR from just before. */
  private void expire(GroupId group, Schedule schedule, Map<String, String> obstacles) {
    if (policy(group, schedule).surplus().isEmpty()) {
      inventories.refresh(observe(group));
    } else {
      inventories.read(observe(group));
    }
    delete(group, policy(group, schedule).surplus(), DeletionReason.SNAPSHOT_EXPIRED, obstacles);
  }

  /** A VM whose old snapshots cannot be deleted gets no new ones, which would fill the pool. */
  private void delete(
      GroupId group, List<Snapshot> all, DeletionReason reason, Map<String, String> obstacles) {
    for (Snapshot one : all) {
      refusal(
              () -> {
                store.delete(group, one, reason);
                return Optional.empty();
              })
          .ifPresent(why -> {
            rest(group);
            obstacles.putIfAbsent(one.vm(), "%s cannot be deleted: %s".formatted(one.name(), why));
          });
    }
  }

  /** A VM that has to wait, or is refused, does not hold up the others. */
  private Instant takeOne(GroupId group, Schedule schedule, Map<String, String> obstacles) {
    SnapshotPolicy policy = policy(group, schedule);
    for (Request request : policy.due()) {
      Member vm = request.vm();
      Optional<String> holdup =
          Optional.ofNullable(obstacles.get(vm.name()))
              .or(() -> policy.holdup(vm))
              .or(() -> refusal(() -> askLinstor(group, policy.resources(vm))))
              // A failover or a test may have begun during those calls.
              .or(() -> holdup(group, schedule))
              .or(() -> refusal(() -> store.request(observe(group), request)));
      if (holdup.isEmpty()) {
        store.setVmObstacles(group, obstacles);
        notBefore.remove(group);
        return runtime.now().plus(POLL_INTERVAL);
      }
      obstacles.put(vm.name(), UserText.line(holdup.get()));
    }
    store.setVmObstacles(group, obstacles);
    leaveLine(group);
    return runtime.now().plus(RECHECK);
  }

  /**
   * Returns a refusal, which may concern only one VM. A call without a response ends the group's
   * turn instead: the next would wait as long, and a snapshot may have begun.
   */
  private static Optional<String> refusal(Supplier<Optional<String>> call) {
    try {
      return call.get();
    } catch (KubernetesFailure | LinstorRefusal failure) {
      if (failure instanceof KubernetesFailure f
          && (f.code() == 0 || f.code() == HttpURLConnection.HTTP_GATEWAY_TIMEOUT)) {
        throw failure;
      }
      return Optional.of(explained(failure));
    }
  }

  private Optional<String> holdup(GroupId group, Schedule schedule) {
    return policy(group, schedule)
        .holdup()
        .or(() -> Optional.of("a failover or a test is in progress").filter(_ -> isBusy()));
  }

  private boolean isBusy() {
    return views.groups().stream().anyMatch(views::isInOperation)
        || services.store(TypedKind.TEST_FAILOVER).cachedEverywhere().stream()
            .flatMap(test -> test.readableStatus().stream())
            .anyMatch(status -> status.cluster() != null && status.result() == null);
  }

  private Instant waitFor(GroupId group, String why) {
    store.setObstacle(group, Optional.of(UserText.line(why)));
    leaveLine(group);
    return runtime.now().plus(RECHECK);
  }

  private Optional<String> askLinstor(GroupId group, List<String> resources) {
    rest(group);
    return SnapshotPolicy.holdup(
        new LinstorApi(route).inspect(resources).withoutInterrupted(observe(group)));
  }

  private void rest(GroupId group) {
    notBefore.put(group, runtime.now().plus(RECHECK));
  }

  private boolean isResting(GroupId group) {
    return runtime.now().isBefore(notBefore.getOrDefault(group, Instant.EPOCH));
  }

  private void leaveLine(GroupId group) {
    if (line.remove(group) && !line.isEmpty()) {
      queue.enqueue(line.getFirst());
    }
  }

  /** A snapshot at a lost site never ends, and must not hold up the other groups. */
  private boolean isTaking(GroupId group) {
    return services.view().snapshots(group).inProgress().stream()
        .anyMatch(snapshot -> views.known(snapshot.site()));
  }

  private SnapshotPolicy policy(GroupId group, Schedule schedule) {
    return new SnapshotPolicy(
        observe(group),
        schedule,
        services.tenant().granted().snapshotsPerVm().orElse(Integer.MAX_VALUE),
        testedCopies(group));
  }

  private List<Machine> testedCopies(GroupId group) {
    return services.store(TypedKind.TEST_FAILOVER).cachedEverywhere().stream()
        // An object in one namespace must not speak for a group in another.
        .filter(test ->
            test.ref().cluster().equals(FactKey.QUORUM)
                || test.ref().namespace().equals(group.namespace()))
        .flatMap(test -> test.readableStatus().stream())
        .filter(status -> group.toString().equals(status.group()) && status.removedAt() == null)
        .flatMap(status -> Stream.ofNullable(status.virtualMachines()).flatMap(List::stream))
        .toList();
  }

  private GroupObservation observe(GroupId group) {
    return views.observe(group, runtime.instanceId(), runtime.now());
  }
}
