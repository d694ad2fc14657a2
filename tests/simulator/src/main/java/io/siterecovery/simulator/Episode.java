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
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Runs one operation with no other faults, interrupted at one write at most. */
final class Episode {

  private static final Author USER = Author.ofUser("user");
  private static final long SECOND = EventQueue.SECOND;
  private static final long TIMEOUT = 900 * SECOND;
  private static final long QUIET = 15 * SECOND;
  private static final long SEED = 1;

  private final Operation operation;
  private final EventQueue events = new EventQueue();
  private final RunTrace trace;
  private final Layout layout = Layout.plain();
  private final Group group = layout.groups().getFirst();
  private final World world;
  private final Oracle oracle;
  private final ControlPlane control;
  private final Interruption interruption;
  private boolean whenClosed;
  private boolean whenGranted;
  private long steps;

  Episode(Operation operation, int at, Mode how, Successor who, boolean traced) {
    this.operation = operation;
    RandomSource random = new RandomSource(SEED);
    trace = new RunTrace(events, traced);
    world = new World(layout, events, random.fork(), trace);
    oracle = new Oracle(world, events, trace);
    interruption = new Interruption(events, at, how, who);
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(world, new Network(random.fork()), interruption, Bugs.NONE)
                .seenBy(oracle::called, oracle.isolation()::published));
    world.at(World.QUORUM).listen(this::ownershipChanged);
  }

  /** Runs the operation. The outcome holds its result, and its writes as the trace. */
  Outcome run() {
    control.start();
    until(5 * SECOND);
    switch (operation) {
      case PLANNED -> {
        begin();
        request(World.QUORUM, "first", World.WEST, false);
      }
      case FAILBACK -> {
        request(World.QUORUM, "first", World.WEST, false);
        settle();
        begin();
        request(World.QUORUM, "second", World.EAST, false);
      }
      case CANCELLED -> {
        whenClosed = true;
        begin();
        request(World.QUORUM, "first", World.WEST, false);
      }
      case UNDONE -> {
        whenClosed = true;
        begin();
        request(World.QUORUM, "first", World.WEST, false);
      }
      case RETRIED -> {
        whenGranted = true;
        request(World.QUORUM, "first", World.WEST, false);
        settle();
        begin();
        request(World.QUORUM, "second", World.WEST, false);
        events.after(12 * SECOND, () -> power(true));
      }
      case DRY_RUN -> {
        begin();
        request(World.QUORUM, "first", World.WEST, true);
      }
      case REQUESTED -> {
        begin();
        request(World.EAST, "first", World.WEST, false);
      }
      case REQUEST_DELETED -> {
        whenClosed = true;
        begin();
        request(World.EAST, "first", World.WEST, false);
      }
    }
    settle();
    return new Outcome(
        interruption.writes().size(),
        oracle.violation(),
        steps,
        events.micros() / 1e6,
        Map.of(end().toString(), 1),
        trace.lines().isEmpty() ? List.copyOf(interruption.writes()) : trace.lines());
  }

  private void begin() {
    interruption.begin(control);
  }

  private void settle() {
    long deadline = events.micros() + TIMEOUT;
    do {
      until(events.micros() + SECOND);
    } while (events.micros() < deadline
        && !(oracle.end().open().isEmpty()
            && !oracle.end().anyLocked()
            && events.micros() - oracle.lastWrite() > QUIET));
  }

  private void until(long micros) {
    while (oracle.violation().isEmpty() && events.step(micros)) {
      oracle.checkStep();
      steps++;
    }
  }

  /** Changes the world so that the operation takes the intended course. */
  private void ownershipChanged(ApiServer.Change change) {
    Stored now = change.now();
    if (now == null || !change.key().kind().equals(ResourceKind.GROUP_OWNERSHIP)) {
      return;
    }
    if (whenClosed && now.at("spec", "holder").has("moving")) {
      whenClosed = false;
      world.replicationCut(true);
      boolean undone = operation == Operation.UNDONE;
      events.after((undone ? 200 : 20) * SECOND, () -> world.replicationCut(false));
      if (operation == Operation.CANCELLED) {
        events.after(SECOND, () -> cancel("first"));
      } else if (operation == Operation.REQUEST_DELETED) {
        events.after(SECOND, this::deleteRequest);
      }
    }
    if (whenGranted && now.text("spec", "holder", "at").equals(World.WEST)) {
      whenGranted = false;
      power(false);
    }
  }

  private void power(boolean on) {
    world.hosts().power(layout.nodes(World.WEST).getFirst(), on);
  }

  private void request(String cluster, String name, String target, boolean dryRun) {
    String namespace =
        cluster.equals(World.QUORUM) ? "dr-" + group.deployment() : group.namespace();
    world
        .at(cluster)
        .create(
            USER, ResourceKind.FAILOVER, Objects.failover(namespace, name, group, target, dryRun));
  }

  private void cancel(String name) {
    ObjectKey key = new ObjectKey(ResourceKind.FAILOVER, "dr-" + group.deployment(), name);
    world.at(World.QUORUM).update(USER, key, t -> ((ObjectNode) t.get("spec")).put("cancel", true));
  }

  private void deleteRequest() {
    world
        .at(World.EAST)
        .delete(USER, new ObjectKey(ResourceKind.FAILOVER, group.namespace(), "first"), null);
  }

  /** The final state, which must be the same with and without an interruption. */
  private Map<String, String> end() {
    Map<String, String> end = new TreeMap<>();
    Stored ownership =
        world
            .at(World.QUORUM)
            .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
            .orElseThrow();
    end.put("holder", ownership.at("spec", "holder").toString());
    end.put("lock", ownership.text("spec", "operation"));
    for (Machine machine : group.machines()) {
      end.put(machine.name(), runs(machine));
    }
    world
        .servers()
        .forEach(server -> {
          server
              .list(ResourceKind.FAILOVER, null)
              .forEach(f -> end.put(server.name() + " " + f.key(), how(f)));
          end.put(server.name() + " leases", names(server, ResourceKind.LEASE, l -> true));
          end.put(
              server.name() + " held by finalizers",
              names(server, ResourceKind.FAILOVER, f -> !f.at("metadata", "finalizers").isEmpty()));
          end.put(server.name() + " fence", fence(server));
        });
    return end;
  }

  private String runs(Machine machine) {
    return world
        .guests(machine)
        .filter(Guest::isRunning)
        .map(g -> g + (g.canWrite() ? "" : " without its disk"))
        .toList()
        .toString();
  }

  private static String how(Stored failover) {
    for (var condition : failover.at("status", "conditions")) {
      if (condition.path("type").asText().equals("Succeeded")) {
        return failover.text("status", "state") + " " + condition.path("reason").asText();
      }
    }
    return failover.text("status", "state");
  }

  private static String names(ApiServer server, ResourceKind kind, Predicate<Stored> which) {
    return server.list(kind, null).filter(which).map(s -> s.key().name()).toList().toString();
  }

  private String fence(ApiServer server) {
    return server
        .get(ResourceKind.CONFIG_MAP, group.namespace(), "site-recovery-fence")
        .map(map -> map.at("data").properties().stream().map(Map.Entry::getKey).toList().toString())
        .orElse("[]");
  }
}
