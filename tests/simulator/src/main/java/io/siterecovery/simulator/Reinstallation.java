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

/**
 * A user creates a VM and its disks again under the same names, at the site where it runs at the
 * beginning.
 */
final class Reinstallation extends ScheduledActions {

    private static final long BETWEEN_LOOKS = 300 * EventQueue.MILLI;

    Reinstallation(EventQueue agenda, RandomSource dice, RunTrace story, World world, long until) {
        super(agenda, dice, story, world, until);
    }

    void begin() {
        Group group = anyGroup();
        Machine machine = dice.of(group.machines());
        if (isHome(group, machine)) {
            act("person", () -> "deletes " + machine + " to make it again", () -> delete(machine));
            agenda.after(BETWEEN_LOOKS, () -> goOn(group, machine));
        }
    }

    private boolean isHome(Group group, Machine machine) {
        return world.isHeldAt(group, World.EAST)
                && world.kubeVirt(World.EAST).guest(machine).filter(Guest::isRunning).isPresent();
    }

    private void delete(Machine machine) {
        world.at(World.EAST).delete(PERSON, vm(machine), null);
    }

    private static ObjectKey vm(Machine machine) {
        return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
    }

    /** Whether a claim is being deleted that the VM still uses. */
    private boolean isGoing(Machine machine, String claim) {
        return world.at(World.EAST)
                .get(
                        new ObjectKey(
                                ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim))
                .filter(Stored::deleting)
                .isPresent();
    }

    /** The disks can be deleted only when nothing uses them. */
    private void goOn(Group group, Machine machine) {
        if (agenda.micros() >= until || world.at(World.EAST).isOff()) {
            return;
        }
        boolean gone =
                world.at(World.EAST).get(vm(machine)).isEmpty()
                        && world.kubeVirt(World.EAST).guest(machine).isEmpty()
                        && machine.claims().stream().noneMatch(claim -> isGoing(machine, claim));
        if (!gone) {
            agenda.after(BETWEEN_LOOKS, () -> goOn(group, machine));
            return;
        }
        if (world.isHeldAt(group, World.EAST)) {
            story.tell("person", () -> "makes the disks of " + machine + " again");
            machine.claims().forEach(claim -> world.remake(machine, claim, dice.fork()));
        }
        act(
                "person",
                () -> "makes " + machine + " again",
                () ->
                        world.at(World.EAST)
                                .create(
                                        PERSON,
                                        ResourceKind.VIRTUAL_MACHINE,
                                        Objects.virtualMachine(machine, true)));
    }
}
