package io.siterecovery.failover.snapshots;

import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.adapter.WriteResumption;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Resumes the writes that a scheduled snapshot has left paused.
 *
 * <p>LINSTOR pauses writes on all replicas, takes the snapshots, and resumes. If its controller or
 * a satellite dies in between, nothing does the last step. The guest would hang, and an emergency
 * failover would refuse the paused replica. Any change of a property makes LINSTOR apply its
 * desired state again, which resumes writes unless a snapshot really is in progress.
 */
public final class PausedWrites implements Capability {

  /**
   * A snapshot rarely pauses writes for longer, and calls during it would only slow LINSTOR down.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private record Pause(Instant since, WriteResumption calls, Set<String> resumed) {}

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final LinstorRoute route;
  private final ReconcileQueue<GroupId> queue;
  private final Map<GroupId, Pause> pauses = new HashMap<>();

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
    if (services.views().hasSnapshotSchedule(group) && !services.tenant().usesDrbdOperator()) {
      queue.enqueueAfter(group, INTERVAL);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile(GroupId group) {
    Instant now = runtime.now();
    GroupObservation observed = services.views().observe(group, runtime.instanceId(), now);
    Set<String> paused =
        observed.replication().reports().stream()
            .filter(report -> report.state().suspended().contains("user"))
            .filter(report -> report.isCurrentAt(now, Freshness.REPORT))
            .map(report -> report.state().resource())
            .collect(Collectors.toSet());
    LinstorApi linstor = new LinstorApi(route);
    if (paused.isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
      Optional.ofNullable(pauses.remove(group))
          .ifPresent(ended -> ended.resumed().forEach(linstor::forgetResumed));
      return Optional.empty();
    }
    Pause pause =
        pauses.computeIfAbsent(
            group, _ -> new Pause(now, new WriteResumption(runtime::now), new HashSet<>()));
    if (now.isAfter(pause.since().plus(PATIENCE))) {
      pause.resumed().addAll(paused);
      pause.calls().resume(linstor, paused, paused::contains);
    }
    return Optional.of(now.plus(INTERVAL));
  }
}
