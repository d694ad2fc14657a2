package io.siterecovery.failover.protection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.RunStrategy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A VM as its API server returned it, and merge patches for it. Each patch carries the version that
 * was read, so it fails if the VM has changed.
 *
 * @param isUp whether a VMI exists
 */
record ProtectedVm(JsonNode object, VirtualMachineFact fact, boolean isUp) {

  private static final String VOLUMES = "/spec/template/spec/volumes";
  private static final String OFF = "off";

  long generation() {
    return fact.meta().generation();
  }

  /** Whether the VM is powered on, or was until we stopped it. */
  boolean shouldRun() {
    return shouldRun(fact, isUp);
  }

  static boolean shouldRun(VirtualMachineFact vm, boolean isUp) {
    if (vm.halted()) {
      return "on".equals(vm.meta().annotations().get(ApiGroups.POWER));
    }
    return isUp || !(PowerSwitch.isLeftOff(vm) || PowerSwitch.hasRunOnce(vm));
  }

  Set<String> pvcs() {
    Set<String> claims = new HashSet<>();
    object.at(VOLUMES).forEach(volume -> claims.add(DefinitionCopy.claimOf(volume)));
    claims.remove(""); // Volumes such as cloud-init have no PVC.
    return claims;
  }

  static Use use(
      Set<String> claims, List<String> own, List<String> frontend, List<String> backing) {
    if (claims.containsAll(own)) {
      return Use.OWN;
    }
    if (!frontend.isEmpty() && claims.containsAll(frontend)) {
      return Use.FRONTEND;
    }
    return !backing.isEmpty() && claims.containsAll(backing) ? Use.BACKING : Use.MIXED;
  }

  ObjectNode stopped() {
    ObjectNode patch = guarded();
    PowerSwitch.write(patch, fact, Power.STOP);
    if (!shouldRun()) {
      patch.withObject("/metadata/annotations").put(ApiGroups.POWER, OFF);
    }
    return patch;
  }

  ObjectNode startedAsBefore() {
    ObjectNode patch = guarded();
    if (shouldRun()) {
      PowerSwitch.write(patch, fact, Power.START);
      // With this strategy, KubeVirt starts a halted VM, so no group has to restore the
      // original strategy later.
      if (fact.halted() && RunStrategy.RERUN_ON_FAILURE.equals(savedStrategy())) {
        patch.withObject("/spec").put("runStrategy", RunStrategy.RERUN_ON_FAILURE);
        patch.withObject("/metadata/annotations").putNull(ApiGroups.RUN_STRATEGY);
      }
    } else if (OFF.equals(fact.meta().annotations().get(ApiGroups.POWER))) {
      ObjectNode annotations = patch.withObject("/metadata/annotations");
      String recorded = savedStrategy();
      if (recorded != null && RunStrategy.starts(recorded)) {
        // Restoring its own strategy would make KubeVirt start it.
        return patch;
      }
      if (recorded != null) {
        patch.withObject("/spec").put("runStrategy", recorded);
        annotations.putNull(ApiGroups.RUN_STRATEGY);
      }
      annotations.putNull(ApiGroups.POWER);
    }
    return patch;
  }

  private @Nullable String savedStrategy() {
    return fact.meta().annotations().get(ApiGroups.RUN_STRATEGY);
  }

  /**
   * A patch that replaces the PVCs, and starts the VM if it was running before.
   *
   * @param pvcs the new PVC for each old one
   */
  ObjectNode startedOn(Map<String, String> claims) {
    ObjectNode patch = startedAsBefore();
    ArrayNode volumes = JsonNodeFactory.instance.arrayNode();
    for (JsonNode volume : object.at(VOLUMES)) {
      String now = claims.get(DefinitionCopy.claimOf(volume));
      if (now == null) {
        volumes.add(volume);
      } else {
        volumes
            .addObject()
            .put("name", volume.path("name").asText())
            .putObject("persistentVolumeClaim")
            .put("claimName", now);
      }
    }
    patch.withObject("/spec/template/spec").set("volumes", volumes);
    JsonNode templates = object.at("/spec/dataVolumeTemplates");
    if (!templates.isEmpty()) {
      // KubeVirt refuses a template that no disk refers to. The DataVolume object stays.
      ArrayNode used = JsonNodeFactory.instance.arrayNode();
      templates.forEach(template -> {
        if (!claims.containsKey(template.at("/metadata/name").asText())) {
          used.add(template);
        }
      });
      patch.withObject("/spec").set("dataVolumeTemplates", used);
    }
    return patch;
  }

  private ObjectNode guarded() {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.putObject("metadata").put("resourceVersion", fact.meta().resourceVersion());
    return patch;
  }
}
