package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The API servers of a deployment, and the one namespace that the suite uses at its sites. A call
 * that fails throws {@link Failure}.
 */
final class Clusters {

  record Kubeconfigs(Path primary, Path dr, Path quorum) {

    Path of(Site site) {
      return site == Site.PRIMARY ? primary : dr;
    }
  }

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  /** The token of a credential plugin can expire long before a run ends. */
  private static final Duration LOGIN_AGE = Duration.ofMinutes(5);

  private static final int MAX_CONFLICTS = 10;

  private record Login(ApiServer api, Instant at) {}

  private final Kubeconfigs kubeconfigs;
  private final String quorumName;
  private final String deployment;
  private final String namespace;
  private final Map<Site, String> names = new EnumMap<>(Site.class);
  private final Map<String, Login> logins = new HashMap<>();

  /** Reads the names of the sites from the deployment. */
  Clusters(Kubeconfigs kubeconfigs, String quorumName, String deployment, String namespace) {
    this.kubeconfigs = kubeconfigs;
    this.quorumName = quorumName;
    this.deployment = deployment;
    this.namespace = namespace;
    JsonNode spec = zone().path("spec");
    names.put(Site.PRIMARY, spec.at("/primary/name").asText());
    names.put(Site.DR, spec.at("/dr/name").asText());
  }

  Kubeconfigs kubeconfigs() {
    return kubeconfigs;
  }

  String namespace() {
    return namespace;
  }

  /** On the quorum cluster. */
  String deploymentNamespace() {
    return "dr-" + deployment;
  }

  String name(Site site) {
    return names.getOrDefault(site, "");
  }

  String quorumName() {
    return quorumName;
  }

  Optional<Site> site(String name) {
    return Stream.of(Site.values()).filter(site -> name(site).equals(name)).findFirst();
  }

  ApiServer at(Site site) {
    return api(name(site), kubeconfigs.of(site));
  }

  ApiServer quorum() {
    return api(quorumName, kubeconfigs.quorum());
  }

  private synchronized ApiServer api(String name, Path kubeconfig) {
    Login login = logins.get(name);
    if (login == null || login.at().plus(LOGIN_AGE).isBefore(Instant.now())) {
      var access = UserKubeconfig.read(List.of(kubeconfig)).access(null);
      login = new Login(new ApiServer(name, access, REQUEST_TIMEOUT), Instant.now());
      logins.put(name, login);
    }
    return login.api();
  }

  /** The deployment's ProtectionZone. */
  JsonNode zone() {
    return quorum().list(ResourceKind.PROTECTION_ZONE, deploymentNamespace()).stream()
        .findFirst()
        .orElseThrow(() ->
            Failure.configuration(
                "the quorum cluster has no deployment %s. List the deployments with: kubectl get protectionzones -A"
                    .formatted(deployment)));
  }

  /** Sets the deployment's {@code failureResponse}. */
  void respond(String response) {
    edit(
        quorum(),
        ApiServer.path(ResourceKind.PROTECTION_ZONE, deploymentNamespace(), name(zone())),
        zone -> zone.withObject("/spec").put("failureResponse", response));
  }

  void cordon(Site site, String node, boolean unschedulable) {
    edit(
        site,
        ResourceKind.NODE,
        node,
        found -> found.withObject("/spec").put("unschedulable", unschedulable));
  }

  /** The objects in the suite's namespace, or all of a kind that has no namespace. */
  List<JsonNode> list(Site site, ResourceKind kind) {
    return at(site).list(kind, namespace);
  }

  Optional<JsonNode> find(Site site, ResourceKind kind, String name) {
    return at(site).find(ApiServer.path(kind, namespace, name));
  }

  JsonNode create(Site site, ResourceKind kind, JsonNode object) {
    return at(site).create(ApiServer.path(kind, namespace), object);
  }

  /** An object that is already gone is no error. */
  void delete(Site site, ResourceKind kind, String name) {
    delete(at(site), ApiServer.path(kind, namespace, name));
  }

  static void delete(ApiServer api, String path) {
    try {
      api.delete(path);
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
    }
  }

  void edit(Site site, ResourceKind kind, String name, Consumer<ObjectNode> change) {
    edit(at(site), ApiServer.path(kind, namespace, name), change);
  }

  private static void edit(ApiServer api, String path, Consumer<ObjectNode> change) {
    for (int attempt = 1; ; attempt++) {
      ObjectNode object = (ObjectNode) api.get(path);
      change.accept(object);
      try {
        api.replace(path, object);
        return;
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.CONFLICT || attempt == MAX_CONFLICTS) {
          throw e;
        }
      }
    }
  }

  static ObjectNode object(ResourceKind kind, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    object.putObject("metadata").put("name", name);
    return object;
  }

  static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  static String uid(JsonNode object) {
    return object.at("/metadata/uid").asText();
  }
}
