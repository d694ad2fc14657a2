package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import java.util.OptionalLong;

/** The state of a replica's connection to one peer. */
final class Link {

  final Replica owner;
  final Replica peer;
  ConnectionState connection = ConnectionState.CONNECTED;
  ReplicationState replication = ReplicationState.ESTABLISHED;

  /** Writes that the peer is known to lack. */
  long outOfSync;

  /** Protocol A: writes that are acknowledged to the guest and have not reached the peer. */
  long inFlight;

  /** The writes that the peer has confirmed, and those that came from it. */
  long confirmed;

  long received;

  /** Number of the connection. Writes that were in flight on an earlier connection are lost. */
  int epoch;

  /** Whether the network or the peer has failed, and DRBD has not noticed it yet. */
  boolean dead;

  /** When DRBD notices that the link is dead. */
  long deadline;

  /** Protocol A: acknowledged writes in the send buffer of a dead link. No counter shows them. */
  long unsent;

  /** Whether the owner regards the absent peer as Outdated, as it does after a forced promotion. */
  boolean peerOutdated;

  /** The owner's content when {@code --discard-my-data} was set; empty if it is not set. */
  OptionalLong discards = OptionalLong.empty();

  /** Whether it was ever connected. Until then, a disk does not count a diskless peer's vote. */
  boolean met = true;

  private boolean sawPrimary;
  private DiskState sawDisk = DiskState.DUNKNOWN;

  Link(Replica owner, Replica peer) {
    this.owner = owner;
    this.peer = peer;
  }

  static Link unconnected(Replica owner, Replica peer) {
    Link link = new Link(owner, peer);
    link.met = false;
    link.lose(ConnectionState.CONNECTING);
    return link;
  }

  boolean connected() {
    return connection == ConnectionState.CONNECTED;
  }

  boolean live() {
    return connected() && !dead;
  }

  Link back() {
    return peer.to(owner);
  }

  /** Notes the peer's state as the last one that arrives. */
  void remember() {
    if (!dead) {
      sawPrimary = peer.primary;
      sawDisk = peer.disk;
    }
  }

  boolean peerIsPrimary() {
    return dead ? sawPrimary : peer.primary;
  }

  /** The peer's disk as the owner reports it. */
  DiskState peerDisk() {
    if (!connected()) {
      return peerOutdated ? DiskState.OUTDATED : DiskState.DUNKNOWN;
    }
    DiskState shown = dead ? sawDisk : peer.disk;
    // A diskless node does not read from a disk that lacks the data which it has exposed.
    return owner.client && shown == DiskState.UP_TO_DATE && !owner.precedes(peer)
        ? DiskState.OUTDATED
        : shown;
  }

  boolean isAsynchronous() {
    return owner.resource.options().asynchronous() && !peer.site.equals(owner.site);
  }

  /**
   * A write of the owner reaches the peer. With DRBD's peer acknowledgments, that one also marks it
   * for the disks that neither of them is connected to.
   */
  void deliver(long write) {
    confirmed++;
    back().received++;
    peer.content = Math.max(peer.content, write);
    peer.written++;
    if (!owner.diskless) {
      peer.links.stream()
          .filter(l -> l.carriesData() && !l.connected() && !l.peer.equals(owner))
          .filter(l -> !owner.to(l.peer).connected())
          .forEach(l -> l.outOfSync++);
    }
  }

  /** Whether both ends have a disk. */
  boolean carriesData() {
    return !owner.diskless && !peer.diskless;
  }

  /** Whether blocks are marked out of sync although no resync runs. */
  boolean isStale() {
    return live() && established() && outOfSync > 0;
  }

  /** Whether writes go to the peer at once. They also do during a verification. */
  boolean established() {
    return replication == ReplicationState.ESTABLISHED || verifies();
  }

  boolean verifies() {
    return replication == ReplicationState.VERIFY_S || replication == ReplicationState.VERIFY_T;
  }

  @Override
  public String toString() {
    return peer.node
        + " "
        + (connected() ? replication : connection)
        + (dead ? " dead" : "")
        + (outOfSync > 0 ? " out of sync" : "");
  }

  void lose(ConnectionState how) {
    connection = how;
    replication = ReplicationState.OFF;
    outOfSync += inFlight + unsent;
    inFlight = 0;
    unsent = 0;
    dead = false;
    epoch++;
  }
}
