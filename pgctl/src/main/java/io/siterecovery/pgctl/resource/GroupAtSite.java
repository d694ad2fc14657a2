package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.RunStrategy;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A group with its VMs and its fence, read directly from one workload cluster.
 *
 * @param vms the VMs of its namespace by name
 * @param fence the data of the fence's ConfigMap: a token for each of its {@link FenceEntries}
 */
public record GroupAtSite(Group group, Map<String, JsonNode> vms, JsonNode fence) {
  /** Reads each namespace once. */
  public static List<GroupAtSite> read(ApiServer api, List<Group> groups) {
    Map<String, Map<String, JsonNode>> vms = new HashMap<>();
    Map<String, JsonNode> fences = new HashMap<>();
    return groups.stream()
        .map(group ->
            new GroupAtSite(
                group,
                vms.computeIfAbsent(
                    group.namespace(), in -> byName(api.list(ResourceKind.VIRTUAL_MACHINE, in))),
                fences.computeIfAbsent(group.namespace(), in -> fence(api, in))))
        .toList();
  }

  public static Map<String, JsonNode> byName(List<JsonNode> objects) {
    return objects.stream()
        .collect(Collectors.toMap(one -> one.at("/metadata/name").asText(), one -> one));
  }

  private static JsonNode fence(ApiServer api, String namespace) {
    try {
      return api.get(ApiServer.path(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE))
          .path("data");
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
      return ResourceJson.mapper().createObjectNode();
    }
  }

  /** A missing node if the VM does not exist. */
  public JsonNode vm(String name) {
    return vms.getOrDefault(name, ResourceJson.mapper().missingNode());
  }

  /** Empty if the VM does not exist or belongs to another group. */
  public Optional<FencingAnnotation> token(String vm) {
    return GroupTokens.of(vm(vm).path("metadata"), group);
  }

  public Optional<FencingAnnotation> newestToken() {
    return group.names().stream()
        .flatMap(vm -> token(vm).stream())
        .max(Comparator.comparingLong(FencingAnnotation::epoch));
  }

  public boolean isForced(String vm) {
    return token(vm).filter(token -> GroupTokens.isForced(token, group)).isPresent();
  }

  public boolean isFenced(String vm) {
    return fence.has(vm);
  }

  /** What the fence and the start guard list for a VM: its name and its PVCs. */
  public List<String> entries(String vm) {
    JsonNode volumes = vm(vm).at("/spec/template/spec/volumes");
    Stream<String> claims =
        Stream.concat(
            volumes
                .valueStream()
                .map(one ->
                    one.at("/persistentVolumeClaim/claimName")
                        .asText(one.at("/dataVolume/name").asText())),
            group.members().stream()
                .filter(member -> member.name().equals(vm))
                .flatMap(member -> member.disks().keySet().stream()));
    return Stream.concat(Stream.of(vm), claims.map(FenceEntries::ofClaim)).toList();
  }

  /** Whether the VM exists and this site may start it. */
  public boolean mayRun(String vm) {
    return token(vm).isPresent() && !isFenced(vm);
  }

  public boolean isHalted(String vm) {
    return isHalted(vm(vm));
  }

  /** Whether KubeVirt shows that the VM has booted, and it is not being stopped. */
  public static boolean hasGuest(JsonNode vm) {
    return !isHalted(vm)
        && Set.of("Running", "Paused", "Migrating")
            .contains(vm.at("/status/printableStatus").asText());
  }

  public static boolean isHalted(JsonNode vm) {
    JsonNode strategy = vm.at("/spec/runStrategy");
    return strategy.isTextual()
        ? strategy.asText().equals(RunStrategy.HALTED)
        : !vm.at("/spec/running").asBoolean();
  }

  /**
   * {@code on}, {@code off}, {@code finished} or empty: the power state for a failover to restore.
   */
  public String power(String vm) {
    return vm(vm).at("/metadata/annotations").path(ApiGroups.POWER).asText();
  }
}
