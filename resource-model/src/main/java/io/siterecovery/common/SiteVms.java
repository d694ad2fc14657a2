package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencingAnnotation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The VMs of one namespace at one site, as its API server has just listed them.
 *
 * @param instances listed after {@code vms}, because a halted VM gets no new instance
 * @param fenced the names in the fence ConfigMap
 */
public record SiteVms(
    Map<String, JsonNode> vms, Map<String, JsonNode> instances, Set<String> fenced) {

  public static SiteVms of(List<JsonNode> vms, List<JsonNode> instances, Optional<JsonNode> fence) {
    Set<String> fenced = new HashSet<>();
    fence.ifPresent(map -> map.path("data").fieldNames().forEachRemaining(fenced::add));
    return new SiteVms(byName(vms), byName(instances), fenced);
  }

  private static Map<String, JsonNode> byName(List<JsonNode> objects) {
    Map<String, JsonNode> all = new TreeMap<>();
    objects.forEach(object -> all.put(object.at("/metadata/name").asText(), object));
    return all;
  }

  public static boolean isHalted(JsonNode vm) {
    return vm.at("/spec/runStrategy").asText().equals("Halted")
        || !vm.at("/spec/running").asBoolean(true);
  }

  public static boolean isFinal(JsonNode instance) {
    return Set.of("Succeeded", "Failed").contains(instance.at("/status/phase").asText());
  }

  /** Whether the VM has an instance, or its cluster would start one. */
  public boolean isOn(String name) {
    JsonNode vm = vms.get(name);
    JsonNode instance = instances.get(name);
    return (vm != null && (!isHalted(vm) || !vm.at("/status/stateChangeRequests").isEmpty()))
        || (instance != null && !isFinal(instance));
  }

  boolean runs(String name) {
    JsonNode instance = instances.get(name);
    return instance != null && instance.at("/status/phase").asText().equals("Running");
  }

  Optional<FencingAnnotation> token(String deployment, String name) {
    return Optional.ofNullable(vms.get(name))
        .flatMap(vm ->
            FencingAnnotation.parse(vm.at("/metadata/annotations").path(ApiGroups.CLAIM).asText()))
        .filter(token -> token.deployment().equals(deployment));
  }
}
