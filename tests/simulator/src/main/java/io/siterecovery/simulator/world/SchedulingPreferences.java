package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/**
 * VMs have a scheduling preference of their own unless a schedule removes it. The writes of the
 * replica affinity would otherwise change the schedule of every seed that has found a bug.
 */
public final class SchedulingPreferences {

  private static final String GUEST = "/spec/template/spec";

  static void addTo(ObjectNode vm) {
    vm.withObject(GUEST + "/affinity/nodeAffinity")
        .putArray("preferredDuringSchedulingIgnoredDuringExecution")
        .addObject()
        .put("weight", 1)
        .putObject("preference");
  }

  /** Leaves placement to the control plane. Only the first site updates running VMs. */
  public static void remove(World world) {
    Author owner = Author.ofUser("owner");
    for (String site : List.of(World.EAST, World.WEST)) {
      ApiServer server = world.at(site);
      for (Stored vm : server.list(ResourceKind.VIRTUAL_MACHINE, null).toList()) {
        server.update(owner, vm.key(), tree -> tree.withObject(GUEST).remove("affinity"));
      }
    }
    ObjectNode kubeVirt = Objects.object(ResourceKind.KUBEVIRT, "kubevirt", "kubevirt");
    kubeVirt.withObject("/spec/configuration").put("vmRolloutStrategy", "LiveUpdate");
    world.at(World.EAST).create(owner, ResourceKind.KUBEVIRT, kubeVirt);
  }

  private SchedulingPreferences() {}
}
