package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the objects that report an outage of Kafka to users: the ProtectionZone and the Failovers.
 * No facts arrive during an outage, so a new Failover would get no status, and a write to a changed
 * zone would conflict until the outage ends. No failover starts or advances meanwhile.
 */
public final class OutageReads implements Capability {
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final List<ResourceKind> FAILOVERS =
      List.of(ResourceKind.FAILOVER, ResourceKind.ALIAS_FAILOVER);

  private final DeploymentServices services;
  private final Tenant tenant;
  private final ReconcileLoop loop;
  private boolean reading;
  private Optional<Outage> confirmed = Optional.empty();

  public OutageReads(DeploymentServices services) {
    this.services = services;
    this.tenant = services.tenant();
    this.loop = services.runtime().loop("Kafka outage", this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (!reading && services.view().kafkaOutage().isPresent()) {
      reading = true;
      loop.enqueue();
    }
  }

  private Optional<Instant> reconcile() {
    Optional<Outage> now = services.views().staleBecause(services.runtime().now());
    if (!now.equals(confirmed)) {
      confirmed = now;
      services.everythingChanged().run();
    }
    reading = services.view().kafkaOutage().isPresent();
    if (!reading) {
      return Optional.empty();
    }
    List<Future<?>> lists = new ArrayList<>();
    lists.add(list(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, tenant.namespace()));
    // Until the outage is confirmed, a new Failover could be accepted on stale facts.
    if (confirmed.isPresent()) {
      FAILOVERS.forEach(kind -> lists.addAll(listEverywhere(kind)));
    }
    // A cluster may be unreachable or lack the alias kind. The next round tries again.
    await(Future.join(lists).otherwiseEmpty());
    return Optional.of(services.runtime().now().plus(INTERVAL));
  }

  private List<Future<?>> listEverywhere(ResourceKind kind) {
    List<Future<?>> lists = new ArrayList<>();
    lists.add(list(FactKey.QUORUM, kind, tenant.namespace()));
    List<String> namespaces = Objects.requireNonNullElse(tenant.zone().namespaces(), List.of());
    for (ClusterId site : services.views().sites()) {
      if (namespaces.isEmpty()) {
        lists.add(list(site.name(), kind, null));
      }
      namespaces.forEach(namespace -> lists.add(list(site.name(), kind, namespace)));
    }
    return lists;
  }

  private Future<?> list(String cluster, ResourceKind kind, @Nullable String namespace) {
    return services
        .ports()
        .cluster(cluster)
        .list(kind, namespace, null)
        .onSuccess(objects -> objects.forEach(object -> store(cluster, kind, object)));
  }

  private void store(String cluster, ResourceKind kind, GenericKubernetesResource object) {
    ObjectName name = ObjectName.of(object);
    if (cluster.equals(FactKey.QUORUM) || tenant.ownsNamespace(name.namespace())) {
      FactKey key = new FactKey(cluster, kind.qualified(), name.namespace(), name.name());
      ResponseFacts.store(services.view(), key, object);
    }
  }
}
