package io.siterecovery.failover.failovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.failover.SimilarNames;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupPolicy;
import io.siterecovery.failover.core.group.GroupReport;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Puts together from the view what the decision about a failover depends on. */
public final class FailoverObserver {

    private final GroupViews views;
    private final Tenant tenant;
    private final String instanceId;

    public FailoverObserver(GroupViews views, Tenant tenant, String instanceId) {
        this.views = views;
        this.tenant = tenant;
        this.instanceId = instanceId;
    }

    Preflight.Seen preflight(Stored stored, Instant now) {
        FailoverOrder order = stored.order();
        Subject subject = subject(order, now);
        Optional<ClusterId> target =
                tenant.siteOf(order.spec().targetCluster()).map(ClusterId::new);
        return new Preflight.Seen(
                now,
                views.absenceCounts(now),
                subject,
                target,
                views.diagnoses(now),
                // An emergency does not wait for other groups on the node: its VMs tolerate the
                // taints.
                order.isEmergency() ? Taints.NONE : taints(subject, target, now),
                stored.limits(),
                crowded(),
                leaving(subject));
    }

    /** Reads the spec without parsing it, because that would cost a flood of orders too much. */
    OrderBacklog.Kind kindOf(JsonNode spec) {
        String group = spec.path("protectionGroup").asText();
        return new OrderBacklog.Kind(
                views.groups().stream().anyMatch(g -> g.name().equals(group)) ? group : "",
                tenant.siteOf(spec.path("targetCluster").asText()).orElse(""),
                spec.path("failoverType").asText().equals("emergency"),
                spec.path("force").asBoolean(),
                spec.path("dryRun").asBoolean());
    }

    /** The group whose lock an order has, even if its status does not name the group yet. */
    Optional<GroupId> lockedBy(FailoverOrder order) {
        return views.groups().stream()
                .filter(group -> group.name().equals(order.spec().protectionGroup()))
                .filter(
                        group ->
                                views.ownership(group)
                                        .filter(o -> o.ownership().isLockedBy(order.uid()))
                                        .isPresent())
                .findFirst();
    }

    private Optional<String> leaving(Subject subject) {
        return subject instanceof Subject.Known(var group, _, _)
                ? views.lockOfEnded(group)
                        .map(
                                lock ->
                                        "Failover %s has ended and releases %s"
                                                .formatted(lock.failover(), group))
                : Optional.empty();
    }

    private Optional<String> crowded() {
        OptionalInt most = tenant.granted().failoversAtOnce();
        if (most.isEmpty()) {
            return Optional.empty();
        }
        long running = views.groups().stream().filter(views::isInOperation).count();
        return running < most.getAsInt()
                ? Optional.empty()
                : Optional.of(
                        "%d failovers of the deployment %s are under way, and it may have %d at once"
                                .formatted(running, tenant.name(), most.getAsInt()));
    }

    private Taints taints(Subject subject, Optional<ClusterId> target, Instant now) {
        return subject instanceof Subject.Known(var group, _, _)
                        && target.filter(views::hasDrbdTaints).isPresent()
                ? views.withCause(group(group, now).taints().toRemoveAt(target.get()), target.get())
                : Taints.NONE;
    }

    private Subject subject(FailoverOrder order, Instant now) {
        List<GroupId> named =
                views.groups().stream()
                        .filter(g -> g.name().equals(order.spec().protectionGroup()))
                        .filter(g -> inNamespace(g, order))
                        .toList();
        if (named.isEmpty()) {
            return order.origin().startsWith(FactKey.QUORUM + "/")
                    ? views.hubFault(order.spec().protectionGroup())
                            .<Subject>map(why -> invalidAtHub(order, why))
                            .orElseGet(() -> new Subject.Unknown(similar(order)))
                    : new Subject.Unknown(similar(order));
        }
        List<GroupId> best =
                named.size() == 1 ? named : named.stream().filter(views::isWrittenAtHub).toList();
        if (best.size() != 1) {
            return new Subject.Ambiguous(named);
        }
        GroupId group = best.getFirst();
        GroupObservation seen = views.observe(group, instanceId, now);
        if (seen.definition().isEmpty()) {
            return views.fault(group)
                    .<Subject>map(why -> new Subject.Invalid(group, why))
                    .orElseGet(Subject.Unknown::new);
        }
        return new Subject.Known(group, seen(seen, order), vms -> seen(seen.of(vms), order));
    }

    private Subject invalidAtHub(FailoverOrder order, String why) {
        return new Subject.Invalid(
                new GroupId(tenant.namespace(), order.spec().protectionGroup()), why);
    }

    /** Groups with a similar name. An order from a site gets only names from its own namespace. */
    private List<GroupId> similar(FailoverOrder order) {
        boolean anywhere = order.origin().startsWith(FactKey.QUORUM + "/");
        return SimilarNames.to(
                order.spec().protectionGroup(),
                views.groups().stream().filter(g -> anywhere || inNamespace(g, order)).toList(),
                GroupId::name);
    }

    /**
     * Whether a group is in the namespace that the order names. An order in {@code dr-<d>} may also
     * name {@code dr-<d>} itself for a group that is defined there.
     */
    private boolean inNamespace(GroupId group, FailoverOrder order) {
        String wanted = order.spec().protectionGroupNamespace();
        return wanted == null
                || wanted.equals(group.namespace())
                || (wanted.equals(tenant.namespace())
                        && order.origin().startsWith(FactKey.QUORUM + "/")
                        && views.isWrittenAtHub(group));
    }

    private GroupSeen seen(GroupObservation seen, FailoverOrder order) {
        return new GroupReport(seen)
                .asOrderedTo(
                        tenant.siteOf(order.spec().targetCluster()).map(ClusterId::new),
                        order.isEmergency());
    }

    GroupObservation group(GroupId group, Instant now) {
        return views.observe(group, instanceId, now);
    }

    Observation observe(
            FailoverPlan plan, GroupObservation group, FailoverMemory memory, boolean cancelled) {
        return new Observation(
                group.now(),
                instanceId,
                group.ownership(),
                diagnosed(plan.source(), group),
                diagnosed(plan.target(), group),
                group.replication(),
                memory.fence,
                Optional.ofNullable(memory.topicEnds),
                Optional.ofNullable(memory.inspection),
                memory.desiredStateShown,
                cancelled,
                Taints.seen(group.taints().toRemoveAt(plan.target()))
                        .answered(Optional.ofNullable(memory.neighbours)),
                GroupPolicy.frozenBy(group));
    }

    private Side diagnosed(ClusterId cluster, GroupObservation group) {
        Side side = side(cluster, group);
        return !side.reachable()
                        && views.diagnoses(group.now())
                                .getOrDefault(cluster, Optional.empty())
                                .filter(Diagnosis::isLost)
                                .isPresent()
                ? side.asLost()
                : side;
    }

    static Side side(ClusterId cluster, GroupObservation group) {
        return group.site(cluster).map(group::side).orElseGet(() -> new Side(false, List.of()));
    }
}
