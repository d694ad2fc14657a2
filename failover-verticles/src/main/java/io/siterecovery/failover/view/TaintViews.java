package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintSafety;
import io.siterecovery.failover.core.taint.TaintSafety.SiteNode;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.Tolerations;
import io.siterecovery.platform.Tenant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads the taints of DRBD's high-availability agents, and finds the groups that they affect. */
final class TaintViews {

  private final TenantView view;
  private final Tenant tenant;
  private final Set<String> keys;

  TaintViews(TenantView view, Tenant tenant) {
    this.view = view;
    this.tenant = tenant;
    List<String> given = tenant.zone().drbdTaints();
    this.keys = given == null ? Tolerations.DRBD_TAINTS : Set.copyOf(given);
  }

  Set<String> keys() {
    return keys;
  }

  boolean any(ClusterId site) {
    return view.hasTaints(site.name(), keys);
  }

  /** Nodes that have the start-up taint. */
  Set<String> closed(ClusterId site) {
    if (!view.hasTaints(site.name(), Set.of(ApiGroups.NODE_NOT_READY))) {
      return Set.of();
    }
    Set<String> nodes = new TreeSet<>();
    view.list(site.name(), ResourceKind.NODE, "")
        .forEach((name, fact) -> {
          if (fact instanceof NodeFact node
              && node.taintKeys().contains(ApiGroups.NODE_NOT_READY)) {
            nodes.add(name);
          }
        });
    return Collections.unmodifiableSet(nodes);
  }

  /** The taints that affect a group. Nodes are read only if one of them has such a taint. */
  DrbdTaints of(GroupId group, List<Site> sites, Replication replication) {
    Map<ClusterId, List<NodeTaint>> blocking = new HashMap<>();
    Map<ClusterId, AffectedGroups> bystanders = new HashMap<>();
    for (Site site : sites) {
      List<NodeTaint> taints =
          any(site.cluster())
              ? TaintSafety.blocking(
                  replication, site.cluster(), nodes(site.cluster()), running(site))
              : List.of();
      if (!taints.isEmpty()) {
        blocking.put(site.cluster(), taints);
        Set<String> nodes = taints.stream().map(NodeTaint::node).collect(Collectors.toSet());
        bystanders.put(
            site.cluster(),
            new NodeUsers(view, tenant.name()).besides(group, site.cluster().name(), nodes));
      }
    }
    return blocking.isEmpty()
        ? DrbdTaints.NONE
        : new DrbdTaints(
            "Tolerate".equals(tenant.zone().taintPolicy()), blocking, bystanders, Set.of());
  }

  Taints withCause(List<NodeTaint> blocking, ClusterId site) {
    return Taints.observed(
        blocking,
        TaintSafety.isCauseGone(
            blocking,
            view.agents().drbdOf(site.name()).stream().map(RoutedDrbdState::state).toList()));
  }

  private static Set<String> running(Site site) {
    return site.members().stream()
        .filter(m -> m.power() == Power.UP)
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  private List<SiteNode> nodes(ClusterId cluster) {
    List<SiteNode> nodes = new ArrayList<>();
    view.list(cluster.name(), ResourceKind.NODE, "")
        .forEach((name, fact) -> {
          if (fact instanceof NodeFact node) {
            nodes.add(
                new SiteNode(
                    name,
                    node.ready() && !node.unschedulable(),
                    node.taintKeys().stream().filter(keys::contains).toList()));
          }
        });
    return nodes;
  }
}
