package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes quorum by a majority of replicas from quorum after a forced promotion. DRBD prints
 * {@code quorum:yes} for both, but only a majority ensures that no other node can write.
 *
 * <p>Votes are counted as in DRBD: with equal votes, a replica without a disk can preserve quorum,
 * but it cannot restore it.
 *
 * <p>There is one for each resource and stream.
 */
final class QuorumWatch {

  private @Nullable Boolean had;
  private @Nullable Boolean regainedAlone;

  /** Updates the result. Must be called after each complete kernel event. */
  void observe(ResourceTable.Resource resource) {
    Boolean has = quorum(resource);
    if (has == null) {
      return;
    }
    if (has && seesMajority(resource)) {
      regainedAlone = false;
    } else if (has && Boolean.FALSE.equals(had)) {
      regainedAlone = true;
    }
    had = has;
  }

  /** Absent while unknown: quorum may have been forced before this stream. */
  @Nullable Boolean regainedAlone() {
    return regainedAlone;
  }

  private static @Nullable Boolean quorum(ResourceTable.Resource resource) {
    if (resource.volumes.isEmpty()) {
      return null;
    }
    boolean all = true;
    for (Attributes volume : resource.volumes.values()) {
      Boolean quorum = volume.truth(Key.QUORUM);
      if (quorum == null) {
        return null;
      }
      all &= quorum;
    }
    return all;
  }

  /**
   * Whether this node is connected to a majority. Only replicas with a disk vote. A node without
   * any connection never has a majority, even if its peers were removed.
   */
  private static boolean seesMajority(ResourceTable.Resource resource) {
    boolean client =
        resource.volumes.values().stream().allMatch(volume -> volume.is(Key.CLIENT, true));
    int voters = client ? 0 : 1;
    int visible = voters;
    boolean alone = true;
    for (ResourceTable.Peer peer : resource.peers.values()) {
      boolean connected = peer.attributes.is(Key.CONNECTION, ConnectionState.CONNECTED);
      alone &= !connected;
      boolean diskless =
          !peer.volumes.isEmpty()
              && peer.volumes.values().stream()
                  .allMatch(volume -> volume.is(Key.PEER_CLIENT, true));
      if (!diskless) {
        voters++;
        visible += connected ? 1 : 0;
      }
    }
    return !alone && 2 * visible > voters;
  }
}
