package io.siterecovery.pgctl.overview;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.GroupTokens;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Derives the status of frozen groups from their VMs. The stored status reflects the outdated
 * GroupOwnership, and is not updated at all without a control plane.
 */
public final class FrozenGroups {
  public static final String FROZEN = "Frozen";

  /**
   * @param vms the metadata of the site's VMs
   */
  static List<Group> corrected(Site site, List<Group> groups, List<JsonNode> vms) {
    Map<String, JsonNode> byId = new HashMap<>();
    vms.forEach(vm -> byId.put(vm.path("namespace").asText() + "/" + vm.path("name").asText(), vm));
    List<Group> frozen =
        groups.stream()
            .filter(group ->
                isFrozen(group)
                    || group.names().stream()
                        .flatMap(vm -> Stream.ofNullable(byId.get(group.namespace() + "/" + vm)))
                        .flatMap(vm -> GroupTokens.of(vm, group).stream())
                        .anyMatch(token -> GroupTokens.isForced(token, group)))
            .toList();
    Map<String, Group> corrected = new HashMap<>();
    try {
      GroupAtSite.read(site.api(), frozen)
          .forEach(at -> corrected.put(at.group().id(), corrected(at)));
    } catch (Failure e) {
      // The user may be allowed to read groups but not the fence. Show the stored status
      // then.
    }
    return groups.stream().map(group -> corrected.getOrDefault(group.id(), group)).toList();
  }

  public static boolean isFrozen(Group group) {
    return group.reason(Group.OWNED).equals(FROZEN);
  }

  public static Group corrected(GroupAtSite at) {
    Group group = at.group();
    long epoch = at.newestToken().map(FencingAnnotation::epoch).orElse(0L);
    if (epoch <= group.epoch()
        || group.names().stream().noneMatch(vm -> at.mayRun(vm) || at.isForced(vm))) {
      return group;
    }
    ObjectNode resource = group.resource().deepCopy();
    resource.withObject("/spec").put("desiredState", "running");
    ObjectNode status =
        resource
            .withObject("/status")
            .put("activeCluster", group.cluster())
            .put("ownershipEpoch", epoch)
            .put("syncState", "Unknown");
    for (JsonNode member : status.path("virtualMachines")) {
      ((ObjectNode) member)
          .put("state", state(at, member.path("name").asText()))
          .remove(List.of("reason", "availability"));
    }
    ArrayNode conditions = status.putArray("conditions");
    for (String type : List.of(Group.OWNED, Group.READY)) {
      conditions
          .addObject()
          .put("type", type)
          .put("status", "Unknown")
          .put("reason", FROZEN)
          .put(
              "message",
              "its VMs on "
                  + group.cluster()
                  + " have a newer fencing token than the quorum cluster");
    }
    return new Group(group.cluster(), resource);
  }

  private static String state(GroupAtSite at, String vm) {
    if (!at.mayRun(vm) && !at.isForced(vm)) {
      return "LeftBehind";
    }
    if (at.vm(vm).at("/status/printableStatus").asText().equals("Running")) {
      return "Running";
    }
    if (!at.isHalted(vm)) {
      return "Starting";
    }
    return at.power(vm).equals("on") ? "Waiting" : "Stopped";
  }

  private FrozenGroups() {}
}
