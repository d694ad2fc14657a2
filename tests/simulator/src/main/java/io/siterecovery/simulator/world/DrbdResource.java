package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.WriteLog.Missing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One DRBD resource on all its nodes. Opened devices, interrupted connections and lost nodes
 * determine roles, disks and connections, as measured on real DRBD. The class also knows which
 * disks have each acknowledged write.
 */
public final class DrbdResource {

  /** The replication protocol, and whether writes need a majority. */
  public record Options(boolean asynchronous, boolean majority) {}

  /**
   * The start of a guest on older data than its site had.
   *
   * @param looksEqual whether the newer disk has no data generation of its own, because the source
   *     had lost both before it noticed either loss
   * @param cameLate whether the newer disk was Inconsistent or down when the older one was promoted
   */
  public record OlderStart(String disks, boolean looksEqual, boolean cameLate) {}

  /** In milliseconds. A user may have requested a failover by then, and a failover waits 30 s. */
  private static final int MAX_DOUBT = 25_000;

  private final String name;
  private final Options options;
  private final EventQueue events;
  private final RandomSource random;
  private final DrbdConnections connections;
  private final DisklessRules diskless;
  private final WriteLog writes = new WriteLog();
  private final Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
  private final List<Replica> replicas = new ArrayList<>();
  private Consumer<Replica> changed = r -> {};

  /** Brings a replica up after its node has started. */
  Consumer<Replica> starter = replica -> switchTo(replica, true);

  /** Whether a VM can use it on a node without a replica. */
  boolean remoteAccess;

  /** Whether diskless nodes connect the sites or run VMs, so that {@link DisklessRules} apply. */
  boolean relays;

  private long generations;
  private long lastWriteBeforeCrash;
  private final List<OlderStart> olderStarts = new ArrayList<>();

  DrbdResource(
      String name,
      Options options,
      EventQueue events,
      RandomSource random,
      BiPredicate<String, String> sitesReachOneAnother) {
    this.name = name;
    this.options = options;
    this.events = events;
    this.random = random;
    this.connections = new DrbdConnections(this, events, random, sitesReachOneAnother);
    this.diskless = new DisklessRules(this, connections, events, random);
  }

  DisklessRules diskless() {
    return diskless;
  }

  int freeId() {
    return IntStream.iterate(0, id -> id + 1)
        .filter(id -> replicas.stream().noneMatch(r -> r.id == id))
        .findFirst()
        .orElseThrow();
  }

  void place(String site, String node) {
    replicas.add(new Replica(this, site, node, false));
  }

  /** Adds a tie-breaker, as LINSTOR does for an even number of replicas. */
  void breakTies(String site, String node) {
    Replica tieBreaker = new Replica(this, site, node, true);
    tieBreaker.up = !site.equals(Layout.NOWHERE);
    replicas.add(tieBreaker);
  }

  public void add(Quirk quirk) {
    quirks.add(quirk);
  }

  boolean has(Quirk quirk) {
    return quirks.contains(quirk);
  }

  /** Starts all replicas in sync, as after a finished initial sync. */
  void bringUp(Consumer<Replica> whenChanged) {
    for (Replica a : replicas) {
      replicas.stream().filter(b -> !b.equals(a)).forEach(b -> a.links.add(new Link(a, b)));
    }
    links().filter(l -> !l.owner.up || !l.peer.up).forEach(l -> l.lose(ConnectionState.CONNECTING));
    changed = whenChanged;
  }

  public String name() {
    return name;
  }

  /** The commands that users and node agents run on its nodes. */
  public DrbdCommands commands() {
    return new DrbdCommands(this, connections, events);
  }

  public boolean isAsynchronous() {
    return options.asynchronous();
  }

  Options options() {
    return options;
  }

  public List<Replica> replicas() {
    return replicas;
  }

  /** The last write that was acknowledged to a guest. */
  long acknowledged() {
    return writes.last();
  }

  /** Whether the last write had not left its node when that crashed, and a resync has undone it. */
  public boolean hasLostLastWriteInCrash() {
    return options.asynchronous()
        && lastWriteBeforeCrash == acknowledged()
        && replicas.stream().noneMatch(Replica::complete)
        && headAt(World.EAST) == headAt(World.WEST);
  }

  public long lastWriteBeforeCrash() {
    return lastWriteBeforeCrash;
  }

  /** When a write was acknowledged, in microseconds. */
  public long writtenAt(long write) {
    return writes.timeOf(write);
  }

  Stream<Link> links() {
    return replicas.stream().flatMap(r -> r.links.stream());
  }

  Missing missing(long head, long content) {
    return writes.missing(head, content);
  }

  /** The acknowledged writes of one site that the best running disk of the other site lacks. */
  public Missing missingAt(String target, String source) {
    return missing(headAt(source), bestAt(target, source).content);
  }

  /** The last of the source's writes that this disk has. */
  public long lastSharedAt(String target, String source) {
    return writes.lastShared(headAt(source), bestAt(target, source).content);
  }

  private Replica bestAt(String target, String source) {
    long head = headAt(source);
    boolean anyUp = disksAt(target).anyMatch(r -> r.up);
    return disksAt(target)
        .filter(r -> r.up || !anyUp)
        .min(Comparator.comparingLong(r -> missing(head, r.content).bytes()))
        .orElseThrow();
  }

  /** The last write that any disk of the site has. */
  public long headAt(String site) {
    return disksAt(site).mapToLong(r -> r.content).max().orElse(0);
  }

  private Stream<Replica> disksAt(String site) {
    return replicas.stream().filter(r -> r.site.equals(site) && !r.diskless);
  }

  /** The discard of writes that were made after it was set up; empty if there was none. */
  public String unapprovedDiscard() {
    return connections.unapprovedDiscard();
  }

  public Stream<Replica> primaries() {
    return replicas.stream().filter(r -> r.primary);
  }

  public int primaryCount() {
    int count = 0;
    for (Replica replica : replicas) {
      count += replica.primary ? 1 : 0;
    }
    return count;
  }

  /**
   * The number of open Primaries with a quorum. A Primary without one keeps its role, but cannot
   * write.
   */
  public long quoratePrimaries() {
    return replicas.stream().filter(r -> r.open && r.quorum).count();
  }

  public Replica on(String node) {
    return replicas.stream().filter(r -> r.node.equals(node)).findFirst().orElseThrow();
  }

  public boolean isOn(String node) {
    return replicas.stream().anyMatch(r -> r.node.equals(node));
  }

  /**
   * Whether a VM could use this disk there: it is up to date, or it lacks only the quorum, which
   * users can restore by force.
   */
  public boolean isGoodOn(String node) {
    return replicas.stream()
        .filter(r -> r.node.equals(node))
        .anyMatch(r -> r.upToDate() || r.isConsistent());
  }

  /** Whether a replica at the site had a fault at that time or later. */
  public boolean wasImpairedAt(String site, long micros) {
    return replicas.stream().anyMatch(r -> r.site.equals(site) && r.wasImpairedSince(micros));
  }

  public boolean hasDiskOn(String node) {
    return replicas.stream().anyMatch(r -> r.node.equals(node) && !r.diskless);
  }

  /** Whether its PersistentVolume lets a VM be scheduled there. */
  public boolean isUsableOn(String node) {
    return remoteAccess || hasDiskOn(node);
  }

  /** False if DRBD's agents would taint the node. They do not know a disk that is not there. */
  boolean mayOpenOn(String node) {
    return !isOn(node) || on(node).mayPromote() || on(node).promoted;
  }

  /** Opens the device for writing, which promotes the replica. Returns whether it is open. */
  boolean open(Replica replica) {
    boolean promotes =
        replica.mayPromote(has(Quirk.TWO_PRIMARIES))
            && !replica.hasDeadLink()
            && !diskless.isVetoed(replica);
    if (!replica.up || !(replica.open || promotes || (replica.promoted && replica.quorum))) {
      return false;
    }
    if (!replica.open) {
      recordOlderStart(replica);
      replica.open = true;
      replica.primary = true;
      touched(replica);
    }
    return true;
  }

  /**
   * Remembers a guest that begins without writes which another disk of its site has. If the source
   * failed before it noticed the cut, no report can tell the two disks apart.
   */
  private void recordOlderStart(Replica replica) {
    diskless
        .olderStart(replica)
        .ifPresent(start -> olderStarts.add(new OlderStart(start, false, false)));
    replicas.stream()
        .filter(_ -> replica.farCut && replica.disk == DiskState.UP_TO_DATE)
        .filter(_ -> !has(Quirk.NOTICES_LATE) || replica.knownToLack > replica.content)
        .filter(other -> other.site.equals(replica.site) && !replica.sees(other))
        .filter(other -> other.upToDate() || other.isConsistent())
        .filter(other -> other.content > replica.content)
        .map(other ->
            new OlderStart(
                replica.described() + ", and " + other.described(),
                has(Quirk.NOTICES_LATE) && other.precedes(replica),
                replica.forced && replica.unusableAtPromotion.contains(other)))
        .forEach(olderStarts::add);
  }

  /** Those since the last call. */
  public List<OlderStart> takeOlderStarts() {
    List<OlderStart> taken = List.copyOf(olderStarts);
    olderStarts.clear();
    return taken;
  }

  void close(Replica replica) {
    if (replica.open && !replica.isOpenInPod()) {
      replica.open = false;
      replica.primary = replica.promoted;
      touched(replica);
    }
  }

  /**
   * Suspends or resumes writes on each node, as {@code drbdsetup suspend-io} and {@code resume-io}
   * do.
   */
  void suspend(boolean now) {
    for (Replica replica : replicas) {
      if (replica.up && replica.suspended != now) {
        replica.suspended = now;
        touched(replica);
      }
    }
  }

  /** Whether writes are suspended on any node. */
  public boolean isSuspended() {
    return replicas.stream().anyMatch(replica -> replica.suspended);
  }

  /** A guest writes once. */
  void write(Replica replica) {
    if (!replica.canWrite()
        || replica.connected().anyMatch(l -> l.dead && !l.peer.diskless && !l.isAsynchronous())) {
      return;
    }
    if (replica.diskless) {
      diskless.write(replica, base -> writes.add(base, events.micros()));
      return;
    }
    long number = writes.add(replica.readable(), events.micros());
    replica.content = number;
    replica.written++;
    boolean somebodyMissesIt = false;
    for (Link link : replica.links) {
      if (link.peer.diskless) {
        continue;
      }
      if (!link.connected()) {
        link.outOfSync++;
        link.peer.knownToLack = number;
        somebodyMissesIt = true;
      } else if (link.dead) {
        link.unsent++;
      } else if (link.isAsynchronous()) {
        send(link, number);
      } else if (link.established() || replica.disk == DiskState.INCONSISTENT) {
        // A replica that is being synced writes through its source.
        link.deliver(number);
      }
    }
    if (somebodyMissesIt && !replica.ownLine) {
      newGeneration(replica);
    }
  }

  private void send(Link link, long number) {
    link.inFlight++;
    int epoch = link.epoch;
    long delay = random.around(50 * EventQueue.MILLI);
    events.after(
        delay,
        () -> {
          if (link.epoch == epoch) {
            link.inFlight--;
            // DRBD completes a close only when its peers have confirmed all writes.
            if (link.dead && link.owner.open) {
              link.unsent++;
            } else if (link.established()) {
              link.deliver(number);
            }
          }
        });
  }

  /** Breaks connections that are no longer possible, and makes those that are possible again. */
  void reconsiderLinks() {
    connections.reconsider();
  }

  /** Whether DRBD shows a link as Connected that has failed. */
  public boolean hasDeadLink() {
    return replicas.stream().anyMatch(Replica::hasDeadLink);
  }

  /** A state that DRBD does not leave without a command; empty if there is none. */
  public Optional<String> stuck() {
    if (isApart()) {
      return Optional.of("a link is StandAlone");
    }
    // A verification that a user has started must not be interrupted.
    if (links().anyMatch(link -> link.isStale() && !link.verifies())) {
      return Optional.of("a link stays out of sync");
    }
    return primaries().filter(r -> !r.open).findFirst().map(r -> r.node + " is a leftover Primary");
  }

  /** Whether a link is StandAlone, with or without a split brain. */
  public boolean isApart() {
    return replicas.stream()
        .flatMap(r -> r.links.stream())
        .anyMatch(l -> l.connection == ConnectionState.STAND_ALONE);
  }

  /**
   * Writes during the absence of a peer begin a new data generation, which that peer does not know.
   */
  void newGeneration(Replica replica) {
    long generation = ++generations;
    replica.generations.add(generation);
    replica.ownLine = true;
    replica
        .connected()
        .filter(l -> l.live() && l.established())
        .filter(l -> !replica.diskless || l.peer.content == replica.content)
        .forEach(l -> l.peer.generations = new ArrayList<>(replica.generations));
  }

  void power(Replica replica, boolean on) {
    if (on) {
      starter.accept(replica);
    } else {
      switchTo(replica, false);
    }
  }

  void switchTo(Replica replica, boolean on) {
    boolean writerLost = replica.primary && !on;
    if (writerLost) {
      lastWriteBeforeCrash = replica.content;
    }
    replica.links.forEach(link -> link.back().remember());
    replica.up = on;
    if (!on) {
      replica.worsens(replica.disk, events.micros());
      replica.pods.clear();
      replica.open = false;
      replica.primary = false;
      replica.promoted = false;
      replica.written = 0;
      diskless.forget(replica);
      replica.links.forEach(link -> link.discards = OptionalLong.empty());
    } else {
      replica.links.stream()
          .filter(link -> link.connection == ConnectionState.STAND_ALONE)
          .forEach(link -> link.connection = ConnectionState.CONNECTING);
      replica.quorum = connections.hasQuorum(replica);
      if (replica.disk == DiskState.UP_TO_DATE && !replica.links.isEmpty()) {
        replica.disk = DiskState.CONSISTENT;
      }
    }
    reconsiderLinks();
    if (on) {
      if (replica.disk == DiskState.CONSISTENT && replica.quorum) {
        replica.disk = DiskState.UP_TO_DATE;
      }
      touched(replica);
    }
    if (writerLost && has(Quirk.HESITATES)) {
      replicas.stream().filter(Replica::upToDate).forEach(this::holdBack);
    }
  }

  private void holdBack(Replica survivor) {
    survivor.worsens(DiskState.CONSISTENT, events.micros());
    touched(survivor);
    events.after(
        random.between(100, MAX_DOUBT) * EventQueue.MILLI,
        () -> {
          if (survivor.isConsistent() && (survivor.quorum || survivor.hasCurrentPeer())) {
            survivor.disk = DiskState.UP_TO_DATE;
            touched(survivor);
          }
        });
  }

  void touched(Replica replica) {
    if (relays) {
      diskless.settle();
      replicas.forEach(changed);
    }
    replicas.forEach(each -> each.changed(events.micros()));
    changed.accept(replica);
    replica.connected().forEach(l -> changed.accept(l.peer));
  }
}
