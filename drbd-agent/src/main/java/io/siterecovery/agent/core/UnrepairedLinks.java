package io.siterecovery.agent.core;

import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.ReplicationState.OFF;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_S;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_T;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Hands what earlier streams knew about differing disks to the current one. DRBD does not know it,
 * so without this a restart would report such disks as equal.
 */
final class UnrepairedLinks {

  private record Link(String resource, int peer, int volume) {}

  private record Last(PeerVolume state, boolean primary) {}

  /** After a boot, a link can appear long after the stream has started. */
  private final Map<Link, Last> waiting = new HashMap<>();

  /** Takes the last states of an earlier stream. */
  void remember(Collection<DrbdResourceState> states) {
    for (DrbdResourceState state : states) {
      for (Peer peer : state.peers()) {
        for (PeerVolume volume : peer.volumes()) {
          if (mayStayDifferent(volume)) {
            waiting.put(
                new Link(state.resource(), peer.nodeId(), volume.volume()),
                new Last(volume, state.role().is(Role.PRIMARY)));
          }
        }
      }
    }
  }

  private static boolean mayStayDifferent(PeerVolume link) {
    if (Objects.requireNonNullElse(link.outOfSyncBytes(), 0L) == 0) {
      return false;
    }
    if (Boolean.TRUE.equals(link.verifyNeeded())) {
      return true;
    }
    if (link.replication().is(OFF)) {
      // DRBD forgets marks only if this node has started no new generation.
      Generation generation = link.generation();
      return generation == null || !generation.hasOwnWrites();
    }
    return Stream.of(ESTABLISHED, VERIFY_S, VERIFY_T).anyMatch(link.replication()::is)
        && (Boolean.TRUE.equals(link.newer()) || Boolean.TRUE.equals(link.unexplained()));
  }

  /**
   * Hands each link of an observed resource over, once.
   *
   * @return whether the memory has changed
   */
  boolean handOver(String name, ResourceTable.Resource resource, ResourceMemory memory) {
    if (waiting.isEmpty()) {
      return false;
    }
    boolean primary = resource.attributes.is(Key.ROLE, Role.PRIMARY);
    boolean changed = false;
    for (var peer : resource.peers.entrySet()) {
      for (int volume : peer.getValue().volumes.keySet()) {
        Last last = waiting.remove(new Link(name, peer.getKey(), volume));
        if (last != null) {
          changed |=
              memory.sync(peer.getKey()).inherit(volume, last.state(), primary && last.primary());
        }
      }
    }
    return changed;
  }
}
