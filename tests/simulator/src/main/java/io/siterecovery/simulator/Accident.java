package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.World;
import java.util.List;

/** A user deletes a group by mistake, with its VMs and PVCs at the active site, as a prune does. */
final class Accident extends ScheduledActions {
  Accident(EventQueue events, RandomSource random, RunTrace trace, World world) {
    super(events, random, trace, world, 0);
  }

  void happen() {
    Group group = anyGroup();
    String namespace = "dr-" + group.deployment();
    String active =
        world
            .at(World.QUORUM)
            .get(ResourceKind.GROUP_OWNERSHIP, namespace, group.ownershipName())
            .map(ownership -> ownership.text("spec", "holder", "at"))
            .orElse("");
    if (active.isEmpty()) {
      return;
    }
    delete(World.QUORUM, new ObjectKey(ResourceKind.PROTECTION_GROUP, namespace, group.name()));
    for (String site : List.of(World.EAST, World.WEST)) {
      delete(site, new ObjectKey(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name()));
    }
    for (Machine vm : group.machines()) {
      delete(active, new ObjectKey(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name()));
      vm.claims()
          .forEach(pvc ->
              delete(
                  active,
                  new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, vm.namespace(), pvc)));
    }
  }

  private void delete(String cluster, ObjectKey key) {
    act(
        "user",
        () -> "deletes " + key + " on " + cluster + " by mistake",
        () -> world.at(cluster).delete(USER, key, null));
  }
}
