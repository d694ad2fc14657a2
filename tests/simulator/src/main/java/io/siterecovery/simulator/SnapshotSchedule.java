package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.SnapshotRules;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.World;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loses a site during a resync. The user fails over what can fail over, and starts the other VMs
 * from snapshots. The site returns at any time.
 */
final class SnapshotSchedule {

  /** What happens at one write of the control plane. */
  enum Event {
    INTERRUPTION,
    RETURN
  }

  private static final long SECOND = EventQueue.SECOND;
  private static final long LINK_FAILS = 12 * SECOND;
  private static final long FAULTS_END = 120 * SECOND;
  private static final long TIMEOUT = 900 * SECOND;

  private final EventQueue events = new EventQueue();
  private final RandomSource random;
  private final RunTrace trace;
  private final Network network;
  private final World world;
  private final SnapshotRules rules;
  private final Rescuer user;
  private final Instant snapshot;
  private final Set<Group> asked = new HashSet<>();
  private final Set<Machine> restored = new HashSet<>();
  private Runnable firstRestore = () -> {};
  private boolean isLost;
  private @Nullable Violation first;
  private long steps;

  private SnapshotSchedule(long seed, Layout layout, boolean traced) {
    random = new RandomSource(seed);
    trace = new RunTrace(events, traced);
    trace.log("", layout::toString);
    network = new Network(random.fork());
    world = new World(layout, events, random.fork(), trace);
    world.nodesAreTainted();
    snapshot = events.now();
    rules = new SnapshotRules(world, this::found);
    user = new Rescuer(events, random.fork(), trace, world, World.WEST, this::addSnapshot);
  }

  /** A run with some of these faults. In some, the user is wrong, and the site still writes. */
  static Outcome seeded(long seed, Set<FaultKind> allowed, Bugs bugs, boolean traced) {
    RandomSource shape = new RandomSource(~seed);
    Set<FaultKind> wanted = EnumSet.noneOf(FaultKind.class);
    double share = shape.of(List.of(0.0, 0.2, 0.5));
    allowed.stream().sorted().filter(_ -> shape.chance(share)).forEach(wanted::add);
    Layout layout =
        Stream.generate(() -> Layout.any(shape.fork()))
            .filter(drawn -> !drawn.unclear())
            .findFirst()
            .orElseThrow()
            .shipped(wanted.contains(FaultKind.THIRDSITE), Layout.Access.LOCAL, false);
    return new SnapshotSchedule(seed, layout, traced).troubled(seed, wanted, bugs);
  }

  private Outcome troubled(long seed, Set<FaultKind> wanted, Bugs bugs) {
    trace.log("", () -> "seed %d: %s".formatted(seed, wanted));
    world.layout().deployments().stream()
        .filter(_ -> random.chance(0.5))
        .forEach(world::letAgentsAct);
    FaultInjector faults =
        new FaultInjector(events, random.fork(), trace, world, network, wanted, FAULTS_END);
    ControlPlane control = control(faults, bugs, faults::watchFaultRate, faults::topicFaultRate);
    control.start();
    until(LINK_FAILS);
    faults.begin(control);
    List<Machine> lagging = machines().stream().filter(_ -> random.chance(0.7)).toList();
    beginResync(lagging);
    lose(random.chance(0.8));
    if (random.chance(0.5)) {
      firstRestore =
          () -> events.after(random.between(0, 20_000) * EventQueue.MILLI, this::bringBack);
    }
    until(FAULTS_END);
    faults.end();
    return finish(seed, trace::lines);
  }

  /**
   * A run with one event, at one write after the first restore. No VM of the group has a usable
   * replica, so the first one moves the group, and the others follow it.
   *
   * @param at the write; 0 for none. The outcome's trace is the list of writes
   */
  static Outcome disturbed(Event event, int at, Mode how, Successor who) {
    Layout layout = Layout.plain().shipped(false, Layout.Access.LOCAL, false);
    return new SnapshotSchedule(1, layout, false).disturb(event, at, how, who);
  }

  private Outcome disturb(Event event, int at, Mode how, Successor who) {
    Interruption interruption = new Interruption(events, event == Event.RETURN ? 0 : at, how, who);
    WriteInterceptor atWrite =
        (process, cluster, write) -> {
          WriteInterceptor.Action action = interruption.beforeWrite(process, cluster, write);
          if (event == Event.RETURN && at > 0 && interruption.writes().size() == at) {
            events.after(0, this::bringBack);
          }
          return action;
        };
    ControlPlane control = control(atWrite, Bugs.NONE, () -> 0, () -> 0);
    control.start();
    firstRestore = () -> interruption.begin(control);
    until(LINK_FAILS);
    beginResync(machines());
    lose(true);
    await(this::allRun);
    List<String> writes = List.copyOf(interruption.writes());
    return finish(at, () -> writes);
  }

  /** The last disk of each of these VMs misses some writes, and has begun to catch up. */
  private void beginResync(List<Machine> vms) {
    List<DrbdResource> disks =
        vms.stream().map(vm -> world.disk(vm, vm.claims().getLast())).toList();
    disks.forEach(disk -> world.hosts().port(disk.name(), World.WEST, true));
    until(events.micros() + 35 * SECOND);
    disks.forEach(disk -> world.hosts().port(disk.name(), World.WEST, false));
    long deadline = events.micros() + 15 * SECOND;
    while (first == null
        && events.micros() < deadline
        && disks.stream().anyMatch(disk -> disk.on(standby()).disk() != DiskState.INCONSISTENT)) {
      until(events.micros() + 100 * EventQueue.MILLI);
    }
  }

  /**
   * @param isDown false if only the control plane has lost the site, and DRBD has not
   */
  private void lose(boolean isDown) {
    trace.log("site", () -> World.EAST + (isDown ? " is down" : " is unreachable, and replicates"));
    isLost = true;
    network.lost(World.EAST, true);
    world.reached(World.EAST, false);
    if (isDown) {
      world.at(World.EAST).off(true);
      world.layout().nodes(World.EAST).forEach(world.hosts()::lose);
    } else {
      events.after(FAULTS_END - events.micros(), this::bringBack);
    }
    user.begin();
  }

  private void bringBack() {
    if (!isLost) {
      return;
    }
    isLost = false;
    trace.log("site", () -> World.EAST + " is back");
    network.lost(World.EAST, false);
    world.reached(World.EAST, true);
    world.at(World.EAST).off(false);
    for (String host : world.layout().nodes(World.EAST)) {
      if (!world.hosts().isOn(host) && world.hosts().mayBeLate(host)) {
        world.hosts().schedulable(host, true);
        events.after(
            random.between(0, Disaster.RETURN_SECONDS) * SECOND, () -> world.hosts().restore(host));
      } else {
        world.hosts().restore(host);
      }
    }
  }

  /** Every second request names a VM that does not run, whether or not its replicas are usable. */
  private void addSnapshot(Group group, ObjectNode failover) {
    if (asked.add(group)) {
      return;
    }
    asked.remove(group);
    List<Machine> stopped =
        group.machines().stream()
            .filter(vm -> world.kubeVirt(World.WEST).guest(vm).isEmpty())
            .toList();
    if (stopped.isEmpty()) {
      return;
    }
    Machine vm = random.of(stopped);
    if (restored.isEmpty()) {
      firstRestore.run();
    }
    if (restored.add(vm)) {
      vm.claims().forEach(claim -> world.restoreDisk(vm, claim, claim + "-restored", standby()));
    }
    ArrayNode disks =
        failover
            .withObject("/spec/fromSnapshot")
            .put("virtualMachine", vm.name())
            .put("time", snapshot.toString())
            .putArray("disks");
    vm.claims()
        .forEach(claim -> disks.addObject().put("pvc", claim).put("restored", claim + "-restored"));
    trace.log("user", () -> "restores " + vm);
    rules.requested(vm, failover.at("/metadata/name").asText());
  }

  private Outcome finish(long id, Supplier<List<String>> lines) {
    await(this::allRun);
    bringBack();
    until(events.micros() + 40 * SECOND);
    await(this::allRun);
    user.end();
    rules.checkEnd(snapshot);
    Map<String, Integer> ends = new TreeMap<>();
    machines()
        .forEach(vm ->
            ends.merge(
                rules.runsFromSnapshot(vm) ? "FromSnapshot" : "FromReplicas", 1, Integer::sum));
    return new Outcome(
        id,
        Optional.ofNullable(first),
        steps,
        events.micros() / 1e6,
        ends,
        List.copyOf(lines.get()));
  }

  private boolean allRun() {
    return world.layout().groups().stream().allMatch(user::allRun);
  }

  private List<Machine> machines() {
    return world.layout().groups().stream().flatMap(group -> group.machines().stream()).toList();
  }

  private String standby() {
    return world.layout().nodes(World.WEST).getFirst();
  }

  private ControlPlane control(
      WriteInterceptor writes,
      Bugs bugs,
      DoubleSupplier watchFaultRate,
      DoubleSupplier topicFaultRate) {
    return new ControlPlane(
        events,
        random.fork(),
        trace,
        new ProcessEnvironment(world, network, writes, bugs)
            .withFaults(watchFaultRate, topicFaultRate));
  }

  private void await(BooleanSupplier condition) {
    long deadline = events.micros() + TIMEOUT;
    while (first == null && events.micros() < deadline && !condition.getAsBoolean()) {
      until(events.micros() + SECOND);
    }
    if (!condition.getAsBoolean()) {
      found("SnapshotsRecoverAll", "not all VMs run at " + World.WEST);
    }
  }

  private void until(long micros) {
    while (first == null && events.step(micros)) {
      rules.checkStep();
      steps++;
    }
  }

  private void found(String rule, String what) {
    if (first == null) {
      first = new Violation(rule, what);
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }
}
