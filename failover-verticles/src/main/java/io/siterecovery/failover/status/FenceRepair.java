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
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Restores the fence's admission policies after an outage of a site or of the quorum cluster.
 * Administrators may have removed them meanwhile, to start VMs without the control plane.
 */
public final class FenceRepair implements Capability {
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

  private Optional<Instant> repair(ClusterId site) {
    // An unreachable site is repaired when it returns.
    if (services.view().reachability(site.name()).filter(ReachabilityFact::reachable).isPresent()) {
      await(services.policies().repair(services.ports().cluster(site.name())));
    }
    return Optional.empty();
  }
}
