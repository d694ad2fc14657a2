package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Admission;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;

/**
 * Simulates an administrator who finds a tainted node while the start guard holds VMs of a group
 * without an active site. As the agent's warning says, the administrator stops those that are set
 * to run at the other site, and then releases the node. Only what kubectl shows is used.
 */
record ManualReleases(World world, RunTrace trace, Author person) {

  void run() {
    release(world.at(World.EAST), world.at(World.WEST));
    release(world.at(World.WEST), world.at(World.EAST));
  }

  private void release(ApiServer site, ApiServer other) {
    if (site.isOff() || site.admission().served()) {
      return;
    }
    for (Stored node : site.list(ResourceKind.NODE, null).toList()) {
      String boot = node.text("status", "nodeInfo", "bootID");
      if (node.at("spec", "taints").toString().contains(ApiGroups.NODE_NOT_READY)
          && !node.annotation(ApiGroups.DRBD_RELEASE).contains(boot)
          && waitsForUser(site, boot)
          && stopDuplicates(site, other)) {
        trace.log("user", () -> "releases node " + node.key().name());
        site.update(
            person,
            node.key(),
            tree -> tree.withObject("/metadata/annotations").put(ApiGroups.DRBD_RELEASE, boot));
      }
    }
  }

  /** Whether the control plane has seen the boot, and holds only VMs that it cannot stop. */
  private boolean waitsForUser(ApiServer site, String boot) {
    List<Group> groups = world.layout().groups();
    List<Group> holding = groups.stream().filter(g -> !held(site, g).isEmpty()).toList();
    return !holding.isEmpty()
        && holding.stream().allMatch(this::hasNoActiveSite)
        && groups.stream()
            .flatMap(g -> site.admission().startGuard(g.deployment(), g.namespace()).stream())
            .allMatch(guard -> guard.boots().contains(boot));
  }

  /** Returns whether no held VM can run at both sites any more. */
  private boolean stopDuplicates(ApiServer site, ApiServer other) {
    List<Machine> duplicates =
        world.layout().groups().stream()
            .flatMap(group -> held(site, group).stream())
            .filter(vm -> isOn(site, vm) && (other.isOff() || isOn(other, vm)))
            .toList();
    for (Machine vm : duplicates) {
      trace.log("user", () -> "stops " + vm + " on " + site.name());
      site.update(
          person,
          new ObjectKey(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name()),
          tree -> tree.withObject("/spec").put("runStrategy", "Halted").remove("running"));
    }
    return duplicates.isEmpty();
  }

  private static List<Machine> held(ApiServer site, Group group) {
    return site.admission().startGuard(group.deployment(), group.namespace()).stream()
        .flatMap(guard -> group.machines().stream().filter(vm -> guard.holds(vm.name())))
        .toList();
  }

  private boolean hasNoActiveSite(Group group) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .map(ownership -> ownership.at("spec", "holder", "unclaimed").asBoolean())
        .orElse(true);
  }

  private static boolean isOn(ApiServer site, Machine vm) {
    return site.get(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name())
            .filter(stored -> !Admission.halted(stored.tree()))
            .isPresent()
        || site.get(ResourceKind.VIRTUAL_MACHINE_INSTANCE, vm.namespace(), vm.name()).isPresent();
  }
}
