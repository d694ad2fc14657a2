package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Releases the locks of finished or deleted operations, and rolls back groups that they left
 * without an active site. Decisions are based on the ownership alone.
 */
final class OrphanedLocks {

  private static final int MAX_ROUNDS = 32;

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final FailoverObserver observer;
  private final FailoverStore store;
  private final OwnershipStore ownerships;
  private final LockLease leases;
  private final Decisions decisions;
  private final FailoverEffectExecutor executor;
  private final ReconcileQueue<GroupId> orphans;

  OrphanedLocks(
      TenantRuntime runtime,
      GroupViews views,
      FailoverObserver observer,
      FailoverAdapters adapters,
      Decisions decisions,
      FailoverEffectExecutor executor) {
    this.runtime = runtime;
    this.views = views;
    this.observer = observer;
    this.store = adapters.store();
    this.ownerships = adapters.ownerships();
    this.leases = adapters.leases();
    this.decisions = decisions;
    this.executor = executor;
    this.orphans = runtime.queue(views::urgency, this::reconcile);
  }

  /** Enqueues a group if its lock is orphaned. */
  void enqueue(GroupId group) {
    views
        .ownership(group)
        .map(ObservedOwnership::ownership)
        .filter(this::isOrphaned)
        .ifPresent(_ -> orphans.enqueue(group));
  }

  /**
   * Whether the operation no longer exists, or finished and left the group without an active site.
   */
  private boolean isOrphaned(Ownership ownership) {
    return ownership
        .lock()
        .map(lock -> !exists(lock))
        .orElse(ownership.owner() instanceof Owner.Moving);
  }

  /**
   * Whether the Failover with the lock still exists. Another Failover of the same name does not
   * count.
   */
  private boolean exists(Ownership.Lock lock) {
    return store
        .cached(lock.failover())
        .filter(failover -> failover.meta().uid().equals(lock.uid()))
        .isPresent();
  }

  /** Whether the group is frozen. Its lock is then kept until an operator intervenes. */
  boolean requiresOperator(GroupId group, String uid) {
    return views.ownership(group).filter(o -> o.ownership().isLockedBy(uid)).isPresent()
        && observer.group(group, runtime.now()).frozenBy().isPresent();
  }

  /** Completes whatever the ownership still requires after an operation has finished. */
  private Optional<Instant> reconcile(GroupId group) {
    FailoverMemory memory = new FailoverMemory();
    for (int round = 0; round < MAX_ROUNDS && views.isQuorumListed(); round++) {
      Optional<Ownership> ownership =
          views.ownership(group).map(ObservedOwnership::ownership).filter(this::isOrphaned);
      if (ownership.isEmpty()
          || observer.group(group, runtime.now()).frozenBy().isPresent()
          || ownership.get().lock().filter(this::isStored).isPresent()) {
        return Optional.empty();
      }
      boolean acted =
          ownership
              .get()
              .lock()
              .map(lock -> releaseOrphan(group, lock.uid(), memory))
              .orElseGet(() -> rollBack(group));
      if (!acted) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  /**
   * Releases a lock whose Failover was deleted. Deleting its Leases is attempted once, because
   * nothing would retry it.
   */
  private boolean releaseOrphan(GroupId group, String uid, FailoverMemory memory) {
    boolean acted = release(group, uid, memory);
    if (acted) {
      leases.delete(group, uid);
    }
    return acted;
  }

  /** Whether the Failover is stored. The view may not show it yet. */
  private boolean isStored(Ownership.Lock lock) {
    return await(store.read(lock.failover()))
        .filter(failover -> failover.meta().uid().equals(lock.uid()))
        .isPresent();
  }

  private boolean rollBack(GroupId group) {
    GroupObservation observed = observer.group(group, runtime.now());
    if (observed.ownership().isEmpty()
        || !(observed.ownership().get().ownership().owner()
            instanceof Owner.Moving(var from, var to))
        || !runtime.mayActFor(group, observed.ownership())) {
      return false;
    }
    ObservedOwnership current = observed.ownership().get();
    if (!current.ownership().actsFor(runtime.instanceId())) {
      await(ownerships.write(group, current, current.ownership().takenBy(runtime.instanceId())));
      return true;
    }
    List<Effect> left =
        decisions.rollBack(
            current, FailoverObserver.side(from, observed), FailoverObserver.side(to, observed));
    for (Effect effect : left) {
      await(executor.execute(group, observed, effect, new FailoverMemory()));
    }
    return !left.isEmpty();
  }

  /** Releases the lock if this Failover has it. Returns false if nothing is left to do. */
  boolean release(GroupId id, String uid, FailoverMemory memory) {
    GroupObservation observed = observer.group(id, runtime.now());
    if (observed.ownership().isEmpty() || !runtime.mayActFor(id, observed.ownership())) {
      return false;
    }
    ObservedOwnership current = observed.ownership().get();
    if (current.ownership().isLockedBy(uid) && !current.ownership().actsFor(runtime.instanceId())) {
      await(ownerships.write(id, current, current.ownership().takenBy(runtime.instanceId())));
      return true;
    }
    boolean reachable =
        current
            .ownership()
            .owner()
            .home()
            .filter(home -> FailoverObserver.side(home, observed).reachable())
            .isPresent();
    List<Effect> left =
        decisions.releaseLock(
            current.ownership(), current, uid, reachable, memory.desiredStateShown);
    for (Effect effect : left) {
      await(executor.execute(id, observed, effect, memory));
    }
    return !left.isEmpty();
  }
}
