package io.siterecovery.agent.core;

import io.siterecovery.agent.core.EventLine.Action;
import io.siterecovery.agent.core.EventLine.DumpEnd;
import io.siterecovery.agent.core.EventLine.Helper;
import io.siterecovery.agent.core.EventLine.ModuleUnloaded;
import io.siterecovery.agent.core.EventLine.ObjectLine;
import io.siterecovery.agent.core.EventLine.Renamed;
import io.siterecovery.agent.core.EventLine.Skipped;
import io.siterecovery.agent.core.EventLine.Unparsed;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges the lines of one stream into the current state of each resource. It is empty when a stream
 * starts. Until {@link #complete}, missing objects may exist.
 */
public final class ResourceTable {

  /**
   * A node has some hundreds. Above this limit the data is damaged, and further resources are
   * ignored.
   */
  private static final int MAX_RESOURCES = 10_000;

  private static final int MAX_PARTS = 1_000;
  private static final List<Key> RESYNC_KEYS = List.of(Key.DONE, Key.DBDT1, Key.ETA);

  /** The reported values of one resource. */
  static final class Resource {
    final Attributes attributes = new Attributes();
    final Map<Integer, Attributes> volumes = new TreeMap<>();
    final Map<Integer, Peer> peers = new TreeMap<>();
  }

  /** The reported values of one connection. */
  static final class Peer {
    final String name;
    final Attributes attributes = new Attributes();
    final Map<Integer, Attributes> volumes = new TreeMap<>();

    /** By local and remote address. */
    final Map<String, Attributes> paths = new TreeMap<>();

    Peer(String name) {
      this.name = name;
    }

    /** The local end of each path, without its port. */
    List<String> localAddresses() {
      return paths.keySet().stream().map(both -> both.replaceFirst("(:\\d+)? .*", "")).toList();
    }
  }

  private final Map<String, Resource> resources = new TreeMap<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private final UnknownTokens unknown = new UnknownTokens();

  /** Resources in the current dump. */
  private final Set<String> dumped = new HashSet<>();

  private boolean complete;
  private boolean needsRecheck;

  void apply(EventLine line) {
    switch (line) {
      case ObjectLine object -> apply(object);
      case Renamed renamed -> rename(renamed);
      case DumpEnd _ -> endDump();
      case Helper helper -> unknown.track(helper);
      case Skipped _, ModuleUnloaded _ -> needsRecheck = true;
      case Unparsed unparsed -> needsRecheck |= unparsed.damaged();
    }
  }

  /** Whether the stream has passed {@code exists -}. */
  boolean complete() {
    return complete;
  }

  /** Whether a change may have been lost since the last call. */
  boolean takeNeedsRecheck() {
    boolean was = needsRecheck;
    needsRecheck = false;
    return was;
  }

  Set<String> names() {
    return Set.copyOf(resources.keySet());
  }

  /** Names of the resources that changed since the last call, including removed ones. */
  Set<String> takeChanged() {
    Set<String> taken = new LinkedHashSet<>(changed);
    changed.clear();
    return taken;
  }

  void touch(String resource) {
    changed.add(resource);
  }

  UnknownTokens unknown() {
    return unknown;
  }

  @Nullable Resource resource(String name) {
    return resources.get(name);
  }

  /** Applies the statistics of an existing object and ignores its other values. */
  void applyStatistics(ObjectLine line) {
    Attributes known = known(line.id());
    if (known != null) {
      changed.add(line.id().resource());
      known.mergeStatistics(line.attributes());
    }
  }

  /** Ends a dump. A second dump names all objects again, so missing ones were removed. */
  private void endDump() {
    if (complete) {
      Set<String> gone = new HashSet<>(resources.keySet());
      gone.removeAll(dumped);
      resources.keySet().removeAll(gone);
      changed.addAll(gone);
    }
    dumped.clear();
    complete = true;
  }

  private void apply(ObjectLine line) {
    unknown.track(line);
    if (line.action() == Action.DESTROY) {
      destroy(line.id());
      return;
    }
    if (line.action() == Action.CHANGE) {
      // The object was never created, so either that line or this one is damaged.
      needsRecheck |= known(line.id()) == null;
    } else {
      forget(line.id());
    }
    Attributes known = attributesOf(line.id());
    if (known == null) {
      needsRecheck = true;
      return;
    }
    changed.add(line.id().resource());
    if (line.action() == Action.EXISTS) {
      dumped.add(line.id().resource());
    }
    if (line.attributes().contains(Key.REPLICATION) && !line.attributes().contains(Key.DONE)) {
      RESYNC_KEYS.forEach(known::remove);
    }
    known.merge(line.attributes());
  }

  private void forget(ObjectId id) {
    if (id instanceof ObjectId.Resource) {
      resources.remove(id.resource());
    } else if (known(id) != null) {
      remove(id);
    }
  }

  private @Nullable Attributes known(ObjectId id) {
    Resource resource = resources.get(id.resource());
    if (resource == null) {
      return null;
    }
    return switch (id) {
      case ObjectId.Resource _ -> resource.attributes;
      case ObjectId.Device device -> resource.volumes.get(device.volume());
      case ObjectId.Connection connection -> {
        Peer peer = resource.peers.get(connection.peerNodeId());
        yield peer == null || !peer.name.equals(connection.connectionName())
            ? null
            : peer.attributes;
      }
      case ObjectId.PeerDevice device -> {
        Peer peer = resource.peers.get(device.peerNodeId());
        yield peer == null || !peer.name.equals(device.connectionName())
            ? null
            : peer.volumes.get(device.volume());
      }
      case ObjectId.Path path -> {
        Peer peer = resource.peers.get(path.peerNodeId());
        yield peer == null ? null : peer.paths.get(path.addresses());
      }
    };
  }

  /** The values of an object; null if the limit is reached. */
  private @Nullable Attributes attributesOf(ObjectId id) {
    Resource resource = attributesOf(resources, id.resource(), MAX_RESOURCES, Resource::new);
    if (resource == null) {
      return null;
    }
    return switch (id) {
      case ObjectId.Resource _ -> resource.attributes;
      case ObjectId.Device device ->
          attributesOf(resource.volumes, device.volume(), MAX_PARTS, Attributes::new);
      case ObjectId.Connection connection -> {
        Peer peer = peer(resource, connection.peerNodeId(), connection.connectionName());
        yield peer == null ? null : peer.attributes;
      }
      case ObjectId.PeerDevice device -> {
        Peer peer = peer(resource, device.peerNodeId(), device.connectionName());
        yield peer == null
            ? null
            : attributesOf(peer.volumes, device.volume(), MAX_PARTS, Attributes::new);
      }
      case ObjectId.Path path -> {
        Peer peer = peer(resource, path.peerNodeId(), path.connectionName());
        yield peer == null
            ? null
            : attributesOf(peer.paths, path.addresses(), MAX_PARTS, Attributes::new);
      }
    };
  }

  private static <K, V> @Nullable V attributesOf(Map<K, V> map, K key, int max, Supplier<V> fresh) {
    V known = map.get(key);
    if (known == null && map.size() < max) {
      known = fresh.get();
      map.put(key, known);
    }
    return known;
  }

  private static @Nullable Peer peer(Resource resource, int nodeId, String name) {
    Peer known = resource.peers.get(nodeId);
    if (known != null && !known.name.equals(name)) {
      resource.peers.remove(nodeId);
    }
    return attributesOf(resource.peers, nodeId, MAX_PARTS, () -> new Peer(name));
  }

  private void destroy(ObjectId id) {
    if (resources.containsKey(id.resource())) {
      changed.add(id.resource());
      remove(id);
    }
  }

  private void remove(ObjectId id) {
    Resource resource = resources.get(id.resource());
    if (resource == null) {
      return;
    }
    switch (id) {
      case ObjectId.Resource gone -> resources.remove(gone.resource());
      case ObjectId.Device device -> resource.volumes.remove(device.volume());
      case ObjectId.Connection connection -> resource.peers.remove(connection.peerNodeId());
      case ObjectId.PeerDevice device -> {
        Peer peer = resource.peers.get(device.peerNodeId());
        if (peer != null) {
          peer.volumes.remove(device.volume());
        }
      }
      case ObjectId.Path path -> {
        Peer peer = resource.peers.get(path.peerNodeId());
        if (peer != null) {
          peer.paths.remove(path.addresses());
        }
      }
    }
  }

  private void rename(Renamed line) {
    Resource resource = resources.remove(line.resource());
    if (resource == null) {
      needsRecheck = true;
      return;
    }
    resources.put(line.newName(), resource);
    changed.add(line.resource());
    changed.add(line.newName());
  }
}
