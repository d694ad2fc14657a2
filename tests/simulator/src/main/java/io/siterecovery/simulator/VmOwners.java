package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.function.Supplier;

/** Owners of VMs and their tools. */
final class VmOwners extends ScheduledActions {

    VmOwners(EventQueue agenda, RandomSource dice, RunTrace story, World world, long until) {
        super(agenda, dice, story, world, until);
    }

    /**
     * A Git tool that restores the VMs and groups of one group as in its repository: all running.
     */
    void gitTool() {
        Group group = anyGroup();
        String site = anySite();
        boolean wishes = dice.chance(0.5);
        int period = dice.between(1, 8);
        every(
                period,
                () -> {
                    if (wishes) {
                        act(
                                "git",
                                () -> "sets desiredState of " + group + " on " + site,
                                () -> wish(site, group, "running"));
                    } else {
                        group.machines().forEach(m -> power(GIT, site, m, true));
                    }
                });
    }

    /** VMs leave their groups, and come back. */
    void changeMembers() {
        every(
                20,
                () -> {
                    Group group = anyGroup();
                    Machine machine = dice.of(group.machines());
                    List<String> others =
                            group.members().stream()
                                    .filter(name -> !name.equals(machine.name()))
                                    .toList();
                    if (!others.isEmpty()) {
                        list(group, others, () -> "takes " + machine + " out of " + group);
                        later(
                                40,
                                () ->
                                        list(
                                                group,
                                                group.members(),
                                                () -> "has all VMs in " + group + " again"));
                    }
                });
    }

    private void list(Group group, List<String> members, Supplier<String> what) {
        String at = group.atHub() ? World.QUORUM : World.EAST;
        ObjectKey key = groupKey(at, group);
        act(
                "person",
                what,
                () ->
                        edit(
                                world.at(at),
                                PERSON,
                                key,
                                t ->
                                        spec(t).set(
                                                        "virtualMachines",
                                                        Objects.group(
                                                                        key.namespace(),
                                                                        group,
                                                                        members,
                                                                        "running")
                                                                .at("/spec/virtualMachines"))));
    }

    void meddle() {
        every(6, this::somethingOrOther);
    }

    private void somethingOrOther() {
        String site = anySite();
        Machine machine = anyMachine();
        Group group = anyGroup();
        switch (dice.between(0, 13)) {
            case 0, 1, 2 -> power(PERSON, site, machine, true);
            case 3 -> power(PERSON, site, machine, false);
            case 4 -> wishSomething(group, "stopped");
            case 5, 6 -> wishSomething(group, "running");
            case 7 -> makeMachineAgain(site, machine);
            case 8 -> stripMarks(site, machine);
            case 9 -> dropLease(group);
            case 10 -> dropFence(site, group);
            case 11 -> dropGroup(group);
            case 12 -> killInstance(site, machine);
            default -> pauseGroup(group);
        }
    }

    private void wishSomething(Group group, String state) {
        String at = group.atHub() && dice.chance(0.5) ? World.QUORUM : anySite();
        act(
                "person",
                () -> "wishes " + group + " " + state + " on " + at,
                () -> wish(at, group, state));
        later(
                20,
                () ->
                        act(
                                "person",
                                () -> "wishes " + group + " running on " + at,
                                () -> wish(at, group, "running")));
    }

    private void wish(String cluster, Group group, String state) {
        edit(
                world.at(cluster),
                PERSON,
                groupKey(cluster, group),
                t -> spec(t).put("desiredState", state));
    }

    private void pauseGroup(Group group) {
        String at = group.atHub() ? World.QUORUM : World.EAST;
        act(
                "person",
                () -> "pauses " + group,
                () ->
                        edit(
                                world.at(at),
                                PERSON,
                                groupKey(at, group),
                                t -> spec(t).put("paused", true)));
        later(
                15,
                () ->
                        act(
                                "person",
                                () -> "unpauses " + group,
                                () ->
                                        edit(
                                                world.at(at),
                                                PERSON,
                                                groupKey(at, group),
                                                t -> spec(t).put("paused", false))));
    }

    private static ObjectKey groupKey(String cluster, Group group) {
        return new ObjectKey(
                ResourceKind.PROTECTION_GROUP,
                cluster.equals(World.QUORUM) ? "dr-" + group.deployment() : group.namespace(),
                group.name());
    }

    private void power(Author author, String site, Machine machine, boolean on) {
        ObjectKey key = key(machine);
        boolean is = world.at(site).get(key).filter(v -> !halted(v)).isPresent();
        if (is == on) {
            return;
        }
        act(
                author.who(),
                () -> (on ? "starts " : "stops ") + machine + " on " + site,
                () ->
                        edit(
                                world.at(site),
                                author,
                                key,
                                t -> {
                                    if (machine.runStrategy()) {
                                        spec(t).put("runStrategy", on ? "Always" : "Halted");
                                    } else {
                                        spec(t).put("running", on);
                                    }
                                }));
    }

    private static boolean halted(Stored vm) {
        return vm.at("spec").has("running")
                ? !vm.at("spec", "running").asBoolean()
                : vm.text("spec", "runStrategy").equals("Halted");
    }

    private static ObjectKey key(Machine machine) {
        return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
    }

    private void makeMachineAgain(String site, Machine machine) {
        act(
                "person",
                () -> "deletes " + machine + " on " + site,
                () -> world.at(site).delete(PERSON, key(machine), null));
        boolean running = dice.chance(0.7);
        again(
                3,
                5,
                () ->
                        act(
                                "person",
                                () ->
                                        "makes "
                                                + machine
                                                + " again on "
                                                + site
                                                + (running ? ", running" : ""),
                                () ->
                                        world.at(site)
                                                .create(
                                                        PERSON,
                                                        ResourceKind.VIRTUAL_MACHINE,
                                                        Objects.virtualMachine(machine, running))),
                () -> world.at(site).get(key(machine)).isEmpty());
    }

    private void stripMarks(String site, Machine machine) {
        act(
                "person",
                () -> "removes the annotations of " + machine + " on " + site,
                () ->
                        edit(
                                world.at(site),
                                PERSON,
                                key(machine),
                                t -> meta(t).remove("annotations")));
    }

    private void dropLease(Group group) {
        act(
                "person",
                () -> "deletes the lease of " + group,
                () ->
                        world.at(World.QUORUM)
                                .delete(
                                        PERSON,
                                        new ObjectKey(
                                                ResourceKind.LEASE,
                                                "dr-" + group.deployment(),
                                                "failover-lock-" + group.ownershipName()),
                                        null));
    }

    void dropRecords() {
        every(20, () -> dropRecord(anyGroup()));
    }

    private void dropRecord(Group group) {
        act(
                "person",
                () -> "deletes the ownership of " + group,
                () ->
                        world.at(World.QUORUM)
                                .delete(
                                        PERSON,
                                        new ObjectKey(
                                                ResourceKind.GROUP_OWNERSHIP,
                                                "dr-" + group.deployment(),
                                                group.ownershipName()),
                                        null));
    }

    private void dropFence(String site, Group group) {
        act(
                "person",
                () -> "deletes the fence on " + site,
                () ->
                        world.at(site)
                                .delete(
                                        PERSON,
                                        new ObjectKey(
                                                ResourceKind.CONFIG_MAP,
                                                group.namespace(),
                                                ApiGroups.FENCE),
                                        null));
    }

    private void dropGroup(Group group) {
        String at = group.atHub() ? World.QUORUM : anySite();
        act(
                "person",
                () -> "deletes group " + group + " on " + at,
                () -> world.at(at).delete(PERSON, groupKey(at, group), null));
        String home = group.atHub() ? World.QUORUM : World.EAST;
        again(
                2,
                5,
                () ->
                        act(
                                "person",
                                () -> "makes group " + group + " again",
                                () -> world.writeGroup(group, group.members())),
                () -> world.at(home).get(groupKey(home, group)).isEmpty());
    }

    private void killInstance(String site, Machine machine) {
        act(
                "person",
                () -> "deletes VMI " + machine + " on " + site,
                () ->
                        world.at(site)
                                .delete(
                                        PERSON,
                                        new ObjectKey(
                                                ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                                                machine.namespace(),
                                                machine.name()),
                                        null));
    }
}
