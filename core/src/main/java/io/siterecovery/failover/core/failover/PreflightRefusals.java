package io.siterecovery.failover.core.failover;

import static java.util.stream.Collectors.joining;

import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.failover.GroupSeen.Health;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the refusals of orders that are refused before anything is changed. */
final class PreflightRefusals {

    static Refusal unknownCluster(FailoverOrder order, Set<ClusterId> clusters) {
        return Refusal.of(
                        "UnknownCluster",
                        "targetCluster %s is no cluster of this deployment",
                        order.spec().targetCluster())
                .next(
                        "order again under another name, to %s (primary and dr name them, too)",
                        String.join(" or ", clusters.stream().map(ClusterId::name).toList()));
    }

    static Refusal unknownGroup(FailoverOrder order, List<GroupId> similar) {
        String meant = similar.stream().map(GroupId::toString).collect(joining(" or "));
        return Refusal.of(
                        "UnknownGroup",
                        "there is no ProtectionGroup %s%s",
                        named(order),
                        meant.isEmpty() ? "" : "; did you mean " + meant + "?")
                .next("order again under another name; kubectl get pg -A lists all groups");
    }

    static Refusal invalid(GroupId object, String why) {
        return Refusal.of(
                        "GroupFailed",
                        "ProtectionGroup %s cannot be protected as it is written",
                        object)
                .next(
                        "correct it with kubectl edit pg %s -n %s, then order again under another"
                                + " name",
                        object.name(), object.namespace())
                .seen(List.of(why));
    }

    /** For a group that may still be found, because not all clusters have answered. */
    static Refusal notFoundYet(FailoverOrder order) {
        return Refusal.of(
                        "NotAnswering",
                        "no ProtectionGroup %s is known, and not all clusters of this deployment"
                                + " answered",
                        named(order))
                .next("see which does not: kubectl get protectionzones -A on the quorum cluster");
    }

    private static String named(FailoverOrder order) {
        String namespace = order.spec().protectionGroupNamespace();
        return order.spec().protectionGroup()
                + (namespace == null ? "" : " in namespace " + namespace);
    }

    /** For a target on which no VM can be started now. */
    static Refusal targetSilent(ClusterId target, Map<ClusterId, Optional<Diagnosis>> sites) {
        return sites.getOrDefault(target, Optional.empty())
                .map(Diagnosis::unread)
                .filter(why -> !why.isEmpty())
                .map(why -> targetUnread(target, why))
                .orElseGet(() -> targetSilent(target));
    }

    private static Refusal targetUnread(ClusterId target, String why) {
        return Refusal.of(
                        "NotAnswering",
                        "%s answers, but the control plane cannot read all of its objects, so no VM"
                                + " is started there",
                        target)
                .next(
                        "see whether all definitions are installed there and the control plane's"
                                + " account has its rights (rbac-workload.yaml); then order again"
                                + " under another name")
                .seen(List.of(why));
    }

    private static Refusal targetSilent(ClusterId target) {
        return Refusal.of(
                        "NotAnswering",
                        "%s did not answer, and VMs are started only where the API server answers",
                        target)
                .next("see whether its API server runs and can be reached");
    }

    /** For an order to the lost site itself: its user has probably mixed up source and target. */
    static Refusal holderLost(GroupId group, ClusterId lost, Set<ClusterId> clusters) {
        Refusal refusal =
                Refusal.of(
                        "NotAnswering", "%s is on %s already, and that site is lost", group, lost);
        return clusters.stream()
                .filter(site -> !site.equals(lost))
                .findFirst()
                .map(
                        other ->
                                refusal.next(
                                        "to start it on %s, %s",
                                        other, NextStep.emergency(group, other)))
                .orElse(refusal);
    }

    static Refusal ambiguous(FailoverOrder order, List<GroupId> candidates) {
        return Refusal.of(
                        "AmbiguousGroup",
                        "several groups are named %s: %s",
                        order.spec().protectionGroup(),
                        String.join(", ", candidates.stream().map(GroupId::toString).toList()))
                .next("order again under another name, with spec.protectionGroupNamespace");
    }

    static Refusal noHolder(GroupId group, GroupSeen at) {
        return Refusal.of("Unclaimed", "no site holds %s, so it cannot be moved", group)
                .next(
                        "condition Owned of %s says what to do; a new group needs both sites to"
                                + " answer, and its VMs to run on one of them only",
                        NextStep.describe(group))
                .seen(at.failure().stream().toList());
    }

    static Refusal betweenSites(GroupId group, Ownership ownership) {
        return Refusal.of(
                        "BetweenSites",
                        "%s runs nowhere: it is %s",
                        group,
                        FailureRefusals.describe(ownership.holder()))
                .next(
                        "wait until the site that it left answers: it is given back then. If that"
                                + " site is lost for good, order an emergency%s",
                        ownership.holder() instanceof Holder.Moving(_, var to)
                                ? ": " + NextStep.emergency(group, to)
                                : " to the other one");
    }

    static Refusal alreadyThere(GroupId group, ClusterId target) {
        return Refusal.of("AlreadyThere", "%s already runs on %s; nothing to do", group, target);
    }

    static Refusal replication(GroupId group, Health health) {
        List<String> seen = Stream.of(health.reason()).filter(r -> !r.isEmpty()).toList();
        if (health.resync().isPresent()) {
            return Refusal.of(
                            "Reprotecting",
                            "%s is not in sync yet: %s",
                            group,
                            health.resync().get().described())
                    .next("wait for that; a planned failover moves all data")
                    .seen(seen);
        }
        return Refusal.of(
                        "ReplicationNotHealthy",
                        "replication of %s is %s, and a planned failover moves all data",
                        group,
                        health.verdict() == Health.Verdict.DEGRADED ? "Degraded" : "Unknown")
                .next("mend what %s lists", NextStep.describe(group))
                .seen(seen);
    }

    /** The product documents prescribe the first two lines. */
    static Refusal unsafe(FailoverPlan plan, Taints taints, AffectedGroups whom) {
        boolean forceHelps = whom.unlessForced(true).isEmpty();
        return Refusal.of(
                "UnsafeToRemoveTaints",
                """
                UNSAFE to remove taints on %s - other Protection Groups have running VMs
                Conflicting PGs: %s
                %s keeps this group's VMs from starting there, and taking it off touches theirs.\
                 Nothing was changed. Wait until they are gone, or %s\
                """,
                plan.target(),
                whom.described(plan.group().namespace()),
                taints.described(),
                forceHelps
                        ? "order again with force: true, which passes over groups of this"
                                + " deployment only"
                        : "ask the platform's administrator: force does not pass over other"
                                + " deployments");
    }

    static Refusal whoseTaints(ClusterId target, Taints taints) {
        return Refusal.of(
                        "TaintsNotChecked",
                        "%s did not say whose VMs run where, so DRBD's taints cannot be removed"
                                + " there; nothing was changed",
                        target)
                .next(
                        "see whether its API server is slow, or the control plane's account may not list VMs there")
                .seen(List.of(taints.described()));
    }

    /** Adds to a refusal that the other VMs could be moved without these. */
    static Refusal orWithout(Refusal why, List<LeftBehind> left) {
        String others =
                "to move the others now and leave %s behind, stopped on both sites, order again"
                                .formatted(String.join(", ", LeftBehind.names(left)))
                        + " with partial: Allow";
        return why.next(
                why.next().isEmpty() ? "%s" : why.next().replace("%", "%%") + "\nNext: %s", others);
    }

    private PreflightRefusals() {}
}
