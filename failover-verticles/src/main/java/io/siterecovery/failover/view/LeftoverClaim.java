package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;

/**
 * The entry in a site's fence of a PVC that is gone, or that is the last one of its disk.
 *
 * @param group the group whose fencing token the entry has
 */
public record LeftoverClaim(GroupId group, ClusterId site, FenceFact fence, String entry) {}
