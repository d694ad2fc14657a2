package io.siterecovery.watchers;

import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.watchers.core.AgentProgress;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest DRBD states and heartbeats that the agents of one physical cluster published. The
 * topic is read once for all deployments of this instance that have disks there. Each deployment
 * receives only its own resources. It receives a heartbeat after all states that precede it in the
 * topic.
 */
final class SiteStates extends VerticleBase {

  private static final Logger LOG = LoggerFactory.getLogger(SiteStates.class);
  private static final Duration HEARTBEATS = Duration.ofSeconds(1);

  /** A resource as one node sees it. */
  record NodeResource(String node, String resource) {

    static Optional<NodeResource> parse(String key) {
      int slash = key.indexOf('/');
      return slash < 0
          ? Optional.empty()
          : Optional.of(new NodeResource(key.substring(0, slash), key.substring(slash + 1)));
    }
  }

  /**
   * The latest state of a resource on one node.
   *
   * @param offset of the record in the site's topic
   */
  record ObservedState(long offset, Instant appendedAt, DrbdResourceState state) {}

  /**
   * Receives a deployment's part of a site's states. Calls come from the thread that reads the
   * topic, one at a time. The listener must pass the work to another thread and keep the order.
   */
  interface Listener {

    /**
     * A node published a new state of a followed resource, or no longer has the resource.
     *
     * @param offset of the record in the site's topic
     */
    void changed(NodeResource at, long offset);

    /**
     * Whether the listener wants the heartbeats at once instead of within the next second.
     *
     * @param changed whether the agent was restarted, or its stream became complete or incomplete
     */
    boolean isUrgent(String node, RoutedBeat heartbeat, boolean changed);

    /** The latest heartbeats of all agents. */
    void heartbeats(Map<String, RoutedBeat> heartbeats);
  }

  /** The states of a resource by node, and the deployments that follow it. */
  private record Disk(Map<String, ObservedState> states, Set<Listener> subscribers) {
    boolean isUnused() {
      return states.isEmpty() && subscribers.isEmpty();
    }
  }

  private final EventReader reader;
  private final String siteId;
  private final Map<String, Disk> disks = new HashMap<>();
  private final Set<Listener> listeners = new HashSet<>();
  private final Map<String, AgentProgress> agents = new HashMap<>();
  private @Nullable Subscription subscription;
  private boolean live;
  private boolean heartbeatsChanged;

  SiteStates(EventReader reader, String siteId) {
    this.reader = reader;
    this.siteId = siteId;
  }

  /** Completes when the topic has been read to its end. */
  @Override
  public Future<?> start() {
    Subscription reading = reader.subscribe(Topics.siteDrbd(siteId), null, this::received);
    subscription = reading;
    // All sites tick together, so that their records share Kafka's requests and wake-ups.
    long interval = HEARTBEATS.toMillis();
    long first = interval - Math.floorMod(Duration.ofNanos(System.nanoTime()).toMillis(), interval);
    vertx.setPeriodic(first, interval, tick -> sendHeartbeats());
    return reading.caughtUp().onSuccess(done -> becomeLive());
  }

  @Override
  public Future<?> stop() {
    if (subscription != null) {
      subscription.close();
    }
    return Future.succeededFuture();
  }

  /** Adds a deployment and returns the latest heartbeats. */
  synchronized Map<String, RoutedBeat> join(Listener listener) {
    listeners.add(listener);
    return heartbeats();
  }

  synchronized void leave(Listener listener) {
    listeners.remove(listener);
    disks.values().forEach(disk -> disk.subscribers().remove(listener));
    disks.values().removeIf(Disk::isUnused);
  }

  /** Subscribes a deployment to a resource and returns the latest state of each node. */
  synchronized Map<String, ObservedState> subscribe(String resource, Listener listener) {
    change(resource, disk -> disk.subscribers().add(listener));
    return last(resource);
  }

  /** Ends the subscription to a resource and returns the latest state of each node. */
  synchronized Map<String, ObservedState> unsubscribe(String resource, Listener listener) {
    change(resource, disk -> disk.subscribers().remove(listener));
    return last(resource);
  }

  /** The latest state of a resource by node. */
  synchronized Map<String, ObservedState> last(String resource) {
    Disk disk = disks.get(resource);
    return disk == null ? Map.of() : Map.copyOf(disk.states());
  }

  private void change(String resource, Consumer<Disk> change) {
    Disk disk = disks.computeIfAbsent(resource, _ -> new Disk(new HashMap<>(), new HashSet<>()));
    change.accept(disk);
    if (disk.isUnused()) {
      disks.remove(resource);
    }
  }

  private synchronized void becomeLive() {
    live = true;
  }

  private synchronized void received(ReceivedEvent event) {
    switch (event.data()) {
      case DrbdResourceState state -> state(event, state);
      case AgentBeat heartbeat -> onHeartbeat(event, heartbeat);
      case null -> tombstone(event);
      default ->
          LOG.atWarn()
              .addKeyValue("topic", event.topic())
              .addKeyValue("offset", event.offset())
              .log("ignored a record of unexpected type");
    }
  }

  private void state(ReceivedEvent event, DrbdResourceState state) {
    NodeResource at = new NodeResource(state.node(), state.resource());
    if (!event.key().equals(at.node() + "/" + at.resource())) {
      LOG.atWarn()
          .addKeyValue("topic", event.topic())
          .addKeyValue("offset", event.offset())
          .log("ignored a state record whose key refers to a different resource");
      return;
    }
    progress(state.node()).recordRead(state.incarnation(), state.sequence());
    ObservedState latest = new ObservedState(event.offset(), event.appendedAt(), state);
    change(at.resource(), disk -> disk.states().put(at.node(), latest));
    changed(at, event.offset());
  }

  private void changed(NodeResource at, long offset) {
    Disk disk = disks.get(at.resource());
    if (disk != null) {
      for (Listener listener : disk.subscribers()) {
        listener.changed(at, offset);
      }
    }
  }

  private void tombstone(ReceivedEvent event) {
    Optional<NodeResource> parsed = NodeResource.parse(event.key());
    if (parsed.isEmpty()) {
      agents.remove(event.key());
      heartbeatsChanged = true;
      return;
    }
    NodeResource at = parsed.get();
    change(at.resource(), disk -> disk.states().remove(at.node()));
    changed(at, event.offset());
    countTombstone(event, at.node());
  }

  /** Counts a tombstone. It has no body, but its id is {@code <incarnation>-<sequence>}. */
  private void countTombstone(ReceivedEvent event, String node) {
    String id = event.headers().getOrDefault("ce_id", "");
    int dash = id.lastIndexOf('-');
    if (dash < 0) {
      return;
    }
    try {
      progress(node).recordRead(id.substring(0, dash), Long.parseLong(id.substring(dash + 1)));
    } catch (NumberFormatException e) {
      LOG.atDebug()
          .addKeyValue("offset", event.offset())
          .log("tombstone ID has no sequence number");
    }
  }

  private void onHeartbeat(ReceivedEvent event, AgentBeat heartbeat) {
    AgentProgress progress = progress(heartbeat.node());
    RoutedBeat now = progress.heartbeat(heartbeat, event.offset(), event.appendedAt(), live);
    heartbeatsChanged = true;
    List<Listener> urgent =
        listeners.stream()
            .filter(one -> one.isUrgent(heartbeat.node(), now, progress.lastHeartbeatChanged()))
            .toList();
    if (!urgent.isEmpty()) {
      Map<String, RoutedBeat> last = heartbeats();
      urgent.forEach(listener -> listener.heartbeats(last));
    }
  }

  private synchronized void sendHeartbeats() {
    if (heartbeatsChanged) {
      heartbeatsChanged = false;
      Map<String, RoutedBeat> last = heartbeats();
      listeners.forEach(listener -> listener.heartbeats(last));
    }
  }

  private Map<String, RoutedBeat> heartbeats() {
    Map<String, RoutedBeat> heartbeats = new HashMap<>();
    agents.forEach((node, progress) -> {
      RoutedBeat heartbeat = progress.lastHeartbeat();
      if (heartbeat != null) {
        heartbeats.put(node, heartbeat);
      }
    });
    return Map.copyOf(heartbeats);
  }

  private AgentProgress progress(String node) {
    return agents.computeIfAbsent(node, none -> new AgentProgress());
  }
}
