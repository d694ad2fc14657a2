package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A platform administrator who creates deployments through the tenant-manager.
 *
 * @param url of the tenant-manager, as in {@code http://127.0.0.1:8081}
 */
record PlatformAdmin(
    String url, String token, SiteApi quorum, Function<Duration, ProgressDeadline> deadlines) {

  /** The platform's own namespace. */
  static final String NAMESPACE = "site-recovery";

  static final String ADMINISTRATOR = "platform-admin";
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /**
   * Creates an account with a role
   *
   * @param role name of the account, and of the role without its prefix
   */
  static void createAccount(SiteApi quorum, String role) {
    createAccount(quorum, role, role);
  }

  /** Creates an account if necessary, and binds a role to it in all namespaces. */
  static void createAccount(SiteApi quorum, String account, String role) {
    ResourceKind binding =
        new ResourceKind(
            "rbac.authorization.k8s.io", "v1", "ClusterRoleBinding", "clusterrolebindings", false);
    quorum.ensure(
        ResourceKind.SERVICE_ACCOUNT,
        Definitions.object(ResourceKind.SERVICE_ACCOUNT, NAMESPACE, account));
    ObjectNode bound =
        Definitions.object(
            binding, null, "siterecovery-" + (account.equals(role) ? role : account + "-" + role));
    bound
        .putObject("roleRef")
        .put("apiGroup", binding.group())
        .put("kind", "ClusterRole")
        .put("name", "siterecovery-" + role);
    bound
        .putArray("subjects")
        .addObject()
        .put("kind", "ServiceAccount")
        .put("namespace", NAMESPACE)
        .put("name", account);
    quorum.ensure(binding, bound);
  }

  static String token(SiteApi quorum, String account) {
    return new Kubectl(quorum.kubeconfig())
        .run("create", "token", account, "-n", NAMESPACE, "--duration=24h");
  }

  /** Sends an onboarding request and waits until it is accepted. */
  void submit(ObjectNode request) {
    until("the onboarding request for " + request.path("name").asText(), () -> accepted(request));
  }

  static ObjectNode requestFor(
      Deployment deployment, ProtectionZoneSpec zone, Map<Role, String> kubeconfigs) {
    ObjectNode request = ResourceJson.write(zone);
    request.put("name", deployment.name());
    request.putArray("allowedCidrs").add("127.0.0.0/8");
    ObjectNode clusters = request.putObject("clusters");
    for (Role role : new Role[] {Role.PRIMARY, Role.DR}) {
      request.remove(role.word());
      clusters
          .putObject(role.word())
          .put("name", role.cluster())
          .put("kubeconfig", kubeconfigs.get(role));
    }
    return request;
  }

  /** Returns when the deployment's topics, users and ProtectionZone exist. */
  void awaitProvisioned(Deployment deployment) {
    until(
        "deployment " + deployment.name(),
        () -> quorum.find(ResourceKind.PROTECTION_ZONE, deployment.namespace(), deployment.name()));
  }

  /** The credential of a physical cluster's agents. */
  Map<String, String> agents(String siteId) {
    JsonNode data =
        until(
                "the agents' credential for site-" + siteId,
                () -> quorum.find(ResourceKind.SECRET, NAMESPACE, "site-" + siteId + "-agents"))
            .path("data");
    Map<String, String> values = new HashMap<>();
    data.properties()
        .forEach(entry ->
            values.put(
                entry.getKey(),
                new String(
                    Base64.getDecoder().decode(entry.getValue().asText()),
                    StandardCharsets.UTF_8)));
    return values;
  }

  private Optional<JsonNode> accepted(ObjectNode requested) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/api/v1/deployments"))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .timeout(DEADLINE)
            .POST(BodyPublishers.ofString(requested.toString()))
            .build();
    try {
      HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
      if (response.statusCode() == 202) {
        return Optional.of(ResourceJson.mapper().readTree(response.body()));
      }
      if (response.statusCode() == 503) {
        return Optional.empty();
      }
      throw new QuickstartFailure("the tenant-manager rejected the request: " + response.body());
    } catch (IOException notYet) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QuickstartFailure("interrupted", e);
    }
  }

  private JsonNode until(String what, Supplier<Optional<JsonNode>> condition) {
    return deadlines.apply(DEADLINE).until(what, condition);
  }
}
