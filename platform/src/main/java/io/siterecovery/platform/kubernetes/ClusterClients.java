package io.siterecovery.platform.kubernetes;

import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.flowcontrol.ClusterCallLimiters;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.transport.UrlClient;
import io.vertx.core.Vertx;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Creates the clients of this process. They share a limit of concurrent calls for each physical
 * cluster, and a cache of objects from watches.
 */
public final class ClusterClients implements KubernetesCluster.Factory {

  private final ClusterCallLimiters limiters = new ClusterCallLimiters();
  private final ObjectCache objects = new ObjectCache();

  /** Creates a client that shares neither with other clients. */
  @Override
  public KubernetesCluster connect(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid,
      @Nullable AddressRules addresses) {
    return new ClusterClients().of(vertx, name, kubeconfig, deadline, expectedUid, name, addresses);
  }

  /**
   * Creates a client for a cluster that other tenants may use, too; nothing is sent yet.
   *
   * @param tenant has an equal share of the cluster's calls
   * @param addresses rules for the server's address; null: all addresses are allowed
   */
  public KubernetesCluster of(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid,
      String tenant,
      @Nullable AddressRules addresses) {
    return client(vertx, name, kubeconfig, deadline, expectedUid, limiter(tenant), addresses);
  }

  /** Creates the client of one of a tenant's sites. */
  public KubernetesCluster ofSite(
      Vertx vertx,
      Tenant tenant,
      ProtectionZoneSpec.Site site,
      Kubeconfig kubeconfig,
      Duration deadline,
      AddressRules addresses) {
    ClusterClient client =
        client(
            vertx,
            site.name(),
            kubeconfig,
            deadline,
            site.clusterId(),
            limiter(tenant.name()),
            addresses.granting(tenant.granted()));
    client.exclude(tenant.foreignSites());
    return client;
  }

  /** Creates the clients of services that a tenant with these address rules names by URL. */
  public ServiceClient.Factory services(Vertx vertx, AddressRules addresses) {
    return endpoint -> new UrlClient(vertx, endpoint, addresses);
  }

  /** Creates the client of a service at an address that the platform has chosen. */
  public static ServiceClient service(
      Vertx vertx, ServiceClient.Endpoint endpoint, String address) {
    return new UrlClient(vertx, endpoint, address);
  }

  ClusterClient client(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid,
      TenantCallLimiter limiter,
      @Nullable AddressRules addresses) {
    return new ClusterClient(
        vertx, name, kubeconfig, deadline, expectedUid, limiter, objects, addresses);
  }

  TenantCallLimiter limiter(String tenant) {
    return new TenantCallLimiter(limiters, tenant);
  }

  ObjectCache objects() {
    return objects;
  }
}
