package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import org.jspecify.annotations.Nullable;

/** Detects changes of a resource that need a reaction. */
final class Transitions {

  /**
   * Whether a role became Secondary, here or on a peer. A planned failover then waits for the
   * statistics.
   */
  static boolean demoted(DrbdResourceState before, DrbdResourceState now) {
    return becameSecondary(before.role(), now.role())
        || now.peers().stream()
            .anyMatch(peer -> {
              Peer old = peer(before, peer.nodeId());
              return old != null && becameSecondary(old.role(), peer.role());
            });
  }

  /**
   * Whether options may have changed. They are set before an object appears; network options are
   * set before it connects.
   */
  static boolean mayBeReconfigured(@Nullable DrbdResourceState before, DrbdResourceState now) {
    return before == null
        || now.peers().stream()
            .anyMatch(peer -> {
              Peer old = peer(before, peer.nodeId());
              return old == null
                  || (peer.connection().is(ConnectionState.CONNECTED)
                      && !old.connection().is(ConnectionState.CONNECTED));
            });
  }

  /** Whether a connection has stopped carrying writes. */
  static boolean interrupted(DrbdResourceState before, DrbdResourceState now) {
    return now.peers().stream()
        .anyMatch(peer -> {
          Peer old = peer(before, peer.nodeId());
          return old != null && old.interruption() == null && peer.interruption() != null;
        });
  }

  private static boolean becameSecondary(Word<Role> before, Word<Role> now) {
    return before.is(Role.PRIMARY) && now.is(Role.SECONDARY);
  }

  private static @Nullable Peer peer(DrbdResourceState state, int nodeId) {
    for (Peer peer : state.peers()) {
      if (peer.nodeId() == nodeId) {
        return peer;
      }
    }
    return null;
  }

  private Transitions() {}
}
