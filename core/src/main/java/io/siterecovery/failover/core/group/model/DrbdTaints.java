package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * DRBD node taints that prevent the group's VMs from starting, by site.
 *
 * @param tolerated whether the group's VMs tolerate the taints; if not, the taints are removed
 * @param otherGroups other groups observed on the tainted nodes; may be incomplete
 * @param always keys of taints that VMs tolerate even if no node has such a taint now
 */
public record DrbdTaints(
    boolean tolerated,
    Map<ClusterId, List<NodeTaint>> blocking,
    Map<ClusterId, AffectedGroups> otherGroups,
    Set<String> always) {

  public static final DrbdTaints NONE = new DrbdTaints(false, Map.of());

  public DrbdTaints(boolean tolerated, Map<ClusterId, List<NodeTaint>> blocking) {
    this(tolerated, blocking, Map.of(), Set.of());
  }

  /**
   * For an emergency failover: no taint is removed, and the VMs also tolerate taints that are set
   * after they are started.
   */
  public DrbdTaints toleratingAll(Set<String> keys) {
    return new DrbdTaints(true, blocking, otherGroups, keys);
  }

  public AffectedGroups otherGroupsAt(ClusterId site) {
    return otherGroups.getOrDefault(site, AffectedGroups.NONE);
  }

  public List<NodeTaint> toRemoveAt(ClusterId site) {
    return tolerated ? List.of() : blocking.getOrDefault(site, List.of());
  }

  /** Keys of the taints that have to be tolerated by VMs which are started now. */
  public Set<String> toTolerateAt(ClusterId site) {
    if (!tolerated) {
      return Set.of();
    }
    Set<String> keys = new TreeSet<>(always);
    blocking.getOrDefault(site, List.of()).forEach(taint -> keys.add(taint.key()));
    return Collections.unmodifiableSet(keys);
  }
}
