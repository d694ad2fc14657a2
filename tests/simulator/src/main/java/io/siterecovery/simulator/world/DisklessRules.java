package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What DRBD 9.3 does with diskless nodes that run VMs or that both sites reach: their votes, their
 * writes, and the state changes that they pass on. A diskless node's generations are the data that
 * it has exposed.
 */
final class DisklessRules {

  private final DrbdResource resource;
  private final DrbdConnections connections;
  private final EventQueue events;
  private final RandomSource random;

  DisklessRules(
      DrbdResource resource, DrbdConnections connections, EventQueue events, RandomSource random) {
    this.resource = resource;
    this.connections = connections;
    this.events = events;
    this.random = random;
  }

  /** Adds a diskless node. It exposes the data of whichever disk connects first. */
  void addClient(String site, String node, boolean votes) {
    Replica client = new Replica(resource, site, node, true);
    client.client = true;
    client.votes = votes;
    client.quorum = false;
    for (Replica peer : resource.replicas()) {
      peer.links.add(Link.unconnected(peer, client));
      client.links.add(Link.unconnected(client, peer));
    }
    resource.replicas().add(client);
    List<Link> first =
        client.links.stream()
            .filter(link -> link.peer.upToDate() && connections.reachable(link))
            .toList();
    if (!first.isEmpty()) {
      client.generations = new ArrayList<>(random.of(first).peer.generations);
    }
    connections.reconsider();
    resource.touched(client);
  }

  void removeClient(Replica client) {
    for (Link link : client.links) {
      link.dead = false;
      link.back().dead = false;
      link.peer.links.remove(link.back());
    }
    client.links.clear();
    client.deleted = true;
    client.up = false;
    resource.replicas().remove(client);
    resource.touched(client);
  }

  /** A node that loses power forgets what it has only in memory. */
  void forget(Replica replica) {
    replica.awaitsPeer = false;
    if (replica.client) {
      replica.generations = new ArrayList<>(List.of(0L));
    }
  }

  /** Whether a client refuses its peer, whose data is neither older nor newer than its own. */
  static boolean hasOtherData(Link link) {
    // Without quorum, a disk that has just started is UpToDate before it connects.
    boolean starts = link.peer.isConsistent() && !link.peer.resource.options().majority();
    return link.owner.client
        && (link.peer.upToDate() || starts)
        && !link.owner.precedes(link.peer)
        && !link.peer.precedes(link.owner);
  }

  /** A diskless Primary does not connect to newer data. Both ends keep trying. */
  static boolean isRetried(Link link) {
    return isBehind(link.owner, link.peer) || isBehind(link.peer, link.owner);
  }

  private static boolean isBehind(Replica client, Replica disk) {
    return client.client
        && client.primary
        && disk.upToDate()
        && client.precedes(disk)
        && !disk.precedes(client);
  }

  /** Follows DRBD's {@code calc_quorum}. */
  static boolean hasQuorum(Replica replica) {
    // A diskless Primary that notices an outage before its disk does never counts again. The
    // model always takes that order.
    boolean stale = replica.primary && replica.quorum;
    if (replica.diskless && sources(replica).anyMatch(disk -> disk.quorum || stale)) {
      return true;
    }
    long present = visible(replica, r -> !r.diskless);
    List<Link> absent =
        replica.links.stream().filter(l -> !l.peer.diskless && !l.connected()).toList();
    if (present > absent.size()
        || (present > 0 && absent.stream().allMatch(link -> link.peerOutdated))) {
      return true;
    }
    Predicate<Replica> breaksTies = r -> r.diskless && r.votes;
    long missing =
        replica.links.stream()
            .filter(l -> breaksTies.test(l.peer) && !l.connected())
            .filter(l -> l.met || replica.diskless)
            .count();
    return replica.quorum && present == absent.size() && visible(replica, breaksTies) > missing;
  }

  static boolean seesMostDisks(Replica replica) {
    return 2 * visible(replica, r -> !r.diskless)
        > replica.resource.replicas().stream().filter(r -> !r.diskless).count();
  }

  private static long visible(Replica replica, Predicate<Replica> which) {
    return Stream.concat(Stream.of(replica), replica.connected().map(link -> link.peer))
        .filter(which)
        .count();
  }

  /** The disks that a diskless node reads and writes. */
  static Stream<Replica> sources(Replica replica) {
    return replica
        .connected()
        .filter(link -> link.peerDisk() == DiskState.UP_TO_DATE)
        .map(link -> link.peer);
  }

  /** A promotion needs the consent of every node that a peer is connected to. */
  boolean isVetoed(Replica replica) {
    return resource.relays
        && (replica.livePeers().anyMatch(Replica::hasDeadLink)
            || (!resource.has(Quirk.TWO_PRIMARIES) && farPrimaries(replica).anyMatch(Link::live)));
  }

  /** The links of its peers to a Primary that it is not connected to. */
  private static Stream<Link> farPrimaries(Replica replica) {
    return replica
        .livePeers()
        .flatMap(Replica::connected)
        .filter(link -> link.peerIsPrimary() && !link.peer.equals(replica))
        .filter(link -> !replica.to(link.peer).connected());
  }

  /** Describes a client that starts without writes which the disk of its own site has. */
  Optional<String> olderStart(Replica client) {
    return resource.replicas().stream()
        .filter(disk -> client.client && disk.site.equals(client.site) && disk.upToDate())
        .flatMap(disk ->
            newest(client).stream()
                .filter(used -> used.content < disk.content && used.hasDivergedFrom(disk))
                .map(used ->
                    "%s reads %s, and not %s"
                        .formatted(client, used.described(), disk.described())))
        .findFirst();
  }

  private static Optional<Replica> newest(Replica client) {
    return sources(client).max(Comparator.comparingLong(disk -> disk.content));
  }

  /**
   * A diskless Primary writes once. The disks that get the write mark it for those that do not.
   *
   * @param log records a write on top of the given one, and returns its number
   */
  void write(Replica client, LongUnaryOperator log) {
    List<Replica> written = sources(client).toList();
    client.content = log.applyAsLong(newest(client).orElseThrow().content);
    boolean begins = false;
    for (Replica disk : written) {
      client.to(disk).deliver(client.content);
      for (Link link : disk.links) {
        boolean synced = link.connected() && !link.established() && client.sees(link.peer);
        if (link.carriesData() && !written.contains(link.peer) && !synced) {
          link.outOfSync++;
          link.peer.knownToLack = client.content;
          begins |= disk.precedes(link.peer);
        }
      }
    }
    if (begins) {
      resource.newGeneration(client);
    }
  }

  /** Applies the consequences that a change has for nodes which took no part in it. */
  void settle() {
    List<Replica> running = resource.replicas().stream().filter(r -> r.up).toList();
    running.stream().filter(r -> !r.diskless && !r.primary).forEach(this::settleDisk);
    for (Replica replica : running) {
      if (replica.client && !replica.primary) {
        newest(replica).ifPresent(disk -> replica.generations = new ArrayList<>(disk.generations));
      }
    }
    // Diskless nodes come last in the list, and take their quorum from the disks.
    running.forEach(replica -> replica.quorum = connections.hasQuorum(replica));
  }

  private void settleDisk(Replica disk) {
    List<Link> far = farPrimaries(disk).toList();
    boolean good = disk.upToDate() || disk.isConsistent();
    boolean superseded =
        disk.livePeers().anyMatch(peer -> peer.client && peer.primary && !peer.precedes(disk));
    if (superseded || far.stream().anyMatch(Link::live)) {
      if (good) {
        disk.worsens(DiskState.OUTDATED, events.micros());
      }
      far.stream().filter(Link::live).forEach(l -> l.peer.to(disk).peerOutdated = true);
      if (far.isEmpty()) {
        catchUp(disk);
      }
    } else if (!far.isEmpty()) {
      if (disk.upToDate()) {
        disk.worsens(DiskState.CONSISTENT, events.micros());
        disk.awaitsPeer = true;
      }
    } else if (disk.awaitsPeer) {
      disk.awaitsPeer = false;
      if (disk.isConsistent() && disk.quorum) {
        disk.disk = DiskState.UP_TO_DATE;
      }
    } else if (disk.disk == DiskState.OUTDATED) {
      catchUp(disk);
    }
  }

  /** An Outdated disk that reaches every Primary again gets what it has missed. */
  private void catchUp(Replica disk) {
    for (Link link : disk.links) {
      Replica peer = link.peer;
      if (disk.disk != DiskState.OUTDATED || !link.live() || !link.established()) {
        continue;
      }
      boolean current = peer.upToDate() || (peer.client && peer.primary);
      if (current && peer.precedes(disk) && disk.precedes(peer) && link.back().outOfSync == 0) {
        disk.disk = DiskState.UP_TO_DATE;
      } else if (peer.upToDate() && disk.precedes(peer)) {
        connections.resync(link.back(), link);
      }
    }
  }
}
