package io.siterecovery.sandbox.players;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * A DRBD resource on all its nodes, and how they bring it up and down. Each {@link Kernel#event} is
 * one kernel event. Callers hold the lock of {@link DrbdKernels}.
 */
final class ReplicatedResource {

  /** Receives the events of the kernels. */
  interface Kernel {
    /**
     * @param touched replicas whose peer devices get a line although no key of them changed
     */
    void event(ReplicatedResource resource, Set<Replica> touched);

    void helper(Replica replica, String keys, String helper);

    /** Calls {@link Resyncs#finish} when all that differs has been copied or compared. */
    void startWork(ReplicatedResource resource, PeerLink source);

    /** Runs a change of the resource after a delay, with the lock. */
    void later(ReplicatedResource resource, Duration delay, Runnable change);

    DrbdBehavior behavior();

    long newGeneration();

    /**
     * Whether the first of two nodes misses a split brain, because the other one has noticed it and
     * disconnects before.
     */
    boolean oneMissesSplitBrain();

    long resyncKibPerSecond();
  }

  final String name;
  final List<Volume> volumes;
  final ResourceDefinition.Options options;
  final List<Replica> replicas = new ArrayList<>();
  final Connections connections;
  final RoleChanges roles = new RoleChanges(this);
  final Resyncs resyncs = new Resyncs(this);
  final GuestWrites writes = new GuestWrites(this);
  final Kernel kernel;

  /** {@code allow-two-primaries}. */
  boolean twoPrimaries;

  /** Whether a promotion has ever overridden quorum or the state of a disk. */
  boolean forced;

  /** Configured with drbdsetup alone, so that no satellite brings it up after a reboot. */
  boolean manual;

  ReplicatedResource(
      ResourceDefinition definition,
      int firstMinor,
      Kernel kernel,
      BiPredicate<String, String> reachable) {
    this.name = definition.name();
    this.options = definition.options();
    this.kernel = kernel;
    this.connections = new Connections(this, reachable);
    List<Volume> sized = new ArrayList<>();
    for (long bytes : definition.volumeBytes()) {
      sized.add(new Volume(sized.size(), firstMinor + sized.size(), bytes / 1024));
    }
    this.volumes = List.copyOf(sized);
  }

  void link(int port) {
    for (Replica a : replicas) {
      replicas.stream()
          .filter(b -> !b.equals(a))
          .forEach(b -> a.links.add(new PeerLink(a, b, port)));
    }
  }

  Optional<Replica> on(String node) {
    return replicas.stream().filter(r -> r.node.equals(node) && !r.destroyed).findFirst();
  }

  long resyncKibPerSecond() {
    return kernel.resyncKibPerSecond();
  }

  // --- bring-up and power ---

  /** The disks hold the same data: what a finished initial sync leaves behind. */
  void bringUpInSync(List<Replica> running) {
    long generation = kernel.newGeneration();
    replicas.stream().filter(r -> r.diskful).forEach(r -> r.generations.add(generation));
    running.forEach(this::attach);
    running.forEach(connections::connectAll);
  }

  /** The replica's node has loaded the module. */
  void boot(Replica replica) {
    if (!manual) {
      bringUp(replica);
    }
  }

  void bringUp(Replica replica) {
    // Peers that still wait for the old connection get a reset from the new kernel.
    connections.lose(linksTo(List.of(replica)).filter(PeerLink::connected));
    attach(replica);
    connections.connectAll(replica);
  }

  private void attach(Replica replica) {
    replica.up = true;
    replica.disk = "Diskless";
    replica.lostQuorum = false;
    replica.quorum = options.quorum() == ResourceDefinition.Quorum.OFF;
    // After a new start the replica connects, also if it was disconnected before.
    replica.links.forEach(l -> l.standAlone = false);
    replica.links.forEach(l -> l.discards = false);
    replica.links.forEach(l -> l.lost("StandAlone"));
    event();
    if (replica.diskful) {
      replica.disk = "Attaching";
      event();
      replica.disk =
          replica.inconsistentOnDisk
              ? "Inconsistent"
              : replica.outdatedOnDisk ? "Outdated" : "UpToDate";
      replica.quorum = QuorumCount.holds(replica);
      event();
    }
    for (String state : List.of("Unconnected", "Connecting")) {
      replica.links.forEach(l -> l.connection = state);
      event();
    }
  }

  /** These nodes lost power at the same moment: their disks keep what they knew. */
  void powerOff(Collection<Replica> dead) {
    for (Replica replica : dead) {
      replica.crashedAsPrimary |= replica.primary && replica.diskful;
      replica.up = false;
      replica.resetRole();
      replica.devices.forEach(Device::reset);
      replica.disk = "Diskless";
      replica.links.forEach(l -> l.lost("StandAlone"));
      replica.links.forEach(l -> l.path = false);
    }
    connections.interrupt(linksTo(dead));
  }

  private Stream<PeerLink> linksTo(Collection<Replica> peers) {
    return running().flatMap(r -> r.links.stream()).filter(l -> peers.contains(l.peer));
  }

  /** {@code drbdadm down}. */
  Optional<String> stop(Replica replica) {
    if (replica.open()) {
      return Optional.of(RoleChanges.heldOpen(replica));
    }
    goDown(replica);
    return Optional.empty();
  }

  /**
   * Takes the resource down on one node. If a peer is Primary, the replica notes on its disk that
   * it is outdated.
   */
  void goDown(Replica replica) {
    replica.outdatedOnDisk |= replica.diskful && replica.primaryPeer().isPresent();
    List<PeerLink> peers = replica.liveLinks().map(PeerLink::back).toList();
    withdraw(List.of(replica));
    replica.up = false;
    replica.resetRole();
    event();
    connections.left(peers);
  }

  void takeDown() {
    List<Replica> all = running().toList();
    withdraw(all);
    all.forEach(r -> r.links.clear());
    event();
    all.forEach(r -> r.up = false);
    event();
  }

  private void withdraw(List<Replica> leaving) {
    List<PeerLink> links = leaving.stream().flatMap(r -> r.links.stream()).toList();
    links.forEach(l -> l.lost("Disconnecting"));
    links.forEach(l -> l.path = false);
    event();
    links.forEach(l -> l.connection = "StandAlone");
    event();
    for (String disk : List.of("Detaching", "Diskless")) {
      leaving.stream().filter(r -> r.diskful).forEach(r -> r.disk = disk);
      event();
    }
  }

  void suspend(Replica replica, boolean suspended) {
    replica.suspendedByUser = suspended;
    event();
  }

  Stream<Replica> running() {
    return replicas.stream().filter(r -> r.up).toList().stream();
  }

  void event(Replica... touched) {
    kernel.event(this, Set.of(touched));
  }
}
