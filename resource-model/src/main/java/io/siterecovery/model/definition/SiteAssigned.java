package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The labels, annotations and address that the controllers of a site have written into a Service,
 * route or policy. They are neither copied nor synced back.
 */
public final class SiteAssigned {
  private static final String KUBE_VIP_ADDRESSES = "kube-vip.io/loadbalancerIPs";

  /** Prefixes of keys. Field managers do not show every controller, and a restore loses them. */
  private static final List<String> KNOWN =
      List.of(
          "metallb.io/ip-allocated-from-pool",
          "metallb.universe.tf/ip-allocated-from-pool",
          KUBE_VIP_ADDRESSES,
          "kube-vip.io/vipHost",
          "kube-vip.io/hwaddr",
          "kube-vip.io/requestedIP",
          "kube-vip.io/serviceInterface",
          "kube-vip.io/active-endpoint",
          "ipam-address",
          "purelb.io/allocated-",
          "purelb.io/announcing",
          "loadbalancer.openstack.org/load-balancer-",
          "kubernetes.digitalocean.com/load-balancer-id",
          "cloud.google.com/neg-status",
          "ingress.kubernetes.io/backends",
          "ovn.kubernetes.io/vpc",
          "service.alpha.openshift.io/serving-cert-signed-by",
          "service.beta.openshift.io/serving-cert-signed-by",
          "field.cattle.io/publicEndpoints");

  private final JsonNode object;

  /** For each controller, the fields that it manages. */
  private final List<JsonNode> managed;

  public SiteAssigned(JsonNode object) {
    this.object = object;
    JsonNode entries = object.at("/metadata/managedFields");
    this.managed =
        entries
            .valueStream()
            .filter(entry -> isController(entry, entries))
            .map(entry -> entry.path("fieldsV1"))
            .toList();
  }

  /** A controller writes the status. Whoever also wrote the spec is the object's author. */
  private static boolean isController(JsonNode entry, JsonNode entries) {
    String manager = entry.path("manager").asText();
    return !manager.startsWith("kubectl")
        && entry
            .at("/fieldsV1/f:spec")
            .propertyStream()
            .allMatch(field -> field.getKey().equals("f:loadBalancerIP"))
        && entries
            .valueStream()
            .anyMatch(other ->
                other.path("manager").asText().equals(manager)
                    && other.path("subresource").asText().equals("status"));
  }

  /** The {@code spec.loadBalancerIP} of a Service, unless a controller has assigned it. */
  public Optional<String> ownersAddress() {
    boolean isAssigned =
        object.at("/metadata/annotations").has(KUBE_VIP_ADDRESSES)
            || object.at("/metadata/labels").propertyStream().anyMatch(SiteAssigned::isKubeVip)
            || managed.stream().anyMatch(fields -> fields.path("f:spec").has("f:loadBalancerIP"));
    return Optional.of(object.at("/spec/loadBalancerIP").asText())
        .filter(address -> !address.isEmpty() && !isAssigned);
  }

  /** Whether the address is known to come from whoever wrote the rest of the Service's spec. */
  public boolean isAddressFromAuthor() {
    return ownersAddress().isPresent()
        && object.at("/metadata/managedFields").findValues("f:spec").stream()
            .anyMatch(spec -> spec.has("f:loadBalancerIP") && spec.has("f:selector"));
  }

  void removeMarksFrom(ObjectNode copy) {
    for (String field : List.of("labels", "annotations")) {
      if (copy.path("metadata").path(field) instanceof ObjectNode marks) {
        marks.properties().removeIf(mark -> isKubeVip(mark) || isAssigned(field, mark.getKey()));
      }
    }
  }

  private boolean isAssigned(String field, String key) {
    return KNOWN.stream().anyMatch(key::startsWith)
        || managed.stream().anyMatch(fields -> fields.at("/f:metadata/f:" + field).has("f:" + key));
  }

  private static boolean isKubeVip(Map.Entry<String, JsonNode> label) {
    return label.getKey().equals("implementation") && label.getValue().asText().equals("kube-vip");
  }
}
