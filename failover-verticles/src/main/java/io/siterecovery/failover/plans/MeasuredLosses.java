package io.siterecovery.failover.plans;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.MeasuredLossPolicy;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Copies measured data loss into finished runs, which are kept for longer than their Failovers. */
public final class MeasuredLosses implements Capability {

    private static final ResourceKind RUN = ResourceKind.RECOVERY_RUN;

    private final TenantRuntime runtime;
    private final PlanObjects objects;
    private final ReconcileQueue<String> queue;

    public MeasuredLosses(DeploymentServices services) {
        this.runtime = services.runtime();
        this.objects = new PlanObjects(services);
        this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    }

    @Override
    public void changed(ChangeBatch batch) {
        boolean measured = batch.everything();
        for (Change change : batch.changes()) {
            if (change instanceof Change.Operation(var name, _)) {
                measured |=
                        objects.cached(ResourceKind.FAILOVER, name)
                                .filter(MeasuredLossPolicy::isMeasured)
                                .isPresent();
            } else if (change instanceof Change.Resource run && run.is(RUN)) {
                String name = run.object().name();
                objects.cached(RUN, name).ifPresent(fact -> enqueue(name, fact));
            }
        }
        if (measured) {
            objects.cached(RUN).forEach(this::enqueue);
        }
    }

    private void enqueue(String name, CustomResourceFact run) {
        if (run.status().has("state")
                && run.status()
                                .path("outcomes")
                                .valueStream()
                                .mapToInt(group -> group.path("lossyFailovers").size())
                                .sum()
                        > run.status().path("measuredLosses").size()) {
            queue.enqueue(name);
        }
    }

    private Optional<Instant> reconcile(String name) {
        Optional<CustomResourceFact> run = objects.cached(RUN, name);
        if (runtime.isActive() && run.isPresent()) {
            Map<String, CustomResourceFact> measured = new HashMap<>();
            objects.cached(ResourceKind.FAILOVER).values().stream()
                    .filter(MeasuredLossPolicy::isMeasured)
                    .forEach(failover -> measured.put(failover.meta().uid(), failover));
            MeasuredLossPolicy.next(Run.of(name, run.get()).status(), measured)
                    .ifPresent(next -> objects.writeStatus(RUN, name, run.get(), next));
        }
        return Optional.empty();
    }
}
