package io.siterecovery.simulator;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.ActionRules;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Agent;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends arbitrary requests to the node agents while VMs start and stop at both sites and links
 * fail. There is no control plane: a correct one sends hardly any request that the guard has to
 * refuse, so other schedules would not notice a missing check.
 */
final class GuardSchedule extends ScheduledActions {
  private static final long LENGTH = 150 * EventQueue.SECOND;
  private static final long BETWEEN_REQUESTS = 100 * EventQueue.MILLI;
  private static final Duration VALID_FOR = Duration.ofSeconds(20);

  private static final Word<DrbdAction> UNKNOWN = Word.parse(DrbdAction.class, "Future");

  /** What is wrong with a request, apart from its time of arrival. */
  private enum Defect {
    NONE,
    ACTION,
    NODE,
    OWNER,
    RESOURCE,
    PEER
  }

  private final long seed;
  private final Group group;
  private final Machine machine;
  private final DrbdResource disk;
  private final ActionRules rules;
  private final Map<String, Integer> accepted = new TreeMap<>();
  private @Nullable Violation first;
  private long requests;

  static Outcome run(long seed, Bugs bugs, boolean traced) {
    EventQueue events = new EventQueue();
    RandomSource random = new RandomSource(seed);
    RunTrace trace = new RunTrace(events, traced);
    Layout layout =
        Layout.of(1).wide(World.EAST, random.between(1, 2)).wide(World.WEST, random.between(1, 2));
    layout = random.of(List.of(layout, layout.withMajority(), layout.withTieBreaker(World.WEST)));
    trace.log("", layout::toString);
    return new GuardSchedule(
            seed, events, random, trace, new World(layout, events, random.fork(), trace))
        .play(bugs);
  }

  private GuardSchedule(
      long seed, EventQueue events, RandomSource random, RunTrace trace, World world) {
    super(events, random, trace, world, LENGTH);
    this.seed = seed;
    this.group = world.layout().groups().getFirst();
    this.machine = group.machines().getFirst();
    this.disk = world.disk(machine, machine.claims().getFirst());
    this.rules = new ActionRules(world, events, this::found);
  }

  private Outcome play(Bugs bugs) {
    Stream.of(Quirk.values()).filter(_ -> random.chance(0.3)).forEach(world::add);
    for (Agent agent : world.agents().values()) {
      bugs.skippedCheck().ifPresent(agent.actions()::skip);
      agent.actions().inject(2);
      agent
          .actions()
          .whenAccepted(action -> {
            accepted.merge("DRBD action " + action.request().action().raw(), 1, Integer::sum);
            rules.check(action);
          });
    }
    every(6, () -> world.replicationCut(random.chance(0.6)));
    every(3, this::startOrStopVm);
    every(20, () -> random.of(List.copyOf(world.agents().values())).start());
    send();
    long steps = 0;
    while (first == null && events.step(LENGTH)) {
      steps++;
    }
    return new Outcome(
        seed, Optional.ofNullable(first), steps, events.micros() / 1e6, accepted, trace.lines());
  }

  private void found(String rule, String what) {
    if (first == null) {
      first = new Violation(rule, what);
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }

  private void startOrStopVm() {
    world
        .at(anySite())
        .update(
            USER,
            new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name()),
            vm -> spec(vm).put("running", random.chance(0.6)));
  }

  private void send() {
    Replica replica = random.of(disk.replicas());
    Agent agent = agent(replica.node());
    agent
        .actions()
        .state(disk.name())
        .map(state -> request(replica, state))
        .ifPresent(request -> {
          rules.approved(request.operation(), group);
          long delay = random.chance(0.4) ? random.between(1, 30_000) * EventQueue.MILLI : 0;
          events.after(delay, () -> agent.actions().receive(request));
          if (random.chance(0.2)) {
            events.after(delay + EventQueue.SECOND, () -> agent.actions().receive(request));
          }
        });
    events.after(BETWEEN_REQUESTS, this::send);
  }

  private DrbdActionRequest request(Replica replica, DrbdResourceState state) {
    Defect defect = random.chance(0.1) ? random.of(List.of(Defect.values())) : Defect.NONE;
    Peer peer = random.of(state.peers());
    String id = "request-" + ++requests;
    return new DrbdActionRequest(
        id,
        defect == Defect.ACTION ? UNKNOWN : Word.of(random.of(List.of(DrbdAction.values()))),
        defect == Defect.NODE ? peer.name() : replica.node(),
        defect == Defect.RESOURCE ? disk.name() + "-deleted" : disk.name(),
        defect == Defect.PEER ? new PeerRef("removed-node", 31) : PeerRef.of(peer),
        state.incarnation(),
        defect == Defect.OWNER ? "other" : group.deployment(),
        group.namespace(),
        group.name(),
        id,
        events.micros() / (30 * EventQueue.SECOND),
        expected(replica, state, peer),
        events.now(),
        events.now().plus(VALID_FOR),
        null);
  }

  private Expected expected(Replica replica, DrbdResourceState state, Peer peer) {
    boolean namesSources = random.chance(0.5);
    List<PeerRef> sources =
        state.peers().stream()
            .filter(p -> namesSources && !world.layout().siteOf(p.name()).equals(replica.site()))
            .map(PeerRef::of)
            .toList();
    Generation peers =
        agent(peer.name()).actions().state(disk.name()).stream()
            .flatMap(s -> s.peers().stream())
            .filter(p -> p.name().equals(replica.node()))
            .findFirst()
            .map(GuardSchedule::generation)
            .orElse(null);
    Long approvedBytes = namesSources ? Long.MAX_VALUE : null;
    return new Expected(sources, random.chance(0.2), generation(peer), peers, approvedBytes, null);
  }

  private static @Nullable Generation generation(Peer peer) {
    return peer.volumes().getFirst().generation();
  }

  private Agent agent(String node) {
    return java.util.Objects.requireNonNull(world.agents().get(node));
  }
}
