package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.Effect.RemoveTaints;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintSafety;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.failover.failovers.NodeTaints.Own;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes DRBD taints from a group's nodes, after checking for other groups on them. No calls are
 * made if there are no such taints.
 */
final class TaintRemoval {

  private static final Logger LOG = LoggerFactory.getLogger(TaintRemoval.class);

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final NodeTaints nodes;
  private final OwnershipStore ownerships;

  TaintRemoval(
      TenantRuntime runtime, GroupViews views, NodeTaints nodes, OwnershipStore ownerships) {
    this.runtime = runtime;
    this.views = views;
    this.nodes = nodes;
    this.ownerships = ownerships;
  }

  /**
   * @return empty if the site's API server is unreachable, which does not show that no VM is
   *     affected
   */
  Optional<Check> findAffectedGroups(GroupId group, ClusterId site, List<NodeTaint> taints) {
    try {
      return Optional.of(new Check(runtime.now(), affectedGroups(group, site, names(taints))));
    } catch (RuntimeException notAnswered) {
      LOG.atWarn()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("group", group)
          .addKeyValue("cluster", site)
          .addKeyValue("reason", String.valueOf(notAnswered.getMessage()))
          .log("failed to list VMs of other groups on tainted nodes");
      return Optional.empty();
    }
  }

  private AffectedGroups affectedGroups(GroupId group, ClusterId site, Set<String> on) {
    return await(
        nodes.affectedGroups(
            group,
            site,
            on,
            new Own(
                views.movingTo(site),
                other -> views.carried(other, site, on, runtime.now()),
                views::memberOf)));
  }

  /** The result of a removal. */
  record Removal(Check asked, List<NodeTaint> removed) {}

  /**
   * Removes the taints that are safe to remove. The nodes are read first, then other groups are
   * looked up, and the write fails if a node has changed in between.
   */
  Removal remove(GroupId group, GroupObservation observed, RemoveTaints effect) {
    ClusterId site = effect.cluster();
    Map<String, Set<String>> wanted = new TreeMap<>();
    effect
        .taints()
        .forEach(t -> wanted.computeIfAbsent(t.node(), _ -> new TreeSet<>()).add(t.key()));
    List<NodeTaints.ObservedNode> read = new ArrayList<>();
    for (String node : wanted.keySet()) {
      await(nodes.read(site, node, views.drbdTaints())).ifPresent(read::add);
    }
    boolean stillOurs = await(ownerships.read(group)).equals(observed.ownership());
    Check asked = new Check(runtime.now(), affectedGroups(group, site, names(effect.taints())));
    List<NodeTaint> removed = new ArrayList<>();
    if (!stillOurs || !TaintSafety.mayRemove(asked.affected(), effect.stored())) {
      return new Removal(asked, removed);
    }
    for (NodeTaints.ObservedNode node : read) {
      List<NodeTaint> there = effect.taints().stream().filter(node::has).toList();
      if (!there.isEmpty()) {
        await(
            nodes.remove(
                site, node, there.stream().map(NodeTaint::key).collect(Collectors.toSet())));
        removed.addAll(there);
      }
    }
    return new Removal(asked, removed);
  }

  Future<?> release(GroupId group, Effect.ReleaseDisks effect) {
    return nodes
        .release(effect.cluster(), effect.node(), effect.resources())
        .onSuccess(released ->
            released.forEach(resource ->
                LOG.atInfo()
                    .addKeyValue("tenant", runtime.tenant())
                    .addKeyValue("group", group)
                    .addKeyValue("node", effect.node())
                    .addKeyValue("resource", resource)
                    .log("disk released from the start-up taint")));
  }

  private static Set<String> names(List<NodeTaint> taints) {
    return taints.stream().map(NodeTaint::node).collect(Collectors.toSet());
  }
}
