package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.OutageRefusals;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints.Asked;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.Optional;

/** Judges orders that have not begun. */
final class OrderJudge {

    private final Decisions decisions;
    private final FailoverObserver observer;
    private final GroupViews views;
    private final TenantView view;
    private final String deployment;
    private final TaintRemoval taintRemoval;

    OrderJudge(DeploymentServices services, FailoverObserver observer, TaintRemoval taintRemoval) {
        this.decisions = services.decisions();
        this.observer = observer;
        this.views = services.views();
        this.view = services.view();
        this.deployment = services.tenant().name();
        this.taintRemoval = taintRemoval;
    }

    FailoverState judge(Pending pending, Stored stored, Preflight.Seen seen) {
        return closedEarly(stored, seen)
                .orElseGet(
                        () ->
                                OutageRefusals.explain(
                                        anew(pending, stored, seen),
                                        stored.order(),
                                        seen,
                                        deployment));
    }

    private Optional<FailoverState> closedEarly(Stored stored, Preflight.Seen seen) {
        return observer.lockedBy(stored.order())
                .flatMap(
                        group ->
                                views.ownership(group)
                                        .flatMap(
                                                o ->
                                                        Preflight.closedEarly(
                                                                stored.order(),
                                                                seen,
                                                                group,
                                                                o.ownership())));
    }

    /**
     * Judges an order. The groups on the closed nodes are looked up last, and only if the order is
     * accepted otherwise.
     */
    private FailoverState anew(Pending pending, Stored stored, Preflight.Seen seen) {
        FailoverOrder order = isTooLate(stored) ? stored.order().withdrawn() : stored.order();
        if (seen.taints().isEmpty()) {
            return decisions.judge(pending, order, seen);
        }
        Optional<Asked> unaffected = Optional.of(new Asked(seen.now(), AffectedGroups.NONE));
        FailoverState otherwise = decisions.judge(pending, order, seen.asked(unaffected));
        Optional<FailoverPlan> plan = FailoverStore.planOf(otherwise);
        return plan.isEmpty()
                ? otherwise
                : decisions.judge(
                        pending,
                        order,
                        seen.asked(
                                taintRemoval.ask(
                                        plan.get().group(),
                                        plan.get().target(),
                                        seen.taints().inTheWay())));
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
