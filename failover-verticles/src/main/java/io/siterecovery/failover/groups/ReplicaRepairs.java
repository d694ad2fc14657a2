package io.siterecovery.failover.groups;

import io.siterecovery.failover.adapter.ActionOrigin;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.DrbdRepairs;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.StuckReplicas;
import io.siterecovery.failover.core.repair.VerifySlots;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Has node agents run the {@link DrbdRepairs} of each group, and records their outcomes. */
final class ReplicaRepairs {

  /** A lost request causes no event, so a group with a pending repair is reconciled again. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** The two ends of a link report the end of a resync at different times. */
  private static final Duration BEFORE_LINK_REPAIR = Duration.ofSeconds(3);

  /** Renews the slot of a running verify, whose progress need not cause an event. */
  private static final Duration VERIFY_CHECK_INTERVAL = Duration.ofSeconds(10);

  private final VerifySlots verifies = new VerifySlots();
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final DrbdRequests requests;
  private final Consumer<GroupId> renewStatus;
  private final ReconcileQueue<GroupId> queue;

  /** Since when each group has had repairs due. */
  private final Map<GroupId, Instant> dueSince = new HashMap<>();

  ReplicaRepairs(DeploymentServices services, Consumer<GroupId> renewStatus) {
    this.runtime = services.runtime();
    this.views = services.views();
    this.requests = services.drbdRequests();
    this.renewStatus = renewStatus;
    this.queue = runtime.queue(views::urgency, this::reconcile);
  }

  void enqueue(GroupId group) {
    queue.enqueue(group);
  }

  /** Enqueues a group only if it has work. Most changes of most groups need no repair. */
  void enqueueIfNeeded(GroupObservation observed) {
    if (verifies.observe(observed.replication(), observed.now())
        || dueSince.containsKey(observed.group())
        || requests.hasAttempts(observed.group())
        || !new DrbdRepairs(observed).due().isEmpty()
        || new StuckReplicas(observed.replication(), observed.now()).nextChange().isPresent()) {
      enqueue(observed.group());
    }
  }

  private Optional<Instant> reconcile(GroupId group) {
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    List<DrbdCommand> due = new DrbdRepairs(observed).due();
    Optional<Instant> renewal =
        verifies.observe(observed.replication(), observed.now())
            ? Optional.of(observed.now().plus(VERIFY_CHECK_INTERVAL))
            : Optional.empty();
    Optional<Instant> retry = Optional.empty();
    if (due.isEmpty()) {
      dueSince.remove(group);
    } else {
      if (dueSince.putIfAbsent(group, observed.now()) == null) {
        // A Primary becomes stale through time alone, without a new fact.
        renewStatus.accept(group);
      }
      retry = request(observed, due);
    }
    return Stream.of(
            retry,
            renewal,
            requests.collectResults(observed),
            new StuckReplicas(observed.replication(), observed.now()).nextChange())
        .flatMap(Optional::stream)
        .min(Instant::compareTo);
  }

  private Optional<Instant> request(GroupObservation observed, List<DrbdCommand> due) {
    if (due.stream().noneMatch(DrbdCommand::agentCanRun)
        || !runtime.mayActFor(observed.group(), observed.ownership())) {
      return Optional.empty();
    }
    Instant since = dueSince.getOrDefault(observed.group(), observed.now());
    boolean settled = since.plus(BEFORE_LINK_REPAIR).isBefore(observed.now());
    // A failover that waits for a verify has stopped its VMs.
    boolean urgent = observed.ownership().flatMap(o -> o.ownership().lock()).isPresent();
    requests.request(
        observed,
        origin(observed.ownership().orElseThrow()),
        due.stream()
            .filter(command -> settled || command.peer().isEmpty())
            .filter(command -> urgent || verifies.admit(command, observed.now()))
            .toList());
    return Optional.of(observed.now().plus(RETRY_INTERVAL));
  }

  private ActionOrigin origin(ObservedOwnership current) {
    return current
        .ownership()
        .lock()
        .flatMap(lock ->
            views
                .operation(lock)
                .<ActionOrigin>map(fact -> new ActionOrigin.Failover(lock.failover(), fact)))
        .orElseGet(() -> new ActionOrigin.Automatic(current.uid()));
  }
}
