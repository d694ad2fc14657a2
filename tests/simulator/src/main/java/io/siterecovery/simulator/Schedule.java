package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Clocks;
import io.siterecovery.simulator.world.Evictions;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.SchedulingPreferences;
import io.siterecovery.simulator.world.World;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs one seed from the first event to the final checks. */
public final class Schedule {

  private static final long SECOND = EventQueue.SECOND;

  /**
   * After the last fault, all operations must end within this time, by the product's own deadlines.
   */
  private static final long TIMEOUT = 700 * SECOND;

  /** Longer than a full pass. */
  private static final long QUIET = 310 * SECOND;

  /** Shorter after a rescue, because all other schedules check the full time. */
  private static final long QUIET_AFTER_A_RESCUE = 20 * SECOND;

  /** Unused copies are deleted after a minute. */
  private static final long CLEANUP = 130 * SECOND;

  private static final long IDLE = 3_600 * SECOND;

  /** In seconds. Automatic failover starts after a site has been unreachable for a minute. */
  private static final long TIME_TO_RESPOND = 150;

  private static final long MAX_STEPS = 500_000;

  private final long seed;
  private final EventQueue events = new EventQueue();
  private final RunTrace trace;
  private final World world;
  private final ControlPlane control;
  private final FaultInjector faults;
  private final VmOwners users;
  private final UserChanges changes;
  private final Operators operators;
  private final Oracle oracle;
  private final Optional<TaintedNodeFailovers> closures;
  private final Optional<NetworkChanges> networks;
  private final Optional<Rescue> rescue;
  private final Optional<EarlyReturn> earlyReturn;
  private final Optional<ShippedLayouts> shipped;
  private final long chaosEnds;

  /** Whether there are no faults, in which case every failover must succeed. */
  private final boolean calm;

  /**
   * Whether no fault is permitted in any seed. The control plane is then also checked while idle.
   */
  private final boolean undisturbed;

  private long steps;

  /**
   * @param allowed the faults from which each seed picks
   * @param log whether to record the trace
   */
  public Schedule(long seed, Set<FaultKind> allowed, Bugs bugs, boolean traced) {
    this.seed = seed;
    RandomSource random = new RandomSource(seed);
    trace = new RunTrace(events, traced);
    Set<FaultKind> wanted = ShippedLayouts.applicable(draw(allowed, random.fork()), allowed);
    Layout drawn = Layout.any(random.fork());
    // A separate source of random numbers, so that later draws do not depend on it.
    Layout layout = layout(drawn, wanted, new RandomSource(~seed));
    calm = FaultKind.harmless().containsAll(wanted) && !layout.unclear();
    undisturbed = allowed.isEmpty();
    boolean lost = wanted.contains(FaultKind.SITES) || wanted.contains(FaultKind.HUB);
    long chaos = random.between(20, wanted.contains(FaultKind.RESCUES) ? 40 : 90);
    chaosEnds = (chaos + (layout.automatic() && lost ? TIME_TO_RESPOND : 0)) * SECOND;
    trace.log("", () -> "seed " + seed + ": " + wanted + " until " + chaosEnds / SECOND + " s");
    trace.log("", () -> layout.toString());
    Clocks clocks =
        wanted.contains(FaultKind.CLOCKS)
            ? Clocks.differing(events, seed)
            : Clocks.agreeing(events);
    world = new World(layout, clocks, events, random.fork(), trace);
    world.hosts().openAfter(bugs.longestWait());
    if (bugs.ignoresDualPrimaries()) {
      world.servers().forEach(server -> server.admission().ignoreDualPrimaries());
    }
    if (bugs.guardsOnlyTargetNode()) {
      world.servers().forEach(server -> server.admission().guardOnlyTargetNode());
    }
    world.agents().values().forEach(agent -> bugs.skippedCheck().ifPresent(agent.actions()::skip));
    RandomSource setting = new RandomSource(-seed);
    for (String deployment : layout.deployments()) {
      if (setting.chance(0.5) || wanted.contains(FaultKind.ACTIONS)) {
        trace.log("", () -> deployment + " has drbdActions: Agent");
        world.letAgentsAct(deployment);
      }
    }
    if (setting.chance(0.5) || wanted.contains(FaultKind.DOUBLES)) {
      trace.log("", () -> "disks are RWX");
      world.add(Quirk.TWO_PRIMARIES);
    }
    if (wanted.contains(FaultKind.PLACEMENT)) {
      SchedulingPreferences.remove(world);
    }
    oracle = new Oracle(world, events, trace);
    networks =
        wanted.contains(FaultKind.NETWORKS)
            ? Optional.of(
                new NetworkChanges(
                    events,
                    setting.fork(),
                    trace,
                    world,
                    oracle,
                    wanted.contains(FaultKind.RESCUES),
                    chaosEnds))
            : Optional.empty();
    Network network = new Network(random.fork());
    faults = new FaultInjector(events, random.fork(), trace, world, network, wanted, chaosEnds);
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(
                world,
                network,
                faults,
                bugs,
                faults::watchFaultRate,
                faults::topicFaultRate,
                oracle::called,
                oracle.isolation()::published));
    RandomSource human = random.fork();
    users = new VmOwners(events, human, trace, world, chaosEnds);
    changes = new UserChanges(events, human, trace, world, chaosEnds);
    operators = new Operators(events, human, trace, world, chaosEnds);
    RandomSource when = random.fork();
    closures =
        wanted.contains(FaultKind.TAINTS)
            ? Optional.of(new TaintedNodeFailovers(events, random.fork(), trace, world, chaosEnds))
            : Optional.empty();
    rescue =
        wanted.contains(FaultKind.RESCUES)
            ? Optional.of(
                new Rescue(
                    events,
                    random.fork(),
                    trace,
                    world,
                    network,
                    oracle.rescue(),
                    wanted,
                    chaosEnds))
            : Optional.empty();
    earlyReturn =
        rescue.isPresent() && allowed.contains(FaultKind.RETURNS)
            ? Optional.of(
                new EarlyReturn(
                    events,
                    new RandomSource(~seed),
                    world,
                    control,
                    wanted.contains(FaultKind.BROKER)))
            : Optional.empty();
    shipped =
        ShippedLayouts.isAmong(wanted)
            ? Optional.of(
                new ShippedLayouts(events, setting.fork(), trace, world, wanted, chaosEnds))
            : Optional.empty();
    if (wanted.contains(FaultKind.DISKS)) {
      long latest = rescue.map(Rescue::at).orElse(15 * SECOND) - 10 * SECOND;
      Reinstallation again = new Reinstallation(events, random.fork(), trace, world, chaosEnds);
      events.after(when.between(4 * SECOND, latest), again::begin);
    }
    if (wanted.contains(FaultKind.CLAIMS)) {
      // Faults of calls, watches and instances may delay the status for any time.
      PvcDeletion.Expectation expectation =
          Collections.disjoint(wanted, EnumSet.range(FaultKind.CALLS, FaultKind.STUBBORN))
              ? oracle.rescue()::deleted
              : (_, _, _) -> {};
      PvcDeletion deletion =
          new PvcDeletion(events, random.fork(), trace, world, chaosEnds, expectation);
      events.after(when.between(5 * SECOND, 7 * SECOND), deletion::begin);
    }
    if (wanted.contains(FaultKind.FAILBACKS)) {
      new Failbacks(events, random.fork(), trace, world, chaosEnds).begin();
    } else if (rescue.isEmpty() || wanted.contains(FaultKind.ORDERS)) {
      events.after(when.between(2000, 15_000) * EventQueue.MILLI, operators::firstRequest);
    }
  }

  private static Layout layout(Layout drawn, Set<FaultKind> wanted, RandomSource random) {
    Layout layout = wanted.contains(FaultKind.TAINTS) ? drawn.crowded() : drawn;
    layout = ShippedLayouts.layout(layout, wanted, random);
    if (wanted.contains(FaultKind.RESCUES)) {
      layout = Disaster.layout(layout, wanted);
    }
    // The DRBD Operator's disks are at both sites before a group has them.
    if (wanted.contains(FaultKind.DISKS)
        || wanted.contains(FaultKind.NETWORKS)
        || (wanted.contains(FaultKind.PODS)
            && !wanted.contains(FaultKind.OPERATOR)
            && random.chance(0.5))) {
      layout = layout.emptied();
    }
    if (wanted.contains(FaultKind.UNREACHABLE)) {
      return layout.withTieBreaker(Layout.NOWHERE);
    }
    return wanted.contains(FaultKind.TIEBREAKERS)
        ? layout.withTieBreaker(random.of(List.of(World.EAST, World.WEST)))
        : layout;
  }

  /** Whether this seed picks every one of these faults. */
  static boolean picksAll(long seed, Set<FaultKind> allowed) {
    return ShippedLayouts.applicable(draw(allowed, new RandomSource(seed).fork()), allowed)
        .containsAll(allowed);
  }

  /** Draws the faults of a seed: none, some or all. */
  private static Set<FaultKind> draw(Set<FaultKind> allowed, RandomSource random) {
    double share = random.of(List.of(0.0, 0.15, 0.3, 0.6));
    Set<FaultKind> wanted = EnumSet.noneOf(FaultKind.class);
    // An extra draw would change the schedule of every seed.
    for (FaultKind fault : EnumSet.range(FaultKind.CALLS, FaultKind.REQUESTS)) {
      if (random.chance(share) && allowed.contains(fault)) {
        wanted.add(fault);
      }
    }
    Stream.of(
            FaultKind.RESCUES,
            FaultKind.CHANGES,
            FaultKind.NETWORKS,
            FaultKind.PLACEMENT,
            FaultKind.DOUBLES,
            FaultKind.FAILBACKS,
            FaultKind.MIDWAY,
            FaultKind.PORTS,
            FaultKind.PODS)
        .filter(allowed::contains)
        .forEach(wanted::add);
    return wanted;
  }

  public Outcome run() {
    try {
      play();
    } catch (RuntimeException e) {
      oracle.found("NoInternalError", stack(e));
    }
    return new Outcome(
        seed, oracle.violation(), steps, events.micros() / 1e6, ends(), trace.lines());
  }

  private void play() {
    faults.begin(control);
    if (faults.has(FaultKind.FREEZES) && faults.has(FaultKind.SITES)) {
      new Evictions(world, events, trace).start();
    }
    if (faults.has(FaultKind.GIT)) {
      users.gitTool();
    }
    if (faults.has(FaultKind.PEOPLE)) {
      users.meddle();
    }
    if (faults.has(FaultKind.RECORDS)) {
      users.dropRecords();
    }
    if (faults.has(FaultKind.MEMBERS)) {
      users.changeMembers();
    }
    if (faults.has(FaultKind.DOUBLES)) {
      users.startTwice();
    }
    if (faults.has(FaultKind.PODS)) {
      new PodOwners(events, new RandomSource(~seed), trace, world, chaosEnds).start();
    }
    if (faults.has(FaultKind.CHANGES)) {
      changes.start();
    }
    if (faults.has(FaultKind.ORDERS)) {
      operators.moreRequests();
    }
    if (faults.has(FaultKind.EMERGENCIES)) {
      faults.whenSiteIsLost(operators::emergency);
      operators.needlessEmergency();
    }
    networks.ifPresent(NetworkChanges::start);
    closures.ifPresent(TaintedNodeFailovers::begin);
    rescue.ifPresent(Rescue::begin);
    shipped.ifPresent(ShippedLayouts::begin);
    control.start();
    until(chaosEnds);
    if (failed()) {
      return;
    }
    faults.end();
    shipped.ifPresent(ShippedLayouts::end);
    closures.ifPresent(TaintedNodeFailovers::end);
    rescue.ifPresent(
        r -> r.run(this::until, this::failed, () -> earlyReturn.ifPresent(EarlyReturn::begin)));
    earlyReturn.ifPresent(early -> until(events.micros() + early.length()));
    oracle.doubleWriters().setCanReport(true);
    operators.repairUntilQuiet();
    long deadline = settle();
    if (!failed()
        && rescue.isEmpty()
        && faults.has(FaultKind.BROKER)
        && faults.has(FaultKind.NODES)) {
      oracle.doubleWriters().setCanReport(false);
      new RebootWithoutKafka(events, new RandomSource(~seed), trace, world, control, oracle)
          .run(this::until);
      oracle.doubleWriters().setCanReport(true);
      operators.repairUntilQuiet();
      deadline = settle();
    }
    if (!failed() && shipped.filter(ShippedLayouts::failBack).isPresent()) {
      deadline = settle();
    }
    if (!failed() && faults.has(FaultKind.RECORDS)) {
      users.loseRecords();
      deadline = settle();
    }
    if (networks.isPresent()) {
      networks.get().end();
      until(events.micros() + CLEANUP);
    }
    while (!isQuiet() && events.micros() < deadline + 3 * QUIET && !failed()) {
      until(oracle.lastWrite() + quiet());
    }
    if (!failed()) {
      if (!isQuiet()) {
        oracle.found(
            "NoWritesWhenIdle",
            "the control plane is still writing long after everything has settled");
      }

      oracle.end().check();
      oracle.rescue().check();
      networks.ifPresent(changed -> changed.rules().checkEnd());
      if (calm) {
        oracle.end().checkCalm();
      }
      if (undisturbed) {
        idle();
      }
      if (rescue.isEmpty() && faults.has(FaultKind.PEOPLE)) {
        new Accident(events, new RandomSource(~seed), trace, world).happen();
        until(events.micros() + CLEANUP);
      }
    }
  }

  /** Waits until all operations have ended, and returns the deadline for that. */
  private long settle() {
    long deadline = events.micros() + TIMEOUT;
    while (!settled() && events.micros() < deadline && !failed()) {
      until(events.micros() + 5 * SECOND);
    }
    // The last edits of users and slow guests still have consequences.
    until(events.micros() + 30 * SECOND);
    return deadline;
  }

  private void idle() {
    long before = oracle.lastWrite();
    until(events.micros() + IDLE);
    if (oracle.lastWrite() != before) {
      oracle.found("NoWritesWhenIdle", "the control plane wrote during an idle hour");
    }
  }

  private boolean isQuiet() {
    return events.micros() - oracle.lastWrite() >= quiet();
  }

  private long quiet() {
    return rescue.isPresent() ? QUIET_AFTER_A_RESCUE : QUIET;
  }

  /** A node that starts waits up to two minutes for a peer that never connects. */
  private boolean settled() {
    return oracle.end().open().isEmpty()
        && !oracle.end().anyLocked()
        && oracle.end().isRepaired()
        && world.agents().keySet().stream().noneMatch(world.hosts()::isStartingUp)
        && Stream.of(World.EAST, World.WEST).noneMatch(world.hosts()::waitsForSlowGuest);
  }

  private boolean failed() {
    return oracle.violation().isPresent();
  }

  private void until(long micros) {
    while (!failed() && events.step(micros)) {
      oracle.checkStep();
      if (++steps > MAX_STEPS) {
        oracle.found("NoWritesWhenIdle", "the schedule did not finish within " + steps + " steps");
      }
    }
  }

  private Map<String, Integer> ends() {
    Map<String, Integer> ends = new TreeMap<>();
    world
        .at(World.QUORUM)
        .list(ResourceKind.FAILOVER, null)
        .forEach(f -> ends.merge(end(f), 1, Integer::sum));
    shipped.ifPresent(s -> s.reached().forEach(situation -> ends.put(situation.label(), 1)));
    oracle.excused().forEach(excuse -> ends.put(excuse.label(), 1));
    return ends;
  }

  private static String end(io.siterecovery.simulator.world.Stored failover) {
    String state = failover.text("status", "state");
    for (var condition : failover.at("status", "conditions")) {
      if (condition.path("type").asText().equals("Succeeded")) {
        return state + " " + condition.path("reason").asText();
      }
    }
    return state.isEmpty() ? "open" : state;
  }

  static String stack(Throwable thrown) {
    StringBuilder text = new StringBuilder(thrown.toString());
    for (Throwable t = thrown; t != null; t = t.getCause()) {
      text.append("\n  ").append(t);
      for (StackTraceElement frame : t.getStackTrace()) {
        // A seed's second run is compared with its first, and starts from another line of Job.
        if (frame.getClassName().startsWith("io.siterecovery")
            && !frame.getClassName().startsWith(Job.class.getName())) {
          text.append("\n    at ").append(frame);
        }
      }
    }
    return text.toString();
  }

  Optional<Violation> violation() {
    return oracle.violation();
  }
}
