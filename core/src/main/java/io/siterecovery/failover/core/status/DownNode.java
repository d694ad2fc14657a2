package io.siterecovery.failover.core.status;

import java.util.List;
import java.util.Optional;

/**
 * A node that is down, as one group sees it.
 *
 * @param confirmed whether Kubernetes agrees
 * @param replaceable whether LINSTOR manages the group's replicas
 * @param vms the group's VMs that are down with it
 * @param restartObstacle why they cannot restart at the same site
 * @param splitBrain whether the other site may be the stale side of a split brain
 */
public record DownNode(
    String name,
    String site,
    boolean confirmed,
    boolean hasReplica,
    boolean replaceable,
    List<String> vms,
    Optional<String> restartObstacle,
    boolean splitBrain) {}
