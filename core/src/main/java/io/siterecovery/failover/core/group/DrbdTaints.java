package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Taints of DRBD's agents that keep VMs of the group from starting, by site.
 *
 * @param tolerated whether the group's VMs tolerate the taints; if not, the taints are removed
 * @param bystanders other groups that were seen on the tainted nodes; there may be more
 * @param always keys of taints that VMs tolerate even if no node has such a taint now
 */
public record DrbdTaints(
        boolean tolerated,
        Map<ClusterId, List<NodeTaint>> inTheWay,
        Map<ClusterId, AffectedGroups> bystanders,
        Set<String> always) {

    public static final DrbdTaints NONE = new DrbdTaints(false, Map.of());

    public DrbdTaints(boolean tolerated, Map<ClusterId, List<NodeTaint>> inTheWay) {
        this(tolerated, inTheWay, Map.of());
    }

    public DrbdTaints(
            boolean tolerated,
            Map<ClusterId, List<NodeTaint>> inTheWay,
            Map<ClusterId, AffectedGroups> bystanders) {
        this(tolerated, inTheWay, bystanders, Set.of());
    }

    /**
     * For an emergency: no taint is removed, and the VMs also tolerate taints that DRBD's agents
     * set after the VMs were told to start.
     */
    public DrbdTaints toleratingAll(Set<String> keys) {
        return new DrbdTaints(true, inTheWay, bystanders, keys);
    }

    AffectedGroups bystandersAt(ClusterId site) {
        return bystanders.getOrDefault(site, AffectedGroups.NONE);
    }

    public List<NodeTaint> toRemoveAt(ClusterId site) {
        return tolerated ? List.of() : inTheWay.getOrDefault(site, List.of());
    }

    /** Keys of the taints that have to be tolerated by VMs which are started now. */
    public Set<String> toTolerateAt(ClusterId site) {
        if (!tolerated) {
            return Set.of();
        }
        Set<String> keys = new TreeSet<>(always);
        inTheWay.getOrDefault(site, List.of()).forEach(taint -> keys.add(taint.key()));
        return keys;
    }
}
