package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The {@code drbdsetup} commands for one resource, including their pitfalls. Those that can fail
 * return whether they succeeded.
 */
public final class DrbdCommands {

  private final DrbdResource resource;
  private final DrbdConnections connections;
  private final EventQueue events;

  DrbdCommands(DrbdResource resource, DrbdConnections connections, EventQueue events) {
    this.connections = connections;
    this.resource = resource;
    this.events = events;
  }

  /** {@code primary --force}. It accepts any disk, even an Inconsistent one. */
  public boolean forcePrimary(Replica replica) {
    if (!replica.up
        || replica.diskless
        || replica.hasDeadLink()
        || resource.diskless().isVetoed(replica)
        || replica.connected().anyMatch(Link::peerIsPrimary)) {
      return false;
    }
    replica.primary = true;
    replica.promoted = true;
    replica.unusableAtPromotion =
        resource.replicas().stream()
            .filter(r -> !r.up || r.disk == DiskState.INCONSISTENT)
            .toList();
    replica.forced |= !replica.quorum;
    replica.quorum = true;
    replica.links.forEach(link -> link.peerOutdated = !link.connected());
    if (replica.disk != DiskState.UP_TO_DATE) {
      replica.disk = DiskState.UP_TO_DATE;
      resource.newGeneration(replica);
    }
    // Peers that are in sync with it are no longer in doubt, but they gain no quorum.
    replica
        .livePeers()
        .filter(peer -> peer.isConsistent() && peer.hasCurrentPeer())
        .forEach(peer -> peer.disk = DiskState.UP_TO_DATE);
    resource.touched(replica);
    return true;
  }

  /** {@code secondary}, which DRBD refuses while the device is open. */
  public boolean secondary(Replica replica) {
    if (replica.open) {
      return false;
    }
    forceSecondary(replica);
    return true;
  }

  /** {@code secondary --force}: the process that has the device open gets I/O errors. */
  public void forceSecondary(Replica replica) {
    replica.open = false;
    replica.primary = false;
    replica.promoted = false;
    resource.touched(replica);
  }

  /** {@code outdate}, which DRBD refuses on a Primary. */
  public boolean outdate(Replica replica) {
    if (!replica.primary && (replica.upToDate() || replica.isConsistent())) {
      replica.worsens(DiskState.OUTDATED, events.micros());
      resource.touched(replica);
    }
    return !replica.primary;
  }

  /** {@code disconnect}. The peer waits for the next connection. */
  public void disconnect(Replica replica, Replica peer) {
    Link link = replica.to(peer);
    link.discards = OptionalLong.empty();
    connections.breakOff(
        Stream.of(link, link.back())
            .filter(l -> l.equals(link) ? l.connected() : l.live())
            .toList());
    link.connection = ConnectionState.STAND_ALONE;
    resource.touched(replica);
  }

  /**
   * {@code connect}, which needs a link that is StandAlone.
   *
   * @param discard sets {@code --discard-my-data} until the next connection
   */
  public boolean connect(Replica replica, Replica peer, boolean discard) {
    Link link = replica.to(peer);
    if (!replica.up
        || link.connection != ConnectionState.STAND_ALONE
        || (discard && replica.primary)) {
      return false;
    }
    link.connection = ConnectionState.CONNECTING;
    link.discards = discard ? OptionalLong.of(replica.content) : OptionalLong.empty();
    resource.touched(replica);
    connections.reconsider();
    return true;
  }

  /** {@code verify}, which takes a while. Writes continue as before. */
  public void verify(long micros) {
    resource.replicas().stream()
        .flatMap(r -> r.links.stream())
        .filter(l -> l.replication == ReplicationState.ESTABLISHED)
        .filter(l -> !l.owner.diskless && !l.peer.diskless)
        .findFirst()
        .ifPresent(link -> verify(link, micros));
  }

  /** {@code verify} toward one peer. */
  public boolean verify(Replica replica, Replica peer) {
    Link link = replica.to(peer);
    if (isIdle(link)) {
      verify(link, EventQueue.SECOND);
    }
    return link.verifies();
  }

  /** {@code invalidate-remote --reset-bitmap=no}. */
  public boolean resync(Replica replica, Replica peer) {
    Link link = replica.to(peer);
    if (!isIdle(link) || peer.primary) {
      return false;
    }
    connections.resync(link, link.back());
    resource.touched(replica);
    resource.touched(peer);
    return true;
  }

  private static boolean isIdle(Link link) {
    return link.live() && link.carriesData() && link.replication == ReplicationState.ESTABLISHED;
  }

  private void verify(Link link, long micros) {
    Link back = link.peer.to(link.owner);
    replicating(link, ReplicationState.VERIFY_S, back, ReplicationState.VERIFY_T);
    int epoch = link.epoch;
    events.after(
        micros,
        () -> {
          if (link.epoch == epoch && link.verifies()) {
            ReplicationState done = ReplicationState.ESTABLISHED;
            replicating(link, done, back, done);
          }
        });
  }

  private void replicating(Link link, ReplicationState how, Link back, ReplicationState howBack) {
    link.replication = how;
    back.replication = howBack;
    resource.touched(link.owner);
  }
}
