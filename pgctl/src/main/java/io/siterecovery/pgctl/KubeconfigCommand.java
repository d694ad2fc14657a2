package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * {@code pgctl kubeconfig}: makes a kubeconfig that the onboarding API accepts, with an account
 * that has the rights of the control plane and no others.
 */
final class KubeconfigCommand implements CommandSyntax.Command {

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

    private @Nullable String cluster;

    private int hours = YEAR_HOURS;

    private Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Prints a kubeconfig of a workload cluster for pgctl deployment create.",
                        "It creates an account with the rights that the control plane needs, and a token.")
                .optional(
                        "CLUSTER",
                        "Name or role of the cluster; default: that of --kubeconfig.",
                        value -> cluster = value)
                .option(
                        "--hours",
                        "HOURS",
                        "How long the token is good; default: a year. The cluster may shorten it.",
                        Integer.class,
                        value -> hours = value);
        clusters.declare(syntax);
    }

    @Override
    public Integer call() {
        Issued issued = issue(site().api(), hours);
        Terminal terminal = clusters.terminal();
        terminal.document(issued.kubeconfig());
        terminal.error(
                "Good until "
                        + issued.expires()
                        + ". It is a secret: it gives the right to start and stop VMs there.");
        return 0;
    }

    /** Creates the account and its permissions unless they exist, and a new token. */
    static Issued issue(ApiServer api, int hours) {
        String authorities = api.access().trust().authorities();
        if (api.access().trust().insecure() || !"https".equals(api.address().getScheme())) {
            throw Failure.configuration(
                    api.name()
                            + " is reached without a trusted certificate, which is not accepted");
        }
        apply(api, namespace());
        for (JsonNode object : rights()) {
            apply(api, object);
        }
        ObjectNode request = ResourceJson.mapper().createObjectNode();
        request.put("apiVersion", "authentication.k8s.io/v1").put("kind", "TokenRequest");
        request.putObject("spec").put("expirationSeconds", hours * HOUR);
        JsonNode status =
                api.create(
                                ApiServer.path(ResourceKind.SERVICE_ACCOUNT, NAMESPACE, ACCOUNT)
                                        + "/token",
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
                        "name the cluster: "
                                + String.join(
                                        " or ",
                                        clusters.workloads().stream().map(Site::name).toList()));
            }
            return clusters.sites().getFirst();
        }
        return clusters.site(cluster)
                .orElseThrow(
                        () ->
                                Failure.configuration(
                                        "no cluster is called " + cluster + ": pgctl config"));
    }

    private static JsonNode namespace() {
        ObjectNode namespace = ResourceJson.mapper().createObjectNode();
        namespace.put("apiVersion", "v1").put("kind", "Namespace");
        namespace.putObject("metadata").put("name", NAMESPACE);
        return namespace;
    }

    /** The objects of {@code deploy/rbac-workload.yaml}. */
    private static List<JsonNode> rights() {
        try (InputStream file =
                KubeconfigCommand.class.getResourceAsStream("/rbac-workload.yaml")) {
            if (file == null) {
                throw Failure.configuration("this build of pgctl lacks deploy/rbac-workload.yaml");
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
                // An older version of the account may have fewer rights.
                String path =
                        ApiServer.path(kind, where, object.path("metadata").path("name").asText());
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
                    Base64.getEncoder()
                            .encodeToString(authorities.getBytes(StandardCharsets.UTF_8)));
        }
        config.putArray("users")
                .addObject()
                .put("name", "user")
                .putObject("user")
                .put("token", token);
        config.putArray("contexts")
                .addObject()
                .put("name", NAMESPACE)
                .putObject("context")
                .put("cluster", "cluster")
                .put("user", "user");
        return OutputFormat.YAML.of(List.of(config), true);
    }
}
