package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.World;
import java.util.function.Consumer;

/** Routine user changes at both sites, none of which the control plane may revert. */
final class UserChanges extends ScheduledActions {

  private int changes;

  UserChanges(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
  }

  void start() {
    every(
        5,
        () -> {
          switch (random.between(0, 9)) {
            case 0 -> cloneVm(anySite(), anyMachine());
            case 1 -> cloneGroup(anySite(), anyGroup());
            case 2 -> cleanUp(anyGroup());
            default -> editVm(anySite(), anyMachine());
          }
        });
  }

  /** Each edit uses a unique value, so that the oracle can track it. */
  private void editVm(String site, Machine machine) {
    String value = "edit-" + ++changes;
    act(
        "user",
        () -> "sets the hostname of " + machine + " on " + site + " to " + value,
        () -> edit(world.at(site), USER, key(machine), vm -> guest(vm).put("hostname", value)));
  }

  private void cloneVm(String site, Machine machine) {
    cloneWithAnnotations(
        site,
        key(machine),
        vm -> {
          guest(vm).remove("volumes");
          spec(vm).put("running", false).remove("runStrategy");
        });
  }

  private void cloneGroup(String site, Group group) {
    cloneWithAnnotations(
        site,
        key(group),
        clone -> spec(clone).putArray("virtualMachines").addObject().put("name", "planned"));
  }

  private void cloneWithAnnotations(String site, ObjectKey key, Consumer<ObjectNode> change) {
    world
        .at(site)
        .get(key)
        .ifPresent(object -> {
          ObjectNode clone = object.tree().deepCopy();
          clone.remove("status");
          meta(clone).retain("namespace", "annotations").put("name", "clone-" + ++changes);
          change.accept(clone);
          act(
              "user",
              () -> "clones " + key + " on " + site,
              () -> world.at(site).create(USER, key.kind(), clone));
        });
  }

  /** Deletes the group's object at its first site, once the other one is active. */
  private void cleanUp(Group group) {
    boolean moved =
        world
            .at(World.QUORUM)
            .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
            .filter(own -> own.text("spec", "holder", "at").equals(World.WEST))
            .isPresent();
    if (moved) {
      act(
          "user",
          () -> "deletes group " + group + " on " + World.EAST,
          () -> world.at(World.EAST).delete(USER, key(group), null));
    }
  }

  private static ObjectNode guest(ObjectNode vm) {
    return vm.withObject("/spec/template/spec");
  }

  private static ObjectKey key(Machine machine) {
    return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
  }

  private static ObjectKey key(Group group) {
    return new ObjectKey(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name());
  }
}
