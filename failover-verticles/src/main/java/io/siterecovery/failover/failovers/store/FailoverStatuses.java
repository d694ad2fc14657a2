package io.siterecovery.failover.failovers.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.failover.Sentences;
import io.siterecovery.failover.core.failover.VmProgress;
import io.siterecovery.failover.core.loss.DiskTimes;
import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatus.Operation;
import io.siterecovery.model.FailoverStatus.Taints;
import io.siterecovery.model.FailoverStatusBuilder;
import io.siterecovery.model.FailoverStatusDataLossBuilder;
import io.siterecovery.model.FailoverStatusOperationBuilder;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ResourceJson;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the state of a failover into its status, which users read and other instances resume
 * from.
 */
final class FailoverStatuses {

  private static final String DRY_RUN = "dry run, nothing was changed: ";

  static FailoverStatus write(Stored stored, FailoverState next, Progress progress, Instant now) {
    FailoverStatus before = stored.status();
    Operation was = before.operation();
    @Nullable AcceptedFailover accepted = planOf(next);
    String step = next.step().value();
    boolean moved = !step.equals(before.step());
    @Nullable Instant stepSince = was == null ? null : was.stepSince();
    @Nullable Refusal refusal = refusalOf(next);
    boolean ended = next instanceof FailoverState.Finished;
    @Nullable DataLoss loss = loss(before, next, progress);
    return FailoverStatusBuilder.builder()
        .observedGeneration(stored.fact().meta().generation())
        .phase(phase(next))
        .status(ended ? phase(next) : next instanceof Pending ? "Pending" : "InProgress")
        .state(ended ? phase(next) : null)
        .step(ended ? null : step)
        .message(message(stored.request(), next, loss, remark(next, progress)))
        .startedAt(before.startedAt() != null ? before.startedAt() : now)
        .finishedAt(ended ? now : null)
        .durations(moved ? durations(before, stepSince, now) : before.durations())
        .sourceCluster(accepted != null ? accepted.source().name() : before.sourceCluster())
        .targetCluster(accepted != null ? accepted.target().name() : before.targetCluster())
        .virtualMachines(members(before, next, progress))
        .dataLoss(loss)
        .operation(
            FailoverStatusOperationBuilder.builder()
                .group(
                    accepted != null
                        ? accepted.group().toString()
                        : was == null ? null : was.group())
                .stepSince(moved || stepSince == null ? now : stepSince)
                .deadline(deadline(next))
                .closedEpoch(
                    progress.closedEpoch() != null
                        ? progress.closedEpoch()
                        : was == null ? null : was.closedEpoch())
                .proofFrom(proofFrom(next, was))
                .commands(next instanceof AwaitingOperator a ? a.commands() : null)
                .rule(rule(next, was))
                .taints(taints(next, was))
                .waiting(waiting(next))
                .refusalReason(refusal == null ? null : refusal.reason())
                .refusalMessage(refusal == null ? null : refusal.summary())
                .leftBehind(leftBehind(accepted, was))
                .refusalNext(refusal == null || refusal.next().isEmpty() ? null : refusal.next())
                .refusalSeen(
                    refusal == null || refusal.details().isEmpty() ? null : refusal.details())
                .passedOver(skippedNodes(next, was))
                .recalled(recalled(accepted, was))
                .build())
        .conditions(FailoverConditions.of(stored, next, progress, now))
        .result(result(stored.request(), next, loss))
        .orderedBy(orderedBy(before, progress))
        .heldSeconds(heldSeconds(before, next, now))
        .estimate(progress.estimate())
        .failure(refusal == null ? null : refusal.message())
        .taintConflict(taintConflict(refusal))
        .manualCommands(manualCommands(next, progress))
        .forcedThrough(client(before, progress))
        .discardedBytes(
            before.discardedBytes() != null ? before.discardedBytes() : progress.discardedBytes())
        .build();
  }

  static @Nullable String client(FailoverStatus before, Progress progress) {
    return progress.client() != null ? progress.client() : before.forcedThrough();
  }

  static @Nullable List<ManualCommand> manualCommands(FailoverState next, Progress progress) {
    List<String> entries =
        next instanceof AwaitingOperator waiting ? waiting.commands() : progress.commands();
    return entries.isEmpty()
        ? null
        : entries.stream().limit(ManualCommand.MAX_LISTED).map(ManualCommand::ofEntry).toList();
  }

  private static FailoverStatus.@Nullable TaintConflict taintConflict(@Nullable Refusal refusal) {
    return refusal != null && refusal.cause() instanceof ReadinessCause.UnsafeTaints unsafe
        ? new FailoverStatus.TaintConflict(
            unsafe.target().name(), unsafe.conflicts(), unsafe.canForce())
        : null;
  }

  /** Adds a hold when it ends, so that estimates can leave it out. */
  private static @Nullable Double heldSeconds(
      FailoverStatus before, FailoverState next, Instant now) {
    Optional<Instant> since = FailoverConditions.heldSince(before);
    if (since.isEmpty() || (next instanceof Proving proving && proving.held())) {
      return before.heldSeconds();
    }
    return Objects.requireNonNullElse(before.heldSeconds(), 0.0)
        + Duration.between(since.get(), now).toMillis() / 1000.0;
  }

  /** A dry run lists the VMs that would not be recovered, so that users know in advance. */
  private static @Nullable List<MemberProgress> members(
      FailoverStatus before, FailoverState next, Progress progress) {
    if (progress.members().isEmpty()
        && next instanceof DryRunPassed(var accepted, _)
        && !accepted.notRecovered().isEmpty()) {
      return VmProgress.leftBehind(accepted);
    }
    return progress.members().isEmpty() ? before.virtualMachines() : progress.members();
  }

  static @Nullable String orderedBy(FailoverStatus before, Progress progress) {
    return progress.requestedBy() != null ? progress.requestedBy() : before.orderedBy();
  }

  static @Nullable String rule(FailoverState next, @Nullable Operation was) {
    return next instanceof Granting g ? g.by().name() : was == null ? null : was.rule();
  }

  static @Nullable List<String> skippedNodes(FailoverState next, @Nullable Operation was) {
    return next instanceof Granting g && !g.overridden().isEmpty()
        ? g.overridden()
        : was == null ? null : was.passedOver();
  }

  /**
   * A short summary of the outcome. A dry run ends in the same states as a real failover, because
   * scripts wait for them; this value distinguishes the two.
   */
  private static @Nullable String result(
      FailoverRequest request, FailoverState next, @Nullable DataLoss loss) {
    return switch (next) {
      case Completed _ when request.isReprotect() -> "Reprotected";
      case Completed c ->
          (c.accepted().isRetry() ? "Started" : "Moved")
              + lossInResult(loss)
              + (c.accepted().notRecovered().isEmpty()
                  ? ""
                  : ", %d left behind".formatted(c.accepted().notRecovered().size()));
      case DryRunPassed _ -> "DryRun, would go";
      case Failed f when request.isDryRun() -> "DryRun, refused: " + f.why().reason();
      case Failed f -> f.why().reason() + (f.rolledBack() ? ", given back" : "");
      case Active _, Pending _ -> null;
    };
  }

  private static String lossInResult(@Nullable DataLoss loss) {
    return loss == null || loss.verdict().equals("NoLoss") ? "" : ", data loss " + loss.verdict();
  }

  /** The status of a finished failover, with another loss wherever it names one. */
  static ObjectNode withLoss(Stored stored, DataLoss loss) {
    FailoverStatus before = stored.status();
    ObjectNode status = stored.fact().status().deepCopy();
    status.set("dataLoss", ResourceJson.write(loss));
    if (stored.state() instanceof Completed completed) {

      status.put("result", result(stored.request(), completed, loss));
      status.put(
          "message",
          message(
              stored.request(),
              completed,
              loss,
              remark(
                  completed,
                  new Progress(
                      Objects.requireNonNullElse(before.virtualMachines(), List.of()),
                      null,
                      null,
                      null,
                      ""))));
    }
    return status;
  }

  private static @Nullable List<FailoverStatus.LeftBehind> leftBehind(
      @Nullable AcceptedFailover accepted, @Nullable Operation was) {
    if (accepted == null) {
      return was == null ? null : was.leftBehind();
    }
    return accepted.notRecovered().isEmpty()
        ? null
        : accepted.notRecovered().stream()
            .map(l -> new FailoverStatus.LeftBehind(l.vm(), l.why()))
            .toList();
  }

  private static @Nullable List<String> recalled(
      @Nullable AcceptedFailover accepted, @Nullable Operation was) {
    if (accepted == null) {
      return was == null ? null : was.recalled();
    }
    return accepted.isRecall() ? accepted.recalled().stream().sorted().toList() : null;
  }

  private static @Nullable Instant deadline(FailoverState next) {
    return switch (next) {
      case Active active -> active.deadline();
      case Pending(var deadline, var queued) -> queued ? deadline : null;
      case FailoverState.Finished _ -> null;
    };
  }

  /** The data loss, from the ownership transfer onwards. Absent if the failover was rolled back. */
  static @Nullable DataLoss loss(FailoverStatus before, FailoverState next, Progress progress) {
    return progress.loss() != null
        ? dataLoss(progress.loss(), next instanceof Granting)
        : next instanceof RollingBack ? null : before.dataLoss();
  }

  /**
   * @param real false for a dry run, which leaves nothing to measure
   */
  private static DataLoss dataLoss(LossEstimate loss, boolean real) {
    return FailoverStatusDataLossBuilder.builder()
        .verdict(loss.outcome().value())
        .bytes(loss.bytes().orElse(null))
        .since(loss.inSyncAt().orElse(null))
        .volumes(loss.volumes())
        .countedBytes(loss.countedBytes() == 0 ? null : loss.countedBytes())
        .lastContact(loss.lastContact().orElse(null))
        .diskMismatches(
            loss.mismatches().isEmpty()
                ? null
                : loss.mismatches().stream().map(DiskTimes::reported).toList())
        .snapshotTime(loss.snapshot().orElse(null))
        .caveats(loss.caveats().isEmpty() ? null : loss.caveats())
        .measurement(
            real && loss.outcome() == LossEstimate.Outcome.UNKNOWN && loss.snapshot().isEmpty()
                ? DataLoss.PENDING
                : null)
        .build();
  }

  /** The message for a state, including the data loss and what is blocking progress. */
  static String message(
      FailoverRequest request, FailoverState state, @Nullable DataLoss loss, String holdup) {
    boolean reportsLoss = state instanceof Granting || state instanceof Completed;
    AcceptedFailover accepted = planOf(state);
    boolean partial = accepted != null && !accepted.notRecovered().isEmpty();
    String text = DataLossText.LABEL + DataLossText.of(loss, request.requestedAt(), partial);
    return Sentences.joined(
        message(request, state), reportsLoss && loss != null ? text : "", holdup);
  }

  /** What is blocking the current step or, on completion, the VMs that were left powered off. */
  private static String remark(FailoverState next, Progress progress) {
    List<String> off =
        progress.members().stream()
            .filter(vm -> vm.state().equals("Stopped"))
            .map(MemberProgress::name)
            .toList();
    return next instanceof Completed && !off.isEmpty()
        ? "left powered off, as before the failover: " + String.join(", ", off)
        : progress.blockedBy();
  }

  static String message(FailoverRequest request, FailoverState state) {
    if (request.isReprotect() && !(state instanceof Failed)) {
      return state instanceof Completed
          ? "the replicas are connected; the status of the group shows the progress of the resync"
          : state instanceof DryRunPassed
              ? DRY_RUN + "the replicas would be reconnected"
              : "node agents are reconnecting the replicas";
    }
    return request.isDryRun() && state instanceof Failed(var why, _)
        ? DRY_RUN + "it would be refused: " + why.message()
        : message(state);
  }

  private static String message(FailoverState state) {
    return switch (state) {
      case Pending _ -> "running safety checks";
      case Closing(var accepted, _) when accepted.isRecall() ->
          "recovering the remaining VMs from " + accepted.source() + ": " + recoveredVms(accepted);
      case Closing(var accepted, _) ->
          "fencing " + accepted.group().name() + " on " + accepted.source();
      case StoppingVms(var accepted, _) -> "stopping VMs on " + accepted.source();
      case Proving s when s.held() ->
          "VMs stopped and replication verified; waiting to be released";
      case Proving(var accepted, _, _, _) ->
          "VMs stopped; verifying replication to " + accepted.target();
      case AwaitingOperator(var accepted, _, var commands, _) ->
          commands.isEmpty()
              ? "node agents are making the disks writable on " + accepted.target()
              : "Manual action required before VMs can start on %s; run %s"
                  .formatted(accepted.target(), DrbdCommands.shown(commands));
      case Granting(var accepted, _, _, _, _) -> "transferring ownership to " + accepted.target();
      case RemovingTaints(var accepted, var work) ->
          "DRBD taints are blocking VM scheduling on "
              + accepted.target()
              + (work.waitsFor().isEmpty()
                  ? ": " + String.join(", ", work.removed())
                  : "; waiting: " + work.waitsFor());
      case StartingVms(var accepted, _, var waiting, _) ->
          "starting VMs on "
              + accepted.target()
              + waiting
                  .filter(w -> !w.isEmpty())
                  .map(w -> "; waiting for other VMs: " + String.join(", ", w))
                  .orElse("");
      case RollingBack(var accepted, var why, _, _) ->
          "rolling back to " + accepted.source() + ": " + why.message();
      case Completed(var accepted, _) -> completed(accepted);
      case DryRunPassed(var accepted, var remarks) ->
          DRY_RUN
              + Sentences.joined(
                  Stream.concat(Stream.of(dryRunOutcome(accepted)), remarks.stream()).toList());
      case Failed(var why, _) -> why.message();
    };
  }

  private static String completed(AcceptedFailover accepted) {
    return accepted.notRecovered().isEmpty()
        ? "all VMs are running on " + accepted.target()
        : "some VMs were not recovered on %s: %s"
            .formatted(accepted.target(), NotRecovered.describe(accepted.notRecovered()));
  }

  private static String recoveredVms(AcceptedFailover accepted) {
    return String.join(", ", accepted.recalled().stream().sorted().toList());
  }

  private static String dryRunOutcome(AcceptedFailover accepted) {
    if (accepted.isRecall()) {
      return "%s can be recovered from %s to %s"
          .formatted(recoveredVms(accepted), accepted.source(), accepted.target());
    }
    return accepted.isRetry()
        ? "VMs that are not running on " + accepted.target() + " would be started"
        : "%s is ready to fail over from %s to %s"
            .formatted(accepted.group(), accepted.source(), accepted.target());
  }

  private static String phase(FailoverState state) {
    return switch (state) {
      case Pending _ -> "Pending";
      case Closing _, StoppingVms _, Proving _, AwaitingOperator _, Granting _, RollingBack _ ->
          "StoppingOnSource";
      case RemovingTaints _, StartingVms _ -> "StartingOnTarget";
      case Completed _, DryRunPassed _ -> "Completed";
      case Failed _ -> "Failed";
    };
  }

  static @Nullable AcceptedFailover planOf(FailoverState state) {
    return switch (state) {
      case Active active -> active.accepted();
      case Completed(var accepted, _) -> accepted;
      case DryRunPassed(var accepted, _) -> accepted;
      case Pending _, Failed _ -> null;
    };
  }

  private static @Nullable Refusal refusalOf(FailoverState state) {
    return switch (state) {
      case RollingBack r -> r.why();
      case Failed f -> f.why();
      case Pending _,
          Closing _,
          StoppingVms _,
          Proving _,
          AwaitingOperator _,
          Granting _,
          RemovingTaints _,
          StartingVms _,
          Completed _,
          DryRunPassed _ ->
          null;
    };
  }

  private static @Nullable Map<String, Long> proofFrom(
      FailoverState state, @Nullable Operation was) {
    return switch (state) {
      case Proving s -> s.proofFrom();
      case AwaitingOperator s -> s.proofFrom();
      case Granting s -> s.proofFrom();
      case Pending _,
          Closing _,
          StoppingVms _,
          RemovingTaints _,
          StartingVms _,
          RollingBack _,
          Completed _,
          DryRunPassed _,
          Failed _ ->
          was == null ? null : was.proofFrom();
    };
  }

  private static Map<String, Double> durations(
      FailoverStatus before, @Nullable Instant stepSince, Instant now) {
    Map<String, Double> durations = new LinkedHashMap<>();
    if (before.durations() != null) {
      durations.putAll(before.durations());
    }
    if (before.step() != null && stepSince != null) {
      double seconds = Duration.between(stepSince, now).toMillis() / 1000.0;
      durations.merge(before.step(), seconds, Double::sum);
    }
    return durations;
  }

  private static @Nullable List<String> waiting(FailoverState next) {
    return switch (next) {
      case StartingVms s -> s.waiting().orElse(null);
      case RollingBack s -> s.waiting().orElse(null);
      case Pending _,
          Closing _,
          StoppingVms _,
          Proving _,
          AwaitingOperator _,
          Granting _,
          RemovingTaints _,
          Completed _,
          DryRunPassed _,
          Failed _ ->
          null;
    };
  }

  static @Nullable Taints taints(FailoverState next, @Nullable Operation was) {
    Optional<TaintRemovalRecord> work =
        switch (next) {
          case RemovingTaints s -> Optional.of(s.work());
          case StartingVms s -> s.work();
          case Pending _,
              Closing _,
              StoppingVms _,
              Proving _,
              AwaitingOperator _,
              Granting _,
              RollingBack _,
              Completed _,
              DryRunPassed _,
              Failed _ ->
              Optional.empty();
        };
    return work.map(w -> new Taints(w.until(), w.removed(), w.despite(), w.waitsFor()))
        .orElse(was == null ? null : was.taints());
  }

  private FailoverStatuses() {}
}
