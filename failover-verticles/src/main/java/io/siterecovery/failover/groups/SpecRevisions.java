package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.membership.SpecRevision;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Records the {@link SpecRevision} of each group on its objects. */
public final class SpecRevisions implements Capability {
  /** Lets the writes that follow an edit go first, so that they do not conflict with these. */
  private static final Duration DELAY = Duration.ofMillis(300);

  private final DeploymentServices services;
  private final ReconcileQueue<GroupId> queue;

  public SpecRevisions(DeploymentServices services) {
    this.services = services;
    this.queue = services.runtime().queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.redefined().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    queue.enqueueAfter(group, DELAY);
  }

  private Optional<Instant> reconcile(GroupId group) {
    TenantRuntime runtime = services.runtime();
    if (services.views().isInOperation(group)
        || !runtime.mayActFor(group, services.views().ownership(group))) {
      return Optional.empty();
    }
    GroupObservation observed =
        services.views().observe(group, runtime.instanceId(), runtime.now());
    return SyncDirection.of(observed)
        .flatMap(_ -> SpecRevision.toRecord(observed))
        .map(write -> {
          await(services.groupObjects().settle(group, write));
          return runtime.now();
        });
  }
}
