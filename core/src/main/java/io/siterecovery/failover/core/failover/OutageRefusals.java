package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.Outage;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Reports a rejected credential or a Kafka outage instead of the refusals that they cause. It never
 * accepts a request, and holds back one that {@link Preflight} accepts on stale facts.
 */
public final class OutageRefusals {
  /** Reasons that missing observations can cause. */
  private static final Set<Reason> SYMPTOMS =
      Set.of(
          Reason.NOT_ANSWERING,
          Reason.NOT_SILENT_FOR_SURE,
          Reason.API_ONLY_DOWN,
          Reason.CONFIRMATION_NEEDED,
          Reason.DATA_NOT_PROVEN,
          Reason.NEVER_SAFE,
          Reason.HOST_LOST,
          Reason.REPLICATION_NOT_HEALTHY);

  /**
   * @param evaluated the result of the preflight
   */
  public static FailoverState explain(
      Pending pending,
      FailoverState evaluated,
      FailoverRequest request,
      Preflight.Observed observed,
      String deployment) {
    Optional<Outage> stale = Outage.ofAllSites(observed.clusters().values());
    boolean heldBack =
        stale.isPresent() && !(evaluated instanceof Failed || evaluated instanceof Pending);
    if (heldBack && !pending.queued() && observed.now().isAfter(pending.deadline())) {
      return new Failed(stale.get().cause(deployment));
    }
    FailoverState next =
        !heldBack ? evaluated : pending.queued() ? pending.queuedAt(observed.now()) : pending;
    return observed.clusters().values().stream()
        .flatMap(Optional::stream)
        .filter(Diagnosis::confirmed)
        .flatMap(site -> site.outage().stream())
        .filter(outage -> explains(outage, next, request))
        .min(Comparator.comparing(Outage.Kafka.class::isInstance))
        .<FailoverState>map(outage -> new Failed(outage.cause(deployment)))
        .orElse(next);
  }

  private static boolean explains(Outage outage, FailoverState next, FailoverRequest request) {
    if (next instanceof Failed failed) {
      return Reason.parse(failed.why().reason()).filter(SYMPTOMS::contains).isPresent();
    }
    return next instanceof Pending pending
        && !pending.queued()
        && switch (outage) {
          case Outage.Credential _ -> true;
          // A real request waits until its deadline, to outlast a restart of the brokers.
          case Outage.Kafka kafka -> request.isDryRun() && !kafka.ended();
        };
  }

  private OutageRefusals() {}
}
