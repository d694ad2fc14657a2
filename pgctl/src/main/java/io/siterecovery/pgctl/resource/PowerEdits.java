package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.RunStrategy;

/** Halts and starts a VM object in the same way as the control plane, so that it can take over. */
public final class PowerEdits {

  /** Records the VM's run strategy, and that it is meant to run. */
  public static void halt(ObjectNode vm) {
    ObjectNode annotations = vm.withObject("/metadata/annotations").put(ApiGroups.POWER, "on");
    JsonNode strategy = vm.at("/spec/runStrategy");
    if (strategy.isTextual()) {
      annotations.put(
          ApiGroups.RUN_STRATEGY,
          RunStrategy.own(strategy.asText(), annotations.path(ApiGroups.RUN_STRATEGY).asText()));
      vm.withObject("/spec").put("runStrategy", RunStrategy.HALTED);
    } else {
      vm.withObject("/spec").put("running", false);
    }
  }

  public static void start(ObjectNode vm) {
    ObjectNode annotations = vm.withObject("/metadata/annotations");
    annotations.remove(ApiGroups.POWER);
    if (vm.at("/spec/runStrategy").isTextual()) {
      String own = annotations.path(ApiGroups.RUN_STRATEGY).asText();
      // The control plane restores a strategy that stays in the annotation.
      boolean restoredLater = RunStrategy.leavesOff(own);
      vm.withObject("/spec")
          .put("runStrategy", !restoredLater && RunStrategy.starts(own) ? own : RunStrategy.ALWAYS);
      if (!restoredLater) {
        annotations.remove(ApiGroups.RUN_STRATEGY);
      }
    } else {
      vm.withObject("/spec").put("running", true);
    }
  }

  /** What KubeVirt says about a VM that is not running. */
  public static String problem(JsonNode vm) {
    return vm.at("/status/conditions")
        .valueStream()
        .map(condition -> condition.path("message").asText().lines().findFirst().orElse(""))
        .filter(message -> !message.isEmpty())
        .distinct()
        .reduce((one, other) -> one + "; " + other)
        .orElse(vm.at("/status/printableStatus").asText("unknown") + ", not ready");
  }

  private PowerEdits() {}
}
