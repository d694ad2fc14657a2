package io.siterecovery.failover.failovers;

import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.BlockingReason;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.VmProgress;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.DivergedVms;
import io.siterecovery.failover.core.group.status.DryRunCautions;
import io.siterecovery.failover.core.group.status.DryRunForecast;
import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.snapshot.SnapshotReport;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the progress of a failover within its step. */
record ProgressReports(FailoverObserver observer, String tenant) {

  Progress waiting(Stored stored, Preflight.Observed observed) {
    return Progress.waiting(BlockingReason.of(stored.request(), observed))
        .discarding(discarded(stored.request(), observed));
  }

  /** It is recorded before the repair starts, because DRBD forgets the amount. */
  private @Nullable Long discarded(FailoverRequest request, Preflight.Observed observed) {
    FailoverSpec.Reprotect repair = request.spec().reprotect();
    return repair != null
            && repair.discard() != null
            && observed.subject() instanceof Preflight.Subject.Known known
        ? new DivergedVms(observer.group(known.group(), observed.now())).totalBytes()
        : null;
  }

  /** The progress of a running failover. */
  Progress of(
      Stored stored,
      Active state,
      FailoverState next,
      GroupObservation group,
      Observation observed,
      FailoverMemory memory) {
    Operation operation = stored.status().operation();
    Instant since = operation == null ? null : operation.stepSince();
    boolean stays = next.equals(state);
    return new Progress(
        VmProgress.of(
            state,
            since == null ? observed.now() : since,
            next,
            observed,
            stored.status().virtualMachines()),
        group.ownership().flatMap(o -> o.ownership().closedBy(state.accepted().uid())).orElse(null),
        fenceReason(memory.fence),
        stays ? null : loss(state, next, group),
        stays ? blocking(state, observed) + memory.stalledStart.hint() : "",
        memory.forcingClient,
        null,
        null,
        stays ? BlockingReason.commands(state, observed) : List.of(),
        null);
  }

  private String blocking(Active state, Observation observed) {
    if (observer.isOverloaded(observed.now())) {
      return BlockingReason.BEHIND;
    }
    return observer
        .staleBecause(observed.now())
        .map(BlockingReason::of)
        .orElseGet(() -> BlockingReason.of(state, observed, tenant));
  }

  /** The expected result of a dry run, also of one that is refused. */
  Progress dryRun(
      FailoverRequest request, Preflight.Observed observed, FailoverState result, Storage storage) {
    if (request.isReprotect() || !(observed.subject() instanceof Preflight.Subject.Known known)) {
      return Progress.NONE;
    }
    GroupObservation group = observer.group(known.group(), observed.now());
    return DryRunForecast.of(request, observed, result, group)
        .map(forecast -> {
          Optional<LossEstimate> loss =
              forecast
                  .widestPlan()
                  .filter(accepted -> !accepted.isRetry())
                  .map(accepted -> estimatedLoss(accepted, group));
          return Progress.forecast(
              new DryRunCautions(group, observed.target().orElseThrow(), storage)
                  .addTo(forecast.members(), loss.map(LossEstimate::mismatches).orElse(List.of())),
              loss,
              forecast.estimate());
        })
        .orElse(Progress.NONE);
  }

  /**
   * Uses the rule that verification would apply; {@code force: true} alone does not determine it.
   */
  private static LossEstimate estimatedLoss(AcceptedFailover accepted, GroupObservation group) {
    Replication moved = moved(accepted, group);
    Situation situation =
        new Situation(
            moved,
            accepted.source(),
            accepted.target(),
            Optional.empty(),
            FailoverObserver.side(accepted.source(), group).reachable(),
            Optional.empty(),
            accepted.isConfirmed(),
            group.now());
    Rule rule = accepted.isEmergency() ? EmergencyProof.evaluate(situation).rule() : Rule.P;
    return estimate(
        accepted,
        group,
        disks -> LossEstimate.of(rule, disks, accepted.source(), accepted.target(), group.now()));
  }

  private static LossEstimate estimate(
      AcceptedFailover accepted,
      GroupObservation group,
      Function<Replication, LossEstimate> ofReplicas) {
    Replication moved = moved(accepted, group);
    return accepted
        .fromSnapshot()
        .filter(vm -> !moved.of(Set.of(vm.virtualMachine())).volumes().isEmpty())
        .map(vm -> LossEstimate.fromSnapshot(vm, moved, ofReplicas))
        .orElseGet(() -> ofReplicas.apply(moved))
        .withSnapshots(new SnapshotReport(group)::times);
  }

  /**
   * The estimated data loss. It is computed before ownership is transferred: afterwards, returning
   * replicas overwrite the source's unreplicated data, and its size would be unknown.
   */
  private static @Nullable LossEstimate loss(
      Active state, FailoverState next, GroupObservation group) {
    boolean moving =
        group.ownership().filter(o -> o.ownership().owner() instanceof Owner.Moving).isPresent();
    // Rule P loses no data, so the estimate is also valid after the transfer.
    if (!(next instanceof Granting(var accepted, _, var by, _, _)
        && (moving || accepted.isRecall() || by == Rule.P))) {
      return null;
    }
    return estimate(
        accepted,
        group,
        disks ->
            by != Rule.P && hasRunDrbdCommands(state, disks)
                ? LossEstimate.afterPromotion(
                    by, disks, accepted.source(), accepted.target(), group.now())
                : LossEstimate.of(by, disks, accepted.source(), accepted.target(), group.now()));
  }

  /** The id of an action begins with the uid of its Failover. */
  private static boolean hasRunDrbdCommands(Active state, Replication moved) {
    return state instanceof AwaitingOperator
        || moved.reports().stream()
            .filter(report -> report.cluster().equals(state.accepted().target()))
            .flatMap(report -> Stream.ofNullable(report.state().lastAction()))
            .anyMatch(action -> action.id().startsWith(state.accepted().uid()));
  }

  private static Replication moved(AcceptedFailover accepted, GroupObservation group) {
    Replication moved = group.replication().without(NotRecovered.names(accepted.notRecovered()));
    return accepted.isRecall() ? moved.of(accepted.recalled()) : moved;
  }

  private static @Nullable String fenceReason(Fence fence) {
    return switch (fence) {
      case UNTRIED -> null;
      case HOLDS -> "Admission";
      case NOT_ENFORCED -> "NotEnforced";
    };
  }
}
