package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the resources that were Primary, with an asynchronous peer, when an earlier boot of
 * this node ended. Their last acknowledged writes may not have left the node, and the resync can
 * have undone them. The replicas are equal afterwards, so DRBD shows no trace of it.
 *
 * <p>The memory is the node's last record in the site's topic. It ends when the other site becomes
 * Primary, because the failover that led there has reported it.
 */
public final class CrashMemory {

  private final String bootId;
  private final Map<String, Instant> crashes = new HashMap<>();

  /**
   * @param bootId empty if it is unknown
   */
  public CrashMemory(String bootId) {
    this.bootId = bootId;
  }

  /** Takes the last states of the agent's previous run. */
  public void inherit(Collection<DrbdResourceState> earlier, Instant now) {
    for (DrbdResourceState state : earlier) {
      if (hasCrashed(state)) {
        crashes.put(state.resource(), now);
      } else if (state.crashedBefore() != null) {
        crashes.put(state.resource(), state.crashedBefore());
      }
    }
  }

  private boolean hasCrashed(DrbdResourceState last) {
    return !bootId.isEmpty()
        && last.bootId() != null
        && !last.bootId().equals(bootId)
        && last.role().is(Role.PRIMARY)
        && last.peers().stream().anyMatch(CrashMemory::isAsynchronous);
  }

  /** The state to publish. */
  public DrbdResourceState on(DrbdResourceState state) {
    if (state.peers().stream().anyMatch(p -> isAsynchronous(p) && p.role().is(Role.PRIMARY))) {
      crashes.remove(state.resource());
    }
    return state.withBoot(bootId.isEmpty() ? null : bootId, crashes.get(state.resource()));
  }

  private static boolean isAsynchronous(Peer peer) {
    return peer.protocol() != null && !peer.protocol().equals("C");
  }
}
