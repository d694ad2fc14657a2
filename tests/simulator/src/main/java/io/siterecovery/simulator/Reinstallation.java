package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;

/** A user recreates a VM and its disks under the same names, at the VM's initial site. */
final class Reinstallation extends ScheduledActions {

  private static final long POLL_INTERVAL = 300 * EventQueue.MILLI;

  Reinstallation(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
  }

  void begin() {
    Group group = anyGroup();
    Machine machine = random.of(group.machines());
    if (isHome(group, machine)) {
      act("user", () -> "deletes " + machine + " to recreate it", () -> delete(machine));
      events.after(POLL_INTERVAL, () -> goOn(group, machine));
    }
  }

  private boolean isHome(Group group, Machine machine) {
    return world.isActiveAt(group, World.EAST)
        && world.kubeVirt(World.EAST).guest(machine).filter(Guest::isRunning).isPresent();
  }

  private void delete(Machine machine) {
    world.at(World.EAST).delete(USER, vm(machine), null);
  }

  private static ObjectKey vm(Machine machine) {
    return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
  }

  /** Whether a PVC that the VM still uses is terminating. */
  private boolean isTerminating(Machine machine, String claim) {
    return world
        .at(World.EAST)
        .get(new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim))
        .filter(Stored::deleting)
        .isPresent();
  }

  /** The disks can be deleted only when nothing uses them. */
  private void goOn(Group group, Machine machine) {
    if (events.micros() >= until || world.at(World.EAST).isOff()) {
      return;
    }
    boolean gone =
        world.at(World.EAST).get(vm(machine)).isEmpty()
            && world.kubeVirt(World.EAST).guest(machine).isEmpty()
            && machine.claims().stream().noneMatch(claim -> isTerminating(machine, claim));
    if (!gone) {
      events.after(POLL_INTERVAL, () -> goOn(group, machine));
      return;
    }
    if (world.isActiveAt(group, World.EAST)) {
      trace.log("user", () -> "recreates the disks of " + machine);
      machine.claims().forEach(claim -> world.recreateDisk(machine, claim, random.fork()));
    }
    act(
        "user",
        () -> "recreates " + machine,
        () ->
            world
                .at(World.EAST)
                .create(USER, ResourceKind.VIRTUAL_MACHINE, Objects.virtualMachine(machine, true)));
  }
}
