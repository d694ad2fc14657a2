package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.core.NodeReadiness;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Taints a node when its agent starts after a boot, using the real agent's decisions. */
final class StartupTaint {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final World world;
  private final String node;
  private final String site;
  private final ApiServer server;
  private final ObjectKey key;
  private final String boot;
  private final EventQueue events;
  private final Optional<Duration> longestWait;
  private final Instant started;
  private final NodeReadiness readiness;
  private Set<String> warnedOf = Set.of();
  private boolean stopped;
  private boolean closed = true;
  private boolean isFirstRead = true;

  /**
   * @param longestWait when a planted bug releases the node
   */
  StartupTaint(World world, String node, EventQueue events, Optional<Duration> longestWait) {
    this.world = world;
    this.node = node;
    this.site = world.layout().siteOf(node);
    this.server = world.at(site);
    this.key = new ObjectKey(ResourceKind.NODE, "", node);
    this.boot = server.get(key).orElseThrow().text("status", "nodeInfo", "bootID");
    this.events = events;
    this.longestWait = longestWait;
    this.started = events.now();
    this.readiness = new NodeReadiness(started, LIMIT);
    readiness.nodeRead(world.hosts().formerPrimaries(node));
    readiness.expect(replicas().map(r -> r.resource.name()).collect(Collectors.toSet()));
  }

  /** Whether the node is tainted and its agent may still be waiting for DRBD. */
  boolean isWaiting() {
    return closed && events.now().isBefore(started.plus(LIMIT));
  }

  boolean isClosed() {
    return closed;
  }

  /** The agent has ended. */
  void stop() {
    stopped = true;
  }

  /** Reconciles once a second until the taint is removed. */
  void reconcile() {
    if (stopped) {
      return;
    }
    List<Replica> up = replicas().filter(replica -> replica.up).toList();
    readiness.observe(
        !up.isEmpty(),
        up.stream().map(r -> ReplicaReport.of(r, "startup", events.now(), null)).toList(),
        events.now());
    List<String> local = world.layout().nodes(site);
    readiness.located(
        readiness.unknownPeers().stream()
            .collect(
                Collectors.toMap(Function.identity(), peer -> Optional.of(local.contains(peer)))));
    Set<String> released = released();
    readiness.release(released);
    DesiredState desired = readiness.decide(events.now());
    server.update(Author.SYSTEM, key, tree -> write(tree, desired, released.contains("*")));
    isFirstRead = false;
    desired.primaries().ifPresent(names -> world.hosts().recordPrimaries(node, names));
    desired
        .warning()
        .filter(warning -> warning.kind() == NodeReadiness.WarningReason.PEERS_UNSEEN)
        .ifPresent(warning -> warnedOf = warning.reasons().keySet());
    releaseByHand();
    closed = desired.tainted();
    if (closed || (longestWait.isPresent() && !released.contains("*"))) {
      events.after(EventQueue.SECOND, this::reconcile);
    }
  }

  /**
   * An administrator follows the warning for a disk if {@code drbdsetup status} shows it as
   * UpToDate, and as Outdated on every other node of the site that is on.
   */
  private void releaseByHand() {
    readiness.release(
        replicas()
            .filter(own -> warnedOf.contains(own.resource.name()) && own.upToDate())
            .filter(own ->
                own.resource.replicas().stream()
                    .filter(r -> r.up && !r.diskless && !r.equals(own))
                    .filter(r -> r.site.equals(site))
                    .allMatch(r -> r.disk == DiskState.OUTDATED))
            .map(own -> own.resource.name())
            .collect(Collectors.toSet()));
  }

  private Stream<Replica> replicas() {
    return world.resources().values().stream()
        .filter(resource -> resource.isOn(node))
        .map(resource -> resource.on(node));
  }

  private Set<String> released() {
    boolean gaveUp =
        longestWait.filter(wait -> !events.now().isBefore(started.plus(wait))).isPresent();
    String manual = server.get(key).orElseThrow().annotation(ApiGroups.DRBD_RELEASE);
    return gaveUp || manual.contains(boot)
        ? Set.of("*")
        : isFirstRead ? Set.of() : Set.copyOf(List.of(manual.split(",", -1)));
  }

  private void write(ObjectNode tree, DesiredState desired, boolean isReleased) {
    ArrayNode taints = tree.withArray("/spec/taints");
    taints.removeIf(taint -> taint.path("key").asText().equals(ApiGroups.NODE_NOT_READY));
    if (desired.tainted()) {
      taints.addObject().put("key", ApiGroups.NODE_NOT_READY).put("effect", "NoSchedule");
    }
    ObjectNode annotations = tree.withObject("/metadata/annotations");
    desired
        .primaries()
        .ifPresent(names -> annotations.put(ApiGroups.DRBD_PRIMARIES, String.join(",", names)));
    if (isReleased) {
      annotations.put(ApiGroups.DRBD_RELEASE, boot);
    } else {
      annotations.remove(ApiGroups.DRBD_RELEASE);
    }
  }
}
