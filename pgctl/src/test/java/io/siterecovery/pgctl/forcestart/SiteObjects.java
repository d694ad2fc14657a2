package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds the VMs and the fence of the group {@code staging/shop} at one site. */
final class SiteObjects {
  private final Map<String, JsonNode> vms = new HashMap<>();
  private final ObjectNode fence = ResourceJson.mapper().createObjectNode();

  /**
   * @param token epoch and term, such as {@code 3/1}
   */
  SiteObjects vm(String name, String token, String runStrategy, String power) {
    ObjectNode vm = ResourceJson.mapper().createObjectNode();
    ObjectNode annotations =
        vm.withObject("/metadata/annotations").put(ApiGroups.CLAIM, "prod/staging.shop/" + token);
    if (!power.isEmpty()) {
      annotations.put(ApiGroups.POWER, power);
    }
    vm.withObject("/spec").put("runStrategy", runStrategy);
    vm.withObject("/status")
        .put("printableStatus", runStrategy.equals("Halted") ? "Stopped" : "Running");
    vms.put(name, vm);
    return this;
  }

  SiteObjects fenced(String... names) {
    List.of(names).forEach(name -> fence.put(name, "prod/staging.shop/1/1"));
    return this;
  }

  GroupAtSite at(String cluster, ClusterReplies.Draft group) {
    return new GroupAtSite(new Group(cluster, group.json()), vms, fence);
  }
}
