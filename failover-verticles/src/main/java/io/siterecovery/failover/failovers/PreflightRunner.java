package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.OutageRefusals;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.util.Optional;

/** Runs the preflight checks for Failovers that have not started. */
final class PreflightRunner {

  private final Decisions decisions;
  private final FailoverObserver observer;
  private final GroupViews views;
  private final TenantView view;
  private final String deployment;
  private final TaintRemoval taintRemoval;
  private final TargetUsage usage;
  private final LinstorCheck linstor;
  private final TenantRuntime runtime;

  PreflightRunner(
      DeploymentServices services, FailoverObserver observer, TaintRemoval taintRemoval) {
    this.decisions = services.decisions();
    this.observer = observer;
    this.views = services.views();
    this.view = services.view();
    this.deployment = services.tenant().name();
    this.taintRemoval = taintRemoval;
    this.usage = new TargetUsage(services);
    this.linstor = new LinstorCheck(services);
    this.runtime = services.runtime();
  }

  FailoverState evaluate(Pending pending, Stored stored, Preflight.Observed observed) {
    return closedEarly(stored, observed)
        .orElseGet(
            () ->
                OutageRefusals.explain(
                    pending,
                    evaluateNew(pending, stored, observed),
                    stored.request(),
                    observed,
                    deployment));
  }

  private Optional<FailoverState> closedEarly(Stored stored, Preflight.Observed observed) {
    return observer
        .lockedBy(stored.request())
        .flatMap(
            group ->
                views
                    .ownership(group)
                    .flatMap(
                        o ->
                            Preflight.closedEarly(
                                stored.request(), observed, group, o.ownership())));
  }

  /**
   * Evaluates a request. API servers are queried last, and only if all other checks pass: for what
   * is in use at the target of a planned failover, for LINSTOR, and for the groups on tainted
   * nodes.
   */
  private FailoverState evaluateNew(Pending pending, Stored stored, Preflight.Observed observed) {
    FailoverRequest request = isTooLate(stored) ? stored.request().asCancelled() : stored.request();
    Preflight.Observed current = observed;
    FailoverState next = ifNoGroupIsAffected(pending, request, current);
    Optional<AcceptedFailover> stopping =
        FailoverStore.planOf(next)
            .filter(accepted -> !accepted.isEmergency() && !accepted.isRetry());
    if (stopping.isPresent()) {
      Future<Optional<Refusal>> storage = linstor.refusal();
      Usage read = usage.read(stopping.get(), stored.fact());
      Optional<Refusal> refusal = await(storage);
      current = observer.preflight(stored, runtime.now(), read);
      current = refusal.map(current::refusingPlanned).orElse(current);
      next = ifNoGroupIsAffected(pending, request, current);
    }
    Optional<AcceptedFailover> accepted = FailoverStore.planOf(next);
    return accepted.isEmpty() || current.taints().isEmpty()
        ? next
        : decisions.preflight(
            pending,
            request,
            current.withTaintCheck(
                taintRemoval.findAffectedGroups(
                    accepted.get().group(), accepted.get().target(), current.taints().blocking())));
  }

  private FailoverState ifNoGroupIsAffected(
      Pending pending, FailoverRequest request, Preflight.Observed observed) {
    Optional<Check> unaffected = Optional.of(new Check(observed.now(), AffectedGroups.NONE));
    return decisions.preflight(
        pending,
        request,
        observed.taints().isEmpty() ? observed : observed.withTaintCheck(unaffected));
  }

  private boolean isTooLate(Stored stored) {
    String[] request =
        stored.fact().meta().annotations().getOrDefault(ApiGroups.ORIGIN, "").split("/", 3);
    return request.length == 3
        && !stored.request().restored()
        && RequestPolicy.isTooLate(
            stored.fact(),
            view.get(
                CustomResourceFact.class,
                request[0],
                ResourceKind.FAILOVER,
                request[1],
                request[2]));
  }
}
