package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.VmSelector;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Services, routes and policies that apply to some pods. */
public record PodSelection(SiteObjects site, List<JsonNode> podLabels) {
  public static final List<ResourceKind> POLICIES =
      List.of(ResourceKind.NETWORK_POLICY, ResourceKind.MULTI_NETWORK_POLICY);

  /** For the pods of these VMs, whether or not they are running. */
  public static PodSelection ofVms(SiteObjects site, Stream<String> vms) {
    return new PodSelection(
        site,
        vms.flatMap(vm -> site.of(ResourceKind.VIRTUAL_MACHINE).get(vm).stream())
            .map(PodSelection::labelsOf)
            .toList());
  }

  /** The labels of the VM's template, and those that KubeVirt gives every launcher pod. */
  public static JsonNode labelsOf(JsonNode vm) {
    ObjectNode labels = JsonNodeFactory.instance.objectNode();
    if (vm.at("/spec/template/metadata/labels") instanceof ObjectNode own) {
      labels.setAll(own);
    }
    String name = ObjectSummary.name(vm);
    return labels
        .put("kubevirt.io", "virt-launcher")
        .put("vmi.kubevirt.io/id", name)
        .put("vm.kubevirt.io/name", vm.at("/spec/template/spec/hostname").asText(name));
  }

  /** The labels of the pods of a {@code job}, {@code http} or {@code probe} hook. */
  public static JsonNode labelsOfHook(String type) {
    return JsonNodeFactory.instance.objectNode().put(ApiGroups.HOOK_LABEL, type);
  }

  /** The objects of a kind that apply to at least one of the pods. */
  public List<JsonNode> all(ResourceKind kind) {
    return site.of(kind).stream().filter(object -> applies(kind, object)).toList();
  }

  public boolean applies(ResourceKind kind, JsonNode object) {
    if (POLICIES.contains(kind)) {
      return podLabels.stream().anyMatch(new NetworkPolicy(object)::selects);
    }
    if (kind.equals(ResourceKind.SERVICE)) {
      JsonNode selector = object.at("/spec/selector");
      return !selector.isEmpty()
          && podLabels.stream().anyMatch(labels -> VmSelector.hasAll(selector, labels));
    }
    return new Route(kind, object)
        .backends().stream()
            .flatMap(name -> site.of(ResourceKind.SERVICE).get(name).stream())
            .anyMatch(service -> applies(ResourceKind.SERVICE, service));
  }
}
