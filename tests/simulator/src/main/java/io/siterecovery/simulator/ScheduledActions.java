package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Actions of users: once, later, or repeated. Some of them are refused. */
abstract class ScheduledActions {

    static final Author PERSON = Author.person("person");
    static final Author GIT = Author.person("git");

    final EventQueue agenda;
    final RandomSource dice;
    final RunTrace story;
    final World world;
    final long until;

    ScheduledActions(
            EventQueue agenda, RandomSource dice, RunTrace story, World world, long until) {
        this.agenda = agenda;
        this.dice = dice;
        this.story = story;
        this.world = world;
        this.until = until;
    }

    Group anyGroup() {
        return dice.of(world.layout().groups());
    }

    Machine anyMachine() {
        return dice.of(anyGroup().machines());
    }

    String anySite() {
        return dice.of(List.of(World.EAST, World.WEST));
    }

    void edit(ApiServer server, Author author, ObjectKey key, Consumer<ObjectNode> change) {
        Stored before =
                server.get(key)
                        .orElseThrow(
                                () ->
                                        new KubernetesFailure(
                                                KubernetesFailure.Reason.NOT_FOUND, 404, key + ""));
        ObjectNode tree = before.tree().deepCopy();
        change.accept(tree);
        server.replace(author, key, tree);
    }

    static ObjectNode spec(ObjectNode tree) {
        return (ObjectNode) tree.get("spec");
    }

    static ObjectNode meta(ObjectNode tree) {
        return (ObjectNode) tree.get("metadata");
    }

    void act(String who, Supplier<String> what, Runnable deed) {
        try {
            deed.run();
            story.tell(who, what);
        } catch (KubernetesFailure refused) {
            story.tell(who, () -> what.get() + " — refused: " + refused.message());
        }
    }

    void every(int meanSeconds, Runnable what) {
        long next = dice.between(100, 2 * meanSeconds * 1000) * EventQueue.MILLI;
        if (agenda.micros() + next < until) {
            agenda.after(
                    next,
                    () -> {
                        what.run();
                        every(meanSeconds, what);
                    });
        }
    }

    void later(int withinSeconds, Runnable what) {
        agenda.after(dice.between(100, withinSeconds * 1000) * EventQueue.MILLI, what);
    }

    /** Repeats an action until it is not needed any more, but not forever. */
    void again(int seconds, int times, Runnable what, BooleanSupplier needed) {
        later(
                seconds,
                () -> {
                    if (needed.getAsBoolean()) {
                        what.run();
                    }
                    if (times > 0) {
                        again(seconds, times - 1, what, needed);
                    }
                });
    }
}
