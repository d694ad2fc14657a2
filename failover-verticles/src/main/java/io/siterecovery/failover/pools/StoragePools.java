package io.siterecovery.failover.pools;

import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.pools.PoolReader.Replica;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides when to read the storage pools. It does not depend on any schedule, because the snapshots
 * of users and of backup tools fill a pool too.
 *
 * <p>Each read makes LINSTOR ask its satellites, and a hundred deployments can share one LINSTOR.
 * So a deployment whose pools have room makes one request in five minutes.
 */
public final class StoragePools implements Capability {

  private static final Duration INTERVAL = Duration.ofMinutes(5);

  /** While a pool is low or unknown. */
  private static final Duration SHORT_INTERVAL = Duration.ofMinutes(1);

  /** The replicas of new disks appear in bursts. */
  private static final Duration DEBOUNCE = Duration.ofSeconds(10);

  private static final String KEY = "storage pools";

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final LinstorRoute route;
  private final PoolReader reader;
  private final Consumer<List<PoolReading>> listener;
  private final ReconcileQueue<String> queue;
  private Set<Replica> lastRead = Set.of();
  private Instant due = Instant.EPOCH;
  private long disksVersion = -1;

  public StoragePools(DeploymentServices services, Consumer<List<PoolReading>> listener) {
    this.services = services;
    this.runtime = services.runtime();
    this.route = LinstorRoute.of(services.ports());
    this.reader = new PoolReader(new LinstorApi(route));
    this.listener = listener;
    this.queue = runtime.queue(_ -> Urgency.TELLS, _ -> reconcile());
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (disksVersion != services.view().disksVersion()) {
      disksVersion = services.view().disksVersion();
      queue.enqueueAfter(KEY, DEBOUNCE);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile() {
    Set<Replica> replicas = replicas();
    Instant now = runtime.now();
    if (!now.isBefore(due) || !replicas.equals(lastRead)) {
      Set<String> reporting =
          services.views().reportingAgents(now).stream()
              .map(agent -> agent.node())
              .collect(Collectors.toSet());
      // A node that is down has a finding of its own, and may never return.
      List<PoolReading> readings =
          reader.read(replicas, now).stream()
              .filter(pool -> pool.failure().isEmpty() || reporting.contains(pool.node()))
              .toList();
      lastRead = replicas;
      due = now.plus(readings.stream().allMatch(StoragePools::hasRoom) ? INTERVAL : SHORT_INTERVAL);
      listener.accept(readings);
    }
    return Optional.of(due);
  }

  private static boolean hasRoom(PoolReading pool) {
    return pool.failure().isEmpty()
        && pool.space().filter(space -> space.isBelow(PoolSpace.LOW_PERCENT)).isEmpty();
  }

  /** Only the deployment's own disks are routed to it, so these lead to no other tenant's pool. */
  private Set<Replica> replicas() {
    if (services.tenant().usesDrbdOperator()) {
      return Set.of();
    }
    return services.views().sites().stream()
        .flatMap(site -> services.view().agents().drbdOf(site.name()).stream())
        // A disk that has failed in a full pool is Diskless, but no client.
        .filter(report ->
            report.state().volumes().stream()
                .anyMatch(volume ->
                    !volume.disk().is(DiskState.DISKLESS) || Boolean.FALSE.equals(volume.client())))
        .map(report ->
            new Replica(report.cluster(), report.state().node(), report.state().resource()))
        .collect(Collectors.toSet());
  }
}
