package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiPredicate;

/** Breaks and makes the connections of one resource, and runs the resyncs that follow. */
final class DrbdConnections {
  /** DRBD's time to notice a dead link with its default settings, in milliseconds. */
  private static final int MIN_TIMEOUT_MILLIS = 7_000;

  static final int MAX_TIMEOUT_MILLIS = 20_000;

  private final DrbdResource resource;
  private final EventQueue events;
  private final RandomSource random;
  private final BiPredicate<String, String> sitesReachOneAnother;
  private String unapprovedDiscard = "";

  DrbdConnections(
      DrbdResource resource,
      EventQueue events,
      RandomSource random,
      BiPredicate<String, String> sitesReachOneAnother) {
    this.resource = resource;
    this.events = events;
    this.random = random;
    this.sitesReachOneAnother = sitesReachOneAnother;
  }

  String unapprovedDiscard() {
    return unapprovedDiscard;
  }

  /** Breaks connections that are no longer possible, and makes those that are possible again. */
  void reconsider() {
    List<Link> broken = new ArrayList<>();
    List<Link> dying = new ArrayList<>();
    for (Link link : resource.links().filter(Link::connected).toList()) {
      if (reachable(link)) {
        if (!link.back().connected()) {
          broken.add(link);
        } else if (link.dead) {
          revive(link);
        }
      } else if (!link.owner.up || !resource.has(Quirk.NOTICES_LATE)) {
        broken.add(link);
      } else if (!link.dead) {
        dying.add(link);
      }
    }
    noticeLater(dying);
    breakOff(broken);
    for (Link link : resource.links().toList()) {
      if (link.connection == ConnectionState.CONNECTING
          && link.back().connection == ConnectionState.CONNECTING
          && reachable(link)
          && !DisklessRules.isRetried(link)) {
        connect(link);
      }
    }
  }

  /** All ends notice one fault at the same moment. Real nodes differ by seconds. */
  private void noticeLater(List<Link> links) {
    if (links.isEmpty()) {
      return;
    }
    long deadline =
        events.micros() + random.between(MIN_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS) * EventQueue.MILLI;
    for (Link link : links) {
      if (link.peer.up) {
        link.remember();
      }
      link.dead = true;
      link.deadline = deadline;
    }
    events.after(
        deadline - events.micros(),
        () -> breakOff(links.stream().filter(l -> l.dead && l.deadline == deadline).toList()));
  }

  /** The network is back before the timeout, and TCP delivers what it has buffered. */
  private void revive(Link link) {
    link.dead = false;
    if (link.unsent > 0 && link.established()) {
      link.peer.catchUpWith(link.owner);
      link.confirmed += link.unsent;
      link.back().received += link.unsent;
    }
    link.unsent = 0;
    resource.touched(link.owner);
  }

  boolean reachable(Link link) {
    return link.owner.up
        && link.peer.up
        && (link.owner.site.equals(link.peer.site)
            ? !link.owner.nearCut && !link.peer.nearCut
            : !link.owner.farCut
                && !link.peer.farCut
                && sitesReachOneAnother.test(link.owner.site, link.peer.site));
  }

  /**
   * Breaks several connections at once, so that no replica uses the outdated state of a peer that
   * has also lost the writer.
   */
  void breakOff(List<Link> links) {
    links.forEach(link -> link.lose(ConnectionState.CONNECTING));
    List<Replica> sides = links.stream().map(link -> link.owner).distinct().toList();
    for (Replica side : sides) {
      side.ownLine = false;
      settle(side);
    }
    sides.forEach(this::reconcile);
    // A disk that is in sync with an UpToDate one is not in doubt, with or without a quorum.
    sides.stream()
        .filter(side -> side.isConsistent() && side.hasCurrentPeer())
        .forEach(side -> side.disk = DiskState.UP_TO_DATE);
    sides.forEach(resource::touched);
  }

  /**
   * Secondaries that lose their Primary compare what they have received from it, and copy the
   * difference: DRBD's reconciliation resync.
   */
  private void reconcile(Replica replica) {
    if (replica.diskless || replica.primariesAround().findAny().isPresent()) {
      return;
    }
    replica
        .connected()
        .filter(link -> link.live() && link.established() && !link.peer.diskless)
        .forEach(link -> replica.catchUpWith(link.peer));
  }

  /** Sets the disk state after the loss of a peer. */
  private void settle(Replica replica) {
    replica.quorum = hasQuorum(replica);
    if (replica.primary || replica.disk == DiskState.INCONSISTENT) {
      return;
    }
    boolean writerSeenByAPeer =
        replica.links.stream()
            .filter(l -> !l.connected() && l.peer.primary)
            .anyMatch(l -> replica.connected().anyMatch(c -> c.live() && c.peer.sees(l.peer)));
    if (writerSeenByAPeer) {
      replica.worsens(DiskState.OUTDATED, events.micros());
    } else if (!replica.quorum
        && replica.upToDate()
        && resource.has(Quirk.HESITATES)
        && replica.primariesAround().findAny().isEmpty()) {
      replica.worsens(DiskState.CONSISTENT, events.micros());
    }
  }

  boolean hasQuorum(Replica replica) {
    return !resource.options().majority()
        || replica.forced
        || (resource.relays ? DisklessRules.hasQuorum(replica) : replica.hasMajority());
  }

  private void connect(Link link) {
    Link back = link.peer.to(link.owner);
    Replica a = link.owner;
    Replica b = link.peer;
    boolean diskless = a.diskless || b.diskless;
    if (!diskless) {
      discard(link);
      discard(back);
    }
    boolean aFollowsB = diskless || b.precedes(a);
    boolean bFollowsA = diskless || a.precedes(b);
    if (wouldHaveTwoPrimaries(a, b)
        || (neverResyncs(a) && !aFollowsB)
        || (neverResyncs(b) && !bFollowsA)
        || (!aFollowsB && !bFollowsA)
        || DisklessRules.hasOtherData(link)
        || DisklessRules.hasOtherData(back)) {
      refuse(link);
      refuse(back);
      resource.touched(a);
      resource.touched(b);
      return;
    }
    link.connection = ConnectionState.CONNECTED;
    back.connection = ConnectionState.CONNECTED;
    link.peerOutdated = false;
    back.peerOutdated = false;
    link.met = true;
    back.met = true;
    if (!diskless || !resource.relays) {
      a.forced = false;
      b.forced = false;
    }
    a.hasQuorumFrom(hasQuorum(a), events.micros());
    b.hasQuorumFrom(hasQuorum(b), events.micros());
    boolean same = aFollowsB && bFollowsA;
    long behind = Math.max(link.outOfSync, back.outOfSync);
    boolean whole = a.disk != DiskState.INCONSISTENT && b.disk != DiskState.INCONSISTENT;
    if (diskless || (same && behind == 0 && whole)) {
      establish(link, back);
    } else {
      boolean fromA = same ? isSource(a, link) : aFollowsB;
      resync(fromA ? link : back, fromA ? back : link);
    }
    resource.touched(a);
    resource.touched(b);
  }

  /** DRBD drops the connection with "I shall become SyncTarget, but I am primary!". */
  private static boolean neverResyncs(Replica replica) {
    return replica.primary && (replica.upToDate() || replica.isConsistent());
  }

  /** In the lab, a tie-breaker at a third site kept waiting for the node that had dropped it. */
  private static void refuse(Link link) {
    link.lose(
        link.owner.site.equals(Layout.THIRD_SITE)
            ? ConnectionState.CONNECTING
            : ConnectionState.STAND_ALONE);
  }

  /** {@code --discard-my-data} replaces the owner's data, with or without a split brain. */
  private void discard(Link link) {
    Replica loser = link.owner;
    OptionalLong approved = link.discards;
    link.discards = OptionalLong.empty();
    if (approved.isEmpty() || loser.primary) {
      return;
    }
    if (resource.missing(loser.content, approved.getAsLong()).bytes() > 0
        && resource.missing(loser.content, link.peer.content).bytes() > 0) {
      unapprovedDiscard = loser.described() + ", approved up to " + approved.getAsLong();
    }
    loser.generations = new ArrayList<>(link.peer.generations);
    loser.worsens(DiskState.INCONSISTENT, events.micros());
    leaveDivergedPeers(loser);
  }

  /** A disk that takes over the data of one peer cannot stay connected to other data. */
  private void leaveDivergedPeers(Replica replica) {
    for (Link other : replica.connected().filter(l -> replica.hasDivergedFrom(l.peer)).toList()) {
      other.lose(ConnectionState.STAND_ALONE);
      other.back().lose(ConnectionState.STAND_ALONE);
      other.peer.quorum = hasQuorum(other.peer);
      resource.touched(other.peer);
    }
    replica.quorum = hasQuorum(replica);
  }

  /** DRBD refuses a connection between two Primaries. */
  private static boolean wouldHaveTwoPrimaries(Replica a, Replica b) {
    return a.primariesAround().anyMatch(p -> b.primariesAround().anyMatch(q -> !p.equals(q)));
  }

  private static boolean isSource(Replica a, Link link) {
    return a.primary
        || (!link.peer.primary
            && a.disk != DiskState.INCONSISTENT
            && (link.outOfSync > 0 || link.peer.disk == DiskState.INCONSISTENT));
  }

  private void establish(Link link, Link back) {
    link.replication = ReplicationState.ESTABLISHED;
    back.replication = ReplicationState.ESTABLISHED;
    boolean diskless = link.owner.diskless || link.peer.diskless;
    // A quorum does not make up for data that both know to be old.
    boolean isOld = link.owner.disk == DiskState.OUTDATED && link.peer.disk == DiskState.OUTDATED;
    for (Replica side : List.of(link.owner, link.peer)) {
      // A replica without a disk knows nothing of the data. It only has a vote.
      boolean good = diskless ? side.isConsistent() : side.disk != DiskState.INCONSISTENT;
      if (good && ((side.quorum && !isOld) || side.hasCurrentPeer())) {
        side.disk = DiskState.UP_TO_DATE;
      }
    }
  }

  void resync(Link source, Link target) {
    source.outOfSync = Math.max(1, Math.max(source.outOfSync, target.outOfSync));
    target.outOfSync = source.outOfSync;
    source.replication = ReplicationState.SYNC_SOURCE;
    target.replication = ReplicationState.SYNC_TARGET;
    if (source.owner.quorum && source.owner.disk != DiskState.INCONSISTENT) {
      source.owner.disk = DiskState.UP_TO_DATE;
    }
    target.owner.worsens(DiskState.INCONSISTENT, events.micros());
    finishLater(source, target, source.epoch);
  }

  private void finishLater(Link source, Link target, int epoch) {
    events.after(
        random.around(3 * EventQueue.SECOND),
        () -> {
          if (source.epoch != epoch || source.replication != ReplicationState.SYNC_SOURCE) {
            return;
          }
          if (source.dead || followsAnotherPrimary(target)) {
            finishLater(source, target, epoch);
          } else {
            finish(source, target);
          }
        });
  }

  /** Whether the disk also gets the writes of a Primary that has diverged from this source. */
  private static boolean followsAnotherPrimary(Link target) {
    return target
        .owner
        .connected()
        .filter(l -> l.replication == ReplicationState.SYNC_TARGET && l.peer.primary)
        .anyMatch(l -> l.peer.hasDivergedFrom(target.peer));
  }

  private void finish(Link source, Link target) {
    target.owner.content = source.owner.content;
    target.owner.written++;
    target.owner.generations = new ArrayList<>(source.owner.generations);
    target.owner.disk = DiskState.UP_TO_DATE;
    leaveDivergedPeers(target.owner);
    // After the last block from one peer, no data is missing from the other peers either.
    target.owner.links.stream()
        .filter(l -> l.replication == ReplicationState.SYNC_TARGET)
        .forEach(this::inSync);
    if (resource.has(Quirk.STALE_BITMAPS) && source.owner.primary) {
      target
          .owner
          .connected()
          .filter(l -> l.carriesData() && l.established() && !l.peer.primary)
          .forEach(l -> l.outOfSync = 1);
    }
    resource.touched(target.owner);
    resyncInconsistentPeers(target.owner);
  }

  /**
   * A disk whose resync was interrupted is resynced once a connected peer becomes UpToDate, as
   * DRBD's {@code drbd_try_to_get_resynced} does.
   */
  private void resyncInconsistentPeers(Replica source) {
    for (Link link : source.connected().filter(l -> l.live() && l.carriesData()).toList()) {
      Replica peer = link.peer;
      if (peer.disk == DiskState.INCONSISTENT && peer.connected().allMatch(Link::established)) {
        resync(link, link.back());
        resource.touched(peer);
      }
    }
  }

  /** Writes that were made during the sync arrived over every connection. */
  private void inSync(Link target) {
    Link source = target.peer.to(target.owner);
    source.outOfSync = 0;
    target.outOfSync = 0;
    target.owner.catchUpWith(source.owner);
    establish(source, target);
    resource.touched(source.owner);
  }
}
