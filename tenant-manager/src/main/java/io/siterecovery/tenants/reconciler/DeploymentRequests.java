package io.siterecovery.tenants.reconciler;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.core.Manifests;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** Stores each pending deployment request as a Secret in the platform's namespace. */
final class DeploymentRequests {

  /** Marks a request as cancelled: whatever it has created so far is removed. */
  static final String WITHDRAWN = ApiGroups.PREFIX + "withdrawn";

  private final Quorum quorum;
  private final Deployments deployments;

  DeploymentRequests(Quorum quorum, Deployments deployments) {
    this.quorum = quorum;
    this.deployments = deployments;
  }

  void store(DeploymentRequest request, Map<String, String> annotations) {
    Manifests.Manifest secret =
        Manifests.secret(
            deployments.platformNamespace(),
            Deployments.requestSecretName(request.name()),
            Map.of("order", request.text()));
    secret.object().withObject("/metadata/labels").put(Deployments.REQUEST_LABEL, request.name());
    ObjectNode marks = secret.object().withObject("/metadata/annotations");
    annotations.forEach(marks::put);
    if (!quorum.create(secret)) {
      throw new KubernetesFailure(
          Reason.ALREADY_EXISTS, 409, "the deployment is already being created");
    }
    deployments.cacheRequest(request.name(), secret.object());
  }

  /** Cancels a request whose deployment has not been created yet. */
  void withdraw(String deployment) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    patch.withObject("/metadata/annotations").put(WITHDRAWN, "true");
    quorum.merge(
        ResourceKind.SECRET,
        deployments.platformNamespace(),
        Deployments.requestSecretName(deployment),
        patch);
  }

  /** The request for a deployment that is still being created. */
  Optional<DeploymentRequest> of(String deployment) {
    return deployments
        .request(deployment)
        .map(secret -> secret.path("data").path("order").asText())
        .map(encoded -> new String(Base64.getDecoder().decode(encoded), UTF_8))
        .map(DeploymentRequests::read);
  }

  /** The request's annotations. They are copied to the Namespace so that a retry is recognized. */
  Map<String, String> annotations(String deployment) {
    return deployments
        .request(deployment)
        .map(secret -> DeploymentReconciler.texts(secret.path("metadata").path("annotations")))
        .orElse(Map.of());
  }

  private static DeploymentRequest read(String request) {
    try {
      return ResourceJson.read(
          "order", ResourceJson.mapper().readTree(request), DeploymentRequest.class);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot parse the stored deployment request");
    }
  }
}
