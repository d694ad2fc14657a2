package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/** The fields of Services and routes that each cluster assigns, or that must not leave it. */
final class NetworkFields {
  private static final String GENERATED_HOST = "openshift.io/host.generated";

  /**
   * With cert-manager's annotations, the standby site would order certificates for names that do
   * not point to it.
   */
  private static final List<String> OF_SITE =
      List.of(
          GENERATED_HOST, "cert-manager.io/", "acme.cert-manager.io/", "kubernetes.io/tls-acme");

  static void removeFrom(ResourceKind kind, ObjectNode copy, JsonNode source) {
    if (kind.equals(ResourceKind.SERVICE)) {
      service(copy.withObject("/spec"));
    }
    if (copy.at("/metadata/annotations") instanceof ObjectNode annotations) {
      if (kind.equals(ResourceKind.ROUTE)
          && annotations.path(GENERATED_HOST).asText().equals("true")) {
        copy.withObject("/spec").remove("host");
      }
      annotations
          .properties()
          .removeIf(annotation -> OF_SITE.stream().anyMatch(annotation.getKey()::startsWith));
    }
    new SiteAssigned(source).removeMarksFrom(copy);
  }

  /**
   * With {@code externalIPs}, a Service could intercept traffic to any address at the other site.
   */
  private static void service(ObjectNode spec) {
    spec.remove(List.of("clusterIPs", "healthCheckNodePort", "externalIPs", "loadBalancerIP"));
    // A ClusterIP Service may have this policy only together with externalIPs.
    if (spec.path("type").asText().equals("ClusterIP")) {
      spec.remove("externalTrafficPolicy");
    }
    if (!spec.path("clusterIP").asText().equals("None")) {
      spec.remove("clusterIP");
    }
    // The API server adds the second family if its cluster has one.
    if (spec.path("ipFamilies") instanceof ArrayNode families && families.size() > 1) {
      families.remove(1);
    }
  }

  private NetworkFields() {}
}
