package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import java.util.Map;
import java.util.Optional;

/** Records a deployment's clusters on its Namespace, which tenants cannot write. */
record SiteRecords(Quorum quorum) {

  static ReplacedSites in(JsonNode namespace) {
    return ReplacedSites.read(
        namespace.at("/metadata/annotations").path(ApiGroups.REPLACED_SITES).asText(null));
  }

  /** Reads the Namespace, because the watch may lag behind a replacement. */
  JsonNode namespace(String deployment) {
    return quorum.get(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment)).orElseThrow();
  }

  /** Records the clusters of the roles that have none yet. */
  void identify(String deployment, JsonNode cachedNamespace, Map<SiteRole, String> clusters) {
    if (completed(cachedNamespace, clusters).isPresent()) {
      JsonNode namespace = namespace(deployment);
      completed(namespace, clusters).ifPresent(next -> write(namespace, next));
    }
  }

  private static Optional<ReplacedSites> completed(
      JsonNode namespace, Map<SiteRole, String> clusters) {
    ReplacedSites next = in(namespace);
    for (SiteRole role : SiteRole.values()) {
      next = next.identified(role.value(), clusters.getOrDefault(role, ""));
    }
    return next.equals(in(namespace)) ? Optional.empty() : Optional.of(next);
  }

  /** Fails if the Namespace has changed, so that only one of two concurrent writers wins. */
  void write(JsonNode namespace, ReplacedSites next) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.set("resourceVersion", namespace.at("/metadata/resourceVersion"));
    metadata.putObject("annotations").put(ApiGroups.REPLACED_SITES, next.annotation());
    quorum.merge(ResourceKind.NAMESPACE, "", namespace.at("/metadata/name").asText(), patch);
  }
}
