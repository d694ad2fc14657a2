package io.siterecovery.failover.snapshots;

import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Resumes the writes that any snapshot has left paused, including a user's or a backup tool's.
 *
 * <p>LINSTOR pauses writes on all replicas, takes the snapshots, and resumes. If its controller or
 * a satellite dies in between, nothing does the last step. The guest would hang, and an emergency
 * failover would refuse the paused replica. Any change of a property makes LINSTOR apply its
 * desired state again, which resumes writes unless a snapshot really is in progress. Resuming them
 * on the node would spoil such a snapshot, so that is left to an administrator.
 */
public final class PausedWrites implements Capability {

  private static final Duration DEBOUNCE = Duration.ofSeconds(1);

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final LinstorRoute route;
  private final ReconcileQueue<GroupId> queue;
  private final Map<GroupId, Pauses> pauses = new HashMap<>();

  public PausedWrites(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.route = LinstorRoute.of(services.ports());
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    if (services.view().agents().hasPausedWrites() && !services.tenant().usesDrbdOperator()) {
      queue.enqueueAfter(group, DEBOUNCE);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile(GroupId group) {
    Pauses known =
        pauses.computeIfAbsent(group, _ -> new Pauses(new LinstorApi(route), runtime::now));
    Optional<Instant> next = known.update(toResume(group));
    if (next.isEmpty()) {
      pauses.remove(group);
    }
    return next;
  }

  private Set<String> toResume(GroupId group) {
    Instant now = runtime.now();
    GroupObservation observed = services.views().observe(group, runtime.instanceId(), now);
    if (!runtime.mayActFor(group, observed.ownership()) || isLeftToAdministrator(group)) {
      return Set.of();
    }
    return observed.replication().reports().stream()
        .filter(report -> report.state().suspended().contains("user"))
        .filter(report -> report.isCurrentAt(now, Freshness.REPORT))
        .map(report -> report.state().resource())
        .collect(Collectors.toSet());
  }

  /**
   * An administrator's own {@code drbdadm suspend-io} looks the same, and maintenance mode is how
   * to say so. A schedule goes on in that mode, and must not leave its VMs hanging.
   */
  private boolean isLeftToAdministrator(GroupId group) {
    return !services.views().hasSnapshotSchedule(group)
        && services.store(TypedKind.PROTECTION_ZONE).cached().stream()
            .anyMatch(zone -> zone.meta().annotations().containsKey(ApiGroups.CORDONED));
  }
}
