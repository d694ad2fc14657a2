package io.siterecovery.simulator.world;

import io.siterecovery.agent.core.ActionGuard;
import io.siterecovery.agent.core.ActionGuard.Check;
import io.siterecovery.agent.core.ActionHistory;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node agent that runs DRBD actions. It asks the real {@link ActionGuard}, and then
 * runs the same commands as the real agent on the model's DRBD.
 */
public final class ActionWorker {
  /** Time between two commands of one action, in milliseconds. */
  private static final int MAX_PAUSE_MILLIS = 800;

  private static final long POLL = 500 * EventQueue.MILLI;
  private static final long DEMOTION_TIMEOUT = 120 * EventQueue.SECOND;
  private static final long CONNECTION_TIMEOUT = 60 * EventQueue.SECOND;

  /**
   * A request that has passed the guard, just before its first command.
   *
   * @param incarnation of the agent that runs it
   */
  public record Accepted(
      String node,
      String incarnation,
      DrbdActionRequest request,
      Optional<Replica> replica,
      Optional<Replica> peer) {}

  private final World world;
  private final Agent agent;
  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final Map<String, ActionHistory> histories = new HashMap<>();
  private final Map<String, DrbdActionResult> results = new HashMap<>();
  private final Set<String> busy = new HashSet<>();
  private final Set<Check> skipped = EnumSet.noneOf(Check.class);
  private Consumer<Accepted> accepted = _ -> {};
  private int faultsLeft;

  ActionWorker(World world, Agent agent, EventQueue events, RandomSource random, RunTrace trace) {
    this.world = world;
    this.agent = agent;
    this.events = events;
    this.random = random;
    this.trace = trace;
  }

  public void whenAccepted(Consumer<Accepted> listener) {
    accepted = listener;
  }

  /** Plants a bug: the guard lacks this check. */
  public void skip(Check check) {
    skipped.add(check);
  }

  /**
   * Injects up to this many faults: requests are late, repeated or lost, and the agent dies in the
   * middle of an action.
   */
  public void inject(int faults) {
    faultsLeft = faults;
  }

  private boolean faultStrikes(double chance) {
    boolean strikes = faultsLeft > 0 && random.chance(chance);
    faultsLeft -= strikes ? 1 : 0;
    return strikes;
  }

  /** Reads the requests for this node from its site's topic. */
  void follow(Broker.Topic topic) {
    topic.whenAppended(() -> {
      if (topic.at(topic.end() - 1).data() instanceof DrbdActionRequest request
          && request.node().equals(agent.node())) {
        delays().forEach(delay -> events.after(delay, () -> receive(request)));
      }
    });
  }

  /** When each copy of a request arrives. The latest ones arrive after a lost site has returned. */
  private List<Long> delays() {
    long soon = random.around(5 * EventQueue.MILLI);
    if (!faultStrikes(0.5)) {
      return List.of(soon);
    }
    long late = random.between(1, random.of(List.of(5, 20, 120))) * EventQueue.SECOND;
    return random.of(List.of(List.of(), List.of(late), List.of(soon, late)));
  }

  /**
   * A new run of the agent knows no earlier request, and clears the discard flags of the last run.
   */
  void restarted() {
    histories.clear();
    results.clear();
    busy.clear();
    world.resources().values().stream()
        .filter(r -> r.isOn(agent.node()))
        .flatMap(r -> r.on(agent.node()).links.stream())
        .forEach(link -> link.discards = OptionalLong.empty());
  }

  @Nullable DrbdActionResult lastAction(String resource) {
    return results.get(resource);
  }

  /** The state of a resource as the agent reads it before an action. */
  public Optional<DrbdResourceState> state(String resource) {
    return replica(resource).map(r -> ReplicaReport.of(r, agent.incarnation(), agent.now(), null));
  }

  private Optional<Replica> replica(String resource) {
    return Optional.ofNullable(world.resources().get(resource))
        .filter(r -> r.isOn(agent.node()))
        .map(r -> r.on(agent.node()))
        .filter(r -> r.up);
  }

  /** A request that arrives while another one runs is dropped: its sender repeats it. */
  public void receive(DrbdActionRequest request) {
    String resource = request.resource();
    if (!agent.alive() || busy.contains(resource)) {
      return;
    }
    ActionHistory history = histories.getOrDefault(resource, ActionHistory.EMPTY);
    histories.put(resource, history.with(request, agent.now()));
    Optional<ActionGuard.Refusal> refusal = refusal(request, history);
    if (refusal.isPresent()) {
      if (!history.contains(request.id())) {
        report(request, ActionOutcome.REFUSED, refusal.get().message());
      }
      return;
    }
    Optional<Replica> replica = replica(resource);
    Optional<Replica> peer = replica.flatMap(r -> peer(r, request.peer()));
    trace.log(
        "agent",
        () ->
            agent.node()
                + " runs "
                + request.action().raw()
                + " on "
                + resource
                + peer.map(p -> " toward " + p.node).orElse(""));
    accepted.accept(new Accepted(agent.node(), agent.incarnation(), request, replica, peer));
    replica.ifPresent(
        r -> request.action().known().ifPresent(action -> run(action, request, r, peer)));
  }

  private Optional<ActionGuard.Refusal> refusal(DrbdActionRequest request, ActionHistory history) {
    ActionGuard.Local local =
        new ActionGuard.Local(
            agent.node(),
            agent.incarnation(),
            agent.now(),
            state(request.resource()),
            world
                .groupOf(request.resource())
                .map(g -> new ActionGuard.Owner(g.deployment(), g.namespace())),
            history,
            state(request.resource()).map(ActionGuard::peersBehind).orElse(Set.of()));
    return ActionGuard.refusals(request, local).stream()
        .filter(r -> !skipped.contains(r.check()))
        .findFirst();
  }

  private static Optional<Replica> peer(
      Replica replica, DrbdActionRequest.@Nullable PeerRef wanted) {
    return replica.links.stream()
        .map(link -> link.peer)
        .filter(p -> wanted != null && p.id == wanted.nodeId())
        .findFirst();
  }

  private void run(
      DrbdAction action, DrbdActionRequest request, Replica replica, Optional<Replica> peer) {
    DrbdCommands drbd = replica.resource.commands();
    busy.add(request.resource());
    Runnable commands =
        switch (action) {
          case REGAIN_QUORUM -> () -> regainQuorum(request, replica);
          case RELEASE_FROZEN_SOURCE ->
              () -> {
                drbd.forceSecondary(replica);
                finish(request, true);
              };
          case DEMOTE -> () -> finish(request, drbd.secondary(replica));
          case OUTDATE -> () -> finish(request, drbd.outdate(replica));
          case CONNECT ->
              () -> peer.ifPresent(p -> finish(request, drbd.connect(replica, p, false)));
          case RECONNECT ->
              () ->
                  peer.ifPresent(p -> {
                    drbd.disconnect(replica, p);
                    secondHalf(() -> finish(request, drbd.connect(replica, p, false)));
                  });
          case VERIFY -> () -> peer.ifPresent(p -> finish(request, drbd.verify(replica, p)));
          case RESYNC -> () -> peer.ifPresent(p -> finish(request, drbd.resync(replica, p)));
          case DISCARD_DIVERGED_DATA -> () -> peer.ifPresent(p -> discard(request, replica, p));
        };
    commands.run();
  }

  private void regainQuorum(DrbdActionRequest request, Replica replica) {
    DrbdCommands drbd = replica.resource.commands();
    if (drbd.forcePrimary(replica)) {
      secondHalf(
          () -> retry(request, () -> drbd.secondary(replica), after(DEMOTION_TIMEOUT), () -> {}));
    } else {
      finish(request, false);
    }
  }

  private void discard(DrbdActionRequest request, Replica replica, Replica peer) {
    DrbdCommands drbd = replica.resource.commands();
    drbd.disconnect(replica, peer);
    if (drbd.connect(replica, peer, true)) {
      report(request, ActionOutcome.RUNNING, "waiting for the peer to connect");
      BooleanSupplier isLate = after(CONNECTION_TIMEOUT);
      secondHalf(() ->
          retry(
              request,
              replica.to(peer)::connected,
              () -> isLate.getAsBoolean() || replica.to(peer).discards.isEmpty(),
              () -> drbd.disconnect(replica, peer)));
    } else {
      finish(request, false);
    }
  }

  /** Cancels a discard that still waits for its peer, if its disk has come into use. */
  void observed(DrbdResourceState state) {
    if (busy.contains(state.resource()) && ActionGuard.mayGetWrites(state)) {
      replica(state.resource()).stream()
          .flatMap(replica -> replica.links.stream())
          .filter(link -> link.discards.isPresent())
          .forEach(link -> link.owner.resource.commands().disconnect(link.owner, link.peer));
    }
  }

  private BooleanSupplier after(long micros) {
    long deadline = events.micros() + micros;
    return () -> events.micros() > deadline;
  }

  private void secondHalf(Runnable commands) {
    if (faultStrikes(0.3)) {
      trace.log("agent", () -> agent.node() + " crashes in the middle of an action");
      agent.stop();
      events.after(random.between(1, 5) * EventQueue.SECOND, this::restart);
    } else {
      later(random.between(10, MAX_PAUSE_MILLIS) * EventQueue.MILLI, commands);
    }
  }

  private void restart() {
    if (!agent.alive()
        && world.hosts().isOn(agent.node())
        && world.reaches(world.layout().siteOf(agent.node()))) {
      agent.start();
    }
  }

  private void retry(
      DrbdActionRequest request, BooleanSupplier done, BooleanSupplier isOver, Runnable giveUp) {
    if (done.getAsBoolean()) {
      finish(request, true);
    } else if (isOver.getAsBoolean()) {
      giveUp.run();
      finish(request, false);
    } else {
      report(request, ActionOutcome.RUNNING, "waiting");
      later(POLL, () -> retry(request, done, isOver, giveUp));
    }
  }

  /** Continues only if the agent has not ended meanwhile. */
  private void later(long micros, Runnable step) {
    String incarnation = agent.incarnation();
    events.after(
        micros,
        () -> {
          if (agent.alive() && agent.incarnation().equals(incarnation)) {
            step.run();
          }
        });
  }

  private void finish(DrbdActionRequest request, boolean succeeded) {
    busy.remove(request.resource());
    report(
        request,
        succeeded ? ActionOutcome.SUCCEEDED : ActionOutcome.FAILED,
        succeeded ? "done" : "a command failed");
  }

  private void report(DrbdActionRequest request, ActionOutcome outcome, String message) {
    DrbdActionResult last = results.get(request.resource());
    if (last != null && last.id().equals(request.id()) && last.outcome().is(outcome)) {
      return;
    }
    trace.log(
        "agent",
        () ->
            "%s: %s on %s is %s: %s"
                .formatted(
                    agent.node(),
                    request.action().raw(),
                    request.resource(),
                    outcome.word(),
                    message));
    results.put(
        request.resource(),
        new DrbdActionResult(
            request.id(), request.action(), Word.of(outcome), message, agent.now()));
    replica(request.resource()).ifPresent(r -> agent.changed(r.resource));
  }
}
