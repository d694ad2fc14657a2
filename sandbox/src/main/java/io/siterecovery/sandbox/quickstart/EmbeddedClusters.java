package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/** API servers in this process, on loopback: three, or two without a quorum cluster. */
final class EmbeddedClusters implements Clusters {

  private static final String MASTERS = "system:masters";

  /** A user with only the permissions in deploy/. */
  static final String CONTROL_PLANE = "site-recovery:control-plane";

  private static final String TENANT_MANAGER = "site-recovery:tenant-manager";

  private final Map<Role, KubernetesApiServer> servers = new EnumMap<>(Role.class);

  static EmbeddedClusters start(Vertx vertx, Path folder, boolean two) {
    EmbeddedClusters clusters = new EmbeddedClusters();
    for (Role role : Role.values()) {
      if (two && role == Role.QUORUM) {
        clusters.servers.put(role, clusters.server(Role.DR));
        continue;
      }
      clusters.servers.put(
          role,
          KubernetesApiServer.start(
              vertx,
              new KubernetesApiServer.Options(role.cluster(), folder.resolve(role.cluster()), 0)));
    }
    return clusters;
  }

  @Override
  public String administrator(Role role) {
    return server(role).kubeconfig("admin", MASTERS);
  }

  @Override
  public String players(Role role) {
    return server(role).kubeconfig("players", MASTERS);
  }

  @Override
  public String deployment(Role role, Deployment deployment) {
    return server(role).kubeconfig(deployment.user(), CONTROL_PLANE);
  }

  @Override
  public String controlPlane() {
    return server(Role.QUORUM).kubeconfig("site-recovery", CONTROL_PLANE);
  }

  @Override
  public String tenantManager() {
    return server(Role.QUORUM).kubeconfig("tenant-manager", TENANT_MANAGER);
  }

  /** Starts an empty API server in place of one that is stopped. */
  void replace(Role role, Vertx vertx, Path folder) {
    servers.put(
        role,
        KubernetesApiServer.start(
            vertx, new KubernetesApiServer.Options(role.cluster(), folder, 0)));
  }

  /** Grants the permissions of the manifest to the tenant-manager. */
  void grantTenantManager(SiteApi quorum, Path home) {
    ManifestRoles.of(home.resolve("deploy/rbac-tenant-manager.yaml")).grant(quorum, TENANT_MANAGER);
  }

  /** Grants the permissions of the manifests to the control plane. */
  void grant(SiteApi api, Path home) {
    String file = api.role() == Role.QUORUM ? "rbac-quorum.yaml" : "rbac-workload.yaml";
    ManifestRoles.of(home.resolve("deploy").resolve(file)).grant(api, CONTROL_PLANE);
  }

  @Override
  public void close() {
    Set.copyOf(servers.values()).forEach(KubernetesApiServer::close);
  }

  KubernetesApiServer server(Role role) {
    KubernetesApiServer server = servers.get(role);
    if (server == null) {
      throw new IllegalStateException("no " + role);
    }
    return server;
  }
}
