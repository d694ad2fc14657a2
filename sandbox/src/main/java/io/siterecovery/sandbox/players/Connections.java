package io.siterecovery.sandbox.players;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The connections between the replicas of a resource: their loss, the handshake, and the choice of
 * the replica whose data is valid.
 */
final class Connections {

  /** The state that a peer sees when a replica disconnects cleanly. */
  private static final String LEFT = "TearDown";

  private final ReplicatedResource resource;
  private final BiPredicate<String, String> reachable;

  Connections(ReplicatedResource resource, BiPredicate<String, String> reachable) {
    this.resource = resource;
    this.reachable = reachable;
  }

  void connectAll(Replica replica) {
    replica.links.stream()
        .filter(l -> l.peer.up && reachable.test(replica.node, l.peer.node))
        .forEach(this::connect);
    settle(replica);
  }

  // Loss of connections.

  /**
   * Interrupts all these connections at the same moment, like a cut cable or a dead node. They stay
   * Connected until DRBD's timeout.
   */
  void interrupt(Stream<PeerLink> links) {
    Duration timeout = resource.kernel.behavior().peerTimeout();
    if (timeout.isZero()) {
      lose(links);
      return;
    }
    Object outage = new Object();
    List<PeerLink> silent = links.filter(PeerLink::live).toList();
    silent.forEach(l -> l.outage = outage);
    resource.kernel.later(
        resource, timeout, () -> lose(silent.stream().filter(l -> outage.equals(l.outage))));
  }

  /** The network between two running replicas works again. */
  void restore(PeerLink link) {
    if (link.outage == null) {
      connect(link);
      return;
    }
    for (PeerLink side : List.of(link, link.back())) {
      side.outage = null;
      side.peerRole = side.peer.primary ? "Primary" : "Secondary";
      resource.writes.deliverQueued(side);
      if (side.replication.equals("SyncSource") || side.replication.equals("VerifyS")) {
        resource.kernel.startWork(resource, side);
      }
    }
    link.owner.notifyPeers();
    event();
  }

  /** Repeats the handshakes that were put off because of two Primaries. */
  void retry() {
    if (retriesConflicts()) {
      resource.running().forEach(this::connectAll);
    }
  }

  /** {@code rr-conflict retry-connect}, which Piraeus sets together with {@code suspend-io}. */
  private boolean retriesConflicts() {
    return resource.options.onNoQuorum() == ResourceDefinition.OnNoQuorum.SUSPEND_IO;
  }

  void lose(Stream<PeerLink> links) {
    lose(links.toList(), "NetworkFailure");
  }

  void left(List<PeerLink> links) {
    lose(links, LEFT);
  }

  /** All replicas learn of the loss before the first one acts on it. */
  private void lose(List<PeerLink> links, String why) {
    List<PeerLink> were = links.stream().filter(PeerLink::connected).toList();
    Set<Replica> owners = new LinkedHashSet<>();
    for (PeerLink link : links) {
      notice(link, why);
      owners.add(link.owner);
    }
    for (PeerLink link : were) {
      link.path = false;
      event();
      resource.kernel.helper(link.owner, link.keys(), "disconnected");
      link.connection = "Unconnected";
      event();
      link.connection = "Connecting";
      event();
    }
    owners.forEach(resource.writes::completePending);
    owners.forEach(this::settle);
  }

  private void notice(PeerLink link, String why) {
    Replica replica = link.owner;
    boolean wasThere = link.connected();
    if (!wasThere) {
      link.path = false;
      event();
      return;
    }
    link.lost(why);
    if (why.equals(LEFT) && link.peer.outdatedOnDisk) {
      link.peerDisk = "Outdated";
    }
    boolean wasQuorate = replica.quorum;
    replica.setQuorum(QuorumCount.holds(replica));
    boolean unsure = !why.equals(LEFT) && replica.primaryPeer().isEmpty() && !replica.primary;
    if (unsure && replica.upToDate()) {
      replica.disk = "Consistent";
    }
    event();
    if (wasQuorate && !replica.quorum && replica.primary) {
      for (Volume volume : resource.volumes) {
        resource.kernel.helper(replica, volume.keys(resource.name), "quorum-lost");
      }
    }
  }

  // New connections.

  void connect(PeerLink link) {
    PeerLink back = link.back();
    if (link.connected() || link.standAlone || back.standAlone) {
      return;
    }
    link.path = true;
    back.path = true;
    event(link.owner, link.peer);
    Replica a = link.owner;
    Replica b = link.peer;
    if (link.protocol != back.protocol) {
      standAlone(link);
      standAlone(back);
      return;
    }
    demoteIfOvertaken(link);
    demoteIfOvertaken(back);
    boolean conflict = !resource.twoPrimaries && (sees(a, b) || sees(b, a));
    if (conflict && retriesConflicts() && !(a.diskful && b.diskful)) {
      link.path = false;
      back.path = false;
      event();
    } else if (conflict) {
      boolean quorumOff = resource.options.quorum() == ResourceDefinition.Quorum.OFF;
      splitBrain(link, back, a.primary && b.primary && quorumOff);
    } else if (!a.diskful || !b.diskful) {
      greet(link, back);
    } else {
      compare(link, back);
    }
  }

  /** Whether a Primary connects to a replica that has a Primary already. */
  private static boolean sees(Replica primary, Replica other) {
    return primary.primary && (other.primary || other.primaryPeer().isPresent());
  }

  /** {@code on-suspended-primary-outdated force-secondary}. */
  private void demoteIfOvertaken(PeerLink link) {
    Replica own = link.owner;
    boolean overtaken =
        sees(own, link.peer) || (own.diskful && link.peer.diskful && isNewer(link.peer, own));
    if (own.primary && own.suspendedForQuorum() && overtaken) {
      var _ = resource.roles.demote(own, true);
      if (own.diskful) {
        outdate(own);
      }
      event();
    }
  }

  private void compare(PeerLink link, PeerLink back) {
    boolean knowsIt = link.owner.generations.contains(link.peer.generation());
    boolean isKnown = link.peer.generations.contains(link.owner.generation());
    Optional<PeerLink> source;
    if (knowsIt && isKnown) {
      source = sourceAmongEquals(link, back);
    } else if (link.discards != back.discards) {
      // DRBD does not ask whether there is a split brain, or whose data is newer.
      source = Optional.of(link.discards ? back : link);
    } else if (knowsIt || isKnown) {
      source = Optional.of(knowsIt ? link : back);
    } else {
      splitBrain(link, back, true);
      return;
    }
    if (source.filter(s -> s.peer.primary && s.peer.upToDate()).isPresent()) {
      // The replica that would be overwritten is in use.
      splitBrain(link, back, true);
      return;
    }
    source.ifPresentOrElse(resource.resyncs::start, () -> establish(link, back));
  }

  /** Replicas of one generation differ after a crash, a broken resync or writes in flight. */
  private Optional<PeerLink> sourceAmongEquals(PeerLink link, PeerLink back) {
    List<Predicate<PeerLink>> reasons =
        List.of(
            l -> l.peer.inconsistentOnDisk && !l.owner.inconsistentOnDisk,
            l -> l.peer.crashedAsPrimary && l.owner.upToDate(),
            l ->
                l.outOfSyncKib() > 0
                    && l.owner.contentKib > l.peer.contentKib
                    && !forgetsWrites(l.owner));
    return reasons.stream().flatMap(reason -> Stream.of(link, back).filter(reason)).findFirst();
  }

  private boolean forgetsWrites(Replica replica) {
    return resource.kernel.behavior().forgetsWrites()
        && replica.primary
        && resource.options.onNoQuorum() != ResourceDefinition.OnNoQuorum.SUSPEND_IO;
  }

  /**
   * Both sides stay disconnected until a user connects them. With quorum no helper is called
   * (measured).
   */
  private void splitBrain(PeerLink link, PeerLink back, boolean helpers) {
    boolean isFirst = link.owner.node.compareTo(back.owner.node) < 0;
    PeerLink first = isFirst ? link : back;
    for (PeerLink side : List.of(link, back)) {
      if (side.equals(first) && resource.kernel.oneMissesSplitBrain()) {
        side.lost("Connecting");
        side.path = false;
        event();
        continue;
      }
      if (helpers) {
        side.callHelper("initial-split-brain");
        side.callHelper("split-brain");
      }
      standAlone(side);
    }
  }

  private void standAlone(PeerLink side) {
    side.lost("Disconnecting");
    event();
    side.path = false;
    event();
    resource.kernel.helper(side.owner, side.keys(), "disconnected");
    side.connection = "StandAlone";
    side.standAlone = true;
    event();
  }

  /**
   * Connects two replicas of which at least one has no disk, so that there is nothing to compare.
   */
  private void greet(PeerLink link, PeerLink back) {
    shakeHands(link, back, "Established", "Established");
    for (Replica side : List.of(link.owner, link.peer)) {
      boolean refused = side.links.stream().anyMatch(l -> l.standAlone);
      if (side.upToDate() && !side.primary && !refused && isBehindAPrimary(side)) {
        outdate(side);
        side.notifyPeers();
      }
    }
    event();
    settle(link.owner);
    settle(link.peer);
  }

  private void establish(PeerLink link, PeerLink back) {
    boolean fresh = link.owner.upToDate() || link.peer.upToDate();
    shakeHands(link, back, "Established", "Established");
    for (PeerLink side : List.of(link, back)) {
      side.devices.forEach(d -> d.outOfSyncKib = 0);
      if (fresh && !side.owner.disk.equals("Inconsistent")) {
        side.owner.markUpToDate();
      }
    }
    link.owner.notifyPeers();
    link.peer.notifyPeers();
    event();
    settle(link.owner);
    settle(link.peer);
  }

  void shakeHands(PeerLink link, PeerLink back, String here, String there) {
    link.replication = here;
    back.replication = there;
    for (PeerLink side : List.of(link, back)) {
      side.connection = "Connected";
      side.discards = false;
      side.devices.forEach(d -> d.staleKib = 0);
      side.peerRole = side.peer.primary ? "Primary" : "Secondary";
    }
    for (PeerLink side : List.of(link, back)) {
      side.owner.setQuorum(QuorumCount.holds(side.owner));
      side.owner.notifyPeers();
    }
  }

  // The choice of the valid data.

  /** A Consistent replica becomes UpToDate or Outdated. */
  void settle(Replica replica) {
    if (!replica.up || !replica.disk.equals("Consistent")) {
      return;
    }
    boolean newerElsewhere =
        replica.liveLinks().anyMatch(l -> l.peer.diskful && isNewer(l.peer, replica));
    if (newerElsewhere || isBehindAPrimary(replica)) {
      outdate(replica);
    } else {
      replica.markUpToDate();
    }
    replica.notifyPeers();
    event();
  }

  /** Marks replicas as Outdated that cannot see a new Primary, through a peer that can. */
  void outdateThoseBehind(Replica primary) {
    resource
        .running()
        .filter(r -> !r.equals(primary) && r.upToDate() && isBehindAPrimary(r))
        .forEach(r -> {
          outdate(r);
          r.notifyPeers();
          event();
        });
  }

  private static boolean isBehindAPrimary(Replica replica) {
    return replica.links.stream()
        .filter(l -> !l.connected() && l.peer.primary)
        .anyMatch(l -> replica.liveLinks().anyMatch(c -> c.peer.linkTo(l.peer).live()));
  }

  private static void outdate(Replica replica) {
    replica.disk = "Outdated";
    replica.outdatedOnDisk = true;
    replica.links.stream()
        .filter(l -> !l.connected() && l.peer.primary)
        .forEach(l -> l.back().peerDisk = "Outdated");
  }

  private static boolean isNewer(Replica a, Replica than) {
    return a.generation() != than.generation() && a.generations.contains(than.generation());
  }

  private void event(Replica... touched) {
    resource.event(touched);
  }
}
