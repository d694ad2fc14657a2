package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdCommand.Output;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Destroyed hosts, and the {@code linstor} commands that replace their replicas. Until {@code node
 * lost}, a destroyed host stays registered and offline, and its replicas stay in their peers'
 * configuration. Only then does a new host with its name join. This class also adds and removes the
 * diskless replicas of attachments.
 */
public final class LinstorNodes implements DrbdHosts.DisklessAccess {

  private static final int API_ERROR = 10;
  private static final int USAGE_ERROR = 2;
  private static final int FIRST_PORT = 7000;

  private final DrbdKernels kernels;
  private final Set<String> destroyed = new HashSet<>();
  private final Map<String, Map<String, String>> origins = new ConcurrentHashMap<>();

  /** For a restored resource, the site at which its resource group places a tie-breaker. */
  private final Map<String, String> tieBreakerSites = new ConcurrentHashMap<>();

  private final List<Consumer<String>> lostListeners = new CopyOnWriteArrayList<>();

  /** Resources without ForceInitialSyncPermanent. The quickstart's classes give it to the rest. */
  private final Set<String> unforced = ConcurrentHashMap.newKeySet();

  private volatile boolean controllerForcesSync;

  LinstorNodes(DrbdKernels kernels) {
    this.kernels = kernels;
  }

  /** The listener gets each node that {@code node lost} has removed. */
  void onLost(Consumer<String> listener) {
    lostListeners.add(listener);
  }

  /** Destroys the disks of hosts that are off. When such a host starts, it has no resources. */
  public void destroy(Collection<String> nodes) {
    synchronized (kernels) {
      destroyed.addAll(nodes);
      kernels.resources.values().stream()
          .flatMap(resource -> resource.replicas.stream())
          .filter(replica -> nodes.contains(replica.node))
          .forEach(replica -> replica.destroyed = true);
    }
  }

  /** Records the PVC for which a volume is created, as LINSTOR's CSI driver does once. */
  public void createdFor(String resource, String namespace, String claim) {
    origins.put(
        resource,
        Map.of(
            "Aux/csi.storage.k8s.io/pvc/namespace",
            namespace,
            "Aux/csi.storage.k8s.io/pvc/name",
            claim));
  }

  /** Records the {@code <namespace>/<label>} of a consistency group, which names no PVC. */
  void createdForGroup(String resource, String group) {
    origins.put(resource, Map.of("Aux/linstor.csi.linbit.com/consistency-group", group));
  }

  /** For a resource whose class or snapshot lacks ForceInitialSync. */
  public void createdWithoutForcedSync(String resource) {
    unforced.add(resource);
  }

  boolean forcesSync(String resource) {
    return !unforced.contains(resource);
  }

  /**
   * LINSTOR makes ForceInitialSync permanent when it creates a replica of any kind, and only then.
   *
   * @param hasProperty whether the resource definition or its class has it
   */
  void createdReplica(String resource, boolean hasProperty) {
    if (hasProperty || controllerForcesSync) {
      unforced.remove(resource);
    }
  }

  void inheritTieBreaker(String original, String copy) {
    synchronized (kernels) {
      Optional.ofNullable(kernels.resources.get(original)).stream()
          .flatMap(resource -> resource.replicas.stream())
          .filter(replica -> !replica.diskful && !replica.client)
          .forEach(replica -> tieBreakerSites.put(copy, kernels.nodes.get(replica.node).site));
    }
  }

  /** The properties that the CSI driver gave a resource definition. */
  Map<String, String> origin(String resource) {
    return origins.getOrDefault(resource, Map.of());
  }

  /** Whether the controller is connected to the node's satellite. */
  boolean isOnline(String node) {
    synchronized (kernels) {
      return !destroyed.contains(node)
          && kernels.nodes.find(node).filter(host -> host.powered).isPresent();
    }
  }

  @Override
  public boolean isPossibleOn(String node) {
    synchronized (kernels) {
      return isOnline(node) && kernels.nodes.get(node).runsDrbd();
    }
  }

  @Override
  public void grant(String node, String name) {
    synchronized (kernels) {
      ReplicatedResource resource = kernels.resources.get(name);
      if (resource == null || isOn(resource, node) || !isPossibleOn(node)) {
        return;
      }
      kernels.accountWrites();
      Replica added = add(resource, node, false);
      added.client = true;
      added.temporary = true;
      createdReplica(name, false);
      resource.bringUp(added);
    }
    kernels.changed(name);
  }

  @Override
  public void revoke(String node, String name) {
    synchronized (kernels) {
      Replica replica = kernels.on(node, name).orElse(null);
      if (replica == null || !replica.temporary || replica.open()) {
        return;
      }
      kernels.accountWrites();
      if (replica.up) {
        replica.resource.goDown(replica);
      }
      remove(replica);
      // The client may have been the reason why a restored resource got no tie-breaker.
      Optional.ofNullable(tieBreakerSites.get(name))
          .ifPresent(site -> addTieBreaker(replica.resource, site));
    }
    kernels.changed(name);
  }

  Output run(List<String> arguments) {
    String command = String.join(" ", arguments);
    Optional<String> refusal;
    List<String> resources;
    synchronized (kernels) {
      kernels.accountWrites();
      if (command.matches("node lost \\S+")) {
        refusal = forget(arguments.get(2));
      } else if (command.matches("resource create \\S+ \\S+( --storage-pool \\S+)?")) {
        refusal = create(arguments.get(2), arguments.get(3));
      } else if (command.matches("resource create \\S+ \\S+ --drbd-diskless")) {
        refusal = createDiskless(arguments.get(2), arguments.get(3));
      } else if (command.matches("resource delete \\S+ \\S+")) {
        refusal = deleteDiskless(arguments.get(2), arguments.get(3));
      } else if (command.equals("controller set-property DrbdOptions/ForceInitialSync true")) {
        controllerForcesSync = true;
        refusal = Optional.empty();
      } else {
        return new Output(
            USAGE_ERROR,
            List.of(),
            List.of(
                "the sandbox knows: linstor node lost NODE, linstor resource create NODE RESOURCE [--storage-pool POOL | --drbd-diskless], linstor resource delete NODE RESOURCE, linstor controller set-property DrbdOptions/ForceInitialSync true"));
      }
      resources = List.copyOf(kernels.resources.keySet());
    }
    if (command.startsWith("node lost") && refusal.isEmpty()) {
      lostListeners.forEach(listener -> listener.accept(arguments.get(2)));
    }
    resources.forEach(kernels::changed);
    return refusal
        .map(why -> new Output(API_ERROR, List.of(), List.of("ERROR: " + why)))
        .orElse(new Output(0, List.of("SUCCESS: " + command), List.of()));
  }

  private Optional<String> forget(String node) {
    if (kernels.nodes.find(node).isEmpty()) {
      return Optional.of("Node '%s' not found.".formatted(node));
    }
    if (isOnline(node)) {
      return Optional.of(
          "Node '%s' still connected, please use the 'DelNode' api.".formatted(node));
    }
    List<Replica> lost =
        kernels.resources.values().stream()
            .flatMap(resource -> resource.replicas.stream())
            .filter(replica -> replica.node.equals(node))
            .toList();
    lost.forEach(LinstorNodes::remove);
    destroyed.remove(node);
    return Optional.empty();
  }

  private static void remove(Replica replica) {
    ReplicatedResource resource = replica.resource;
    resource.replicas.remove(replica);
    resource.replicas.forEach(peer -> peer.links.removeIf(link -> link.peer.equals(replica)));
    resource.running().forEach(peer -> peer.setQuorum(QuorumCount.holds(peer)));
    resource.event();
  }

  private Optional<String> createDiskless(String node, String name) {
    if (kernels.on(node, name).isPresent()) {
      return Optional.of("A resource '%s' on node '%s' already exists.".formatted(name, node));
    }
    grant(node, name);
    return kernels.on(node, name).isPresent()
        ? Optional.empty()
        : Optional.of("Resource definition '%s' or node '%s' not found.".formatted(name, node));
  }

  private Optional<String> deleteDiskless(String node, String name) {
    revoke(node, name);
    return kernels
        .on(node, name)
        .map(_ -> "The sandbox deletes only a diskless replica that was added and is not in use.");
  }

  private Optional<String> create(String node, String name) {
    ReplicatedResource resource = kernels.resources.get(name);
    if (resource == null) {
      return Optional.of("Resource definition '%s' not found.".formatted(name));
    }
    if (!isPossibleOn(node)) {
      return Optional.of("Node '%s' is unknown or not connected.".formatted(node));
    }
    Optional<Replica> present = kernels.on(node, name);
    if (present.filter(replica -> replica.diskful).isPresent()) {
      return Optional.of("A resource '%s' on node '%s' already exists.".formatted(name, node));
    }
    Optional<Replica> source = resource.running().filter(Replica::upToDate).findFirst();
    if (source.isEmpty()) {
      return Optional.of("Resource '%s' has no UpToDate replica.".formatted(name));
    }
    // LINSTOR gives a diskless resource a disk, even while it is in use.
    Replica added = present.orElseGet(() -> add(resource, node, true));
    if (present.isEmpty()) {
      createdReplica(name, false);
    }
    added.diskful = true;
    added.client = false;
    added.temporary = false;
    added.generations = new ArrayList<>(List.of(source.get().generations.getFirst()));
    added.inconsistentOnDisk = true;
    added.links.stream()
        .filter(link -> link.peer.diskful)
        .flatMap(link -> link.back().devices.stream())
        .forEach(device -> device.outOfSyncKib = device.volume.sizeKib());
    if (added.up) {
      added.disk = "Inconsistent";
      added.notifyPeers();
      resource.event();
      added
          .connectedLinks()
          .filter(link -> link.peer.upToDate())
          .map(PeerLink::back)
          .toList()
          .forEach(resource.resyncs::start);
    } else {
      resource.bringUp(added);
    }
    addTieBreaker(resource, tieBreakerSites.getOrDefault(name, kernels.nodes.get(node).site));
    return Optional.empty();
  }

  /** As LINSTOR does for an even number of disks. */
  private void addTieBreaker(ReplicatedResource resource, String site) {
    boolean needed =
        resource.options.quorum() != Quorum.OFF
            && resource.replicas.size() % 2 == 0
            && resource.replicas.stream().allMatch(replica -> replica.diskful);
    kernels.nodes.names().stream()
        .filter(node -> needed && !isOn(resource, node))
        .filter(node -> kernels.nodes.get(node).site.equals(site) && isPossibleOn(node))
        .findFirst()
        .ifPresent(node -> resource.bringUp(add(resource, node, false)));
  }

  private Replica add(ReplicatedResource resource, String node, boolean diskful) {
    int id =
        IntStream.iterate(0, n -> n + 1)
            .filter(n -> resource.replicas.stream().noneMatch(replica -> replica.nodeId == n))
            .findFirst()
            .orElseThrow();
    int port = FIRST_PORT + List.copyOf(kernels.resources.keySet()).indexOf(resource.name);
    Replica added = new Replica(resource, node, id, kernels.nodes.get(node).address, diskful);
    for (Replica peer : resource.replicas) {
      PeerLink toAdded = new PeerLink(peer, added, port);
      toAdded.lost("Connecting");
      peer.links.add(toAdded);
      added.links.add(new PeerLink(added, peer, port));
    }
    resource.replicas.add(added);
    return added;
  }

  private static boolean isOn(ReplicatedResource resource, String node) {
    return resource.replicas.stream().anyMatch(replica -> replica.node.equals(node));
  }
}
