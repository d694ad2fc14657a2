package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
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
import io.siterecovery.simulator.oracle.ProtectionRules;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.DrbdOperators;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.PlainDisk;
import io.siterecovery.simulator.world.PlainVm;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Protects a writing VM with a ProtectionRequest, and then deletes the request. */
final class ProtectionSchedule {

  private static final Author USER = Author.ofUser("user");
  private static final long SECOND = EventQueue.SECOND;
  private static final long FAULTS_END = 100 * SECOND;

  /** Longer than the hour for which a failed attempt to unprotect a VM is not repeated. */
  private static final long TIMEOUT = 4_500 * SECOND;

  private static final String QUORUM = "dr-prod";
  static final ObjectKey REQUEST =
      new ObjectKey(ResourceKind.PROTECTION_REQUEST, QUORUM, "protect");

  private final EventQueue events = new EventQueue();
  private final RandomSource random;
  private final RunTrace trace;
  private final Network network;
  private final World world;
  private final PlainVm vm;
  private final DrbdOperators operators;
  private final boolean inPlace;
  private @Nullable Violation first;
  private long steps;
  private long lastLateCall;

  ProtectionSchedule(long seed, int disks, boolean inPlace, boolean traced) {
    this.inPlace = inPlace;
    random = new RandomSource(seed);
    trace = new RunTrace(events, traced);
    network = new Network(random.fork());
    world = new World(Layout.of(0), events, random.fork(), trace);
    List<String> claims = List.of("data", "logs").subList(0, disks);
    vm =
        new PlainVm(
            world,
            claims,
            events,
            random.fork(),
            trace,
            what -> found("NoAcknowledgedWriteLost", what));
    operators = new DrbdOperators(world, vm.disks(), events, inPlace);
    createPolicy();
  }

  /** A run with faults of the operator, users and tools, and some of these other faults. */
  static Outcome seeded(long seed, Set<FaultKind> allowed, boolean traced) {
    RandomSource shape = new RandomSource(~seed);
    Set<FaultKind> wanted = EnumSet.noneOf(FaultKind.class);
    allowed.stream().sorted().filter(_ -> shape.chance(0.5)).forEach(wanted::add);
    return new ProtectionSchedule(seed, shape.between(1, 2), shape.chance(0.8), traced)
        .troubled(seed, wanted);
  }

  private Outcome troubled(long seed, Set<FaultKind> wanted) {
    trace.log("", () -> "seed %d: %s, in place: %s".formatted(seed, wanted, inPlace));
    ProtectionRules rules = new ProtectionRules(world, vm, false, this::found);
    FaultInjector faults =
        new FaultInjector(events, random.fork(), trace, world, network, wanted, FAULTS_END);
    ControlPlane control = control(faults, faults::watchFaultRate, faults::topicFaultRate);
    control.start();
    faults.begin(control);
    events.after(SECOND, this::createRequest);
    world.at(World.QUORUM).listen(this::disturbAtStep);
    if (random.chance(0.2)) {
      events.after(random.between(2, 90) * SECOND, this::deleteRequest);
    }
    until(FAULTS_END);
    faults.end();
    lastLateCall = FAULTS_END + 70 * SECOND;
    return finish(seed, rules, trace::lines);
  }

  /** Each step lasts only a moment, so faults at random times would seldom hit one. */
  private void disturbAtStep(ApiServer.Change change) {
    if (!change.key().equals(REQUEST) || events.micros() > FAULTS_END || !random.chance(0.1)) {
      return;
    }
    events.after(
        random.between(0, 1_500) * EventQueue.MILLI,
        () -> {
          switch (random.between(0, inPlace ? 6 : 4)) {
            case 0 -> forAWhile("the operators are down", operators::down);
            case 1 -> forAWhile("west is out of space", operators::full);
            case 2 -> act("starts the VM", vm::start);
            case 3 -> act("restarts the VM", vm::restart);
            case 4 -> deleteRequest();
            // A copied VM that is given its original PVCs starts with stale data.
            default -> act("reverts the VM's disks", vm::revert);
          }
        });
  }

  private void forAWhile(String what, Consumer<Boolean> fault) {
    trace.log("operator", () -> what);
    fault.accept(true);
    events.after(random.of(List.of(2, 5, 20, 40, 320)) * SECOND, () -> fault.accept(false));
  }

  private void act(String what, Runnable action) {
    trace.log("user", () -> what);
    action.run();
  }

  /**
   * A run in which only one write is interrupted. The outcome's trace is the list of writes.
   *
   * @param at the write to interrupt; 0 for none
   */
  Outcome interrupted(int at, Mode how, Successor who) {
    ProtectionRules rules = new ProtectionRules(world, vm, true, this::found);
    if (who == Successor.LATE) {
      rules.controlPlaneIsDownFor(Interruption.LONG_OUTAGE);
    }
    Interruption interruption = new Interruption(events, at, how, who);
    ControlPlane control = control(interruption, () -> 0, () -> 0);
    control.start();
    until(5 * SECOND);
    interruption.begin(control);
    createRequest();
    return finish(at, rules, () -> trace.lines().isEmpty() ? interruption.writes() : trace.lines());
  }

  /**
   * A run that starts from stored objects.
   *
   * @param stored the VM, the DRBDVolumes and the request, by cluster
   */
  Outcome resumed(JsonNode stored) {
    for (Map.Entry<String, JsonNode> cluster : stored.properties()) {
      cluster.getValue().forEach(object -> restore(world.at(cluster.getKey()), object));
    }
    operators.resume(vm.claims());
    ProtectionRules rules = new ProtectionRules(world, vm, !inPlace, this::found);
    control((_, _, _) -> WriteInterceptor.Action.GO_ON, () -> 0, () -> 0).start();
    return finish(0, rules, trace::lines);
  }

  private static void restore(ApiServer server, JsonNode object) {
    ResourceKind kind =
        switch (object.path("kind").asText()) {
          case "VirtualMachine" -> ResourceKind.VIRTUAL_MACHINE;
          case "DRBDVolume" -> ResourceKind.DRBD_VOLUME;
          default -> ResourceKind.PROTECTION_REQUEST;
        };
    server.restore(kind, object.deepCopy());
  }

  private Outcome finish(long id, ProtectionRules rules, Supplier<List<String>> trace) {
    String result = "Deleted";
    if (request().filter(r -> !r.deleting()).isPresent()) {
      await(this::isAtRest);
      until(events.micros() + 15 * SECOND);
      await(this::isAtRest);
      request().filter(r -> !r.deleting()).ifPresent(rules::settled);
      result = request().map(r -> r.text("status", "phase")).orElse(result);
      deleteRequest();
    }
    await(() -> request().isEmpty() && vm.runs());
    // A call can take effect a minute late.
    until(Math.max(events.micros() + 15 * SECOND, lastLateCall));
    await(vm::runs);
    rules.removed(
        vm.disks().stream()
            .map(PlainDisk::claim)
            .flatMap(c -> inPlace ? Stream.of(c) : Stream.of(c, c + "-backing"))
            .toList());
    return new Outcome(
        id,
        Optional.ofNullable(first),
        steps,
        events.micros() / 1e6,
        Map.of(result, 1),
        List.copyOf(trace.get()));
  }

  /** Whether the request is done or waits for its user. */
  private boolean isAtRest() {
    String message = request().map(r -> r.text("status", "message")).orElse("");
    return request().filter(r -> !r.deleting()).isEmpty()
        || (vm.runs() && operators.areWell() && ProtectionRules.isFinal(message));
  }

  private ControlPlane control(
      WriteInterceptor writes, DoubleSupplier watchFaultRate, DoubleSupplier topicFaultRate) {
    return new ControlPlane(
        events,
        random.fork(),
        trace,
        new ProcessEnvironment(world, network, writes, Bugs.NONE)
            .withFaults(watchFaultRate, topicFaultRate));
  }

  private void await(BooleanSupplier condition) {
    long deadline = events.micros() + TIMEOUT;
    for (long at = events.micros(); first == null && at < deadline && !condition.getAsBoolean(); ) {
      at += SECOND;
      until(at);
    }
  }

  private void until(long micros) {
    while (first == null && events.step(micros)) {
      steps++;
    }
  }

  private void found(String rule, String what) {
    if (first == null) {
      first = new Violation(rule, what);
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }

  private Optional<Stored> request() {
    return world.at(World.QUORUM).get(REQUEST);
  }

  private void createPolicy() {
    ObjectNode policy = Objects.object(ResourceKind.DRBD_REPLICATION_POLICY, QUORUM, "policy");
    ObjectNode spec = policy.putObject("spec");
    spec.putArray("storageClassMappings")
        .addObject()
        .put("primaryStorageClass", Objects.STORAGE_CLASS)
        .put("drStorageClass", Objects.STORAGE_CLASS);
    spec.putObject("primaryCluster")
        .put("name", World.EAST)
        .put("replicationEndpoint", "east:7000");
    spec.putObject("drCluster").put("name", World.WEST).put("replicationEndpoint", "west:7000");
    world.at(World.QUORUM).create(USER, ResourceKind.DRBD_REPLICATION_POLICY, policy);
  }

  private void createRequest() {
    ObjectNode request = Objects.object(REQUEST.kind(), QUORUM, REQUEST.name());
    request
        .putObject("spec")
        .put("vmName", PlainVm.NAME)
        .put("vmNamespace", PlainVm.NAMESPACE)
        .put("sourceCluster", World.EAST);
    world.at(World.QUORUM).create(USER, REQUEST.kind(), request);
  }

  private void deleteRequest() {
    if (request().isPresent()) {
      act("deletes the request", () -> world.at(World.QUORUM).delete(USER, REQUEST, null));
    }
  }
}
