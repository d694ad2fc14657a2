package io.siterecovery.failover.core.taint;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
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
 * <p>A taint affects all VMs of its node. So a taint is only removed if a VM of the group has no
 * other node, if DRBD lets the group write on this node, and if no other group of any deployment
 * has VMs there or on their way there.
 */
public final class TaintSafety {

    /**
     * Minimum age of the API server's answer about other groups before the API server is asked
     * again.
     */
    public static final Duration ASK_AGAIN = Duration.ofSeconds(1);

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
     * @param claim claim annotation of the VM; empty if the VM has none
     * @param member group of this deployment that lists the VM, if the VM has no claim annotation:
     *     the VM was created again, or the control plane has not written the annotation yet
     */
    public record Instance(
            Optional<String> node, Optional<Claim> claim, Optional<GroupId> member) {}

    /**
     * Taints that prevent VMs of the group from starting at the site. If a VM has all its disks on
     * an untainted node, no taint has to be removed for this VM.
     *
     * @param running VMs that run at the site already
     */
    public static List<NodeTaint> inTheWay(
            Replication replication,
            ClusterId site,
            Collection<SiteNode> nodes,
            Set<String> running) {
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

    private static boolean carries(
            Replication replication, ClusterId site, String node, String vm) {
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
     * Other groups that have VMs on the given nodes, or on their way to these nodes.
     *
     * @param found all VMs of the site that run or start
     * @param underWay groups of this deployment that are moving to the site
     * @param carried whether the given nodes have disks of a group of this deployment
     */
    public static AffectedGroups bystanders(
            String deployment,
            GroupId group,
            Set<String> nodes,
            List<Instance> found,
            Set<GroupId> underWay,
            Predicate<GroupId> carried) {
        Set<GroupId> groups = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (Instance instance : found) {
            boolean there = instance.node().map(nodes::contains).orElse(true);
            if (!there) {
                continue;
            }
            Optional<Claim> theirs =
                    instance.claim().filter(c -> !c.deployment().equals(deployment));
            if (theirs.isPresent()) {
                // This deployment does not know the disks of other deployments. So a VM of another
                // deployment that has no node yet counts as on its way to these nodes.
                others.add(theirs.get().deployment() + "/" + theirs.get().group());
                continue;
            }
            instance.claim()
                    .map(claim -> GroupId.ofOwnership(claim.group()))
                    .or(instance::member)
                    .filter(id -> instance.node().isPresent() || carried.test(id))
                    .ifPresent(groups::add);
        }
        underWay.stream().filter(carried).forEach(groups::add);
        groups.remove(group);
        return new AffectedGroups(groups, others.size());
    }

    /** Whether the taints may be removed now: the stored plan names every affected group. */
    public static boolean mayRemove(AffectedGroups whom, TaintRemovalPlan stored) {
        return whom.without(stored.passedOver()).isEmpty();
    }

    /**
     * The plan to store next. It adds taints that other disks than the group's have caused, groups
     * that {@code force} ignores, and the reason for waiting.
     */
    public static TaintRemovalPlan next(
            TaintRemovalPlan stored,
            Taints taints,
            Replication replication,
            ClusterId site,
            String namespace,
            boolean forced,
            Instant now) {
        List<NodeTaint> ready = ready(taints, replication, site, now);
        AffectedGroups whom = taints.asked().map(Taints.Asked::whom).orElse(AffectedGroups.NONE);
        Set<String> removed = new TreeSet<>(stored.removed());
        ready.forEach(t -> removed.add(t.toString()));
        Set<String> despite = new TreeSet<>(stored.despite());
        if (forced && whom.unlessForced(true).isEmpty() && !ready.isEmpty()) {
            despite.addAll(whom.named());
        }
        AffectedGroups waited = whom.without(despite);
        return new TaintRemovalPlan(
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
        return taints.inTheWay().stream()
                .filter(t -> writable(replication, site, t.node(), now))
                .toList();
    }

    /**
     * Whether the API server is asked for affected groups now: before the first removal, before
     * each further removal, and again when an answer that forbids the removal is {@link #ASK_AGAIN}
     * old.
     */
    public static boolean asks(Taints taints, TaintRemovalPlan stored, Instant now) {
        return taints.asked()
                .map(
                        asked ->
                                mayRemove(asked.whom(), stored)
                                        || !asked.at().plus(ASK_AGAIN).isAfter(now))
                .orElse(true);
    }

    /**
     * Whether DRBD can write all disks of this deployment on the tainted nodes again. Disks of
     * other deployments are not known here.
     */
    public static boolean isCauseGone(
            List<NodeTaint> taints, Collection<DrbdResourceState> onSite) {
        Set<String> nodes = taints.stream().map(NodeTaint::node).collect(Collectors.toSet());
        return onSite.stream().filter(s -> nodes.contains(s.node())).allMatch(TaintSafety::writes);
    }

    private static boolean writes(DrbdResourceState said) {
        return !Boolean.TRUE.equals(said.forceIoFailures())
                && said.volumes().stream().allMatch(v -> Boolean.TRUE.equals(v.quorum()));
    }

    private static boolean writable(
            Replication replication, ClusterId site, String node, Instant now) {
        return replication.reports().stream()
                .filter(r -> r.cluster().equals(site) && r.node().equals(node) && r.hasDisk())
                .allMatch(r -> r.countsAt(now, Freshness.PROOF) && writes(r.state()));
    }

    private static String waitsFor(
            Taints taints, List<NodeTaint> ready, AffectedGroups waited, String namespace) {
        List<String> words = new ArrayList<>();
        List<NodeTaint> own = new ArrayList<>(taints.inTheWay());
        own.removeAll(ready);
        if (!own.isEmpty()) {
            words.add(
                    "DRBD has not said that the group itself may write there: "
                            + Taints.described(own));
        }
        if (!waited.isEmpty() && !ready.isEmpty()) {
            words.add(
                    "other Protection Groups have running VMs there: "
                            + waited.described(namespace));
        }
        return String.join("; ", words);
    }

    private TaintSafety() {}
}
