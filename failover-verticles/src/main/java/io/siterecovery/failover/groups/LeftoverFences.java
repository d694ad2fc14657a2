package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.membership.LeftoverFence;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.LeftoverClaim;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes each {@link LeftoverFence} and {@link LeftoverClaim}. It works by namespace, because
 * their groups may be gone.
 */
public final class LeftoverFences implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(LeftoverFences.class);

  /** A leftover can also wait for its group or for a sync, whose end need not change its VM. */
  private static final Duration RECHECK = Duration.ofSeconds(10);

  /** Finding the leftover PVCs reads the whole fence, so it is not done for each change. */
  private static final Duration CLAIMS_DELAY = Duration.ofSeconds(1);

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final MemberRemovalEffects effects;
  private final Predicate<GroupId> isSyncing;
  private final ReconcileQueue<String> queue;

  public LeftoverFences(DeploymentServices services, Predicate<GroupId> isSyncing) {
    this.runtime = services.runtime();
    this.views = services.views();
    this.effects =
        new MemberRemovalEffects(
            services.ports(), services.view(), services.ownerships(), services.fences());
    this.isSyncing = isSyncing;
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      views.fencedNamespaces().forEach(queue::enqueue);
    }
    for (Change change : batch.changes()) {
      if (change instanceof Change.Machines(var namespace, var vms)) {
        enqueueIfLeftover(namespace, vms);
        queue.enqueueAfter(namespace, CLAIMS_DELAY);
      } else if (change instanceof Change.Running(var namespace, var vms)) {
        enqueueIfLeftover(namespace, vms);
      } else if (change instanceof Change.GroupSpec(var group, var vms)) {
        enqueueIfLeftover(group.namespace(), vms);
        queue.enqueueAfter(group.namespace(), CLAIMS_DELAY);
      } else if (change instanceof Change.Namespace(var name)) {
        queue.enqueue(name);
      }
    }
  }

  private void enqueueIfLeftover(String namespace, Set<String> vms) {
    if (!views.leftoverFences(namespace, _ -> vms).isEmpty()) {
      queue.enqueue(namespace);
    }
  }

  private Optional<Instant> reconcile(String namespace) {
    boolean isWaiting = false;
    List<Future<?>> running = new ArrayList<>();
    for (LeftoverFence entry : views.leftoverFences(namespace, fence -> fence.claims().keySet())) {
      GroupId group = entry.group();
      Optional<Step.UnfenceLast> removal = entry.removal();
      // A sync that began before the removal can still create a copy, which must find its fence.
      if (entry.awaitsItsGroup() || isSyncing.test(group)) {
        isWaiting = true;
      } else if (removal.isPresent() && runtime.mayActFor(group, views.ownership(group))) {
        LOG.atInfo()
            .addKeyValue("tenant", runtime.tenant())
            .addKeyValue("vm", namespace + "/" + entry.here().name())
            .addKeyValue("cluster", entry.site())
            .log("unfencing a VM that is in no group");
        running.add(effects.unfenceLast(group, removal.get()));
      }
    }
    for (LeftoverClaim claim : views.leftoverClaims(namespace)) {
      GroupId group = claim.group();
      if (views.isInOperation(group) || isSyncing.test(group) || isRecorded(claim)) {
        isWaiting = true;
      } else if (runtime.mayActFor(group, views.ownership(group))) {
        running.add(effects.unfence(claim));
      }
    }
    await(Future.join(running));
    return isWaiting ? Optional.of(runtime.now().plus(RECHECK)) : Optional.empty();
  }

  /** A group fences the PVCs of its members, even if their VMs are gone. */
  private boolean isRecorded(LeftoverClaim claim) {
    return views.ownership(claim.group()).stream()
        .flatMap(observed -> observed.ownership().recorded().values().stream())
        .anyMatch(claims -> claims.contains(FenceEntries.name(claim.entry())));
  }
}
