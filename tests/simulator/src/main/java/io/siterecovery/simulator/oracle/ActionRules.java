package io.siterecovery.simulator.oracle;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ActionWorker.Accepted;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * ActionsAreSafe: an agent runs a request only if it is addressed to this incarnation of the agent,
 * is still valid, and is safe given the true state of the disks. OnlyApprovedDiscards: an agent
 * discards only split-brain data, and only if it is unchanged since a user approved that.
 */
public final class ActionRules {
  /** An agent remembers only its latest requests, but at least those of this time. */
  private static final long RECENT = 2 * EventQueue.SECOND;

  /** A request is valid for 20 seconds. Its sender knows the node's clock to a few seconds. */
  private static final Duration MAX_AGE = Duration.ofSeconds(25);

  private record LastRun(String incarnation, long epoch, long micros) {}

  private final World world;
  private final EventQueue events;
  private final BiConsumer<String, String> found;
  private final Set<String> run = new HashSet<>();
  private final Map<Replica, LastRun> lastRuns = new HashMap<>();

  /** The content of each replica with a split brain at the time of each approval. */
  private final Map<String, Map<Replica, Long>> approvals = new HashMap<>();

  public ActionRules(World world, EventQueue events, BiConsumer<String, String> found) {
    this.world = world;
    this.events = events;
    this.found = found;
  }

  /** A user approves discarding what has diverged in this group so far. */
  public void approved(String operation, Group group) {
    Map<Replica, Long> diverged = new HashMap<>();
    for (DrbdResource resource : world.resources().values()) {
      for (Replica replica : resource.replicas()) {
        if (resource.replicas().stream().anyMatch(replica::hasDivergedFrom)
            && world.groupOf(resource.name()).equals(Optional.of(group))) {
          diverged.put(replica, replica.content());
        }
      }
    }
    approvals.put(operation, diverged);
  }

  public void check(Accepted accepted) {
    DrbdActionRequest request = accepted.request();
    String fault = invalid(accepted);
    if (fault.isEmpty()) {
      Replica replica = accepted.replica().orElseThrow();
      fault = harm(request.action().known().orElseThrow(), request, replica, accepted.peer());
      lastRuns.put(replica, new LastRun(accepted.incarnation(), request.epoch(), events.micros()));
    }
    if (!fault.isEmpty()) {
      found.accept(
          request.action().is(DrbdAction.DISCARD_DIVERGED_DATA)
              ? "OnlyApprovedDiscards"
              : "ActionsAreSafe",
          "%s ran %s on %s, although %s"
              .formatted(accepted.node(), request.action().raw(), request.resource(), fault));
    }
  }

  private String invalid(Accepted accepted) {
    DrbdActionRequest request = accepted.request();
    if (request.action().known().isEmpty()) {
      return "the action is unknown";
    }
    if (!request.node().equals(accepted.node())) {
      return "the request is for another node";
    }
    if (!request.incarnation().equals(accepted.incarnation())) {
      return "the agent has restarted";
    }
    if (!world.clocks().now(accepted.node()).isBefore(request.expiresAt())
        || events.now().isAfter(request.issuedAt().plus(MAX_AGE))) {
      return "the request has expired";
    }
    if (!run.add(request.id())) {
      return "it has already run the request";
    }
    if (world
        .groupOf(request.resource())
        .filter(g ->
            g.deployment().equals(request.deployment())
                && g.namespace().equals(request.namespace()))
        .isEmpty()) {
      return "the disk belongs to another deployment";
    }
    if (accepted.replica().isEmpty()) {
      return "it has no such resource";
    }
    LastRun last = lastRuns.get(accepted.replica().get());
    boolean superseded =
        last != null
            && last.incarnation().equals(accepted.incarnation())
            && last.epoch() > request.epoch()
            && events.micros() - last.micros() < RECENT;
    return superseded ? "it has just run a request of a later epoch" : "";
  }

  private String harm(
      DrbdAction action, DrbdActionRequest request, Replica replica, Optional<Replica> peer) {
    String noPeer = "it has no such peer";
    return switch (action) {
      case REGAIN_QUORUM -> ofPromotion(request, replica);
      case RELEASE_FROZEN_SOURCE ->
          replica.isPrimary() && replica.isFrozen() ? "" : "it is not a frozen Primary";
      case DEMOTE -> replica.isPrimary() && !replica.isOpen() ? "" : "it is not a leftover Primary";
      case OUTDATE ->
          replica.isPrimary() || replica.livePeers().anyMatch(Replica::isPrimary)
              ? "there is a Primary"
              : "";
      case CONNECT ->
          peer.map(p -> replica.isStandAloneToward(p) ? "" : "the link is not StandAlone")
              .orElse(noPeer);
      case RECONNECT -> peer.map(p -> ofReconnect(replica, p)).orElse(noPeer);
      case VERIFY -> peer.map(_ -> "").orElse(noPeer);
      case RESYNC -> peer.map(p -> ofResync(request, replica, p)).orElse(noPeer);
      case DISCARD_DIVERGED_DATA -> peer.map(_ -> ofDiscard(request, replica)).orElse(noPeer);
    };
  }

  private static String ofPromotion(DrbdActionRequest request, Replica replica) {
    List<String> sources =
        request.expected().sourceNodes().stream().map(DrbdActionRequest.PeerRef::name).toList();
    boolean usable =
        replica.upToDate()
            || replica.isConsistent()
            || (replica.disk() == DiskState.OUTDATED && request.expected().outdatedAllowed());
    if (!usable) {
      return "its disk is " + replica.disk().word();
    }
    if (replica.isPrimary() || replica.livePeers().anyMatch(Replica::isPrimary)) {
      return "there is a Primary";
    }
    if (replica.livePeers().map(Replica::node).anyMatch(sources::contains)) {
      return "the source has returned";
    }
    return replica.hasQuorum() && replica.upToDate() ? "it has quorum" : "";
  }

  private static String ofReconnect(Replica replica, Replica peer) {
    if (replica.isPrimary()
        || replica.livePeers().filter(peer::equals).anyMatch(Replica::isPrimary)) {
      return "a VM writes over the link";
    }
    return replica.isEstablishedWith(peer) ? "" : "a resync needs the link";
  }

  /**
   * A peer is ahead of an UpToDate Primary only if a false confirmation has made a second one. The
   * model then lets the peer follow both, which DRBD refuses.
   */
  private static String ofResync(DrbdActionRequest request, Replica replica, Replica peer) {
    // Behind a dead link, the peer can have caught up unseen. The command then fails.
    if (request.expected().approvedBytes() == null
        && replica.livePeers().anyMatch(peer::equals)
        && peer.upToDate()
        && peer.content() == replica.content()) {
      return "the peer has missed no write, and no user has approved overwriting it";
    }
    boolean isCurrent = replica.isPrimary() && replica.upToDate();
    return !isCurrent && peer.content() > replica.content() ? "the peer has newer data" : "";
  }

  private String ofDiscard(DrbdActionRequest request, Replica replica) {
    Long approved = approvals.getOrDefault(request.operation(), Map.of()).get(replica);
    if (approved == null) {
      return "no user has approved it for a split brain";
    }
    if (approved != replica.content()) {
      return "the disk has changed since the approval";
    }
    boolean inUse =
        replica.isPrimary()
            || (replica.upToDate() && replica.livePeers().anyMatch(Replica::isPrimary));
    return inUse ? "a VM uses the disk" : "";
  }
}
