package io.siterecovery.simulator.control;

import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.watchers.core.AgentProgress;
import io.siterecovery.watchers.core.PendingAcknowledgements;
import io.siterecovery.watchers.core.ResourceOwners;
import java.util.Map;
import java.util.TreeMap;

/** Forwards the agents' reports on the deployment's own resources of one site, with their age. */
final class Router {

  private final Process process;
  private final String cluster;
  private final String siteId;
  private final ResourceOwners owners;
  private final CompactedTopic routed;
  private final Map<String, RoutedDrbdState> latest = new TreeMap<>();
  private final Map<String, AgentProgress> agents = new TreeMap<>();
  private final PendingAcknowledgements words = new PendingAcknowledgements();
  private boolean live;
  private boolean heartbeatsChanged;
  private boolean closed;

  Router(
      Process process,
      String cluster,
      String siteId,
      ResourceOwners owners,
      CompactedTopic routed) {
    this.process = process;
    this.cluster = cluster;
    this.siteId = siteId;
    this.owners = owners;
    this.routed = routed;
  }

  void caughtUp() {
    live = true;
    publishHeartbeats();
    tick();
  }

  void close() {
    closed = true;
  }

  void ownershipChanged(String resource) {
    latest.values().stream()
        .filter(s -> s.state().resource().equals(resource))
        .forEach(this::route);
  }

  void received(ReceivedEvent event) {
    switch (event.data()) {
      case DrbdResourceState state -> {
        agent(state.node()).recordRead(state.incarnation(), state.sequence());
        RoutedDrbdState known =
            new RoutedDrbdState(cluster, siteId, event.offset(), event.appendedAt(), state);
        latest.put(event.key(), known);
        if (owners.owns(state.resource())) {
          words.add(state.node(), event.offset());
        }
        route(known);
      }
      case AgentBeat heartbeat -> {
        AgentProgress progress = agent(heartbeat.node());
        RoutedBeat now = progress.heartbeat(heartbeat, event.offset(), event.appendedAt(), live);
        heartbeatsChanged = true;
        boolean confirms = words.acknowledgedBy(heartbeat.node(), now.acknowledgedOffset());
        if (live && (confirms || progress.lastHeartbeatChanged())) {
          publishHeartbeats();
        }
      }
      case null -> tombstone(event);
      default -> {}
    }
  }

  /** A tombstone has no body, but its ID is {@code <incarnation>-<sequence>}. */
  private void tombstone(ReceivedEvent event) {
    String[] key = event.key().split("/", 2);
    String id = event.headers().getOrDefault("ce_id", "");
    int dash = id.lastIndexOf('-');
    agent(key[0]).recordRead(id.substring(0, dash), Long.parseLong(id.substring(dash + 1)));
    latest.remove(event.key());
    if (owners.owns(key[1])) {
      words.add(key[0], event.offset());
    }
    routed.remove(cluster + "/" + event.key());
  }

  private void route(RoutedDrbdState known) {
    DrbdResourceState state = known.state();
    String key = cluster + "/" + state.node() + "/" + state.resource();
    if (owners.owns(state.resource())) {
      routed.put(key, known);
    } else {
      routed.remove(key);
    }
  }

  private void tick() {
    process
        .agenda()
        .after(
            EventQueue.SECOND,
            () ->
                process.deliver(() -> {
                  if (!closed) {
                    if (heartbeatsChanged) {
                      publishHeartbeats();
                    }
                    tick();
                  }
                }));
  }

  private void publishHeartbeats() {
    heartbeatsChanged = false;
    Map<String, RoutedBeat> heartbeats = new TreeMap<>();
    agents.forEach((node, progress) -> {
      RoutedBeat heartbeat = progress.lastHeartbeat();
      if (heartbeat != null) {
        heartbeats.put(node, heartbeat);
      }
    });
    if (!heartbeats.isEmpty()) {
      routed.put(cluster, new RoutedBeats(cluster, siteId, heartbeats));
    }
  }

  private AgentProgress agent(String node) {
    return agents.computeIfAbsent(node, none -> new AgentProgress());
  }
}
