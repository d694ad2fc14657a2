package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the PVCs whose disks are Primary both on this node and at the other site.
 *
 * <p>LINSTOR takes any attachment of an RWX disk that is in use for a live migration, and lets DRBD
 * accept a second Primary. When the link to a cut-off site returns, that admits a pod which no
 * fence has seen: one that was waiting for quorum there, or the target's, if the old guest resumes
 * first. The kubelet opens the disk before it starts the pod's containers, so the node knows this
 * before the guest boots. The start guard denies that boot, and needs no control plane for it.
 */
public final class DualPrimaries {

  /** Stands for all PVCs while one is still being looked up, which can outlast a pod's start. */
  private static final String ALL = "*";

  private final Predicate<String> isRemote;

  /** The other Primaries, at either site, by resource. */
  private final Map<String, Set<String>> peers = new HashMap<>();

  private final Map<String, Set<String>> claims = new HashMap<>();

  /**
   * @param isRemote whether a peer is known to be at the other site
   */
  public DualPrimaries(Predicate<String> isRemote) {
    this.isRemote = isRemote;
  }

  /** Takes in the states of all resources. */
  public void observe(Collection<DrbdResourceState> states) {
    peers.clear();
    for (DrbdResourceState state : states) {
      for (Peer peer : state.peers()) {
        if (state.role().is(Role.PRIMARY) && peer.role().is(Role.PRIMARY)) {
          peers.computeIfAbsent(state.resource(), _ -> new TreeSet<>()).add(peer.name());
        }
      }
    }
    claims.keySet().retainAll(peers.keySet());
  }

  Set<String> peers() {
    return peers.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  /** The resources whose PVCs have to be looked up. */
  public Set<String> unresolved() {
    return resources().filter(name -> !claims.containsKey(name)).collect(Collectors.toSet());
  }

  /**
   * @param found {@code <namespace>/<name>} of the PVCs, by resource
   */
  public void resolved(Map<String, Set<String>> found) {
    claims.putAll(found);
  }

  public Set<String> claims() {
    return unresolved().isEmpty()
        ? resources()
            .flatMap(name -> claims.getOrDefault(name, Set.of()).stream())
            .collect(Collectors.toCollection(TreeSet::new))
        : Set.of(ALL);
  }

  private Stream<String> resources() {
    return peers.entrySet().stream()
        .filter(entry -> entry.getValue().stream().anyMatch(isRemote))
        .map(Map.Entry::getKey);
  }
}
