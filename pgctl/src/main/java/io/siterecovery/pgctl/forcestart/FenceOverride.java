package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Removes individual VMs and their PVCs from a site's fence and start guard; all other VMs stay
 * fenced. The policy binding that restricts writes to the control plane is deleted for the duration
 * of the edit. If pgctl dies before restoring it, the control plane restores it.
 */
final class FenceOverride {
  private static final List<String> VERSIONS = List.of("v1", "v1beta1");

  /**
   * @param vms names by namespace
   */
  static void unfence(ApiServer api, String deployment, Map<String, List<String>> vms) {
    String guard = "'" + FencePolicy.guardName(deployment) + "'";
    Runnable restore = removeGuard(api, deployment);
    try {
      vms.forEach((namespace, names) ->
          ObjectEdits.edit(
              api,
              ApiServer.path(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE),
              fence -> fence.withObject("/data").remove(names),
              // The API server enforces a deleted binding for a moment
              // longer.
              refused -> refused.sentence().contains(guard)));
    } finally {
      restore.run();
    }
  }

  /** Takes VMs out of their namespace's start guard. The control plane adds them again. */
  static void unguard(ApiServer api, String deployment, String namespace, List<String> vms) {
    ObjectEdits.edit(
        api,
        ApiServer.path(ResourceKind.NAMESPACE, null, namespace),
        object ->
            StartGuard.of(deployment, object)
                .ifPresent(guard ->
                    object
                        .withObject("/metadata/annotations")
                        .put(
                            StartGuard.vmsKey(deployment),
                            guard.vms().stream()
                                .filter(vm -> !vms.contains(vm))
                                .sorted()
                                .collect(Collectors.joining(",")))),
        _ -> false);
  }

  /** Returns the action that restores the binding. */
  private static Runnable removeGuard(ApiServer api, String deployment) {
    String name = FencePolicy.guardName(deployment);
    for (String version : VERSIONS) {
      ResourceKind kind = ResourceKind.ADMISSION_POLICY_BINDING.at(version);
      try {
        ObjectNode binding = (ObjectNode) api.get(ApiServer.path(kind, null, name));
        binding.withObject("/metadata").retain("name", "labels", "annotations");
        api.delete(ApiServer.path(kind, null, name));
        return () -> restore(api, kind, binding);
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.NOT_FOUND) {
          throw e;
        }
      }
    }
    return () -> {};
  }

  private static void restore(ApiServer api, ResourceKind kind, JsonNode binding) {
    try {
      api.create(ApiServer.path(kind, null), binding);
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  private FenceOverride() {}
}
