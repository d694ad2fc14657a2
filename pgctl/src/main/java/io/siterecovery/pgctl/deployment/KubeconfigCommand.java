package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl kubeconfig}: generates a kubeconfig for the onboarding API. Its service account has
 * only the permissions that the control plane needs.
 */
@Command(
    name = "kubeconfig",
    description = {
      "Print a workload cluster's kubeconfig for use with pgctl deployment create.",
      "Creates a service account with the permissions that the control plane needs, and a token for it."
    })
public final class KubeconfigCommand implements Callable<Integer> {

  private static final String ACCOUNT = "siterecovery-control-plane";
  private static final String NAMESPACE = "site-recovery";
  private static final int HOUR = 3600;
  static final int YEAR_HOURS = 8760;

  /** A kubeconfig, and when its token expires. */
  record Issued(String kubeconfig, String expires) {
    @Override
    public String toString() {
      return "Issued[expires=" + expires + "]";
    }
  }

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "CLUSTER",
      description = "Name or role of the cluster (default: the cluster in --kubeconfig).")
  private @Nullable String cluster;

  @Option(
      names = "--hours",
      paramLabel = "HOURS",
      description = "Token lifetime (default: one year). The cluster may issue a shorter one.")
  private int hours = YEAR_HOURS;

  private final Connection clusters = new Connection();

  @Mixin final ClusterOptions clusterOptions = clusters.options;

  @Override
  public Integer call() {
    Issued issued = issue(site().api(), hours);
    Terminal terminal = clusters.terminal();
    terminal.document(issued.kubeconfig());
    terminal.error(
        "The token expires at "
            + issued.expires()
            + ". Keep this kubeconfig secret: it can start and stop VMs on the cluster.");
    return 0;
  }

  /** Creates the service account and its RBAC rules if they are missing, and issues a new token. */
  static Issued issue(ApiServer api, int hours) {
    String authorities = api.access().getCaCertData();
    if (api.access().isTrustCerts() || !"https".equals(api.address().getScheme())) {
      throw Failure.configuration(
          "the connection to "
              + api.name()
              + " does not use verified TLS, which is required. Use an https server without insecure-skip-tls-verify");
    }
    String namespace = Installation.ofControlPlaneAccess(api).namespace();
    // A chart in another namespace has created these objects there.
    if (namespace.equals(NAMESPACE)) {
      apply(api, namespace());
      rbacObjects().forEach(object -> apply(api, object));
    }
    ObjectNode request = ResourceJson.mapper().createObjectNode();
    request.put("apiVersion", "authentication.k8s.io/v1").put("kind", "TokenRequest");
    request.putObject("spec").put("expirationSeconds", hours * HOUR);
    JsonNode status =
        api.create(
                ApiServer.path(ResourceKind.SERVICE_ACCOUNT, namespace, ACCOUNT) + "/token",
                request)
            .path("status");
    return new Issued(
        kubeconfig(api, authorities, status.path("token").asText()),
        status.path("expirationTimestamp").asText());
  }

  private Site site() {
    if (cluster == null) {
      if (clusters.sites().size() > 1) {
        throw Failure.configuration(
            "specify a cluster: "
                + String.join(" or ", clusters.workloads().stream().map(Site::name).toList()));
      }
      return clusters.sites().getFirst();
    }
    String name = cluster;
    return clusters
        .site(name)
        .orElseThrow(() ->
            Failure.configuration(
                "unknown cluster "
                    + Failure.quoted(name)
                    + ". To list the registered clusters, run: pgctl config"));
  }

  private static JsonNode namespace() {
    ObjectNode namespace = ResourceJson.mapper().createObjectNode();
    namespace.put("apiVersion", "v1").put("kind", "Namespace");
    namespace.putObject("metadata").put("name", NAMESPACE);
    return namespace;
  }

  /** The objects of {@code deploy/rbac-workload.yaml}. */
  private static List<JsonNode> rbacObjects() {
    try (InputStream file = KubeconfigCommand.class.getResourceAsStream("/rbac-workload.yaml")) {
      if (file == null) {
        throw Failure.configuration(
            "this build of pgctl does not include deploy/rbac-workload.yaml");
      }
      String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      java.util.ArrayList<JsonNode> objects = new java.util.ArrayList<>();
      new Yaml(new SafeConstructor(new LoaderOptions()))
          .loadAll(text)
          .forEach(object -> objects.add(ResourceJson.mapper().valueToTree(object)));
      return objects;
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void apply(ApiServer api, JsonNode object) {
    ResourceKind kind =
        switch (object.path("kind").asText()) {
          case "Namespace" -> ResourceKind.NAMESPACE;
          case "ServiceAccount" -> ResourceKind.SERVICE_ACCOUNT;
          case "ClusterRole" -> role("ClusterRole", "clusterroles");
          case "ClusterRoleBinding" -> role("ClusterRoleBinding", "clusterrolebindings");
          default -> throw new IllegalStateException(object.path("kind").asText());
        };
    String where = kind.namespaced() ? NAMESPACE : null;
    try {
      api.create(ApiServer.path(kind, where), object);
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.ALREADY_EXISTS) {
        throw e;
      }
      if (kind.kind().equals("ClusterRole")) {
        // A role from an older release may lack permissions.
        String path = ApiServer.path(kind, where, object.path("metadata").path("name").asText());
        ObjectNode latest = (ObjectNode) api.get(path);
        latest.set("rules", object.path("rules"));
        api.replace(path, latest);
      }
    }
  }

  private static ResourceKind role(String kind, String plural) {
    return new ResourceKind("rbac.authorization.k8s.io", "v1", kind, plural, false);
  }

  private static String kubeconfig(ApiServer api, @Nullable String authorities, String token) {
    ObjectNode config = ResourceJson.mapper().createObjectNode();
    config.put("apiVersion", "v1").put("kind", "Config").put("current-context", NAMESPACE);
    ObjectNode cluster = config.putArray("clusters").addObject().put("name", "cluster");
    ObjectNode where = cluster.putObject("cluster").put("server", api.address().toString());
    if (authorities != null) {
      where.put(
          "certificate-authority-data",
          Base64.getEncoder().encodeToString(authorities.getBytes(StandardCharsets.UTF_8)));
    }
    config.putArray("users").addObject().put("name", "user").putObject("user").put("token", token);
    config
        .putArray("contexts")
        .addObject()
        .put("name", NAMESPACE)
        .putObject("context")
        .put("cluster", "cluster")
        .put("user", "user");
    return OutputFormat.YAML.of(List.of(config), true);
  }
}
