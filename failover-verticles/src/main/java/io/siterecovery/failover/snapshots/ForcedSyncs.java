package io.siterecovery.failover.snapshots;

import io.siterecovery.common.LinstorProperties;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.adapter.LinstorDefinitions;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the protected disks that lack {@link LinstorProperties#FORCED_SYNC}. Their storage class
 * cannot tell, because it may have been corrected since they were created. LINSTOR never removes
 * that property, so a deployment whose disks all have it causes no further calls.
 */
public final class ForcedSyncs implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(ForcedSyncs.class);
  private static final Duration DEBOUNCE = Duration.ofSeconds(5);
  private static final Duration RECHECK = Duration.ofSeconds(30);

  private final DeploymentServices services;
  private final LinstorRoute route;
  private final ReconcileQueue<String> queue;
  private final Set<String> forced = new HashSet<>();
  private boolean hasFailed;

  public ForcedSyncs(DeploymentServices services) {
    this.services = services;
    this.route = LinstorRoute.of(services.ports());
    this.queue = services.runtime().queue(_ -> Urgency.TELLS, _ -> reconcile());
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything() || !batch.redefined().isEmpty()) {
      queue.enqueueAfter(services.runtime().tenant(), DEBOUNCE);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile() {
    Set<String> open = new TreeSet<>(resourcesAt(services.views().sites().getFirst()));
    open.retainAll(resourcesAt(services.views().sites().getLast()));
    forced.retainAll(open);
    open.removeAll(forced);
    try {
      Set<String> lacking = new HashSet<>();
      new LinstorDefinitions(route)
          .properties(open)
          .forEach((resource, properties) ->
              (LinstorProperties.forcesSync(properties) ? forced : lacking).add(resource));
      services.view().applyUnforcedSyncs(lacking);
      hasFailed = false;
    } catch (KubernetesFailure | LinstorRefusal failure) {
      // What is known stays, and so does the finding about the storage class.
      if (!hasFailed) {
        LOG.atWarn()
            .addKeyValue("tenant", services.runtime().tenant())
            .addKeyValue("reason", String.valueOf(failure.getMessage()))
            .log("failed to read the properties of disks from LINSTOR");
      }
      hasFailed = true;
    }
    if (forced.containsAll(open)) {
      return Optional.empty();
    }
    Instant next = services.runtime().now().plus(RECHECK);
    queue.throttleUntil(services.runtime().tenant(), next);
    return Optional.of(next);
  }

  private Set<String> resourcesAt(ClusterId site) {
    return services.view().list(site.name(), ResourceKind.PERSISTENT_VOLUME, "").values().stream()
        .filter(PersistentVolumeFact.class::isInstance)
        .map(PersistentVolumeFact.class::cast)
        .filter(pv -> CsiDriver.NAME.equals(pv.driver()))
        .flatMap(pv -> Optional.ofNullable(pv.volumeHandle()).stream())
        .map(handle -> VolumeHandle.of(handle).resource())
        .collect(Collectors.toSet());
  }
}
