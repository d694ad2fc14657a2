package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.OutageRefusals;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.Optional;

/** Runs the preflight checks for Failovers that have not started. */
final class PreflightRunner {

    private final Decisions decisions;
    private final FailoverObserver observer;
    private final GroupViews views;
    private final TenantView view;
    private final String deployment;
    private final TaintRemoval taintRemoval;

    PreflightRunner(
            DeploymentServices services, FailoverObserver observer, TaintRemoval taintRemoval) {
        this.decisions = services.decisions();
        this.observer = observer;
        this.views = services.views();
        this.view = services.view();
        this.deployment = services.tenant().name();
        this.taintRemoval = taintRemoval;
    }

    FailoverState evaluate(Pending pending, Stored stored, Preflight.Observed observed) {
        return closedEarly(stored, observed)
                .orElseGet(
                        () ->
                                OutageRefusals.explain(
                                        pending,
                                        evaluateNew(pending, stored, observed),
                                        stored.order(),
                                        observed,
                                        deployment));
    }

    private Optional<FailoverState> closedEarly(Stored stored, Preflight.Observed observed) {
        return observer.lockedBy(stored.order())
                .flatMap(
                        group ->
                                views.ownership(group)
                                        .flatMap(
                                                o ->
                                                        Preflight.closedEarly(
                                                                stored.order(),
                                                                observed,
                                                                group,
                                                                o.ownership())));
    }

    /**
     * Evaluates a request. Groups on tainted nodes are looked up last, and only if all other checks
     * pass.
     */
    private FailoverState evaluateNew(Pending pending, Stored stored, Preflight.Observed observed) {
        FailoverRequest order = isTooLate(stored) ? stored.order().asCancelled() : stored.order();
        if (observed.taints().isEmpty()) {
            return decisions.preflight(pending, order, observed);
        }
        Optional<Check> unaffected = Optional.of(new Check(observed.now(), AffectedGroups.NONE));
        FailoverState otherwise =
                decisions.preflight(pending, order, observed.withTaintCheck(unaffected));
        Optional<FailoverPlan> plan = FailoverStore.planOf(otherwise);
        return plan.isEmpty()
                ? otherwise
                : decisions.preflight(
                        pending,
                        order,
                        observed.withTaintCheck(
                                taintRemoval.findAffectedGroups(
                                        plan.get().group(),
                                        plan.get().target(),
                                        observed.taints().blocking())));
    }

    private boolean isTooLate(Stored stored) {
        String[] request =
                stored.fact().meta().annotations().getOrDefault(ApiGroups.ORIGIN, "").split("/", 3);
        return request.length == 3
                && !stored.order().restored()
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
