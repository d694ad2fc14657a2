package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.LinstorGrant;
import io.siterecovery.tenants.core.Manifests;
import java.util.List;
import java.util.Optional;

/** Records each {@link LinstorGrant} on the deployment's Namespace, which tenants cannot write. */
record LinstorGrants(Quorum quorum, Deployments deployments) {

  /**
   * Call this before a deployment's clusters are first recorded.
   *
   * @return whether the Namespace has changed, which starts the next reconciliation
   */
  boolean record(String deployment, JsonNode namespace, JsonNode zone) {
    LinstorGrant own = grant(namespace, zone);
    Optional<String> next = own.isOpen() ? own.next(others(deployment)) : Optional.empty();
    next.ifPresent(value -> write(deployment, namespace, value));
    return next.isPresent();
  }

  private List<LinstorGrant> others(String deployment) {
    return deployments.names().stream()
        .filter(name -> !name.equals(deployment))
        .flatMap(name ->
            deployments
                .namespace(name)
                .flatMap(namespace -> deployments.zone(name).map(zone -> grant(namespace, zone)))
                .stream())
        .toList();
  }

  private static LinstorGrant grant(JsonNode namespace, JsonNode zone) {
    return new LinstorGrant(
        namespace.at("/metadata/annotations").path(ApiGroups.PLATFORM_LINSTOR).textValue(),
        sites(namespace),
        zone.at("/spec/storageModel").asText("linstor").equals("linstor"),
        zone.at("/metadata/creationTimestamp").asText() + zone.at("/metadata/namespace").asText());
  }

  private static ReplacedSites sites(JsonNode namespace) {
    try {
      return SiteRecords.in(namespace);
    } catch (IllegalArgumentException reportedByThatDeployment) {
      return new ReplacedSites("unknown", "unknown", List.of());
    }
  }

  /** Fails if the Namespace has changed, so that an administrator's value is never replaced. */
  private void write(String deployment, JsonNode namespace, String value) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.set("resourceVersion", namespace.at("/metadata/resourceVersion"));
    metadata.putObject("annotations").put(ApiGroups.PLATFORM_LINSTOR, value);
    quorum.merge(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment), patch);
  }
}
