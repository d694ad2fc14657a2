package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Admission;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates an administrator who acts on a node agent's warning. The disks of an unprotected VM are
 * released manually once the VM is halted at the node's site. So are the disks of a group with no
 * active site, if the VM is off at the other site or has been halted at this one.
 */
record ManualReleases(World world, RunTrace story, Author person) {

    void releaseUnprotectedDisks() {
        releaseDisks(false);
    }

    /** Releases disks as an administrator who has confirmed that the other site is off. */
    void releaseAfterSiteLoss() {
        for (Group group : world.layout().groups()) {
            if (hasNoActiveSite(group)) {
                group.machines().forEach(this::haltWhereItDied);
            }
        }
        releaseDisks(true);
    }

    /** A VM that was started at both sites must not restart at one of them. */
    private void haltWhereItDied(Machine vm) {
        for (String site : List.of(World.EAST, World.WEST)) {
            ApiServer server = world.at(site);
            if (!server.isOff()
                    && !isHalted(server, vm)
                    && !runs(site, vm)
                    && runs(other(site), vm)) {
                story.log("user", () -> "stops " + vm + " on " + site);
                server.update(
                        person,
                        new ObjectKey(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name()),
                        tree ->
                                tree.withObject("/spec")
                                        .put("runStrategy", "Halted")
                                        .remove("running"));
            }
        }
    }

    private boolean runs(String site, Machine vm) {
        return world.kubeVirt(site).guest(vm).filter(Guest::isRunning).isPresent();
    }

    private static String other(String site) {
        return site.equals(World.EAST) ? World.WEST : World.EAST;
    }

    private void releaseDisks(boolean siteLost) {
        for (String site : List.of(World.EAST, World.WEST)) {
            ApiServer server = world.at(site);
            server.list(ResourceKind.NODE, null)
                    .filter(node -> !node.annotation(ApiGroups.DRBD_UNRELEASED).isEmpty())
                    .toList()
                    .forEach(node -> release(server, node, siteLost));
        }
    }

    private void release(ApiServer server, Stored node, boolean siteLost) {
        Set<String> awaited = names(node, ApiGroups.DRBD_UNRELEASED);
        Set<String> released = names(node, ApiGroups.DRBD_RELEASE);
        List<String> disks =
                world.layout().groups().stream()
                        .flatMap(
                                group ->
                                        group.machines().stream()
                                                .filter(
                                                        vm ->
                                                                mayRelease(
                                                                        server, group, vm,
                                                                        siteLost)))
                        .flatMap(vm -> vm.claims().stream().map(pvc -> world.disk(vm, pvc).name()))
                        .filter(awaited::contains)
                        .toList();
        if (!server.isOff() && released.addAll(disks)) {
            story.log("user", () -> "releases " + disks + " on " + node.key().name());
            server.update(
                    person,
                    node.key(),
                    tree ->
                            tree.withObject("/metadata/annotations")
                                    .put(ApiGroups.DRBD_RELEASE, String.join(",", released)));
        }
    }

    private boolean mayRelease(ApiServer site, Group group, Machine vm, boolean siteLost) {
        if (!isListed(group, vm)) {
            return isHalted(site, vm);
        }
        String other = other(site.name());
        return hasNoActiveSite(group)
                && ((siteLost && (isDown(other, vm) || isHalted(site, vm)))
                        || (isHalted(world.at(other), vm)
                                && world.kubeVirt(other).guest(vm).isEmpty()));
    }

    private boolean hasNoActiveSite(Group group) {
        return world.at(World.QUORUM)
                .get(
                        ResourceKind.GROUP_OWNERSHIP,
                        "dr-" + group.deployment(),
                        group.ownershipName())
                .map(ownership -> ownership.at("spec", "holder", "unclaimed").asBoolean())
                .orElse(true);
    }

    /**
     * Whether no node of the site can use the VM's disks. Its API server may still be reachable.
     */
    private boolean isDown(String site, Machine vm) {
        return vm.claims().stream()
                .flatMap(pvc -> world.disk(vm, pvc).replicas().stream())
                .noneMatch(replica -> replica.site().equals(site) && replica.isUp());
    }

    private boolean isListed(Group group, Machine vm) {
        return world.servers()
                .flatMap(
                        server ->
                                server
                                        .get(
                                                ResourceKind.PROTECTION_GROUP,
                                                group.namespace(),
                                                group.name())
                                        .stream())
                .flatMap(stored -> stored.at("spec", "virtualMachines").valueStream())
                .anyMatch(member -> member.path("name").asText().equals(vm.name()));
    }

    private static boolean isHalted(ApiServer server, Machine vm) {
        return server.get(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name())
                .map(stored -> Admission.halted(stored.tree()))
                .orElse(true);
    }

    private static Set<String> names(Stored node, String annotation) {
        Set<String> names = new TreeSet<>(List.of(node.annotation(annotation).split(",", -1)));
        names.remove("");
        return names;
    }
}
