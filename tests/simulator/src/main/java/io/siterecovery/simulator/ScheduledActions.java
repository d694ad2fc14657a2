package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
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

/** User actions that run once, later or repeatedly. The API server may reject them. */
abstract class ScheduledActions {

  static final Author USER = Author.ofUser("user");
  static final Author GIT = Author.ofUser("git");

  final EventQueue events;
  final RandomSource random;
  final RunTrace trace;
  final World world;
  final long until;

  ScheduledActions(
      EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    this.events = events;
    this.random = random;
    this.trace = trace;
    this.world = world;
    this.until = until;
  }

  Group anyGroup() {
    return random.of(world.layout().groups());
  }

  Machine anyMachine() {
    return random.of(anyGroup().machines());
  }

  String anySite() {
    return random.of(List.of(World.EAST, World.WEST));
  }

  void edit(ApiServer server, Author author, ObjectKey key, Consumer<ObjectNode> change) {
    Stored before =
        server
            .get(key)
            .orElseThrow(
                () -> new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, key + ""));
    ObjectNode tree = before.tree().deepCopy();
    change.accept(tree);
    server.replace(author, key, tree);
  }

  void switchVm(String site, Author author, Machine vm, boolean on) {
    edit(
        world.at(site),
        author,
        new ObjectKey(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name()),
        tree -> {
          if (vm.runStrategy()) {
            spec(tree).put("runStrategy", on ? "Always" : "Halted");
          } else {
            spec(tree).put("running", on);
          }
        });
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
      trace.log(who, what);
    } catch (KubernetesFailure refused) {
      trace.log(who, () -> what.get() + " — rejected: " + refused.message());
    }
  }

  void every(int meanSeconds, Runnable what) {
    long next = random.between(100, 2 * meanSeconds * 1000) * EventQueue.MILLI;
    if (events.micros() + next < until) {
      events.after(
          next,
          () -> {
            what.run();
            every(meanSeconds, what);
          });
    }
  }

  void later(int withinSeconds, Runnable what) {
    events.after(random.between(100, withinSeconds * 1000) * EventQueue.MILLI, what);
  }

  /** Repeats an action while it is needed, up to a limit. */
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
