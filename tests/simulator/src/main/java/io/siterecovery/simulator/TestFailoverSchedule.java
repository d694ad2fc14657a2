package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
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
 * Runs a test failover of each group with no other events, interrupted at one call at most, and
 * then deletes the TestFailover.
 */
final class TestFailoverSchedule {

  private static final Author USER = Author.ofUser("user");
  private static final long SECOND = EventQueue.SECOND;
  private static final long TIMEOUT = 400 * SECOND;
  private static final long SEED = 1;

  private final EventQueue events = new EventQueue();
  private final RunTrace trace;
  private final Layout layout;
  private final World world;
  private final Linstor linstor;
  private final TestFailoverRules rules;
  private final ControlPlane control;
  private final Interruption interruption;
  private @Nullable Violation first;
  private long steps;

  /**
   * Prepares the run.
   *
   * @param groups how many groups are tested concurrently
   * @param at the call to interrupt; 0 for none
   */
  TestFailoverSchedule(
      int groups, int at, Mode how, Successor who, Linstor.Fault fault, Bugs bugs, boolean traced) {
    RandomSource random = new RandomSource(SEED);
    trace = new RunTrace(events, traced);
    layout = groups == 1 ? Layout.plain() : Layout.of(groups);
    world = new World(layout, events, random.fork(), trace);
    linstor = world.playLinstor();
    linstor.fail(fault);
    world.at(World.WEST).listen(this::completeJob);
    interruption = new Interruption(events, at, how, who);
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(world, new Network(random.fork()), interruption, bugs)
                .seenBy((_, _, _) -> called(), (_, _, _) -> {}));
    rules = new TestFailoverRules(world, events, control::anyAtWork, this::found);
  }

  /** Every Job succeeds after a second, so only the Network invariant detects missing isolation. */
  private void completeJob(ApiServer.Change change) {
    if (change.before() == null && change.key().kind().equals(ResourceKind.JOB)) {
      Consumer<ObjectNode> complete =
          job ->
              job.withObject("/status")
                  .putArray("conditions")
                  .addObject()
                  .put("type", "Complete")
                  .put("status", "True");
      events.after(SECOND, () -> change.server().update(Author.SYSTEM, change.key(), complete));
    }
  }

  private void called() {
    rules.called();
  }

  private void found(String rule, String what) {
    if (first == null) {
      first = new Violation(rule, what);
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }

  /** Runs the tests. The outcome holds their results, and their writes as the trace. */
  Outcome run() {
    completePvcs();
    control.start();
    until(5 * SECOND);
    interruption.begin(control);
    layout.groups().forEach(this::request);
    long deadline = events.micros() + TIMEOUT;
    while (first == null
        && events.micros() < deadline
        && !layout.groups().stream().allMatch(this::isOver)) {
      until(events.micros() + SECOND);
    }
    Map<String, Integer> ends = new TreeMap<>();
    for (Group group : layout.groups()) {
      ends.merge(test(group).map(t -> t.text("status", "phase")).orElse(""), 1, Integer::sum);
      test(group).ifPresent(t -> world.at(World.WEST).delete(USER, t.key(), null));
    }
    until(events.micros() + 60 * SECOND);
    leftovers().forEach(left -> found("TestCleansUp", left));
    return new Outcome(
        interruption.writes().size(),
        Optional.ofNullable(first),
        steps,
        events.micros() / 1e6,
        ends,
        trace.lines().isEmpty() ? List.copyOf(interruption.writes()) : trace.lines());
  }

  private void until(long micros) {
    while (first == null && events.step(micros)) {
      rules.checkStep();
      linstor
          .overlaps()
          .forEach(disks -> found("SerialSnapshots", "two concurrent snapshots: " + disks));
      steps++;
    }
  }

  /** Adds the PVC fields that only test copies need. */
  private void completePvcs() {
    for (Group group : layout.groups()) {
      for (Machine machine : group.machines()) {
        for (String claim : machine.claims()) {
          world
              .at(World.WEST)
              .update(
                  Author.SYSTEM,
                  new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim),
                  tree -> tree.withObject("/spec").putArray("accessModes").add("ReadWriteOnce"));
        }
      }
    }
  }

  private void request(Group group) {
    ObjectNode test =
        Objects.object(ResourceKind.TEST_FAILOVER, group.namespace(), "try-" + group.name());
    ObjectNode spec = test.putObject("spec");
    spec.putObject("protectionGroupRef").put("name", group.name());
    spec.put("testNamespace", "test-" + group.name()).put("cleanupPolicy", "Automatic");
    world.at(World.WEST).create(USER, ResourceKind.TEST_FAILOVER, test);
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
      world
          .at(World.WEST)
          .get(ResourceKind.NAMESPACE, "", namespace)
          .ifPresent(n -> left.add(n.key().toString()));
      for (Machine machine : group.machines()) {
        if (world.kubeVirt(World.EAST).guest(machine).filter(Guest::canWrite).isEmpty()) {
          left.add(machine + " is not writing");
        }
      }
    }
    world
        .at(World.WEST)
        .list(ResourceKind.PERSISTENT_VOLUME, "")
        .filter(volume -> volume.key().name().startsWith("tf-"))
        .forEach(volume -> left.add(volume.key().toString()));
    world.resources().values().stream()
        .filter(DrbdResource::isSuspended)
        .forEach(disk -> left.add(disk.name() + " is suspended"));
    return left;
  }
}
