package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.loss.LossMeasurement;
import io.siterecovery.failover.core.loss.LossMeasurement.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the unknown loss of a failover with the measured one when its source has returned. */
final class LossMeasurements {

  private static final Logger LOG = LoggerFactory.getLogger(LossMeasurements.class);

  /** Bounds the cost of a site that stays down, however often the other one reports. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);

  /** The figures of a replica become final with a heartbeat, which causes no event. */
  private static final Duration WHILE_RETURNING = Duration.ofSeconds(1);

  private record Pending(String uid, GroupId group, LossMeasurement measurement) {}

  private final TenantRuntime runtime;
  private final TenantView view;
  private final String namespace;
  private final FailoverObserver observer;
  private final FailoverRecords records;
  private final FailoverStore store;
  private final ReconcileQueue<String> queue;

  /** By the name of the Failover. */
  private final Map<String, Pending> pending = new LinkedHashMap<>();

  LossMeasurements(
      DeploymentServices services, FailoverObserver observer, FailoverAdapters adapters) {
    this.runtime = services.runtime();
    this.view = services.view();
    this.namespace = services.tenant().namespace();
    this.observer = observer;
    this.records = adapters.records();
    this.store = adapters.store();
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  void changed(ChangeBatch batch) {
    if (batch.everything()) {
      List.copyOf(pending.keySet()).forEach(this::track);
      view.list(FactKey.QUORUM, ResourceKind.FAILOVER, namespace).keySet().forEach(this::track);
    }
    for (Change change : batch.changes()) {
      if (change instanceof Change.Operation(var name, _)) {
        track(name);
      }
    }
    if (!pending.isEmpty() && !batch.groups().isEmpty()) {
      Set<GroupId> changed = Set.copyOf(batch.groups());
      pending.forEach((name, one) -> {
        if (changed.contains(one.group())) {
          queue.enqueue(name);
        }
      });
    }
  }

  private void track(String name) {
    Optional<CustomResourceFact> failover =
        store.cached(name).filter(LossMeasurements::awaitsMeasurement);
    if (failover.isEmpty()) {
      pending.remove(name);
      return;
    }
    String uid = failover.get().meta().uid();
    GroupId group = GroupId.parse(failover.get().status().at("/operation/group").asText());
    pending.merge(
        name,
        new Pending(uid, group, LossMeasurement.NEW),
        (known, fresh) -> known.uid().equals(uid) ? known : fresh);
    queue.enqueue(name);
  }

  /** Until the transfer, the failover may still be rolled back. */
  private static boolean awaitsMeasurement(CustomResourceFact failover) {
    return failover.status().at("/dataLoss/measurement").asText().equals(DataLoss.PENDING)
        && failover.status().at("/operation/group").asText().contains("/")
        && !failover.status().path("step").asText().equals(FailoverStep.GRANTING.value());
  }

  private Optional<Instant> reconcile(String name) {
    Pending before = pending.get(name);
    Optional<CustomResourceFact> fact =
        store.cached(name).filter(LossMeasurements::awaitsMeasurement);
    Instant now = runtime.now();
    if (before == null || fact.isEmpty() || !runtime.isActive()) {
      return Optional.empty();
    }
    GroupObservation group = observer.group(before.group(), now);
    if (group.ownership().isEmpty()) {
      return Optional.empty();
    }
    Stored stored = records.read(name, fact.get());
    FailoverStatus status = stored.status();
    DataLoss estimate = Objects.requireNonNull(status.dataLoss());
    Subject subject =
        new Subject(
            estimate,
            new ClusterId(String.valueOf(status.sourceCluster())),
            new ClusterId(String.valueOf(status.targetCluster())),
            Objects.requireNonNullElse(status.finishedAt(), now));
    LossMeasurement next = before.measurement().observe(subject, group.replication(), now);
    pending.put(name, new Pending(before.uid(), before.group(), next));
    if (!next.isReturning()) {
      queue.throttleUntil(name, now.plus(MIN_INTERVAL));
    }
    Optional<DataLoss> result =
        group.activeSite().filter(subject.source()::equals).isPresent()
            ? Optional.of(LossMeasurement.missed(estimate))
            : next.result(estimate, now);
    if (result.isPresent()
        && stored.state() instanceof Finished
        && group.frozenBy().isEmpty()
        && runtime.mayActFor(before.group(), group.ownership())) {
      await(store.storeLoss(stored, result.get()));
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("failover", name)
          .addKeyValue("correlationid", before.uid())
          .addKeyValue("measurement", result.get().measurement())
          .addKeyValue("dataLoss", DataLossText.brief(result.get()))
          .log("data loss measurement ended");
      return Optional.empty();
    }
    return Optional.of(
        now.plus(next.isReturning() ? WHILE_RETURNING : LossMeasurement.WATCH_INTERVAL));
  }
}
