package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.Watch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Watches the fence's admission policies, and restores them as soon as one is deleted or changed.
 * Nothing can prevent that, because Kubernetes exempts admission policies from admission.
 */
public final class FenceRepair implements Capability {

  /** Limits a fight with a tool that reverts the policies. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  /** For a site that does not serve the policies, or refuses them. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final DeploymentServices services;
  private final ReconcileQueue<ClusterId> queue;
  private final Map<ClusterId, List<Watch>> watches = new HashMap<>();

  /** The sites whose policies may have changed since they were last compared. */
  private final Set<ClusterId> unchecked = new HashSet<>();

  public FenceRepair(DeploymentServices services) {
    this.services = services;
    this.queue = services.runtime().queue(_ -> Urgency.NORMAL, this::repair);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (!batch.everything()) {
      return;
    }
    for (ClusterId site : services.views().sites()) {
      if (!services.policies().isInstalled(site).orElse(false)) {
        queue.enqueueAfter(site, RETRY);
      } else if (!watches.containsKey(site)) {
        watches.put(site, services.policies().follow(api(site), new Handler(site)));
      } else if (unchecked.contains(site)) {
        queue.enqueue(site);
      }
    }
  }

  @Override
  public void close() {
    watches.values().forEach(all -> all.forEach(Watch::close));
  }

  /**
   * Waits while the policies may have been removed on purpose: by {@code pgctl force-start} if the
   * quorum cluster is unreachable, and by the tenant-manager if the deployment is being removed.
   */
  private Optional<Instant> repair(ClusterId site) {
    if (services.views().isQuorumUnreachable()
        || services.views().isBeingRemoved()
        || services
            .view()
            .reachability(site.name())
            .filter(ReachabilityFact::reachable)
            .isEmpty()) {
      return Optional.empty();
    }
    unchecked.remove(site);
    Optional<Boolean> before = services.policies().isInstalled(site);
    await(services.policies().repair(api(site)));
    Optional<Boolean> after = services.policies().isInstalled(site);
    if (!before.equals(after)) {
      services.everythingChanged().run();
    }
    Instant now = services.runtime().now();
    queue.throttleUntil(site, now.plus(MIN_INTERVAL));
    return after.filter(installed -> !installed).map(_ -> now.plus(RETRY));
  }

  private KubernetesApi api(ClusterId site) {
    return services.ports().cluster(site.name());
  }

  private final class Handler implements Follower {

    private final ClusterId site;

    Handler(ClusterId site) {
      this.site = site;
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      listed();
    }

    @Override
    public void vanished(String namespace, String name) {
      listed();
    }

    @Override
    public void listed() {
      unchecked.add(site);
      queue.enqueue(site);
    }

    @Override
    public void lost(KubernetesFailure failure) {
      unchecked.add(site);
    }
  }
}
