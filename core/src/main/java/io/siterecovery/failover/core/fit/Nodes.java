package io.siterecovery.failover.core.fit;

import io.siterecovery.events.cluster.NodeFact;
import java.util.Map;
import java.util.Set;

/**
 * The nodes of a site.
 *
 * @param byName empty if they are not known
 * @param passedTaints keys of taints that a failover removes, or that the VMs will tolerate
 */
public record Nodes(Map<String, NodeFact> byName, Set<String> passedTaints) {

  public static final Nodes UNKNOWN = new Nodes(Map.of(), Set.of());
}
