package io.siterecovery.tenants.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Accepts requests to create deployments. A retry, recognized by its content or its idempotency
 * key, gets the same response as the original request.
 */
final class DeploymentCreation {

  private static final String REQUEST_DIGEST = ApiGroups.PREFIX + "order-digest";
  private static final String IDEMPOTENCY_KEY = ApiGroups.PREFIX + "idempotency-key";

  private final KnownDeployments known;
  private final DeploymentReconciler reconciler;
  private final Quorum quorum;
  private final ClusterChecks checks;

  DeploymentCreation(
      KnownDeployments known,
      DeploymentReconciler reconciler,
      Quorum quorum,
      ClusterChecks checks) {
    this.known = known;
    this.reconciler = reconciler;
    this.quorum = quorum;
    this.checks = checks;
  }

  ObjectNode create(JsonNode body, String idempotencyKey) {
    DeploymentRequest request = RequestBody.read(body, DeploymentRequest.class);
    String digest = digest(body);
    Optional<ObjectNode> earlier = earlier(request.name(), digest, idempotencyKey);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    DeploymentValidation.check(body);
    checkKubeconfigs(request);
    DeploymentRequest stored = request.withKubeconfigs(RequestBody::reduced);
    Optional<JsonNode> namespace =
        quorum.get(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(request.name()));
    if (namespace.filter(present -> !Quorum.isOurs(present)).isPresent()) {
      throw new Problem(
          Kind.EXISTS,
          "the namespace "
              + Manifests.namespaceOf(request.name())
              + " exists and was not created by Site Recovery; choose another name",
          "/name",
          List.of());
    }
    Map<String, String> annotations = new HashMap<>();
    annotations.put(REQUEST_DIGEST, digest);
    if (!idempotencyKey.isEmpty()) {
      annotations.put(IDEMPOTENCY_KEY, idempotencyKey);
    }
    reconciler.accept(stored, annotations);
    return known.view(request.name());
  }

  private Optional<ObjectNode> earlier(String name, String digest, String key) {
    for (String other : key.isEmpty() ? List.<String>of() : List.copyOf(known.all().names())) {
      if (!other.equals(name) && key.equals(annotation(other, IDEMPOTENCY_KEY))) {
        throw new Problem(
            Kind.KEY_REUSED,
            "this Idempotency-Key was already used for deployment " + other + "; use a new key");
      }
    }
    if (!known.exists(name)) {
      return Optional.empty();
    }
    if (digest.equals(annotation(name, REQUEST_DIGEST))) {
      return Optional.of(known.view(name));
    }
    if (!key.isEmpty() && key.equals(annotation(name, IDEMPOTENCY_KEY))) {
      throw new Problem(
          Kind.KEY_REUSED,
          "this Idempotency-Key was already used with a different body; use a new key");
    }
    throw new Problem(Kind.EXISTS, "deployment " + name + " already exists", "/name", List.of());
  }

  private String annotation(String name, String annotation) {
    Optional<JsonNode> bearer = known.all().request(name).or(() -> known.all().namespace(name));
    return bearer
        .map(o -> o.path("metadata").path("annotations").path(annotation).asText(""))
        .orElse("");
  }

  private void checkKubeconfigs(DeploymentRequest request) {
    for (SiteRole role : SiteRole.values()) {
      String pointer = "/clusters/" + role.value();
      SecretText kubeconfig = request.clusters().of(role).kubeconfig();
      RequestBody.checkKubeconfig(kubeconfig, pointer + "/kubeconfig");
      checks
          .refusal(kubeconfig, TenantPolicy.of(request))
          .ifPresent(why -> {
            throw new Problem(Kind.REFUSED, why, pointer + "/kubeconfig", List.of());
          });
    }
  }

  private static String digest(JsonNode body) {
    try {
      byte[] canonical =
          ResourceJson.mapper()
              .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
              .writeValueAsBytes(ResourceJson.mapper().treeToValue(body, Map.class));
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(canonical));
    } catch (JsonProcessingException | NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
