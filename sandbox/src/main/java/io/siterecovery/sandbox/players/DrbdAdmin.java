package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdNodes.Node;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Carries out {@code drbdadm} and {@code drbdsetup} on each node. */
public final class DrbdAdmin {

  private static final String UNKNOWN_RESOURCE = "Failure: (158) Unknown resource";

  private final DrbdKernels kernels;

  DrbdAdmin(DrbdKernels kernels) {
    this.kernels = kernels;
  }

  /**
   * Carries out a command on a node, once the node has noticed the loss of its peers. Returns the
   * kernel's refusal; empty if there is none.
   */
  Optional<String> administer(
      String node, String resource, Function<Replica, Optional<String>> command) {
    Optional<String> refusal;
    synchronized (kernels) {
      while (inspect(node, resource, r -> Optional.of(r.awaitsTimeout())).orElse(false)) {
        uninterrupted(() -> kernels.wait(kernels.behavior.peerTimeout().toMillis() + 1));
      }
      refusal =
          inspect(node, resource, replica -> Optional.of(command.apply(replica)))
              .orElse(Optional.of(UNKNOWN_RESOURCE));
    }
    kernels.changed(resource);
    return refusal;
  }

  /** Empty if the resource is not up on the node. */
  <T> Optional<T> inspect(String node, String resource, Function<Replica, Optional<T>> read) {
    synchronized (kernels) {
      Optional<Replica> replica = kernels.on(node, resource);
      replica.ifPresent(found -> kernels.accountWrites(found.resource));
      return replica.filter(r -> r.up).flatMap(read);
    }
  }

  /** The node is Primary before the command returns, so a VM can open the device meanwhile. */
  Optional<String> promote(String node, String resource, boolean force) {
    Optional<String> refusal = administer(node, resource, r -> r.resource.roles.promote(r, force));
    if (refusal.isEmpty()) {
      uninterrupted(() -> Thread.sleep(kernels.behavior.promotion()));
    }
    return refusal;
  }

  Optional<String> demote(String node, String resource, boolean force) {
    return administer(
        node,
        resource,
        r -> {
          Optional<String> refusal = r.resource.roles.demote(r, force);
          r.resource.connections.retry();
          return refusal;
        });
  }

  /** {@code drbdsetup outdate}, which names a device. The model has one state for all volumes. */
  Optional<String> outdate(String node, int minor) {
    Optional<String> resource;
    synchronized (kernels) {
      resource =
          kernels.resources.values().stream()
              .filter(r -> r.volumes.stream().anyMatch(volume -> volume.minor() == minor))
              .map(r -> r.name)
              .findFirst();
    }
    return resource
        .map(name -> administer(node, name, r -> r.resource.roles.outdate(r)))
        .orElse(Optional.of("Failure: (127) Device minor not allocated"));
  }

  private interface Wait {
    void run() throws InterruptedException;
  }

  private static void uninterrupted(Wait wait) {
    try {
      wait.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in a DRBD command", e);
    }
  }

  /**
   * {@code connect --discard-my-data} on one side of a split brain and {@code connect} on the
   * other.
   */
  public void discardData(String loser, String winner, String resource) {
    administer(loser, resource, r -> ConnectionCommands.connect(r, l -> l.standAlone, true))
        .ifPresent(DrbdAdmin::refused);
    administer(winner, resource, r -> ConnectionCommands.connect(r, l -> l.standAlone, false))
        .ifPresent(DrbdAdmin::refused);
  }

  /**
   * {@code drbdadm primary --force} and {@code drbdadm secondary}: the data here is declared good.
   */
  public void force(String node, String resource) {
    promote(node, resource, true).ifPresent(DrbdAdmin::refused);
    demote(node, resource, false).ifPresent(DrbdAdmin::refused);
  }

  private static void refused(String why) {
    throw new IllegalStateException(why);
  }

  public DrbdBehavior behavior() {
    return kernels.behavior;
  }

  /** Lets all nodes notice their lost peers now, without waiting for DRBD's timeout. */
  public void expireTimeouts() {
    List<String> names;
    synchronized (kernels) {
      kernels.accountWrites();
      for (ReplicatedResource resource : kernels.resources.values()) {
        resource.connections.lose(
            resource.running().flatMap(r -> r.links.stream()).filter(l -> l.outage != null));
      }
      names = List.copyOf(kernels.resources.keySet());
    }
    names.forEach(kernels::changed);
  }

  /** {@code drbdadm suspend-io}, or {@code resume-io}. */
  public void suspend(String node, String resource, boolean suspended) {
    synchronized (kernels) {
      kernels.accountWrites();
      Replica replica = kernels.on(node, resource).orElseThrow();
      replica.resource.suspend(replica, suspended);
    }
  }

  /** {@code drbdadm verify}: runs as fast as a resync would. */
  public void verify(String node, String resource) {
    synchronized (kernels) {
      kernels.accountWrites();
      Replica replica = kernels.on(node, resource).orElseThrow();
      var _ = replica.resource.resyncs.verify(replica, _ -> true);
    }
  }

  /** A new events2 stream, or empty when the node is off. */
  Optional<EventStream> stream(String node, Events2Options options) {
    synchronized (kernels) {
      Optional<Node> kernel = kernels.nodes.find(node).filter(Node::runsDrbd);
      if (kernel.isEmpty()) {
        return Optional.empty();
      }
      kernels.accountWrites();
      var stream = new EventStream(options, kernels.clock);
      stream.dump(objects(node, options.resource()));
      if (options.now() && !options.poll()) {
        stream.end();
      } else {
        kernel.get().streams.add(stream);
      }
      return Optional.of(stream);
    }
  }

  void poll(String node, EventStream stream, Events2Options options) {
    synchronized (kernels) {
      kernels.accountWrites();
      List<EventObject> now = objects(node, options.resource());
      if (options.now()) {
        stream.dump(now);
      } else {
        stream.poll(now);
      }
    }
  }

  void unsubscribe(String node, EventStream stream) {
    synchronized (kernels) {
      kernels.nodes.get(node).streams.remove(stream);
    }
    stream.end();
  }

  /** This node's configured replicas, for the JSON documents. */
  Optional<String> document(String node, Function<List<Replica>, String> json) {
    synchronized (kernels) {
      if (kernels.nodes.find(node).filter(Node::runsDrbd).isEmpty()) {
        return Optional.empty();
      }
      kernels.accountWrites();
      return Optional.of(
          json.apply(
              kernels.resources.values().stream()
                  .flatMap(r -> r.on(node).stream())
                  .filter(r -> r.up)
                  .toList()));
    }
  }

  private List<EventObject> objects(String node, Optional<String> only) {
    return kernels.resources.values().stream()
        .filter(r -> only.isEmpty() || only.get().equals(r.name))
        .flatMap(r -> r.on(node).stream())
        .flatMap(r -> r.objects().stream())
        .toList();
  }
}
