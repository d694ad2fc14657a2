package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.ResourceDefinition.Client;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import java.util.List;
import java.util.Optional;

/** The DRBD resources of all nodes, as LINSTOR and the DRBD Operator manage them. */
public final class DrbdResources {

  private static final int FIRST_MINOR = 1000;
  private static final int FIRST_PORT = 7000;

  private final DrbdKernels kernels;
  private int nextMinor = FIRST_MINOR;
  private int created;

  DrbdResources(DrbdKernels kernels) {
    this.kernels = kernels;
  }

  /** One volume, with a disk on each node. */
  public void create(String resource, long bytes, List<String> nodes, Options options) {
    create(new ResourceDefinition(resource, List.of(bytes), nodes, List.of(), options));
  }

  /** All replicas start UpToDate and Connected, as after a finished initial sync. */
  public void create(ResourceDefinition definition) {
    synchronized (kernels) {
      if (kernels.resources.containsKey(definition.name())) {
        throw new IllegalArgumentException("resource exists: " + definition.name());
      }
      var added = new ReplicatedResource(definition, nextMinor, kernels, kernels.nodes::reaches);
      definition.diskful().forEach(node -> place(added, node, true));
      definition.diskless().forEach(node -> place(added, node, false));
      for (Client client : definition.clients()) {
        Replica replica = place(added, client.node(), false);
        replica.client = true;
        replica.votes = client.tieBreaker();
      }
      added.link(FIRST_PORT + created++);
      nextMinor += added.volumes.size();
      kernels.resources.put(added.name, added);
      added.bringUpInSync(
          added.replicas.stream().filter(r -> kernels.nodes.get(r.node).runsDrbd()).toList());
    }
  }

  private Replica place(ReplicatedResource resource, String node, boolean diskful) {
    int id = resource.replicas.size();
    var replica = new Replica(resource, node, id, kernels.nodes.get(node).address, diskful);
    resource.replicas.add(replica);
    return replica;
  }

  public void delete(String resource) {
    synchronized (kernels) {
      ReplicatedResource gone = kernels.resources.get(resource);
      if (gone == null) {
        return;
      }
      if (gone.replicas.stream().anyMatch(Replica::open)) {
        throw new IllegalStateException(resource + ": (-18) Device is held open by someone");
      }
      gone.takeDown();
      kernels.resources.remove(resource);
    }
  }

  /** Names of all resources. */
  public List<String> names() {
    synchronized (kernels) {
      return List.copyOf(kernels.resources.keySet());
    }
  }

  public boolean exists(String resource) {
    synchronized (kernels) {
      return kernels.resources.containsKey(resource);
    }
  }

  /** Acknowledged writes that a guest did not find on the disk, or that a resync overwrote. */
  public long lostBytes(String resource) {
    synchronized (kernels) {
      ReplicatedResource found = kernels.resources.get(resource);
      return found == null ? 0 : found.writes.lostKib() * 1024;
    }
  }

  long acknowledgedBytes(String node, String resource) {
    synchronized (kernels) {
      kernels.accountWrites();
      return Optional.ofNullable(kernels.resources.get(resource))
          .flatMap(found -> found.on(node))
          .map(replica -> replica.acknowledgedKib * 1024)
          .orElse(0L);
    }
  }

  /** Whether a node has ever become Primary only because of {@code --force}. */
  public boolean wasForced(String resource) {
    synchronized (kernels) {
      ReplicatedResource found = kernels.resources.get(resource);
      return found != null && found.forced;
    }
  }

  /** One line for each resource that has lost acknowledged writes. */
  List<String> losses() {
    return names().stream()
        .filter(name -> lostBytes(name) > 0)
        .map(
            name -> "%s lost %d KiB of acknowledged writes".formatted(name, lostBytes(name) / 1024))
        .toList();
  }

  /** Whether the resource has a diskless replica on the node for its VM to run on. */
  boolean hasClient(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).filter(r -> r.client).isPresent();
    }
  }

  /** A replica as LINSTOR's satellite on its node sees it. */
  record ReplicaState(String node, boolean diskful, String disk, boolean open) {}

  /** All replicas of a resource, also those on nodes without power. */
  List<ReplicaState> replicas(String resource) {
    synchronized (kernels) {
      ReplicatedResource found = kernels.resources.get(resource);
      return found == null
          ? List.of()
          : found.replicas.stream()
              .map(r -> new ReplicaState(r.node, r.diskful, r.disk, r.open()))
              .toList();
    }
  }

  Optional<Options> options(String resource) {
    synchronized (kernels) {
      return Optional.ofNullable(kernels.resources.get(resource)).map(found -> found.options);
    }
  }

  /** Sizes of a resource's volumes, by number. */
  List<Long> sizesKib(String resource) {
    synchronized (kernels) {
      ReplicatedResource found = kernels.resources.get(resource);
      return found == null ? List.of() : found.volumes.stream().map(Volume::sizeKib).toList();
    }
  }

  /** Resources whose writes were suspended by a command. */
  List<String> suspendedByUser() {
    synchronized (kernels) {
      return kernels.resources.values().stream()
          .filter(r -> r.replicas.stream().anyMatch(replica -> replica.suspendedByUser))
          .map(r -> r.name)
          .toList();
    }
  }

  /** Copies all data of a node to the other ones, as the first sync of a new resource does. */
  void copyAll(String node, String resource) {
    synchronized (kernels) {
      kernels.on(node, resource).ifPresent(source -> source.resource.resyncs.copyAll(source));
    }
  }

  /**
   * Bytes that a node's peers lack. If the node is not connected to a peer, the whole disk counts.
   */
  public long outOfSyncBytes(String node, String resource) {
    synchronized (kernels) {
      kernels.accountWrites();
      return kernels.on(node, resource).stream()
              .flatMap(replica -> replica.links.stream())
              .filter(link -> link.peer.diskful)
              .mapToLong(PeerLink::outOfSyncKib)
              .max()
              .orElse(0)
          * 1024;
    }
  }

  /**
   * The state of the disk as DRBD on the node reports it; empty without a replica there, or without
   * power.
   */
  Optional<String> diskState(String node, String resource) {
    synchronized (kernels) {
      return kernels.on(node, resource).map(replica -> replica.disk);
    }
  }

  public boolean isUpToDate(String node, String resource) {
    return diskState(node, resource).equals(Optional.of("UpToDate"));
  }

  /** Whether a node's replica is connected to all others. */
  boolean isConnected(String node, String resource) {
    synchronized (kernels) {
      return kernels
          .on(node, resource)
          .filter(replica -> replica.links.stream().allMatch(PeerLink::connected))
          .isPresent();
    }
  }
}
