package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.replication.Replication;
import java.util.List;

/**
 * The state of the VMs that a group lists or selects, and that have not joined it. It is only for
 * reports: the group does not act on these VMs, and their disks do not affect its failovers.
 *
 * @param sites both sites, with only these VMs
 */
public record UnjoinedVms(List<Site> sites, Replication replication) {}
