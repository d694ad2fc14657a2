package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.model.definition.PodResources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds the copies of a test to the quota and the Pod Security level of their VMs' namespace.
 * Kubernetes applies neither in the test's namespace, so a test would otherwise give a user what
 * their own namespace is denied.
 */
public final class NamespaceRules {

  private static final String ENFORCE = "pod-security.kubernetes.io/enforce";
  private static final String VERSION = ENFORCE + "-version";

  /** In rising order. {@code privileged} is never set, so the cluster's default stays in force. */
  private static final List<String> LEVELS = List.of("baseline", "restricted");

  /**
   * Why the copies exceed the quota. The annotation that overrides obstacles does not count here,
   * because no API server would enforce the quota afterwards.
   *
   * @param vms the estimated sizes
   * @param pods by VM, the spec of its copy's launcher pod. It replaces the estimate, which misses
   *     a late edit, and the instance type of a VM that has never run
   */
  public static Optional<String> exceededQuota(
      RemainingQuota quota, List<Demand> vms, Map<String, JsonNode> pods) {
    Map<String, Demand> copies = new LinkedHashMap<>();
    vms.forEach(vm -> copies.put(vm.name(), estimated(vm)));
    new TreeMap<>(pods).forEach((vm, pod) -> copies.put(vm, measured(vm, pod)));
    return Obstacle.describe(quota.exceededBy(List.copyOf(copies.values())), Obstacle::vm).stream()
        .findFirst()
        .map(
            "the test VMs exceed the limits of their namespace (%s). Ask an administrator to raise them, or test a smaller group"
                ::formatted);
  }

  /** A copy has no devices, whose resources are the ones with a domain in their name. */
  private static Demand estimated(Demand vm) {
    Map<String, Long> amounts = new TreeMap<>(vm.amounts());
    amounts.keySet().removeIf(resource -> resource.contains("/"));
    return demand(vm.name(), vm.needs(), amounts, vm.size());
  }

  private static Demand measured(String vm, JsonNode pod) {
    Map<String, Long> requests = PodResources.requests(pod);
    Map<String, Long> limits = PodResources.limits(pod);
    PodSize size =
        new PodSize(
            requests.getOrDefault("memory", 0L),
            requests.getOrDefault("cpu", 0L),
            limits.get("memory"),
            limits.get("cpu"));
    return demand(vm, HostNeeds.NONE, requests, Optional.of(size));
  }

  private static Demand demand(
      String vm, HostNeeds needs, Map<String, Long> amounts, Optional<PodSize> size) {
    return new Demand(
        "", vm, List.of(), needs, amounts, size, Set.of(), Map.of(), Demand.Ignored.NOTHING);
  }

  /**
   * The merge patch that gives the test's Namespace the level of the VMs' Namespace, if that is
   * stricter. The groups of a plan's test share one namespace, which thus gets the strictest.
   */
  public static Optional<ObjectNode> podSecurity(JsonNode ofVms, JsonNode ofTest) {
    if (strictness(ofVms) <= strictness(ofTest)) {
      return Optional.empty();
    }
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", ofTest.at("/metadata/resourceVersion").asText());
    JsonNode labels = ofVms.at("/metadata/labels");
    metadata
        .putObject("labels")
        .put(ENFORCE, labels.path(ENFORCE).asText())
        .put(VERSION, labels.path(VERSION).asText("latest"));
    return Optional.of(patch);
  }

  private static int strictness(JsonNode namespace) {
    return LEVELS.indexOf(namespace.at("/metadata/labels").path(ENFORCE).asText());
  }

  private NamespaceRules() {}
}
