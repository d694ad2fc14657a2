package io.siterecovery.simulator.oracle;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Rescue: if a site is off and a user orders its groups to the other site by force, each VM that
 * can run there starts soon, even if other members of its group have faults.
 *
 * <p>This is checked only while no other fault is active, against the true state of the world and
 * not against the facts that the control plane has.
 */
public final class RescueRules {

    /** Time for a refused order, the next order, the proof and the start. */
    private static final long SOON = 90 * EventQueue.SECOND;

    /** Time from Grant until a VM is started: a few calls to a site that answers. */
    private static final long AT_ONCE = 4 * EventQueue.SECOND;

    /** The interval of probes after a failure, and the deadline of one. */
    private static final long NEXT_PROBE = 3 * EventQueue.SECOND;

    /**
     * An API server that answered is called again after ten seconds. Until then the control plane
     * may assume that it still answers.
     */
    private static final long TO_FALL_SILENT = 15 * EventQueue.SECOND;

    private static final String NOT_NOTICED = "DRBD has not noticed the loss yet";
    private static final String STARTING_UP = "a node with its data is starting up";

    /** Obstacles that end automatically. The lost site does not return before that. */
    private static final Set<String> PASSING = Set.of(NOT_NOTICED, STARTING_UP);

    private final World world;
    private final StoredState truth;
    private final LongSupplier time;
    private final RunTrace story;
    private final BiConsumer<String, String> found;
    private final Map<Machine, Long> able = new HashMap<>();
    private final Map<Machine, Long> granted = new HashMap<>();
    private final Map<Machine, String> told = new HashMap<>();
    private final Map<Group, List<String>> edits = new HashMap<>();
    private final Map<Group, Boolean> rehearsed = new HashMap<>();
    private String target = "";
    private long began;
    private boolean wasCalm;

    RescueRules(
            World world,
            StoredState truth,
            LongSupplier time,
            RunTrace story,
            BiConsumer<String, String> found) {
        this.world = world;
        this.truth = truth;
        this.time = time;
        this.story = story;
        this.found = found;
    }

    /**
     * From now on, all VMs that can run at the remaining site must run there.
     *
     * @param lostAt when the other site was lost
     * @param calm whether no other fault occurred before, so that each group was seen running
     */
    public void begin(String site, long lostAt, boolean calm) {
        target = site;
        granted.clear();
        began = Math.max(time.getAsLong(), lostAt + TO_FALL_SILENT);
        wasCalm = calm;
    }

    public void end() {
        target = "";
    }

    /** A user has edited this list at the remaining site. */
    public void edited(Group group, List<String> members) {
        edits.put(group, members);
    }

    /** A user has deleted a claim that a VM of the group uses: a stop of the VM loses its disk. */
    public void deleted(Group group, Machine machine, String claim) {
        if (!truth.isMember(group, machine) || !machineRuns(machine)) {
            return;
        }
        boolean told =
                truth.definitions(group).stream()
                        .map(d -> d.at("status").toString())
                        .anyMatch(
                                status ->
                                        status.contains("PVC " + claim)
                                                && status.contains("is being deleted"));
        if (!told) {
            found.accept("Deletion", group + " does not tell that " + claim + " is being deleted");
        }
    }

    private boolean machineRuns(Machine machine) {
        return world.guests(machine).anyMatch(Guest::isRunning);
    }

    /**
     * At the end, each object of the group has the text that users wrote last. If the text is
     * contested or invalid, it stays as the user typed it.
     */
    public void check() {
        edits.forEach(
                (group, members) ->
                        truth.definitions(group).stream()
                                .filter(d -> !StoredState.names(d).equals(members))
                                .filter(d -> !isContested(group, d))
                                .filter(d -> !truth.isReportedInvalid(group, d))
                                .findFirst()
                                .ifPresent(
                                        d ->
                                                found.accept(
                                                        "Edit",
                                                        "%s on %s lists %s, and people wrote %s last"
                                                                .formatted(
                                                                        d.key(),
                                                                        d.uid(),
                                                                        StoredState.names(d),
                                                                        members))));
    }

    private boolean isContested(Group group, Stored definition) {
        return truth.users().haveContested(group)
                && definition.at("status").toString().contains("Contested");
    }

    /** A later text of a user takes precedence, at whichever site it was written. */
    private void listed(Change change) {
        Stored now = change.now();
        if (now == null
                || change.before() == null
                || !change.author().human()
                || !change.key().kind().equals(ResourceKind.PROTECTION_GROUP)
                || StoredState.names(now).equals(StoredState.names(change.before()))) {
            return;
        }
        edits.keySet().stream()
                .filter(group -> StoredState.isOf(group, now))
                .findFirst()
                .ifPresent(group -> edits.put(group, StoredState.names(now)));
    }

    /** One order is enough: it may take its time, but must not give up on VMs that can run. */
    void landed(Change change) {
        listed(change);
        Stored now = change.now();
        if (target.isEmpty()
                || now == null
                || !change.key().kind().equals(ResourceKind.FAILOVER)
                || !change.server().name().equals(World.QUORUM)
                || !now.text("spec", "force").equals("true")
                || StoredState.micros(now.text("metadata", "creationTimestamp")) < began) {
            return;
        }
        boolean ends =
                !now.text("status", "state").isEmpty()
                        && (change.before() == null
                                || change.before().text("status", "state").isEmpty());
        if (ends) {
            world.layout().groups().stream()
                    .filter(g -> now.key().namespace().equals("dr-" + g.deployment()))
                    .filter(g -> now.text("spec", "protectionGroup").equals(g.name()))
                    .findFirst()
                    .ifPresent(g -> ended(g, now));
        }
    }

    private void ended(Group group, Stored order) {
        boolean failed = order.text("status", "state").equals("Failed");
        if (order.at("spec", "dryRun").asBoolean()) {
            rehearsed.put(group, !failed);
            return;
        }
        boolean promised = rehearsed.getOrDefault(group, false);
        rehearsed.remove(group);
        if (failed && promised) {
            found.accept(
                    "DryRun",
                    "nothing was found against it, but %s %s"
                            .formatted(order.key().name(), order.text("status", "message")));
        }
        // An earlier operation may still be ending. The operator orders again after it.
        boolean busy =
                truth.ownership(group)
                        .flatMap(Ownership::lock)
                        .filter(lock -> !lock.uid().equals(order.uid()))
                        .isPresent();
        // An API server that answers again counts as silent until its next probe.
        boolean unprobed =
                order.text("status", "operation", "refusalReason").equals("ApiOnlyDown")
                        && world.hasOutageEndedWithin(NEXT_PROBE);
        group.machines().stream()
                .filter(_ -> !busy && !unprobed)
                .filter(m -> failed && !runs(m) && obstacle(group, m).isEmpty())
                .findFirst()
                .ifPresent(m -> refused(m, order));
    }

    private void refused(Machine machine, Stored order) {
        found.accept(
                "Refused",
                "%s could run on %s, but %s %s"
                        .formatted(
                                machine,
                                target,
                                order.key().name(),
                                order.text("status", "message")));
    }

    /**
     * Checks all VMs from time to time.
     *
     * @return whether all VMs run that can
     */
    public boolean look() {
        boolean all = true;
        for (Group group : world.layout().groups()) {
            for (Machine machine : group.machines()) {
                all &= look(group, machine);
            }
        }
        return all;
    }

    private boolean look(Group group, Machine machine) {
        if (runs(machine)) {
            able.remove(machine);
            return true;
        }
        Optional<String> obstacle = obstacle(group, machine);
        if (obstacle.isPresent()) {
            able.remove(machine);
            if (!obstacle.get().equals(told.put(machine, obstacle.get()))) {
                story.tell("oracle", () -> machine + " stays behind: " + obstacle.get());
            }
            return !PASSING.contains(obstacle.get());
        }
        long since = able.computeIfAbsent(machine, _ -> time.getAsLong());
        if (time.getAsLong() - since > SOON) {
            found.accept(
                    "Rescue",
                    "%s could run on %s and does not: %s"
                            .formatted(machine, target, lastWord(group)));
        }
        if (truth.heldAt(group, target)) {
            startsAtOnce(group, machine, since);
        }
        return false;
    }

    /** A silent site must not delay VMs whose group was granted to this site. */
    private void startsAtOnce(Group group, Machine machine, long ableSince) {
        if (truth.isLeftBehind(group, machine)) {
            granted.remove(machine);
            return;
        }
        long since = granted.computeIfAbsent(machine, _ -> time.getAsLong());
        if (ableSince < since
                && time.getAsLong() - since > AT_ONCE
                && world.kubeVirt(target).guest(machine).isEmpty()) {
            found.accept(
                    "Prompt",
                    "%s was granted to %s %d s ago, and %s is not told to start"
                            .formatted(
                                    group,
                                    target,
                                    (time.getAsLong() - since) / EventQueue.SECOND,
                                    machine.name()));
        }
    }

    private boolean runs(Machine machine) {
        return world.kubeVirt(target).guest(machine).filter(Guest::isRunning).isPresent();
    }

    /** The true reason why the VM cannot run there now; empty if it can. */
    private Optional<String> obstacle(Group group, Machine machine) {
        return fault(group, machine).or(() -> waits(group, machine));
    }

    /** The same, without the boot order. */
    private Optional<String> fault(Group group, Machine machine) {
        List<String> edited = edits.get(group);
        boolean listed =
                edited == null ? truth.isMember(group, machine) : edited.contains(machine.name());
        if (!listed) {
            return Optional.of("the group does not list it");
        }
        if (!truth.isDefined(group)) {
            return Optional.of("its group was deleted");
        }
        if (truth.hasNoValidSpec(group)) {
            return Optional.of("no valid text of its group was ever copied");
        }
        if (lockedBefore(group)) {
            return Optional.of("an earlier operation has to end first");
        }
        if (truth.unclaimed(group) && !wasCalm) {
            return Optional.of("it was never known where its group runs");
        }
        Optional<String> alive = aliveElsewhere(group);
        if (alive.isPresent()) {
            return alive;
        }
        if (world.guests(machine).anyMatch(g -> g.isStubborn() && !g.isOff())) {
            return Optional.of("a guest of it does not shut down");
        }
        // The VMI of this name remains until the host is back, or until Kubernetes is told that the
        // host is off.
        if (world.kubeVirt(target).guest(machine).filter(Guest::isOff).isPresent()) {
            return Optional.of("it died there with its host");
        }
        return undefined(machine).or(() -> oldClaims(machine)).or(() -> disks(machine));
    }

    private boolean lockedBefore(Group group) {
        return truth.ownership(group)
                .flatMap(Ownership::lock)
                .flatMap(
                        lock ->
                                world.at(World.QUORUM)
                                        .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
                                        .filter(f -> f.uid().equals(lock.uid()))
                                        .findFirst())
                .filter(f -> made(f) < began)
                .filter(
                        f ->
                                !f.text("spec", "failoverType").equals("emergency")
                                        || !f.text("spec", "targetCluster").equals(target))
                .isPresent();
    }

    /** VMs at a site that is cut off cannot be stopped, so their group must not move. */
    private Optional<String> aliveElsewhere(Group group) {
        return group.machines().stream()
                .flatMap(world::guests)
                .filter(g -> !g.site().equals(target) && !g.isOff())
                .filter(g -> !world.hears(g.site()) || g.isStubborn())
                .findFirst()
                .map(g -> g + " lives");
    }

    private Optional<String> undefined(Machine machine) {
        boolean defined =
                isThere(ResourceKind.VIRTUAL_MACHINE, machine, machine.name())
                        && machine.claims().stream()
                                .allMatch(
                                        claim ->
                                                isThere(
                                                        ResourceKind.PERSISTENT_VOLUME_CLAIM,
                                                        machine,
                                                        claim));
        return defined ? Optional.empty() : Optional.of("not all of it is defined there");
    }

    private boolean isThere(ResourceKind kind, Machine machine, String name) {
        return world.at(target)
                .get(kind, machine.namespace(), name)
                .filter(object -> !object.deleting())
                .isPresent();
    }

    /** VMs that were created again too late to be copied. */
    private Optional<String> oldClaims(Machine machine) {
        return machine.claims().stream()
                .filter(
                        claim ->
                                world.volume(target, machine, claim)
                                        .filter(v -> v.equals(world.disk(machine, claim).name()))
                                        .isEmpty())
                .findFirst()
                .map(claim -> "claim " + claim + " does not lead to its disk there");
    }

    /** One node with good replicas of all its disks is enough. */
    private Optional<String> disks(Machine machine) {
        List<DrbdResource> disks =
                machine.claims().stream().map(claim -> world.disk(machine, claim)).toList();
        if (disks.stream().anyMatch(DrbdResource::hasDeadLink)) {
            return Optional.of(NOT_NOTICED);
        }
        if (disks.stream().anyMatch(DrbdResource::isApart)) {
            return Optional.of("its disks have gone two ways");
        }
        List<String> nodes =
                world.layout().nodes(target).stream()
                        .filter(
                                node ->
                                        disks.stream()
                                                .allMatch(
                                                        disk ->
                                                                disk.isGoodOn(node)
                                                                        && !isCutOffWithOlderData(
                                                                                disk, node)))
                        .toList();
        if (nodes.stream().anyMatch(world.hosts()::isStartingUp)) {
            return Optional.of(STARTING_UP);
        }
        return nodes.isEmpty() ? Optional.of("no node has its data") : Optional.empty();
    }

    /** The rule Older forbids a start from such a disk, even if the newer one is Outdated. */
    private boolean isCutOffWithOlderData(DrbdResource disk, String node) {
        List<Replica> here =
                disk.replicas().stream().filter(r -> r.site().equals(target) && r.isUp()).toList();
        return here.stream()
                .filter(own -> own.node().equals(node) && own.livePeers().findAny().isEmpty())
                .anyMatch(
                        own ->
                                here.stream()
                                        .anyMatch(
                                                other ->
                                                        other.content() > own.content()
                                                                && other.disk()
                                                                        != DiskState.INCONSISTENT));
    }

    /**
     * A VM does not wait for VMs that cannot run, but it does wait for those that wait themselves.
     */
    private Optional<String> waits(Group group, Machine machine) {
        return group.machines().stream()
                .filter(machine::comesAfter)
                .filter(m -> fault(group, m).isEmpty())
                .filter(m -> world.kubeVirt(target).guest(m).filter(Guest::isReady).isEmpty())
                .findFirst()
                .map(m -> "it comes after " + m);
    }

    private String lastWord(Group group) {
        return world.at(World.QUORUM)
                .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
                .filter(f -> f.text("spec", "protectionGroup").equals(group.name()))
                .max((a, b) -> Long.compare(made(a), made(b)))
                .map(f -> f.key().name() + " " + f.text("status", "message"))
                .orElse("it was not ordered");
    }

    private static long made(Stored failover) {
        return StoredState.micros(failover.text("metadata", "creationTimestamp"));
    }
}
