package io.siterecovery.failover.groups;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.Optional;

/**
 * The part of a group on one cluster.
 *
 * @param site empty for the quorum cluster
 */
record GroupAt(GroupId group, Optional<ClusterId> site) {

  @Override
  public String toString() {
    return group + site.map(cluster -> " on " + cluster).orElse("");
  }
}
