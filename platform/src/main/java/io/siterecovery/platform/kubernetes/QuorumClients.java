package io.siterecovery.platform.kubernetes;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.vertx.core.Vertx;
import java.time.Duration;

/**
 * Creates clients of the quorum cluster with the platform's credential. Each deployment has a
 * connection of its own, and an equal share of the calls.
 */
public final class QuorumClients implements AutoCloseable {

  private static final String PLATFORM = "";

  private final Vertx vertx;
  private final Kubeconfig kubeconfig;
  private final Duration deadline;
  private final ClusterClients clients;
  private final ClusterClient platform;

  public QuorumClients(
      Vertx vertx, Kubeconfig kubeconfig, Duration deadline, ClusterClients clients) {
    this.vertx = vertx;
    this.kubeconfig = kubeconfig;
    this.deadline = deadline;
    this.clients = clients;
    this.platform = client(PLATFORM);
  }

  /** The client for objects of all deployments. */
  public KubernetesCluster platform() {
    return platform;
  }

  public KubernetesCluster of(Tenant tenant) {
    return client(tenant.name());
  }

  @Override
  public void close() {
    platform.close();
  }

  private ClusterClient client(String tenant) {
    return clients.client(vertx, FactKey.QUORUM, kubeconfig, deadline, null, limiter(tenant), null);
  }

  private TenantCallLimiter limiter(String tenant) {
    TenantCallLimiter limiter = clients.limiter(tenant);
    limiter.setSite(FactKey.QUORUM);
    return limiter;
  }
}
