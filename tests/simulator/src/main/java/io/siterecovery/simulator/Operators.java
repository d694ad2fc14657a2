package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Users who order failovers, cancel them, and repair the consequences of an emergency. */
final class Operators extends ScheduledActions {

    /** Long enough to confirm that a site is silent. */
    private static final long BETWEEN_DOUBTS = 9 * EventQueue.SECOND;

    private static final int MOST_DOUBTS = 2;

    /** A user gives up after this many attempts for one group. */
    private static final int MAX_REPROTECTIONS = 30;

    private final Map<Group, Integer> reprotections = new HashMap<>();
    private int orders;

    Operators(EventQueue agenda, RandomSource dice, RunTrace story, World world, long until) {
        super(agenda, dice, story, world, until);
    }

    /** The first order of the schedule. */
    void firstOrder() {
        order(anyGroup(), World.WEST);
    }

    void moreOrders() {
        every(
                15,
                () -> {
                    switch (dice.between(0, 11)) {
                        case 0, 1, 2, 3, 4 -> order(anyGroup(), anySite());
                        case 5, 6 -> cancelOne();
                        case 7 -> deleteOrder(false);
                        case 8 -> deleteOrder(true);
                        default -> orderAgain();
                    }
                });
    }

    private void order(Group group, String target) {
        String name = "move-" + ++orders;
        boolean asRequest = !group.atHub() && dice.chance(0.4);
        String cluster = asRequest ? anySite() : World.QUORUM;
        String namespace = asRequest ? group.namespace() : "dr-" + group.deployment();
        boolean dryRun = dice.chance(0.1);
        act(
                "person",
                () ->
                        "orders "
                                + name
                                + " of "
                                + group
                                + " to "
                                + target
                                + " on "
                                + cluster
                                + (dryRun ? ", dry run" : ""),
                () ->
                        world.at(cluster)
                                .create(
                                        PERSON,
                                        ResourceKind.FAILOVER,
                                        Objects.failover(namespace, name, group, target, dryRun)));
    }

    /**
     * A user orders an emergency failover, sometimes with force although the state is not known.
     */
    void emergency(String lost) {
        String target = lost.equals(World.EAST) ? World.WEST : World.EAST;
        boolean sure = dice.chance(0.4);
        later(
                20,
                () ->
                        world.layout().groups().stream()
                                .filter(group -> !holder(group).equals(target))
                                .forEach(group -> orderEmergency(group, target, sure)));
        again(10, 8, this::repair, () -> true);
        doubt(lost, target, MOST_DOUBTS);
    }

    /**
     * Orders as a user who knows only the status: the first order is refused, and finally the user
     * types the command in the refusal.
     */
    private void doubt(String lost, String target, int times) {
        agenda.after(
                BETWEEN_DOUBTS,
                () -> {
                    if (agenda.micros() >= until || world.hears(lost)) {
                        return;
                    }
                    world.layout().groups().stream()
                            .filter(group -> holder(group).equals(lost))
                            .forEach(group -> makeEmergency(group, target, times == 0));
                    if (times > 0) {
                        doubt(lost, target, times - 1);
                    }
                });
    }

    /** A user orders an emergency although no site is lost. */
    void panic() {
        every(40, () -> orderEmergency(anyGroup(), anySite(), dice.chance(0.4)));
    }

    /** After the last fault, a user repairs until nothing is left to do. */
    void repairUntilQuiet() {
        ManualReleases releases = new ManualReleases(world, story, PERSON);
        again(
                10,
                200,
                () -> {
                    releases.releaseUnprotectedDisks();
                    repair();
                },
                () -> true);
    }

    private void orderEmergency(Group group, String target, boolean force) {
        if (agenda.micros() >= until) {
            return;
        }
        // An earlier operation still has the lock.
        cancelOne();
        makeEmergency(group, target, force);
    }

    private void makeEmergency(Group group, String target, boolean force) {
        String name = "emergency-" + ++orders;
        act(
                "person",
                () ->
                        "orders "
                                + name
                                + " of "
                                + group
                                + " to "
                                + target
                                + (force ? ", and is sure" : ""),
                () ->
                        world.at(World.QUORUM)
                                .create(
                                        PERSON,
                                        ResourceKind.FAILOVER,
                                        Objects.emergency(
                                                "dr-" + group.deployment(),
                                                name,
                                                group,
                                                target,
                                                force)));
    }

    /**
     * Types the printed commands: cancels operations that wait for a user, and connects replicas
     * again.
     */
    void repair() {
        allOrders()
                .filter(o -> o.object().text("status", "step").equals("AwaitingOperator"))
                .filter(o -> !o.object().at("status", "operation", "commands").isEmpty())
                .toList()
                .forEach(
                        o ->
                                act(
                                        "person",
                                        () -> "cancels " + o.object().key(),
                                        () ->
                                                edit(
                                                        o.server(),
                                                        PERSON,
                                                        o.object().key(),
                                                        t -> spec(t).put("cancel", true))));
        for (Group group : world.layout().groups()) {
            String active = holder(group);
            List<DrbdResource> disks =
                    group.machines().stream()
                            .flatMap(m -> m.claims().stream().map(pvc -> world.disk(m, pvc)))
                            .toList();
            if (active.isEmpty()) {
                continue;
            }
            // Agents discard nothing at the active site, so the status then lists all commands.
            if (!world.agentsAct(group)
                    || disks.stream().anyMatch(disk -> disk.hasDivergedWithin(active))) {
                disks.forEach(disk -> repair(disk, active));
            } else if (disks.stream().anyMatch(DrbdResource::isApart)) {
                reprotect(group, active);
            }
        }
    }

    /** Does what {@code pgctl reprotect --discard} does, if the group's status asks for it. */
    private void reprotect(Group group, String active) {
        String namespace = "dr-" + group.deployment();
        boolean running =
                world.at(World.QUORUM)
                        .list(ResourceKind.FAILOVER, namespace)
                        .anyMatch(
                                f ->
                                        f.text("spec", "protectionGroup").equals(group.name())
                                                && f.at("spec", "reprotect").isObject()
                                                && f.text("status", "state").isEmpty());
        JsonNode status =
                world.at(active)
                        .get(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
                        .map(g -> g.at("status"))
                        .orElse(MissingNode.getInstance());
        if (running
                || !asksForReprotect(status)
                || reprotections.merge(group, 1, Integer::sum) > MAX_REPROTECTIONS) {
            return;
        }
        String name = "reprotect-" + ++orders;
        ObjectNode failover = Objects.failover(namespace, name, group, active, false);
        ArrayNode ids = spec(failover).putObject("reprotect").putArray("discard");
        status.path("virtualMachines").forEach(vm -> vm.at("/divergence/ids").forEach(ids::add));
        act(
                "person",
                () -> "requests " + name + " of " + group + ", discarding " + ids,
                () -> world.at(World.QUORUM).create(PERSON, ResourceKind.FAILOVER, failover));
    }

    private static boolean asksForReprotect(JsonNode status) {
        return status.path("conditions").toString().contains("pgctl reprotect");
    }

    private void repair(DrbdResource resource, String active) {
        for (Replica replica : resource.primaries().filter(Replica::isFrozen).toList()) {
            if (!replica.site().equals(active)) {
                story.tell("person", () -> "releases " + replica);
                resource.commands().forceSecondary(replica);
            }
        }
        resource.stuck()
                .ifPresent(
                        why -> {
                            story.tell("person", () -> "repairs " + resource.name() + ": " + why);
                            resource.commands().repair(active);
                        });
    }

    /** The site that holds the group; empty if none does. */
    private String holder(Group group) {
        return world.at(World.QUORUM)
                .get(
                        ResourceKind.GROUP_OWNERSHIP,
                        "dr-" + group.deployment(),
                        group.ownershipName())
                .map(own -> own.text("spec", "holder", "at"))
                .orElse("");
    }

    private Stream<ApiServerObject> allOrders() {
        return world.servers()
                .flatMap(
                        s ->
                                s.list(ResourceKind.FAILOVER, null)
                                        .map(o -> new ApiServerObject(s, o)));
    }

    private Optional<ApiServerObject> someOrder() {
        List<ApiServerObject> all = allOrders().toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(dice.of(all));
    }

    private record ApiServerObject(ApiServer server, Stored object) {}

    private void cancelOne() {
        someOrder()
                .ifPresent(
                        o ->
                                act(
                                        "person",
                                        () ->
                                                "cancels "
                                                        + o.object().key()
                                                        + " on "
                                                        + o.server().name(),
                                        () ->
                                                edit(
                                                        o.server(),
                                                        PERSON,
                                                        o.object().key(),
                                                        t -> spec(t).put("cancel", true))));
    }

    private void deleteOrder(boolean finalizersOff) {
        someOrder()
                .ifPresent(
                        o ->
                                act(
                                        "person",
                                        () ->
                                                "deletes "
                                                        + o.object().key()
                                                        + " on "
                                                        + o.server().name()
                                                        + (finalizersOff ? " by force" : ""),
                                        () -> {
                                            o.server().delete(PERSON, o.object().key(), null);
                                            if (finalizersOff) {
                                                edit(
                                                        o.server(),
                                                        PERSON,
                                                        o.object().key(),
                                                        t -> meta(t).remove("finalizers"));
                                            }
                                        }));
    }

    /** Creates the old order again, as a Git tool or a restore does. */
    private void orderAgain() {
        List<ApiServerObject> done =
                allOrders().filter(o -> !o.object().text("status", "state").isEmpty()).toList();
        (done.isEmpty() ? someOrder() : Optional.of(dice.of(done)))
                .ifPresent(
                        o ->
                                act(
                                        "git",
                                        () ->
                                                "makes "
                                                        + o.object().key()
                                                        + " again on "
                                                        + o.server().name(),
                                        () -> {
                                            ObjectNode again = o.object().tree().deepCopy();
                                            again.remove("status");
                                            meta(again).retain("name", "namespace");
                                            if (o.server().get(o.object().key()).isPresent()) {
                                                o.server().delete(GIT, o.object().key(), null);
                                            }
                                            o.server().create(GIT, ResourceKind.FAILOVER, again);
                                        }));
    }
}
