package io.siterecovery.failover.core.repair;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the online verifies that a deployment runs on one node. Each reads a whole disk at both
 * ends, and one link cut can make every disk of a node need one.
 *
 * <p>Slots expire, so a deleted group or a lost request cannot keep one.
 */
public final class VerifySlots {

  static final int MAX_PER_NODE = 2;

  /** Longer than a request is valid. A running verify must be observed more often than this. */
  static final Duration HELD_FOR = Duration.ofSeconds(30);

  private record Link(String resource, Set<String> nodes) {
    static Link of(NodeReport replica, String peer) {
      return new Link(replica.state().resource(), Set.copyOf(List.of(replica.node(), peer)));
    }
  }

  private final Map<Link, Instant> heldUntil = new HashMap<>();

  /**
   * Renews the slots of a group's running verifies, and frees those that are no longer needed.
   *
   * @return whether any are running
   */
  public boolean observe(Replication replication, Instant now) {
    heldUntil.values().removeIf(until -> until.isBefore(now));
    Set<Link> needed = new HashSet<>();
    boolean running = false;
    for (NodeReport replica : replication.reports()) {
      for (Peer peer : replica.state().peers()) {
        if (MarkedLink.needsVerify(peer) && replica.isCurrentAt(now, Freshness.REPORT)) {
          Link link = Link.of(replica, peer.name());
          needed.add(link);
          if (peer.volumes().stream().anyMatch(Links::isVerified)) {
            heldUntil.put(link, now.plus(HELD_FOR));
            running = true;
          }
        }
      }
    }
    heldUntil
        .keySet()
        .removeIf(
            link -> !needed.contains(link) && !replication.reportsOf(link.resource()).isEmpty());
    return running;
  }

  /** Whether the command may be requested now. A verify that may takes a slot at both nodes. */
  public boolean admit(DrbdCommand command, Instant now) {
    if (command.action().filter(DrbdAction.VERIFY::equals).isEmpty() || !command.agentCanRun()) {
      return true;
    }
    Link link = Link.of(command.replica(), command.peer().orElseThrow().name());
    if (!heldUntil.containsKey(link) && link.nodes().stream().anyMatch(this::isFull)) {
      return false;
    }
    // A verify that keeps failing must not keep the others waiting.
    if (command.hasFailed()) {
      heldUntil.remove(link);
    } else {
      heldUntil.putIfAbsent(link, now.plus(HELD_FOR));
    }
    return true;
  }

  private boolean isFull(String node) {
    return heldUntil.keySet().stream().filter(link -> link.nodes().contains(node)).count()
        >= MAX_PER_NODE;
  }
}
