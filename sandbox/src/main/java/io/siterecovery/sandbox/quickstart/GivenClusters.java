package io.siterecovery.sandbox.quickstart;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Existing API servers, identified by the kubeconfigs in a directory. Site Recovery gets its own
 * ServiceAccounts there, so that the servers can distinguish it from users.
 */
record GivenClusters(Path folder, ProgressPrinter progress, boolean two) implements Clusters {

  private static final String NAMESPACE = "site-recovery";
  private static final String TOKEN_LIFETIME = "24h";

  /**
   * @param two whether the control plane runs on the DR cluster
   */
  static GivenClusters in(Path folder, ProgressPrinter progress, boolean two) {
    GivenClusters clusters = new GivenClusters(folder, progress, two);
    for (Role role : Role.values()) {
      if (!Files.isReadable(clusters.file(role))) {
        throw new QuickstartFailure(
            "cannot read %s: --clusters requires %s"
                .formatted(
                    clusters.file(role),
                    two
                        ? "primary.kubeconfig and dr.kubeconfig"
                        : "primary.kubeconfig, dr.kubeconfig and quorum.kubeconfig;"
                            + " without a quorum cluster, add --storage"
                            + " drbd-operator --two-clusters"));
      }
    }
    return clusters;
  }

  /**
   * Inlines the files that the kubeconfig refers to, because the control plane does not read them.
   */
  @Override
  public String administrator(Role role) {
    return kubectl(role).run("config", "view", "--raw", "--flatten", "--minify");
  }

  @Override
  public String players(Role role) {
    return serviceAccount(role, "players");
  }

  @Override
  public String deployment(Role role, Deployment deployment) {
    return serviceAccount(role, deployment.name());
  }

  @Override
  public String controlPlane() {
    return serviceAccount(Role.QUORUM, "control-plane");
  }

  @Override
  public String tenantManager() {
    return serviceAccount(Role.QUORUM, "tenant-manager");
  }

  @Override
  public void close() {}

  private String serviceAccount(Role role, String name) {
    Kubectl kubectl = kubectl(role);
    kubectl.runUnlessExists("create", "namespace", NAMESPACE);
    kubectl.runUnlessExists("create", "serviceaccount", name, "-n", NAMESPACE);
    kubectl.runUnlessExists(
        "create",
        "clusterrolebinding",
        NAMESPACE + "-" + name,
        "--clusterrole=cluster-admin",
        "--serviceaccount=" + NAMESPACE + ":" + name);
    String token;
    try {
      token = kubectl.run("create", "token", name, "-n", NAMESPACE, "--duration=" + TOKEN_LIFETIME);
    } catch (QuickstartFailure e) {
      progress.log(
          "%s does not issue ServiceAccount tokens, so %s will use your credentials there",
          role.cluster(), name);
      return administrator(role);
    }
    return """
    apiVersion: v1
    kind: Config
    current-context: site-recovery
    clusters:
    - name: cluster
      cluster:
        server: %s
        certificate-authority-data: %s
    users:
    - name: user
      user:
        token: %s
    contexts:
    - name: site-recovery
      context:
        cluster: cluster
        user: user
    """
        .formatted(
            cluster(kubectl, "server"), cluster(kubectl, "certificate-authority-data"), token);
  }

  private static String cluster(Kubectl kubectl, String field) {
    return kubectl.run(
        "config",
        "view",
        "--raw",
        "--flatten",
        "--minify",
        "-o",
        "jsonpath={.clusters[0].cluster." + field + "}");
  }

  private Kubectl kubectl(Role role) {
    return new Kubectl(file(role));
  }

  private Path file(Role role) {
    Role holder = two && role == Role.QUORUM ? Role.DR : role;
    return folder.resolve(holder.word() + ".kubeconfig");
  }
}
