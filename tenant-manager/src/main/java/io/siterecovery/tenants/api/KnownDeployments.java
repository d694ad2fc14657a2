package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.core.DeploymentView;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import io.siterecovery.tenants.reconciler.Deployments;
import java.util.Optional;

/** The deployments of the platform, as the API shows them. */
final class KnownDeployments {

  private final DeploymentReconciler reconciler;
  private final Quorum quorum;

  KnownDeployments(DeploymentReconciler reconciler, Quorum quorum) {
    this.reconciler = reconciler;
    this.quorum = quorum;
  }

  /**
   * @throws Problem until all deployments were listed once
   */
  Deployments all() {
    if (!reconciler.deployments().complete()) {
      throw new Problem(
          Kind.UNAVAILABLE,
          "the tenant-manager is still loading deployments; try again in a few seconds");
    }
    return reconciler.deployments();
  }

  /** Whether the deployment exists or has been requested. */
  boolean exists(String name) {
    return all().zone(name).isPresent() || all().request(name).isPresent();
  }

  JsonNode zone(String name) {
    return all()
        .zone(name)
        .orElseThrow(() ->
            new Problem(
                Kind.CHANGED_MEANWHILE,
                "the deployment is still being created; try again when its"
                    + " phase is Observing or Active"));
  }

  TenantPolicy policy(String name) {
    return all().namespace(name).map(DeploymentReconciler::policyOf).orElse(TenantPolicy.DEFAULT);
  }

  ObjectNode view(String name) {
    Optional<DeploymentRequest> request = reconciler.requestOf(name);
    TenantPolicy terms = request.map(TenantPolicy::of).orElseGet(() -> policy(name));
    return DeploymentView.of(name, all().zone(name), request, terms);
  }

  /**
   * The deployment as the API server returns it, because the watch may not have delivered our last
   * write yet.
   */
  ObjectNode afterWrite(String name) {
    String namespace = Manifests.namespaceOf(name);
    Optional<JsonNode> zone =
        all()
            .zone(name)
            .flatMap(known ->
                quorum.get(
                    ResourceKind.PROTECTION_ZONE, namespace, known.at("/metadata/name").asText()));
    TenantPolicy terms =
        quorum
            .get(ResourceKind.NAMESPACE, "", namespace)
            .map(DeploymentReconciler::policyOf)
            .orElseGet(() -> policy(name));
    return DeploymentView.of(name, zone, Optional.empty(), terms);
  }
}
