package io.siterecovery.failover.core.taint;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether DRBD's taints prevent the start of a group, and which other groups the removal of
 * these taints would harm.
 *
 * <p>A taint affects all VMs of its node. It is therefore removed only if a VM of the group has no
 * other node, DRBD lets the group write on this node, and no other group of any deployment has VMs
 * there or about to be scheduled there.
 */
public final class TaintSafety {

  /** How long the list of affected groups is reused before the API server is queried again. */
  public static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * A node of the site.
   *
   * @param open whether the node is ready and accepts pods, apart from DRBD's taints
   * @param drbd keys of DRBD's taints on the node
   */
  public record SiteNode(String name, boolean open, List<String> drbd) {}

  /**
   * A VM that runs or starts, as an API server reports it.
   *
   * @param node empty if the VM has no node yet
   * @param token fencing token of the VM; empty if the VM has none
   * @param member group of this deployment that lists the VM, if the VM has no fencing token
   *     because it was recreated or has not been annotated yet
   */
  public record Instance(
      Optional<String> node, Optional<FencingToken> token, Optional<GroupId> member) {}

  /**
   * Taints that prevent VMs of the group from starting at the site. If a VM has all its disks on an
   * untainted node, no taint has to be removed for this VM.
   *
   * @param running VMs that run at the site already
   */
  public static List<NodeTaint> blocking(
      Replication replication, ClusterId site, Collection<SiteNode> nodes, Set<String> running) {
    Set<String> vms = new TreeSet<>();
    replication.volumes().forEach(v -> vms.add(v.vm()));
    vms.removeAll(running);
    Set<String> closed = new TreeSet<>();
    for (String vm : vms) {
      List<SiteNode> homes =
          nodes.stream()
              .filter(SiteNode::open)
              .filter(n -> carries(replication, site, n.name(), vm))
              .toList();
      if (homes.stream().noneMatch(n -> n.drbd().isEmpty())) {
        homes.forEach(n -> closed.add(n.name()));
      }
    }
    return nodes.stream()
        .filter(n -> closed.contains(n.name()))
        .flatMap(n -> n.drbd().stream().map(key -> new NodeTaint(n.name(), key)))
        .toList();
  }

  private static boolean carries(Replication replication, ClusterId site, String node, String vm) {
    return replication.volumes().stream()
        .filter(v -> v.vm().equals(vm))
        .allMatch(v -> reportsOn(replication, site, node, v).findAny().isPresent());
  }

  private static Stream<NodeReport> reportsOn(
      Replication replication, ClusterId site, String node, GroupVolume volume) {
    return volume.resource().stream()
        .flatMap(r -> replication.reportsOf(r, site).stream())
        .filter(NodeReport::hasDisk)
        .filter(r -> r.node().equals(node));
  }

  /**
   * Other groups that have VMs on the given nodes, or about to be scheduled there.
   *
   * @param found all VMs of the site that run or start
   * @param inProgress groups of this deployment that are failing over to the site
   * @param carried whether the given nodes have disks of a group of this deployment
   */
  public static AffectedGroups affectedGroups(
      String deployment,
      GroupId group,
      Set<String> nodes,
      List<Instance> found,
      Set<GroupId> inProgress,
      Predicate<GroupId> carried) {
    Set<GroupId> groups = new HashSet<>();
    Set<String> others = new HashSet<>();
    for (Instance instance : found) {
      boolean there = instance.node().map(nodes::contains).orElse(true);
      if (!there) {
        continue;
      }
      Optional<FencingToken> theirs =
          instance.token().filter(c -> !c.deployment().equals(deployment));
      if (theirs.isPresent()) {
        // The disks of other deployments are unknown here, so any of their unscheduled VMs
        // might land on these nodes.
        others.add(theirs.get().deployment() + "/" + theirs.get().group());
        continue;
      }
      instance
          .token()
          .map(token -> GroupId.ofOwnership(token.group()))
          .or(instance::member)
          .filter(id -> instance.node().isPresent() || carried.test(id))
          .ifPresent(groups::add);
    }
    inProgress.stream().filter(carried).forEach(groups::add);
    groups.remove(group);
    return new AffectedGroups(groups, others.size());
  }

  /** Whether the taints may be removed now: the stored plan names every affected group. */
  public static boolean mayRemove(AffectedGroups whom, TaintRemovalRecord stored) {
    return whom.without(stored.overridden()).isEmpty();
  }

  /**
   * The plan to store next. It adds taints that were caused by disks of other groups, the groups
   * that {@code force} overrides, and the reason for waiting.
   */
  public static TaintRemovalRecord next(
      TaintRemovalRecord stored,
      Taints taints,
      Replication replication,
      ClusterId site,
      String namespace,
      boolean forced,
      Instant now) {
    List<NodeTaint> ready = ready(taints, replication, site, now);
    AffectedGroups whom = taints.check().map(Taints.Check::affected).orElse(AffectedGroups.NONE);
    Set<String> removed = new TreeSet<>(stored.removed());
    ready.forEach(t -> removed.add(t.toString()));
    Set<String> despite = new TreeSet<>(stored.despite());
    if (forced && whom.unlessForced(true).isEmpty() && !ready.isEmpty()) {
      despite.addAll(whom.named());
    }
    AffectedGroups waited = whom.without(despite);
    return new TaintRemovalRecord(
        stored.until(),
        List.copyOf(removed),
        List.copyOf(despite),
        waitsFor(taints, ready, waited, namespace));
  }

  /**
   * Taints that may be removed because DRBD lets the group write on the node: other disks have
   * caused these taints.
   */
  public static List<NodeTaint> ready(
      Taints taints, Replication replication, ClusterId site, Instant now) {
    return taints.blocking().stream()
        .filter(t -> writable(replication, site, t.node(), now))
        .toList();
  }

  /**
   * Whether to query the API server for affected groups now: before each removal, and again once a
   * result that forbids the removal is {@link #RECHECK_INTERVAL} old.
   */
  public static boolean shouldCheck(Taints taints, TaintRemovalRecord stored, Instant now) {
    return taints
        .check()
        .map(asked ->
            mayRemove(asked.affected(), stored) || !asked.at().plus(RECHECK_INTERVAL).isAfter(now))
        .orElse(true);
  }

  /**
   * Whether DRBD can write all disks of this deployment on the tainted nodes again. Disks of other
   * deployments are not known here.
   */
  public static boolean isCauseGone(List<NodeTaint> taints, Collection<DrbdResourceState> onSite) {
    Set<String> nodes = taints.stream().map(NodeTaint::node).collect(Collectors.toSet());
    return onSite.stream().filter(s -> nodes.contains(s.node())).allMatch(TaintSafety::writes);
  }

  private static boolean writes(DrbdResourceState state) {
    return !Boolean.TRUE.equals(state.forceIoFailures())
        && state.volumes().stream().allMatch(v -> Boolean.TRUE.equals(v.quorum()));
  }

  private static boolean writable(
      Replication replication, ClusterId site, String node, Instant now) {
    return replication.reports().stream()
        .filter(r -> r.cluster().equals(site) && r.node().equals(node) && r.hasDisk())
        .allMatch(r -> r.isCurrentAt(now, Freshness.PROOF) && writes(r.state()));
  }

  private static String waitsFor(
      Taints taints, List<NodeTaint> ready, AffectedGroups waited, String namespace) {
    List<String> reasons = new ArrayList<>();
    List<NodeTaint> own = new ArrayList<>(taints.blocking());
    own.removeAll(ready);
    if (!own.isEmpty()) {
      reasons.add(
          "DRBD has not reported this group's disks as writable on the tainted nodes: "
              + Taints.described(own));
    }
    if (!waited.isEmpty() && !ready.isEmpty()) {
      reasons.add("other Protection Groups have running VMs there: " + waited.described(namespace));
    }
    return String.join("; ", reasons);
  }

  private TaintSafety() {}
}
