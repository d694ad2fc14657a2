package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.AddressRange;
import io.siterecovery.model.definition.SiteAssigned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The external address of a Service. */
public record LoadBalancer(JsonNode service) {
  private static final String PREFIX = "metallb.io/";

  /** The only prefix that MetalLB reads before 0.14.9. Later versions read both. */
  private static final String OLD_PREFIX = "metallb.universe.tf/";

  private static final List<String> METALLB = List.of(PREFIX, OLD_PREFIX);
  private static final String REQUEST = "loadBalancerIPs";
  private static final String POOL = "ip-allocated-from-pool";

  /** The annotation with which the copy asks its site's MetalLB for this Service's addresses. */
  public Map<String, String> requestFor(Optional<JsonNode> copy) {
    // A copy whose request fails loses its pool, and must not change its prefix for that.
    boolean isOld =
        Stream.concat(Stream.of(service), copy.stream())
            .map(one -> one.at("/metadata/annotations"))
            .anyMatch(annotations ->
                annotations.has(OLD_PREFIX + POOL) || annotations.has(OLD_PREFIX + REQUEST));
    return Map.of((isOld ? OLD_PREFIX : PREFIX) + REQUEST, String.join(",", addresses()));
  }

  public boolean exists() {
    return service.at("/spec/type").asText().equals("LoadBalancer");
  }

  public boolean isAssigned() {
    return !service.at("/status/loadBalancer/ingress").isEmpty();
  }

  public List<String> addresses() {
    return service.at("/status/loadBalancer/ingress").findValuesAsText("ip");
  }

  public boolean isOfMetalLb() {
    return !annotation(POOL).isEmpty();
  }

  public boolean isShared() {
    return !annotation("allow-shared-ip").isEmpty();
  }

  /** Whether the Service's owner has requested an address. MetalLB rejects a second request. */
  public boolean hasOwnRequest() {
    return new SiteAssigned(service).ownersAddress().isPresent()
        || (!annotation(REQUEST).isEmpty()
            && AddedAnnotations.of(ResourceKind.SERVICE, service).keySet().stream()
                .noneMatch(key -> key.endsWith(REQUEST)));
  }

  /** The requested addresses that the Service does not have. */
  public List<String> unassigned() {
    List<String> assigned = addresses().stream().map(AddressRange::canonical).toList();
    return requested().stream()
        .filter(address -> !assigned.contains(AddressRange.canonical(address)))
        .toList();
  }

  private List<String> requested() {
    return Stream.of(
            (annotation(REQUEST) + "," + service.at("/spec/loadBalancerIP").asText())
                .split(",", -1))
        .map(String::strip)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  private String annotation(String name) {
    return METALLB.stream()
        .map(prefix -> ObjectSummary.annotation(service, prefix + name))
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }
}
