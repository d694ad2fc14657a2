package io.siterecovery.failover.status;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.status.DeploymentState;
import io.siterecovery.failover.core.status.DeploymentState.OpenFailover;
import io.siterecovery.failover.core.status.DeploymentState.OpenRun;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.core.status.ReportedGroup;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.LastCopies;
import io.siterecovery.failover.view.Runs;
import io.siterecovery.failover.view.UnprotectedVms;
import io.siterecovery.failover.view.UnusedDisks;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects what findings are derived from. */
record DeploymentObserver(
    Tenant tenant,
    TenantView view,
    GroupViews views,
    Optional<List<PoolReading>> pools,
    Map<String, Instant> credentialExpiry) {

  DeploymentState observe(CustomResourceFact zone, ProtectionZoneStatus status, Instant now) {
    List<ReportedGroup> groups =
        views.groups().stream()
            .sorted(Comparator.comparing(GroupId::toString))
            .flatMap(id ->
                views
                    .currentObject(id)
                    .map(object ->
                        new ReportedGroup(id, object.status(), object.spec().rpoSeconds()))
                    .stream())
            .toList();
    Map<String, RecoveryPlanStatus> plans = new TreeMap<>();
    objects(TypedKind.RECOVERY_PLAN).forEach(plan -> plans.put(plan.name(), plan.status()));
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
        complete ? new LastCopies(view, views).all() : List.of(),
        complete && views.sites().stream().allMatch(views::known)
            ? new UnusedDisks(view, List.of(tenant.primary(), tenant.dr())).all()
            : List.of(),
        pools,
        credentialExpiry,
        Optional.ofNullable(zone.meta().annotations().get(ApiGroups.CORDONED)),
        now);
  }

  private List<OpenFailover> failovers(List<ReportedGroup> groups) {
    List<OpenFailover> open = new ArrayList<>();
    for (var failover : objects(TypedKind.FAILOVER)) {
      if (isOpen(failover) && failover.specMatches(spec -> !Boolean.TRUE.equals(spec.dryRun()))) {
        boolean reprotects = failover.spec().reprotect() != null;
        groupOf(failover, groups)
            .map(group -> new OpenFailover(failover.name(), group, reprotects, failover.status()))
            .ifPresent(open::add);
      }
    }
    return open;
  }

  /** Empty for a request that names no group. It is refused at once. */
  private static Optional<GroupId> groupOf(
      TypedResource<FailoverSpec, FailoverStatus> failover, List<ReportedGroup> groups) {
    FailoverStatus.Operation operation = failover.status().operation();
    if (operation != null && operation.group() != null) {
      return Optional.of(GroupId.parse(operation.group()));
    }
    String namespace = failover.spec().protectionGroupNamespace();
    return groups.stream()
        .map(ReportedGroup::id)
        .filter(id -> id.name().equals(failover.spec().protectionGroup()))
        .filter(id -> namespace == null || id.namespace().equals(namespace))
        .findFirst();
  }

  /** A site recovery shows through the runs of its plans and its Failovers, unless it is halted. */
  private List<OpenRun> runs() {
    return objects(TypedKind.RECOVERY_RUN).stream()
        .filter(DeploymentObserver::isOpen)
        .map(Runs::of)
        .filter(run -> !run.isDryRun())
        .filter(run ->
            !run.isTest()
                && (!run.isSiteRecovery() || Boolean.TRUE.equals(run.status().needsConfirmation())))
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

  private static boolean isOpen(TypedResource<?, ?> request) {
    return !RequestPolicy.hasEnded(request.fact());
  }

  private <S extends Record, T extends Record> List<TypedResource<S, T>> objects(
      TypedKind<S, T> type) {
    return view.resources(type, FactKey.QUORUM, tenant.namespace());
  }
}
