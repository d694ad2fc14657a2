package io.siterecovery.tenants.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for a deployment's settings, whether they come through the API or from Git. Settings
 * from Git are first put into the form of a request, so that both get the same checks and messages.
 */
public final class DeploymentValidation {

  private static final RequestSchema REQUEST = Contract.schema("DeploymentOrder");
  private static final Set<String> SYSTEM_NAMESPACES =
      Set.of("kube-system", "kube-public", "kube-node-lease");

  /** What is wrong with a stored deployment; empty if nothing is. */
  public static Optional<String> fault(JsonNode zone, JsonNode namespace) {
    JsonNode annotations = namespace.at("/metadata/annotations");
    try {
      ReplacedSites.read(annotations.path(ApiGroups.REPLACED_SITES).asText(null));
      ObjectNode settings = settings(zone, DeploymentReconciler.policyOf(namespace));
      // The policy has defaults in place of the values that it cannot read.
      readJson(annotations, ApiGroups.LIMITS).ifPresent(value -> settings.set("limits", value));
      readJson(annotations, ApiGroups.PLATFORM_SITE)
          .ifPresent(value -> settings.set("platformSite", value));
      REQUEST.validateKnownFields(settings.deepCopy().without("clusters"));
      check(settings);
      return Optional.empty();
    } catch (Problem | IllegalArgumentException e) {
      return Optional.of(
          "%s. Correct the ProtectionZone, or the labels and annotations of the Namespace %s"
              .formatted(e.getMessage(), namespace.at("/metadata/name").asText()));
    }
  }

  /** A stored deployment in the form of a request, without its kubeconfigs. */
  static ObjectNode settings(JsonNode zone, TenantPolicy terms) {
    ObjectNode settings = ResourceJson.write(terms);
    zone.path("spec").forEachEntry(settings::set);
    for (SiteRole role : SiteRole.values()) {
      settings.withObject("/clusters").set(role.value(), zone.path("spec").path(role.value()));
    }
    return settings;
  }

  /**
   * Checks what the schema of a request cannot express.
   *
   * @throws Problem with the field and the rule
   */
  static void check(JsonNode settings) {
    JsonNode ranges = settings.path("allowedCidrs");
    for (int i = 0; i < ranges.size(); i++) {
      try {
        Cidr.parse(ranges.get(i).asText());
      } catch (IllegalArgumentException e) {
        throw invalid("/allowedCidrs/" + i, String.valueOf(e.getMessage()));
      }
    }
    checkClusters(settings.path("clusters"));
    checkNamespaces(settings.path("namespaces"), settings.path("platformSite").asBoolean());
  }

  private static void checkClusters(JsonNode clusters) {
    String primary = clusters.at("/primary/name").asText();
    if (primary.equals(clusters.at("/dr/name").asText())) {
      throw invalid(
          "/clusters/dr/name",
          "primary and dr must be different clusters, but both are named " + primary);
    }
    for (SiteRole role : SiteRole.values()) {
      if (clusters.path(role.value()).path("name").asText().equals(FactKey.QUORUM)) {
        throw invalid(
            "/clusters/" + role.value() + "/name",
            "the name quorum is reserved for the quorum cluster");
      }
    }
  }

  private static void checkNamespaces(JsonNode namespaces, boolean platformSite) {
    if (platformSite && namespaces.isEmpty()) {
      throw invalid(
          "/namespaces",
          "one of the sites is the quorum cluster, so namespaces must list those of the VMs");
    }
    for (int i = 0; i < namespaces.size(); i++) {
      String name = namespaces.get(i).asText();
      boolean ofPlatform = platformSite && name.startsWith("dr-");
      if (ofPlatform || SYSTEM_NAMESPACES.contains(name)) {
        throw invalid(
            "/namespaces/" + i,
            "the namespace %s belongs to %s; list only the namespaces of the VMs"
                .formatted(name, ofPlatform ? "the platform" : "Kubernetes"));
      }
    }
  }

  private static Optional<JsonNode> readJson(JsonNode annotations, String name) {
    try {
      return annotations.has(name)
          ? Optional.of(
              ResourceJson.mapper().readValue(annotations.get(name).asText(), JsonNode.class))
          : Optional.empty();
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the value of the annotation " + name + " is not JSON", e);
    }
  }

  private static Problem invalid(String pointer, String message) {
    return new Problem(Kind.INVALID, message, pointer, List.of());
  }

  private DeploymentValidation() {}
}
