package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Optional;

/** The site to which a group's resources are being synced, and the problems there. */
record SyncState(Optional<ClusterId> at, SyncResult found) {

  static SyncState of(GroupObservation observed) {
    Optional<ClusterId> at = SyncDirection.of(observed).map(Direction::to);
    // Problems are stale once their site is no longer the sync target.
    boolean current = at.isPresent() && observed.definitions().site().equals(at);
    return new SyncState(at, current ? observed.definitions() : SyncResult.NONE);
  }

  boolean awaitsDefinitions() {
    return at.isPresent() && !found.compared();
  }

  boolean isBeingCopiedTo(ClusterId site) {
    return at.filter(site::equals).isPresent() && found.preventing(site).isEmpty();
  }

  /** The copies that a VM's former group has deleted can take a while to disappear. */
  boolean willBeCopiedTo(ClusterId site) {
    return at.filter(site::equals).isPresent() && !found.isStuck();
  }
}
