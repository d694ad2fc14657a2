package io.siterecovery.failover.plans;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.run.MeasuredLossPolicy;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Copies measured data loss into finished runs, which are kept for longer than their Failovers. */
public final class MeasuredLosses implements Capability {

  private final TenantRuntime runtime;
  private final ResourceStore<FailoverSpec, FailoverStatus> failovers;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final ReconcileQueue<String> queue;

  public MeasuredLosses(DeploymentServices services) {
    this.runtime = services.runtime();
    this.failovers = services.store(TypedKind.FAILOVER);
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    boolean measured = batch.everything();
    for (Change change : batch.changes()) {
      if (change instanceof Change.Operation(var name, _)) {
        measured |=
            failovers
                .cached(name)
                .map(TypedResource::fact)
                .filter(MeasuredLossPolicy::isMeasured)
                .isPresent();
      } else if (change instanceof Change.Resource run && run.is(ResourceKind.RECOVERY_RUN)) {
        runs.cached(run.object().name()).ifPresent(this::enqueue);
      }
    }
    if (measured) {
      runs.cached().forEach(this::enqueue);
    }
  }

  /** Reads the JSON, so that the runs of past years are not all parsed. */
  private void enqueue(TypedResource<?, ?> run) {
    JsonNode status = run.fact().status();
    if (status.has("state")
        && status
                .path("outcomes")
                .valueStream()
                .mapToInt(group -> group.path("lossyFailovers").size())
                .sum()
            > status.path("measuredLosses").size()) {
      queue.enqueue(run.name());
    }
  }

  private Optional<Instant> reconcile(String name) {
    var run = runs.cached(name);
    if (runtime.isActive() && run.isPresent()) {
      Map<String, CustomResourceFact> measured = new HashMap<>();
      failovers.cached().stream()
          .map(TypedResource::fact)
          .filter(MeasuredLossPolicy::isMeasured)
          .forEach(failover -> measured.put(failover.meta().uid(), failover));
      MeasuredLossPolicy.next(run.get().status(), measured)
          .ifPresent(next -> runs.writeStatus(run.get(), next));
    }
    return Optional.empty();
  }
}
