package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Lag;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.ViewLag;
import io.siterecovery.platform.EventWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Measures what the control plane's lag and the target's backlog have cost each failover. {@link
 * Lag} draws the conclusions.
 */
final class CatchUp {
  /** The end of the facts' topic, read after a deadline had passed. */
  record FactsEnd(Instant askedAt, long offset) {}

  private final TenantRuntime runtime;
  private final ViewLag view;
  private final EventWriter kafka;
  private final StartProgress starts = new StartProgress();
  private final Instant watchedSince;

  CatchUp(DeploymentServices services) {
    this.runtime = services.runtime();
    this.watchedSince = runtime.now();
    this.view = services.view().lag();
    this.kafka = services.ports().writer();
  }

  /** When this instance took over the deployment. */
  Instant watchedSince() {
    return watchedSince;
  }

  Lag lag(Stored stored, FailoverMemory memory, Instant now) {
    Instant since = Objects.requireNonNullElse(memory.advancedAt, stored.fact().meta().createdAt());
    Instant from =
        switch (stored.state()) {
          case StartingVms starting -> starts.countsFrom(starting.accepted().target(), since);
          // Unless it is queued, its deadline is not stored, so a takeover cannot renew it.
          case Pending _ -> since.isBefore(watchedSince) ? watchedSince : since;
          case Active _, Finished _ -> since;
        };
    return new Lag(
        view.isBehind(now), Duration.between(since, from).plus(view.lostSince(from, now)));
  }

  /** Notes how far the target has come with the VMs of a failover. */
  void starting(Site target, FailoverMemory memory, Instant now) {
    List<VirtualMachineInstanceFact> instances =
        target.members().stream().flatMap(member -> member.instance().stream()).toList();
    long running = instances.stream().filter(VirtualMachineInstanceFact::isRunning).count();
    starts.observe(memory, target.cluster(), instances.size(), running, now);
  }

  /** The new deadline runs from the decision, although the write may have waited in a queue. */
  void advanced(FailoverMemory memory, Instant decidedAt) {
    memory.advancedAt = decidedAt;
    memory.isInherited = false;
    view.finished(decidedAt, runtime.now());
  }

  /**
   * Reads the end of the facts' topic once a step is overdue. Facts have no heartbeat, so nothing
   * else shows that the one which completes the step is waiting unread.
   *
   * @return whether it has waited for Kafka, which makes the caller's copy of the object stale
   */
  boolean readFactsEnd(Stored stored, FailoverMemory memory) {
    Optional<Instant> missed = missedDeadline(stored, memory);
    FactsEnd known = memory.factsEnd;
    Instant now = runtime.now();
    if (missed.isEmpty()
        || view.isBehind(now)
        || (known != null && known.askedAt().isAfter(missed.get()))) {
      return false;
    }
    // If Kafka is unavailable, the timeout or the refusal reports that.
    long end =
        kafka.outage().filter(outage -> !outage.ended()).isPresent()
            ? 0
            : await(kafka.endOffset(Topics.clusters(runtime.tenant())).otherwise(0L));
    memory.factsEnd = new FactsEnd(now, end);
    return true;
  }

  /** Whether an overdue step waits for facts that were published before its deadline. */
  boolean awaitsFacts(Stored stored, FailoverMemory memory) {
    FactsEnd end = memory.factsEnd;
    boolean unread =
        view.isBehind(runtime.now()) || (end != null && !view.hasFactsUntil(end.offset()));
    return unread && missedDeadline(stored, memory).isPresent();
  }

  private Optional<Instant> missedDeadline(Stored stored, FailoverMemory memory) {
    Instant now = runtime.now();
    return lag(stored, memory, now)
        .missedDeadline(stored.state(), stored.request(), stored.limits(), now);
  }
}
