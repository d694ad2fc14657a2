package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.AddressRange;
import java.util.List;
import java.util.stream.Stream;

/** The external address of a Service. */
public record LoadBalancer(JsonNode service) {
    /** The annotation that asks MetalLB for addresses. */
    public static final String REQUEST = "metallb.io/loadBalancerIPs";

    private static final List<String> METALLB = List.of("metallb.io/", "metallb.universe.tf/");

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
        return !annotation("ip-allocated-from-pool").isEmpty();
    }

    public boolean isShared() {
        return !annotation("allow-shared-ip").isEmpty();
    }

    /** Whether the Service's owner has requested an address. MetalLB rejects a second request. */
    public boolean hasOwnRequest() {
        return !requested().isEmpty()
                && !AddedAnnotations.of(ResourceKind.SERVICE, service).containsKey(REQUEST);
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
                        (annotation("loadBalancerIPs")
                                        + ","
                                        + service.at("/spec/loadBalancerIP").asText())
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
