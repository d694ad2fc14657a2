package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdNodes.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The nodes of both sites, their network, and the DRBD devices on them. Each node's {@code
 * drbdsetup} shows the same state as that node's kernel would.
 *
 * <p>It refuses and allows exactly what DRBD does. With quorum off, a resource can be opened at
 * both sites while the link between them is cut.
 */
public final class DrbdWorld implements DrbdHosts {

  /** The version whose behavior the model has, including its faults. */
  public static final String VERSION = "9.3.3";

  private final DrbdKernels kernels = new DrbdKernels();
  private final DrbdResources resources = new DrbdResources(kernels);
  private final DrbdAdmin admin = new DrbdAdmin(kernels);
  private final DiskWrites writes = new DiskWrites(resources::losses);
  final ManualResources manual = new ManualResources(kernels, writes);
  private final LinstorNodes linstor = new LinstorNodes(kernels);
  private final ControlServer control;
  private volatile boolean shareable = true;
  private volatile boolean hasController = true;

  private DrbdWorld() throws IOException {
    control = new ControlServer(this, new SimulatedStreams(this));
  }

  /** Opens the control socket on loopback that the stand-ins of drbdsetup connect to. */
  public static DrbdWorld start() {
    try {
      return new DrbdWorld();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open the DRBD control socket on loopback", e);
    }
  }

  @Override
  public void close() {
    control.close();
    kernels.stop();
  }

  /** All resources, as LINSTOR and the DRBD Operator manage them. */
  public DrbdResources resources() {
    return resources;
  }

  /** {@code drbdadm} and {@code drbdsetup} on each node. */
  public DrbdAdmin admin() {
    return admin;
  }

  /** The hosts as LINSTOR manages them. */
  public LinstorNodes linstor() {
    return linstor;
  }

  @Override
  public DiskWrites writes() {
    return writes;
  }

  // --- the machines ---

  @Override
  public void addNode(String site, String node) {
    synchronized (kernels) {
      kernels.nodes.add(site, node);
    }
  }

  public void powerOff(String node) {
    powerOff(List.of(node));
  }

  @Override
  public void powerOff(Collection<String> nodes) {
    List<String> dying;
    synchronized (kernels) {
      dying = nodes.stream().filter(node -> kernels.nodes.get(node).powered).toList();
      kernels.accountWrites();
      dying.stream().map(kernels.nodes::get).forEach(Node::powerOff);
      for (ReplicatedResource resource : kernels.resources.values()) {
        List<Replica> dead = dying.stream().flatMap(n -> resource.on(n).stream()).toList();
        List<Replica> open = dead.stream().filter(Replica::open).toList();
        resource.powerOff(dead);
        open.forEach(replica -> kernels.uses.track(replica, true));
      }
    }
    dying.forEach(node -> kernels.listeners.forEach(l -> l.powerChanged(node)));
  }

  @Override
  public void powerOn(Collection<String> nodes) {
    nodes.forEach(this::powerOn);
  }

  public void powerOn(String node) {
    synchronized (kernels) {
      Node kernel = kernels.nodes.get(node);
      if (kernel.powered) {
        return;
      }
      kernels.accountWrites();
      kernel.powered = true;
      kernel.bootId = UUID.randomUUID().toString();
      kernel.inTreeModule = false;
      kernel.loaded = true;
      kernels.resources.values().forEach(r -> r.on(node).ifPresent(r::boot));
    }
    kernels.listeners.forEach(l -> l.powerChanged(node));
  }

  /**
   * {@code drbdadm down all; rmmod drbd}.
   *
   * @throws IllegalStateException if a device is open there
   */
  public void unloadModule(String node) {
    synchronized (kernels) {
      Node kernel = kernels.nodes.get(node);
      if (!kernel.runsDrbd()) {
        return;
      }
      if (!openOn(node).isEmpty()) {
        throw new IllegalStateException("rmmod: ERROR: Module drbd is in use");
      }
      kernels.resources.values().forEach(r -> r.on(node).ifPresent(r::goDown));
      kernel.loaded = false;
      kernel.endStreams();
    }
  }

  /** Also brings the node's replicas up, as LINSTOR's satellite does. */
  public void loadModule(String node) {
    synchronized (kernels) {
      Node kernel = kernels.nodes.get(node);
      if (kernel.loaded || !kernel.powered) {
        return;
      }
      kernel.loaded = true;
      kernels.resources.values().forEach(r -> r.on(node).ifPresent(r::boot));
    }
  }

  /** Replaces DRBD 9 with the DRBD 8.4 that Linux ships, until {@link #loadModule}. */
  public void loadInTreeModule(String node) {
    synchronized (kernels) {
      unloadModule(node);
      kernels.nodes.get(node).inTreeModule = true;
    }
  }

  boolean hasInTreeModule(String node) {
    synchronized (kernels) {
      return kernels.nodes.find(node).filter(n -> n.powered && n.inTreeModule).isPresent();
    }
  }

  /** False also where there is no power. */
  public boolean hasModule(String node) {
    synchronized (kernels) {
      return kernels.nodes.find(node).filter(Node::runsDrbd).isPresent();
    }
  }

  @Override
  public Optional<String> siteOf(String node) {
    synchronized (kernels) {
      return kernels.nodes.find(node).map(n -> n.site);
    }
  }

  @Override
  public boolean isPowered(String node) {
    synchronized (kernels) {
      return kernels.nodes.find(node).filter(n -> n.powered).isPresent();
    }
  }

  @Override
  public String bootId(String node) {
    synchronized (kernels) {
      return kernels.nodes.get(node).bootId;
    }
  }

  /** Cuts the network between two nodes. */
  public void cutLink(String nodeA, String nodeB) {
    cutLinks(List.of(nodeA), List.of(nodeB));
  }

  public void healLink(String nodeA, String nodeB) {
    healLinks(List.of(nodeA), List.of(nodeB));
  }

  @Override
  public int cutLinks(Collection<String> here, Collection<String> there) {
    synchronized (kernels) {
      kernels.accountWrites();
      Set<Set<String>> fresh = kernels.nodes.cut(here, there);
      for (ReplicatedResource resource : kernels.resources.values()) {
        resource.connections.interrupt(
            resource
                .running()
                .flatMap(r -> r.links.stream())
                .filter(l -> fresh.contains(Set.of(l.owner.node, l.peer.node))));
      }
      return fresh.size();
    }
  }

  @Override
  public int healLinks(Collection<String> here, Collection<String> there) {
    Set<Set<String>> healed;
    synchronized (kernels) {
      kernels.accountWrites();
      healed = kernels.nodes.heal(here, there);
      for (ReplicatedResource resource : kernels.resources.values()) {
        resource
            .running()
            .flatMap(r -> r.links.stream())
            .filter(l -> l.peer.up)
            .filter(l -> healed.contains(Set.of(l.owner.node, l.peer.node)))
            .forEach(resource.connections::restore);
      }
    }
    resources.names().forEach(kernels::changed);
    return healed.size();
  }

  /** Sets DRBD's delays and defects. A new world has none. */
  public void behave(DrbdBehavior behavior) {
    kernels.behavior = behavior;
  }

  /**
   * From now on only one of two nodes notices a split brain and is StandAlone; the other one is
   * Connecting.
   */
  public void oneMissesSplitBrain() {
    synchronized (kernels) {
      kernels.oneMissesSplitBrain = true;
    }
  }

  /** Sets the rate of a resync. */
  public void resyncRate(long bytesPerSecond) {
    synchronized (kernels) {
      kernels.traffic.resyncRate(bytesPerSecond);
    }
  }

  @Override
  public String addressOf(String node) {
    synchronized (kernels) {
      return kernels.nodes.get(node).address;
    }
  }

  @Override
  public String disk(String node, String volume) {
    return "/dev/disk/by-id/" + volume;
  }

  @Override
  public Output run(String node, List<String> command) {
    Optional<Output> configured = manual.run(node, command);
    if (configured.isPresent()) {
      return configured.get();
    }
    var output =
        DrbdCommand.run(this, node, command.getFirst(), command.subList(1, command.size()));
    return new Output(output.exitCode(), output.stdout(), output.stderr());
  }

  // --- their devices ---

  @Override
  public void create(ResourceDefinition definition) {
    resources.create(definition);
  }

  @Override
  public void delete(String resource) {
    resources.delete(resource);
  }

  @Override
  public boolean exists(String resource) {
    return resources.exists(resource);
  }

  @Override
  public boolean hasClient(String node, String resource) {
    return resources.hasClient(node, resource);
  }

  @Override
  public long lostBytes(String resource) {
    return resources.lostBytes(resource);
  }

  @Override
  public long acknowledgedBytes(String node, String resource) {
    return resources.acknowledgedBytes(node, resource);
  }

  /** All nodes. */
  List<String> nodes() {
    synchronized (kernels) {
      return kernels.nodes.names();
    }
  }

  /** Also one without a disk. */
  public boolean hasReplica(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).isPresent();
    }
  }

  @Override
  public boolean hasDisk(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).filter(r -> r.diskful).isPresent();
    }
  }

  @Override
  public Optional<String> open(String node, String resource, int volume) {
    Optional<String> refusal;
    synchronized (kernels) {
      Optional<Replica> replica = kernels.on(node, resource);
      if (replica.isEmpty()) {
        return Optional.of(
            "open(/dev/drbd/by-res/%s/%d): No such device".formatted(resource, volume));
      }
      kernels.accountWrites(replica.get().resource);
      boolean before = replica.get().open();
      refusal = replica.get().resource.roles.open(replica.get(), volume);
      // The guest writes from now on.
      kernels.accountWrites(replica.get().resource);
      kernels.uses.track(replica.get(), before);
    }
    return refusal;
  }

  @Override
  public void close(String node, String resource, int volume) {
    synchronized (kernels) {
      Optional<Replica> replica = kernels.on(node, resource);
      if (replica.isEmpty() || !replica.get().open()) {
        return;
      }
      ReplicatedResource of = replica.get().resource;
      kernels.accountWrites(of);
      of.roles.close(replica.get(), volume);
      kernels.uses.track(replica.get(), true);
    }
    kernels.changed(resource);
  }

  /**
   * Whether block volumes may be attached to two nodes at once. DRBD refuses a second Primary for
   * ReadWriteOnce volumes.
   */
  public void shareable(boolean may) {
    shareable = may;
  }

  /**
   * Attaches a volume, as linstor-csi does. A shared block volume accepts a second Primary while
   * another node uses it, because a live migration needs that. DRBD allows it only with protocol C.
   */
  @Override
  public void attach(String node, String resource, boolean sharedBlock) {
    synchronized (kernels) {
      kernels
          .on(node, resource)
          .filter(r -> sharedBlock && shareable && r.primaryPeer().isPresent())
          .filter(r -> r.resource.options.protocol() == ResourceDefinition.Protocol.C)
          .ifPresent(r -> r.resource.twoPrimaries = true);
    }
  }

  /** Whether the node is connected to a Primary of the resource. */
  boolean seesPrimary(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).flatMap(Replica::primaryPeer).isPresent();
    }
  }

  /** Detaches a volume. A second Primary is refused again when one user is left. */
  @Override
  public void detach(String node, String resource) {
    synchronized (kernels) {
      kernels
          .on(node, resource)
          .map(r -> r.resource)
          .filter(r -> r.running().filter(other -> other.primary).count() < 2)
          .ifPresent(r -> r.twoPrimaries = false);
    }
  }

  @Override
  public boolean hasController() {
    return hasController;
  }

  void setController(boolean runs) {
    hasController = runs;
  }

  @Override
  public Optional<DisklessAccess> disklessAccess() {
    return Optional.of(linstor());
  }

  @Override
  public boolean lostQuorum(String node) {
    synchronized (kernels) {
      return kernels.resources.values().stream()
          .flatMap(r -> r.on(node).stream())
          .anyMatch(r -> r.up && !r.quorum);
    }
  }

  @Override
  public List<String> openOn(String node) {
    synchronized (kernels) {
      return kernels.resources.values().stream()
          .filter(r -> r.on(node).filter(Replica::open).isPresent())
          .map(r -> r.name)
          .toList();
    }
  }

  @Override
  public boolean isOpen(String node, String resource, int volume) {
    synchronized (kernels) {
      return kernels
          .on(node, resource)
          .flatMap(r -> r.device(volume))
          .filter(d -> d.open)
          .isPresent();
    }
  }

  @Override
  public boolean canWrite(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).filter(Replica::writing).isPresent();
    }
  }

  /** Whether a guest's write on this node gets an error, instead of completing or waiting. */
  boolean failsWrites(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).filter(r -> !r.quorum && !r.frozen()).isPresent();
    }
  }

  @Override
  public boolean isFrozen(String node, String resource) {
    return admin.inspect(node, resource, r -> Optional.of(r.frozen())).orElse(false);
  }

  @Override
  public List<DeviceUses.Event> doubleUses() {
    return kernels.uses.doubled();
  }

  @Override
  public void addListener(Listener listener) {
    kernels.listeners.add(listener);
  }

  @Override
  public void removeListener(Listener listener) {
    kernels.listeners.remove(listener);
  }

  @Override
  public List<String> drbdsetupCommand(String node, Path dir) {
    return List.of(control.install(node, dir).toString());
  }
}
