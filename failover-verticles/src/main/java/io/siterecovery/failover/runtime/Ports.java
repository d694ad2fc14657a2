package io.siterecovery.failover.runtime;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.linstor.QuorumLinstor;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connections of one deployment's work: three clusters, the broker and a clock.
 *
 * @param instanceId of this run of the control plane; the id of a later run sorts after it
 * @param eventCount numbers the Kubernetes Events, so that two about the same object in the same
 *     millisecond get different names
 */
public record Ports(
    Tenant tenant,
    String instanceId,
    KubernetesApi quorum,
    KubernetesApi primary,
    KubernetesApi dr,
    EventWriter writer,
    Clock clock,
    ServiceClient.Factory services,
    Optional<QuorumLinstor.Network> quorumNetwork,
    Counters counters,
    Optional<Resolver> resolver,
    AtomicLong eventCount) {

  /** Ports without services and metrics. */
  public Ports(
      Tenant tenant,
      String instanceId,
      KubernetesApi quorum,
      KubernetesApi primary,
      KubernetesApi dr,
      EventWriter writer,
      Clock clock) {
    this(
        tenant,
        instanceId,
        quorum,
        primary,
        dr,
        writer,
        clock,
        ServiceClient.Factory.NONE,
        Optional.empty(),
        Counters.NONE,
        Optional.empty(),
        new AtomicLong());
  }

  public static Ports of(TenantContext context, Counters counters) {
    return new Ports(
        context.tenant(),
        context.instanceId(),
        context.quorum(),
        context.primary(),
        context.dr(),
        context.writer(),
        context.clock(),
        context.services(),
        Optional.of(QuorumLinstor.Network.of(context.vertx())),
        counters,
        context
            .tenant()
            .granted()
            .network()
            .resolver()
            .map(address -> new DnsServer(context.vertx(), address)),
        new AtomicLong());
  }

  /**
   * @param name canonical name of a workload cluster, or {@link FactKey#QUORUM}
   * @throws IllegalArgumentException if the deployment has no such cluster
   */
  public KubernetesApi cluster(String name) {
    if (name.equals(tenant.primary())) {
      return primary;
    }
    if (name.equals(tenant.dr())) {
      return dr;
    }
    if (name.equals(FactKey.QUORUM)) {
      return quorum;
    }
    throw new IllegalArgumentException("tenant " + tenant.name() + " has no cluster " + name);
  }
}
