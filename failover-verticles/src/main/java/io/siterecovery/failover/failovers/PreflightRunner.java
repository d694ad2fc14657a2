package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.StorageReader;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.OutageRefusals;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.GroupFit;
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
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Runs the preflight checks for Failovers that have not started. */
final class PreflightRunner {

  /** A dry run of an emergency failover may precede a real one, so it hardly waits. */
  private static final Duration EMERGENCY_PATIENCE = Duration.ofMillis(500);

  private final Decisions decisions;
  private final FailoverObserver observer;
  private final GroupViews views;
  private final TenantView view;
  private final String deployment;
  private final TaintRemoval taintRemoval;
  private final TargetUsage usage;
  private final StorageReader storage;
  private final FailoverEffects effects;
  private final TenantRuntime runtime;

  PreflightRunner(
      DeploymentServices services,
      FailoverObserver observer,
      TaintRemoval taintRemoval,
      StorageReader storage,
      FailoverEffects effects) {
    this.decisions = services.decisions();
    this.observer = observer;
    this.views = services.views();
    this.view = services.view();
    this.deployment = services.tenant().name();
    this.taintRemoval = taintRemoval;
    this.usage = new TargetUsage(services);
    this.storage = storage;
    this.effects = effects;
    this.runtime = services.runtime();
  }

  FailoverState evaluate(
      Pending pending, Stored stored, Preflight.Observed observed, FailoverMemory memory) {
    return closedEarly(stored, observed)
        .orElseGet(() ->
            OutageRefusals.explain(
                pending,
                evaluateNew(pending, stored, observed, memory),
                stored.request(),
                observed,
                deployment));
  }

  private Optional<FailoverState> closedEarly(Stored stored, Preflight.Observed observed) {
    return observer
        .lockedBy(stored.request())
        .flatMap(group ->
            views
                .ownership(group)
                .flatMap(
                    o -> Preflight.closedEarly(stored.request(), observed, group, o.ownership())));
  }

  /**
   * Evaluates a request. API servers are queried last, and only if all other checks pass: for what
   * is in use at the target of a planned failover, for its storage, for other pods on the source's
   * PVCs, and for the groups on tainted nodes.
   */
  private FailoverState evaluateNew(
      Pending pending, Stored stored, Preflight.Observed observed, FailoverMemory memory) {
    FailoverRequest request = isTooLate(stored) ? stored.request().asCancelled() : stored.request();
    Preflight.Observed current = observed;
    FailoverState next = ifNoGroupIsAffected(pending, request, current);
    Optional<Usage> read = FailoverStore.planOf(next).flatMap(accepted -> read(accepted, stored));
    memory.storage = read.map(Usage::storage).orElse(Storage.UNREAD);
    if (read.isPresent()) {
      current = observer.preflight(stored, runtime.now(), read.get());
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

  /** An emergency failover reads nothing, and neither does its dry run once the source is lost. */
  private Optional<Usage> read(AcceptedFailover accepted, Stored stored) {
    boolean isForecast = stored.request().isDryRun() && views.known(accepted.source());
    if (accepted.isRetry() || (accepted.isEmergency() && !isForecast)) {
      return Optional.empty();
    }
    GroupObservation group = observer.group(accepted.group(), runtime.now());
    if (accepted.isEmergency()) {
      return Optional.of(
          Usage.UNREAD.withStorage(await(storage(accepted, group, EMERGENCY_PATIENCE))));
    }
    Future<Storage> disks = storage(accepted, group, StorageReader.TIMEOUT);
    Future<Map<String, String>> pods =
        effects.otherPods(accepted.group(), group.site(accepted.source()).orElseThrow());
    return Optional.of(
        usage
            .read(accepted, stored.fact())
            .withStorage(await(disks))
            .withPodsAtSource(await(pods)));
  }

  private Future<Storage> storage(
      AcceptedFailover accepted, GroupObservation group, Duration patience) {
    return storage.read(
        new GroupFit(group).volumes(accepted.target()),
        Optional.of(accepted.source()),
        accepted.target(),
        patience);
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
