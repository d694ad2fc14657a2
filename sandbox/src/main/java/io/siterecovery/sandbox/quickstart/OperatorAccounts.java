package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.DrbdOperator;
import java.nio.file.Path;

/** The DRBD Operator's accounts at a site's API server, with the permissions of their manifests. */
final class OperatorAccounts {

  static DrbdOperator.Site at(SiteApi site, Clusters clusters, Path home) {
    Role role = site.role();
    return new DrbdOperator.Site(
        role.cluster(),
        role.nodes(),
        clusters.players(role),
        account(site, clusters, home, "controller"),
        account(site, clusters, home, "node"));
  }

  /** Only an embedded API server can issue credentials. */
  private static String account(SiteApi site, Clusters clusters, Path home, String part) {
    if (!(clusters instanceof EmbeddedClusters embedded)) {
      return clusters.players(site.role());
    }
    String name = "drbd-operator-" + part;
    ManifestRoles.of(home.resolve("drbd-operator/deploy/rbac-" + part + ".yaml"))
        .grant(site, "site-recovery:" + name);
    return embedded.server(site.role()).kubeconfig(name, "site-recovery:" + name);
  }

  private OperatorAccounts() {}
}
