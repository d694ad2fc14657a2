package io.siterecovery.simulator.world;

import io.siterecovery.agent.core.CrashMemory;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one node's agent. It publishes the full state after each change, polled statistics, and
 * a heartbeat every second. Each start begins a new incarnation.
 */
public final class Agent {

  private static final long HEARTBEAT = EventQueue.SECOND;
  private static final long MIN_HEARTBEAT_GAP = 50 * EventQueue.MILLI;

  /** While an older record is unacknowledged, the heartbeat does not report progress. */
  private static final long BEHIND = 200 * EventQueue.MILLI;

  private static final long POLL = 2 * EventQueue.SECOND;
  private static final long POLL_AFTER_INTERRUPTION = 10 * EventQueue.MILLI;
  private static final long POLL_AFTER_DEMOTION = 100 * EventQueue.MILLI;

  private final String node;
  private final String topic;
  private final Collection<DrbdResource> resources;
  private final Broker broker;
  private final Clocks clocks;
  private final EventQueue events;
  private final RandomSource random;
  private final Map<String, DrbdResourceState> reported = new TreeMap<>();
  private final Set<String> changed = new TreeSet<>();

  /** Resources that may have a record in the topic. The real agent reads them from there. */
  private final Set<String> published = new TreeSet<>();

  private final Set<String> majoritySeen = new TreeSet<>();
  private final SyncTimestamps synced = new SyncTimestamps();
  private final ActionWorker actions;
  private final DualPrimaryMarks marks;

  /** The records that Kafka has stored, which the real agent reads when it starts. */
  private final Map<String, DrbdResourceState> stored = new TreeMap<>();

  private CrashMemory crashes = new CrashMemory("");
  private int boots;
  private boolean alive;
  private boolean lost;
  private boolean module = true;
  private boolean complete;
  private boolean dumping;
  private boolean publishing;
  private int incarnation;
  private long sequence;
  private long acknowledged;
  private long dumped;
  private long lastArrival;
  private long lastResponse;
  private long lastHeartbeat;
  private long heartbeatSequence;
  private boolean heartbeatInFlight;
  private boolean heartbeatScheduled;

  /** The times at which unacknowledged records were given to Kafka's client. */
  private final ArrayDeque<Long> unsettled = new ArrayDeque<>();

  private @Nullable Long acknowledgedOffset;
  private @Nullable Long settledOffset;

  Agent(
      World world,
      String node,
      String siteId,
      EventQueue events,
      RandomSource random,
      RunTrace trace) {
    this.node = node;
    this.topic = Topics.siteDrbd(siteId);
    this.resources = world.resources().values();
    this.broker = world.broker();
    this.clocks = world.clocks();
    this.events = events;
    this.random = random;
    this.actions = new ActionWorker(world, this, events, random.fork(), trace);
    this.marks = new DualPrimaryMarks(world, node, events, trace);
    actions.follow(broker.topic(Topics.siteActions(siteId)));
  }

  public ActionWorker actions() {
    return actions;
  }

  public String node() {
    return node;
  }

  /** By the node's clock. */
  Instant now() {
    return clocks.now(node);
  }

  public boolean alive() {
    return alive;
  }

  /** While it is lost, the agent is stopped and cannot be started. */
  void lost(boolean now) {
    lost = now;
    if (now) {
      stop();
    }
  }

  /** Loads or unloads DRBD's module. Without it the agent runs, but reports no disks. */
  void module(boolean loaded) {
    module = loaded;
    if (alive) {
      start();
    }
  }

  public void start() {
    if (lost) {
      return;
    }
    alive = true;
    complete = false;
    incarnation++;
    sequence = 0;
    acknowledged = 0;
    heartbeatSequence = 0;
    heartbeatInFlight = false;
    heartbeatScheduled = false;
    acknowledgedOffset = null;
    settledOffset = null;
    unsettled.clear();
    reported.clear();
    changed.clear();
    majoritySeen.clear();
    synced.forget();
    crashes = new CrashMemory(node + "-boot" + boots);
    crashes.inherit(stored.values(), now());
    actions.restarted();
    marks.start();
    resources.stream().filter(r -> r.isOn(node)).forEach(r -> changed.add(r.name()));
    changed.addAll(published);
    int mine = incarnation;
    events.after(random.between(1, 50) * EventQueue.MILLI, () -> dump(mine));
    events.after(random.between(0, HEARTBEAT), () -> heartbeat(mine));
    events.after(random.between(0, POLL), () -> poll(mine));
  }

  /** Its node has lost power. */
  void bootEnded() {
    boots++;
  }

  public void stop() {
    cutOff();
    marks.stop();
  }

  /** It runs on, but reaches Kafka again only after {@link #start}. */
  public void cutOff() {
    alive = false;
  }

  /** Publishes a resource that the kernel reports as changed. */
  void changed(DrbdResource resource) {
    marks.changed();
    if (!alive) {
      return;
    }
    changed.add(resource.name());
    if (complete && !publishing) {
      publishing = true;
      int mine = incarnation;
      events.after(
          random.around(3 * EventQueue.MILLI),
          () -> {
            publishing = false;
            if (is(mine)) {
              publish();
            }
          });
    }
  }

  private void dump(int mine) {
    if (is(mine) && module) {
      publishing = false;
      dumping = true;
      publish();
      dumping = false;
      complete = true;
      dumped = sequence;
    }
  }

  private boolean is(int mine) {
    return alive && incarnation == mine;
  }

  private void publish() {
    for (DrbdResource resource : resources) {
      if (changed.remove(resource.name())) {
        report(resource);
      }
    }
  }

  private void report(DrbdResource resource) {
    if (!resource.isOn(node) || !resource.on(node).up) {
      withdraw(resource.name());
      return;
    }
    published.add(resource.name());
    Replica replica = resource.on(node);
    if (synced.isJustInterrupted(replica)) {
      int mine = incarnation;
      events.after(POLL_AFTER_INTERRUPTION, () -> readStatistics(mine));
    }
    synced.observe(replica, now());
    DrbdResourceState state =
        ReplicaReport.of(replica, incarnation(), now(), quorumWithoutPeer(replica))
            .withLastAction(actions.lastAction(resource.name()));
    actions.observed(state);
    DrbdResourceState before = reported.put(resource.name(), state);
    if (before != null && ReplicaReport.same(before, state)) {
      return;
    }
    record(
        resource.name(),
        crashes.on(ReplicaReport.numbered(synced.on(replica, state), sequence + 1)));
    if (before != null && before.role().is(Role.PRIMARY) && !state.role().is(Role.PRIMARY)) {
      pollUntilQuiet(incarnation, resource, events.micros() + 10 * EventQueue.SECOND);
    }
  }

  /** Publishes a tombstone, unless this run has done so already. */
  private void withdraw(String resource) {
    boolean atStart = dumping && published.contains(resource);
    if (reported.remove(resource) != null || atStart) {
      majoritySeen.remove(resource);
      record(resource, null);
    }
  }

  private void record(String resource, @Nullable DrbdResourceState state) {
    int mine = incarnation;
    long number = ++sequence;
    unsettled.add(events.micros());
    send(
        mine,
        node + "/" + resource,
        state,
        state == null ? Map.of("ce_id", incarnation() + "-" + number) : Map.of(),
        () -> {
          unsettled.poll();
          acknowledged = number;
          heartbeatForChanges(mine);
        });
  }

  private void pollUntilQuiet(int mine, DrbdResource resource, long until) {
    events.after(
        POLL_AFTER_DEMOTION,
        () -> {
          if (is(mine) && resource.isOn(node)) {
            report(resource);
            boolean busy = resource.on(node).links.stream().anyMatch(l -> l.inFlight > 0);
            if (busy && events.micros() < until) {
              pollUntilQuiet(mine, resource, until);
            }
          }
        });
  }

  private void poll(int mine) {
    if (is(mine)) {
      readStatistics(mine);
      events.after(POLL, () -> poll(mine));
    }
  }

  private void readStatistics(int mine) {
    if (is(mine) && complete) {
      resources.stream().filter(r -> r.isOn(node)).forEach(this::report);
      synced.sampled(now());
    }
  }

  private void heartbeat(int mine) {
    if (is(mine)) {
      heartbeat();
      events.after(HEARTBEAT, () -> heartbeat(mine));
    }
  }

  private void heartbeat() {
    Long oldest = unsettled.peek();
    if (heartbeatInFlight || (oldest != null && oldest < events.micros() - BEHIND)) {
      return;
    }
    if (oldest == null) {
      settledOffset = acknowledgedOffset;
    }
    heartbeatInFlight = true;
    lastHeartbeat = events.micros();
    heartbeatSequence = acknowledged;
    int mine = incarnation;
    AgentBeat heartbeat =
        new AgentBeat(
            node,
            incarnation(),
            acknowledged,
            complete && acknowledged >= dumped,
            now(),
            Map.of(),
            settledOffset,
            module ? "Following" : "NoKernelModule",
            0L,
            Word.of(ActionSupport.ENABLED),
            true,
            null);
    send(
        mine,
        node,
        heartbeat,
        Map.of(),
        () -> {
          heartbeatInFlight = false;
          heartbeatForChanges(mine);
        });
  }

  /** Sends a heartbeat that acknowledges all changes, unless one did so already. */
  private void heartbeatForChanges(int mine) {
    if (heartbeatSequence == acknowledged
        || heartbeatInFlight
        || heartbeatScheduled
        || !unsettled.isEmpty()) {
      return;
    }
    heartbeatScheduled = true;
    events.after(
        lastHeartbeat + MIN_HEARTBEAT_GAP - events.micros(),
        () -> {
          if (is(mine)) {
            heartbeatScheduled = false;
            if (heartbeatSequence != acknowledged && unsettled.isEmpty()) {
              heartbeat();
            }
          }
        });
  }

  /**
   * Sends a record. Records keep their order, but a record may be appended long after it was given
   * to Kafka's client.
   */
  private void send(
      int mine,
      String key,
      @Nullable Record data,
      Map<String, String> headers,
      Runnable acknowledgement) {
    long arrival = events.micros() + broker.lag(random);
    lastArrival = Math.max(lastArrival, arrival);
    events.after(
        lastArrival - events.micros(),
        () -> broker.whenThere(() -> append(mine, key, data, headers, acknowledgement)));
  }

  private void append(
      int mine,
      String key,
      @Nullable Record data,
      Map<String, String> headers,
      Runnable acknowledgement) {
    if (!is(mine)) {
      return;
    }
    long offset = broker.append(topic, key, data, headers);
    stored.compute(key, (_, _) -> data instanceof DrbdResourceState state ? state : null);
    lastResponse = Math.max(lastResponse, events.micros() + random.around(EventQueue.MILLI));
    events.after(
        lastResponse - events.micros(),
        () -> {
          if (is(mine)) {
            long before = acknowledgedOffset == null ? -1 : acknowledgedOffset;
            acknowledgedOffset = Math.max(before, offset);
            acknowledgement.run();
          }
        });
  }

  public String incarnation() {
    return node + "-" + incarnation;
  }

  /** An agent does not know what happened before its stream began. */
  private @Nullable Boolean quorumWithoutPeer(Replica replica) {
    if (replica.forced) {
      return true;
    }
    if (replica.connected().findAny().isPresent() && replica.showsMajority()) {
      majoritySeen.add(replica.resource.name());
    }
    return majoritySeen.contains(replica.resource.name()) ? false : null;
  }
}
