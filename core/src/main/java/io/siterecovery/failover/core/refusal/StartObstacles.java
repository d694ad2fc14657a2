package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Map;
import java.util.Set;

/**
 * Scheduling problems that keep VMs from starting at a site.
 *
 * @param misplaced VMs by name, each with the nodes on which it is scheduled and cannot open its
 *     disks, although it could on another node
 * @param closedNodes rebooted nodes that accept no new VMs because of the start-up taint
 */
public record StartObstacles(
    ClusterId site,
    String namespace,
    Map<String, Set<String>> misplaced,
    Set<String> closedNodes) {}
