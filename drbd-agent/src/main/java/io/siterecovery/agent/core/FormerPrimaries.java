package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the resources that were Primary on this node and may have newer data on another node of its
 * site. The VM may have been restarted there while this node was down, and without a quorum option
 * DRBD would open the older disk here. The doubt ends when any peer connects.
 */
final class FormerPrimaries {

  private final Set<String> remembered = new TreeSet<>();
  private final Set<String> cleared = new HashSet<>();

  /** DRBD lets no VM open these, until a peer connects or a failover forces a promotion. */
  private final Set<String> refused = new HashSet<>();

  private final Map<String, Set<String>> replicas = new HashMap<>();

  void remember(Set<String> resources) {
    remembered.addAll(resources);
  }

  void release(Set<String> resources) {
    cleared.addAll(resources);
  }

  void observe(Collection<DrbdResourceState> states) {
    replicas.clear();
    refused.clear();
    for (DrbdResourceState state : states) {
      if (state.role().is(Role.PRIMARY)
          || state.peers().stream()
              .anyMatch(peer -> peer.connection().is(ConnectionState.CONNECTED))) {
        cleared.add(state.resource());
      }
      if (Boolean.FALSE.equals(state.mayPromote())) {
        refused.add(state.resource());
      }
      replicas.put(
          state.resource(),
          state.peers().stream()
              .filter(peer -> !isClient(peer))
              .map(Peer::name)
              .collect(Collectors.toSet()));
    }
  }

  /** A peer that is configured without a disk, which is known without a connection. */
  private static boolean isClient(Peer peer) {
    return !peer.volumes().isEmpty()
        && peer.volumes().stream().allMatch(volume -> Boolean.TRUE.equals(volume.client()));
  }

  /** Resources whose doubt has not ended, including those that are not configured yet. */
  Set<String> uncleared() {
    Set<String> names = new TreeSet<>(remembered);
    names.removeAll(cleared);
    return names;
  }

  /** The resources that keep the node tainted. A peer of an unknown site may be local. */
  Set<String> held(Predicate<String> isRemote) {
    Set<String> held = uncleared();
    held.removeAll(refused);
    held.removeIf(name -> replicas.getOrDefault(name, Set.of()).stream().allMatch(isRemote));
    return held;
  }

  /** The nodes that may have newer data, at either site. */
  Set<String> peers() {
    return uncleared().stream()
        .flatMap(name -> replicas.getOrDefault(name, Set.of()).stream())
        .collect(Collectors.toSet());
  }
}
