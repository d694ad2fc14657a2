package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Restores the fence's admission policies if they were deleted or changed. It looks every minute,
 * and at once after an outage of a site or of the quorum cluster, because administrators may have
 * removed them meanwhile to start VMs without the control plane.
 */
public final class FenceRepair implements Capability {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final DeploymentServices services;
  private final ReconcileQueue<ClusterId> queue;

  /** Since when each cluster has been reachable. */
  private final Map<String, Instant> reachableSince = new HashMap<>();

  public FenceRepair(DeploymentServices services) {
    this.services = services;
    this.queue = services.runtime().queue(_ -> Urgency.NORMAL, this::repair);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      boolean quorumClusterReturned = hasReturned(FactKey.QUORUM);
      for (ClusterId site : services.views().sites()) {
        if (hasReturned(site.name()) || quorumClusterReturned) {
          queue.enqueue(site);
        } else {
          queue.enqueueAfter(site, INTERVAL);
        }
      }
    }
  }

  private boolean hasReturned(String cluster) {
    Optional<Instant> since =
        services
            .view()
            .reachability(cluster)
            .filter(ReachabilityFact::reachable)
            .map(ReachabilityFact::since);
    return since
        .map(now -> reachableSince.put(cluster, now))
        .filter(before -> !before.equals(since.get()))
        .isPresent();
  }

  /**
   * Without the quorum cluster, {@code pgctl force-start} may have removed a binding on purpose.
   */
  private Optional<Instant> repair(ClusterId site) {
    if (services.view().reachability(site.name()).filter(ReachabilityFact::reachable).isPresent()
        && !services.views().isQuorumUnreachable()) {
      Optional<Boolean> before = services.policies().isInstalled(site);
      await(services.policies().repair(services.ports().cluster(site.name())));
      if (!before.equals(services.policies().isInstalled(site))) {
        services.everythingChanged().run();
      }
    }
    return Optional.of(services.runtime().now().plus(INTERVAL));
  }
}
