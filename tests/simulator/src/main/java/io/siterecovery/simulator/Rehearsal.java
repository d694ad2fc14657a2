package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.Interruption.How;
import io.siterecovery.simulator.Interruption.Who;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.TestFailoverRules;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Linstor;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tests a failover of each group in a world without other events, interrupted at one call or at
 * none. Then the object of the test is deleted.
 */
final class Rehearsal {

    private static final Author PERSON = Author.person("person");
    private static final long SECOND = EventQueue.SECOND;
    private static final long TIMEOUT = 400 * SECOND;
    private static final long SEED = 1;

    private final EventQueue agenda = new EventQueue();
    private final RunTrace story;
    private final Layout layout;
    private final World world;
    private final Linstor linstor;
    private final TestFailoverRules rules;
    private final ControlPlane control;
    private final Interruption interruption;
    private @Nullable Violation first;
    private long steps;

    /**
     * Prepares it.
     *
     * @param groups that are tested at once
     * @param at which call is interrupted; 0: none
     */
    Rehearsal(int groups, int at, How how, Who who, Linstor.Fault fault, Bugs bugs, boolean tell) {
        RandomSource dice = new RandomSource(SEED);
        story = new RunTrace(agenda, tell);
        layout = groups == 1 ? Layout.plain() : Layout.of(groups);
        world = new World(layout, agenda, dice.fork(), story);
        linstor = world.playLinstor();
        linstor.fail(fault);
        world.at(World.WEST).listen(this::completeJob);
        interruption = new Interruption(agenda, at, how, who);
        control =
                new ControlPlane(
                        agenda,
                        dice.fork(),
                        story,
                        new ProcessEnvironment(
                                world,
                                new Network(dice.fork()),
                                interruption,
                                bugs,
                                () -> 0,
                                () -> 0,
                                (_, _, _) -> called(),
                                (_, _, _) -> {}));
        rules = new TestFailoverRules(world, agenda, control::anyAtWork, this::found);
    }

    /** Every Job succeeds after a second, so only the rule Network finds an open namespace. */
    private void completeJob(ApiServer.Change change) {
        if (change.before() == null && change.key().kind().equals(ResourceKind.JOB)) {
            Consumer<ObjectNode> complete =
                    job ->
                            job.withObject("/status")
                                    .putArray("conditions")
                                    .addObject()
                                    .put("type", "Complete")
                                    .put("status", "True");
            agenda.after(
                    SECOND, () -> change.server().update(Author.SYSTEM, change.key(), complete));
        }
    }

    private void called() {
        rules.called();
    }

    private void found(String rule, String what) {
        if (first == null) {
            first = new Violation(rule, what);
            story.tell("ORACLE", () -> rule + ": " + what);
        }
    }

    /** Runs the tests. The outcome has their ends, and their writes as the trace. */
    Outcome run() {
        claimsAreComplete();
        control.start();
        until(5 * SECOND);
        interruption.begin(control);
        layout.groups().forEach(this::order);
        long deadline = agenda.micros() + TIMEOUT;
        while (first == null
                && agenda.micros() < deadline
                && !layout.groups().stream().allMatch(this::isOver)) {
            until(agenda.micros() + SECOND);
        }
        Map<String, Integer> ends = new TreeMap<>();
        for (Group group : layout.groups()) {
            ends.merge(test(group).map(t -> t.text("status", "phase")).orElse(""), 1, Integer::sum);
            test(group).ifPresent(t -> world.at(World.WEST).delete(PERSON, t.key(), null));
        }
        until(agenda.micros() + 60 * SECOND);
        leftovers().forEach(left -> found("Left", left));
        return new Outcome(
                interruption.writes().size(),
                Optional.ofNullable(first),
                steps,
                agenda.micros() / 1e6,
                ends,
                story.lines().isEmpty() ? List.copyOf(interruption.writes()) : story.lines());
    }

    private void until(long micros) {
        while (first == null && agenda.step(micros)) {
            rules.look();
            linstor.overlaps().forEach(disks -> found("Paced", "two snapshots at once: " + disks));
            steps++;
        }
    }

    /** Adds the fields to the model's claims that only copies need. */
    private void claimsAreComplete() {
        for (Group group : layout.groups()) {
            for (Machine machine : group.machines()) {
                for (String claim : machine.claims()) {
                    world.at(World.WEST)
                            .update(
                                    Author.SYSTEM,
                                    new ObjectKey(
                                            ResourceKind.PERSISTENT_VOLUME_CLAIM,
                                            machine.namespace(),
                                            claim),
                                    tree ->
                                            tree.withObject("/spec")
                                                    .putArray("accessModes")
                                                    .add("ReadWriteOnce"));
                }
            }
        }
    }

    private void order(Group group) {
        ObjectNode test =
                Objects.object(
                        ResourceKind.TEST_FAILOVER, group.namespace(), "try-" + group.name());
        ObjectNode spec = test.putObject("spec");
        spec.putObject("protectionGroupRef").put("name", group.name());
        spec.put("testNamespace", "test-" + group.name()).put("cleanupPolicy", "Automatic");
        world.at(World.WEST).create(PERSON, ResourceKind.TEST_FAILOVER, test);
    }

    private static ObjectKey key(Group group) {
        return new ObjectKey(ResourceKind.TEST_FAILOVER, group.namespace(), "try-" + group.name());
    }

    private Optional<Stored> test(Group group) {
        return world.at(World.WEST).get(key(group));
    }

    private boolean isOver(Group group) {
        return test(group).filter(t -> t.at("status", "removedAt").isTextual()).isPresent();
    }

    /** Objects and states that would not exist without the test. */
    private List<String> leftovers() {
        List<String> left = new ArrayList<>(linstor.leftovers());
        for (Group group : layout.groups()) {
            test(group).ifPresent(test -> left.add(test.key() + ": " + test.at("status")));
            String namespace = "test-" + group.name();
            world.at(World.WEST)
                    .get(ResourceKind.NAMESPACE, "", namespace)
                    .ifPresent(n -> left.add(n.key().toString()));
            for (Machine machine : group.machines()) {
                if (world.kubeVirt(World.EAST).guest(machine).filter(Guest::canWrite).isEmpty()) {
                    left.add(machine + " does not write");
                }
            }
        }
        world.at(World.WEST)
                .list(ResourceKind.PERSISTENT_VOLUME, "")
                .filter(volume -> volume.key().name().startsWith("tf-"))
                .forEach(volume -> left.add(volume.key().toString()));
        world.resources().values().stream()
                .filter(DrbdResource::isSuspended)
                .forEach(disk -> left.add(disk.name() + " is suspended"));
        return left;
    }
}
