package io.siterecovery.failover.zones;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.findings.DeploymentState;
import io.siterecovery.failover.core.findings.DeploymentState.OpenFailover;
import io.siterecovery.failover.core.findings.DeploymentState.OpenRun;
import io.siterecovery.failover.core.findings.ReportedGroup;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.UnprotectedVms;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Collects what findings are derived from. */
record DeploymentObserver(Tenant tenant, TenantView view, GroupViews views) {

    DeploymentState observe(CustomResourceFact zone, ProtectionZoneStatus status, Instant now) {
        List<ReportedGroup> groups =
                views.groups().stream()
                        .sorted(Comparator.comparing(GroupId::toString))
                        .flatMap(
                                id ->
                                        views
                                                .currentObject(id)
                                                .map(
                                                        object ->
                                                                new ReportedGroup(
                                                                        id,
                                                                        object.status(),
                                                                        object.spec().rpoSeconds()))
                                                .stream())
                        .toList();
        Map<String, RecoveryPlanStatus> plans = new TreeMap<>();
        objects(ResourceKind.RECOVERY_PLAN, _ -> true)
                .forEach(
                        (name, plan) ->
                                plans.put(
                                        name,
                                        ResourceJson.read(
                                                "status",
                                                plan.status(),
                                                RecoveryPlanStatus.class)));
        boolean complete = views.absenceCounts(now);
        return new DeploymentState(
                List.of(tenant.primary(), tenant.dr()),
                status,
                !views.isQuorumUnreachable(),
                complete,
                groups,
                failovers(groups),
                runs(),
                plans,
                complete ? unprotected() : List.of(),
                Optional.ofNullable(zone.meta().annotations().get(ApiGroups.CORDONED)),
                now);
    }

    private List<OpenFailover> failovers(List<ReportedGroup> groups) {
        List<OpenFailover> open = new ArrayList<>();
        objects(ResourceKind.FAILOVER, DeploymentObserver::isOpen)
                .forEach(
                        (name, failover) ->
                                groupOf(failover, groups)
                                        .ifPresent(
                                                group ->
                                                        open.add(
                                                                new OpenFailover(
                                                                        name,
                                                                        group,
                                                                        failover.spec()
                                                                                .has("reprotect"),
                                                                        ResourceJson.read(
                                                                                "status",
                                                                                failover.status(),
                                                                                FailoverStatus
                                                                                        .class)))));
        return open;
    }

    /** Empty for a request that names no group. It is refused at once. */
    private static Optional<GroupId> groupOf(
            CustomResourceFact failover, List<ReportedGroup> groups) {
        JsonNode spec = failover.spec();
        return Optional.ofNullable(failover.status().at("/operation/group").textValue())
                .map(GroupId::parse)
                .or(
                        () ->
                                groups.stream()
                                        .map(ReportedGroup::id)
                                        .filter(
                                                id ->
                                                        id.name()
                                                                        .equals(
                                                                                spec.path(
                                                                                                "protectionGroup")
                                                                                        .asText())
                                                                && id.namespace()
                                                                        .equals(
                                                                                spec.path(
                                                                                                "protectionGroupNamespace")
                                                                                        .asText(
                                                                                                id
                                                                                                        .namespace())))
                                        .findFirst());
    }

    /**
     * A site recovery shows through the runs of its plans and its Failovers, unless it is halted.
     */
    private List<OpenRun> runs() {
        return objects(ResourceKind.RECOVERY_RUN, DeploymentObserver::isOpen).entrySet().stream()
                .map(run -> Run.of(run.getKey(), run.getValue()))
                .filter(
                        run ->
                                !run.isTest()
                                        && (!run.isSiteRecovery()
                                                || Boolean.TRUE.equals(
                                                        run.status().needsConfirmation())))
                .map(run -> new OpenRun(run.name(), run.spec().plan(), run.status()))
                .toList();
    }

    private List<Finding.Subject> unprotected() {
        return new UnprotectedVms(view, views, tenant)
                .reasons().entrySet().stream()
                        .filter(vm -> !vm.getValue().equals(UnprotectedVm.EXEMPT))
                        .map(vm -> Finding.Subject.vm(vm.getKey().namespace(), vm.getKey().name()))
                        .sorted(Comparator.comparing(Finding.Subject::id))
                        .toList();
    }

    private static boolean isOpen(CustomResourceFact request) {
        return !RequestPolicy.hasEnded(request) && !request.spec().path("dryRun").asBoolean();
    }

    private Map<String, CustomResourceFact> objects(
            ResourceKind kind, Predicate<CustomResourceFact> which) {
        Map<String, CustomResourceFact> objects = new TreeMap<>();
        view.list(FactKey.QUORUM, kind, tenant.namespace())
                .forEach(
                        (name, fact) -> {
                            if (fact instanceof CustomResourceFact object && which.test(object)) {
                                objects.put(name, object);
                            }
                        });
        return objects;
    }
}
