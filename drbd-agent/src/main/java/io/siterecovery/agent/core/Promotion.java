package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import org.jspecify.annotations.Nullable;

/**
 * Whether DRBD would make a resource Primary on this node. drbdsetup derives that from the other
 * values; versions before 9.14 do not print it.
 *
 * <p>Safety: the derived value is "no" on a node that needs the disk of a peer, although DRBD may
 * accept that.
 */
final class Promotion {

  /** Absent without a quorum, which DRBD 8.4 does not have. */
  static @Nullable Boolean isPossible(ResourceTable.Resource resource) {
    Boolean printed = resource.attributes.truth(Key.MAY_PROMOTE);
    if (printed != null) {
      return printed;
    }
    boolean possible = !resource.volumes.isEmpty() && !isPrimaryAnywhere(resource);
    possible &= !resource.attributes.is(Key.FORCE_IO_FAILURES, true);
    for (Attributes volume : resource.volumes.values()) {
      Boolean quorum = volume.truth(Key.QUORUM);
      if (quorum == null) {
        return null;
      }
      possible &= quorum && volume.is(Key.DISK, DiskState.UP_TO_DATE);
    }
    return possible;
  }

  private static boolean isPrimaryAnywhere(ResourceTable.Resource resource) {
    return resource.attributes.is(Key.ROLE, Role.PRIMARY)
        || resource.peers.values().stream()
            .anyMatch(peer -> peer.attributes.is(Key.ROLE, Role.PRIMARY));
  }

  private Promotion() {}
}
