package io.siterecovery.failover.snapshots;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.snapshot.RestoredDisks;
import io.siterecovery.failover.core.snapshot.SnapshotPolicy;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a restored disk the replicas that its predecessor had, as soon as their nodes are online.
 * {@code pgctl restore} creates only one, and lists the others in LINSTOR, where tenants cannot
 * write. So the control plane only finishes what a user with access to LINSTOR has begun.
 */
public final class RestoredReplicas implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(RestoredReplicas.class);
  private static final Duration DEBOUNCE = Duration.ofMillis(200);
  private static final Duration RECHECK = Duration.ofSeconds(5);

  private record Warning(ClusterId site, String text) {}

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final LinstorRoute route;
  private final ReconcileQueue<GroupId> queue;
  private final Map<GroupId, Warning> warnings = new HashMap<>();

  public RestoredReplicas(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.route = LinstorRoute.of(services.ports());
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    if (services.view().hasRestoredDisks() && !services.views().isInOperation(group)) {
      queue.enqueueAfter(group, DEBOUNCE);
    }
  }

  @Override
  public void close() {
    route.close();
  }

  private Optional<Instant> reconcile(GroupId group) {
    GroupObservation observed =
        services.views().observe(group, runtime.instanceId(), runtime.now());
    List<String> resources =
        runtime.mayActFor(group, observed.ownership())
            ? RestoredDisks.unreplicated(observed)
            : List.of();
    Optional<Warning> warning = Optional.empty();
    boolean waits = false;
    for (String resource : resources) {
      try {
        waits |= !complete(group, resource);
      } catch (KubernetesFailure | LinstorRefusal failure) {
        waits = true;
        String text =
            "the restored volume %s of %s cannot get its replicas: %s"
                .formatted(resource, group, failure.getMessage());
        warning = observed.activeSite().map(site -> new Warning(site, UserText.line(text)));
      }
    }
    report(group, warning);
    Instant next = runtime.now().plus(RECHECK);
    if (!resources.isEmpty()) {
      queue.throttleUntil(group, next);
    }
    return waits ? Optional.of(next) : Optional.empty();
  }

  /** Returns false while a node is offline. */
  private boolean complete(GroupId group, String resource) {
    LinstorApi linstor = new LinstorApi(route);
    JsonNode properties = linstor.properties(resource);
    if (!properties.has(Restores.PENDING_REPLICAS)
        || VolumeOrigin.of(properties)
            .filter(origin -> origin.proves(group.namespace()))
            .isEmpty()) {
      return true;
    }
    Linstor state = linstor.inspect(List.of(resource));
    List<Placement> pending = Placement.parse(properties.path(Restores.PENDING_REPLICAS).asText());
    List<Set<String>> sites =
        services.views().sites().stream()
            .map(site -> services.view().list(site.name(), ResourceKind.NODE, "").keySet())
            .toList();
    List<Placement> missing =
        RestoredDisks.missing(pending, state, sites)
            .orElseThrow(() ->
                new LinstorRefusal(
                    "LINSTOR no longer has one of the storage pools %s. Bring a node with a pool of that name online at its site"
                        .formatted(Placement.format(pending))));
    List<Placement> online =
        missing.stream().filter(where -> state.online().contains(where.node())).toList();
    for (Placement where : online) {
      Pool pool = state.pools().get(where.toString());
      // The sync writes all the data, and a full thin pool stops every VM on its node.
      Optional<String> lack =
          pool == null
              ? Optional.empty()
              : SnapshotPolicy.lackOfRoom(where.toString(), pool, linstor.allocatedKib(resource));
      if (lack.isPresent()) {
        throw new LinstorRefusal(lack.get());
      }
      linstor.addReplica(resource, where);
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("group", group)
          .addKeyValue("resource", resource)
          .addKeyValue("node", where.node())
          .log("added a replica to a restored disk");
    }
    if (online.size() < missing.size()) {
      return false;
    }
    linstor.clearProperty(resource, Restores.PENDING_REPLICAS);
    return true;
  }

  private void report(GroupId group, Optional<Warning> now) {
    Warning before = warnings.remove(group);
    if (before != null) {
      services.view().siteWarning(before.site(), before.text(), false);
    }
    now.ifPresent(warning -> {
      warnings.put(group, warning);
      services.view().siteWarning(warning.site(), warning.text(), true);
    });
  }
}
