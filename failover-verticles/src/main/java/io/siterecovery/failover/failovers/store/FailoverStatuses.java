package io.siterecovery.failover.failovers.store;

import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.Rehearsed;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.LeftBehind;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.failover.Sentences;
import io.siterecovery.failover.core.failover.VmProgress;
import io.siterecovery.failover.core.proof.DrbdCommands;
import io.siterecovery.failover.core.proof.LossEstimate;
import io.siterecovery.failover.core.taint.TaintRemovalPlan;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatus.Operation;
import io.siterecovery.model.FailoverStatus.Taints;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a failover as its status. Users read it, and another instance continues from
 * it.
 */
final class FailoverStatuses {

    private static final String DRY_RUN = "dry run, nothing was changed: ";

    static FailoverStatus write(Stored stored, FailoverState next, Progress progress, Instant now) {
        FailoverStatus before = stored.status();
        Operation was = before.operation();
        @Nullable FailoverPlan plan = planOf(next);
        String step = step(next);
        boolean moved = !step.equals(before.step());
        @Nullable Instant stepSince = was == null ? null : was.stepSince();
        @Nullable Refusal refusal = refusalOf(next);
        boolean ended = next instanceof FailoverState.Finished;
        @Nullable DataLoss loss = loss(before, next, progress);
        return new FailoverStatus(
                stored.fact().meta().generation(),
                phase(next),
                ended ? phase(next) : next instanceof Pending ? "Pending" : "InProgress",
                ended ? phase(next) : null,
                ended ? null : step,
                message(stored.order(), next, loss, remark(next, progress)),
                before.startedAt() != null ? before.startedAt() : now,
                ended ? now : null,
                moved ? durations(before, stepSince, now) : before.durations(),
                plan != null ? plan.source().name() : before.sourceCluster(),
                plan != null ? plan.target().name() : before.targetCluster(),
                members(before, next, progress),
                loss,
                new Operation(
                        plan != null ? plan.group().toString() : was == null ? null : was.group(),
                        moved || stepSince == null ? now : stepSince,
                        deadline(next),
                        progress.closedEpoch() != null
                                ? progress.closedEpoch()
                                : was == null ? null : was.closedEpoch(),
                        proofFrom(next, was),
                        next instanceof AwaitingOperator a ? a.commands() : null,
                        next instanceof Granting g
                                ? g.by().name()
                                : was == null ? null : was.rule(),
                        taints(next, was),
                        waiting(next),
                        refusal == null ? null : refusal.reason(),
                        refusal == null ? null : refusal.says(),
                        leftBehind(plan, was),
                        refusal == null || refusal.next().isEmpty() ? null : refusal.next(),
                        refusal == null || refusal.seen().isEmpty() ? null : refusal.seen(),
                        passedOver(next, was),
                        recalled(plan, was)),
                FailoverConditions.of(stored, next, progress, now),
                result(stored.order(), next, loss),
                orderedBy(before, progress));
    }

    /** A dry run names the VMs that would be left behind, so that users know before the order. */
    private static @Nullable List<MemberProgress> members(
            FailoverStatus before, FailoverState next, Progress progress) {
        if (progress.members().isEmpty()
                && next instanceof Rehearsed(var plan, _)
                && !plan.leftBehind().isEmpty()) {
            return VmProgress.leftBehind(plan);
        }
        return progress.members().isEmpty() ? before.virtualMachines() : progress.members();
    }

    static @Nullable String orderedBy(FailoverStatus before, Progress progress) {
        return progress.orderedBy() != null ? progress.orderedBy() : before.orderedBy();
    }

    private static @Nullable List<String> passedOver(FailoverState next, @Nullable Operation was) {
        return next instanceof Granting g && !g.passedOver().isEmpty()
                ? g.passedOver()
                : was == null ? null : was.passedOver();
    }

    /**
     * The result in one word. A dry run ends with the same states as a move, because programs wait
     * for them; this word distinguishes the two.
     */
    private static @Nullable String result(
            FailoverOrder order, FailoverState next, @Nullable DataLoss loss) {
        return switch (next) {
            case Completed _ when order.isReprotect() -> "Reprotected";
            case Completed c ->
                    (c.plan().isRetry() ? "Started" : "Moved")
                            + (loss == null || loss.verdict().equals("NoLoss")
                                    ? ""
                                    : ", data loss " + loss.verdict())
                            + (c.plan().leftBehind().isEmpty()
                                    ? ""
                                    : ", %d left behind".formatted(c.plan().leftBehind().size()));
            case Rehearsed _ -> "DryRun, would go";
            case Failed f when order.isDryRun() -> "DryRun, refused: " + f.why().reason();
            case Failed f -> f.why().reason() + (f.undone() ? ", given back" : "");
            case Active _, Pending _ -> null;
        };
    }

    private static @Nullable List<FailoverStatus.LeftBehind> leftBehind(
            @Nullable FailoverPlan plan, @Nullable Operation was) {
        if (plan == null) {
            return was == null ? null : was.leftBehind();
        }
        return plan.leftBehind().isEmpty()
                ? null
                : plan.leftBehind().stream()
                        .map(l -> new FailoverStatus.LeftBehind(l.vm(), l.why()))
                        .toList();
    }

    private static @Nullable List<String> recalled(
            @Nullable FailoverPlan plan, @Nullable Operation was) {
        if (plan == null) {
            return was == null ? null : was.recalled();
        }
        return plan.isRecall() ? plan.recalled().stream().sorted().toList() : null;
    }

    private static @Nullable Instant deadline(FailoverState next) {
        return switch (next) {
            case Active active -> active.deadline();
            case Pending(var deadline, var queued) -> queued ? deadline : null;
            case FailoverState.Finished _ -> null;
        };
    }

    /** The data loss of a move, from the grant on. It is absent if the group was given back. */
    static @Nullable DataLoss loss(FailoverStatus before, FailoverState next, Progress progress) {
        return progress.loss() != null
                ? dataLoss(progress.loss())
                : next instanceof RollingBack ? null : before.dataLoss();
    }

    private static DataLoss dataLoss(LossEstimate loss) {
        return new DataLoss(
                loss.verdict().word(),
                loss.bytes().orElse(null),
                loss.inSyncAt().orElse(null),
                loss.volumes());
    }

    static String step(FailoverState state) {
        return switch (state) {
            case Pending _ -> "CheckingSafety";
            case Closing _ -> "Closing";
            case StoppingVms _ -> "StoppingVMs";
            case Proving _ -> "Proving";
            case AwaitingOperator _ -> "AwaitingOperator";
            case Granting _ -> "Granting";
            case RemovingTaints _ -> "RemovingTaints";
            case StartingVms _ -> "StartingVMs";
            case RollingBack _ -> "RollingBack";
            case Completed _, Rehearsed _ -> "Completed";
            case Failed _ -> "Failed";
        };
    }

    /** The message for a state, with the data loss and the reason why the state lasts. */
    static String message(
            FailoverOrder order, FailoverState state, @Nullable DataLoss loss, String holdup) {
        boolean tellsLoss = state instanceof Granting || state instanceof Completed;
        FailoverPlan plan = planOf(state);
        boolean partial = plan != null && !plan.leftBehind().isEmpty();
        String words = DataLossText.LABEL + DataLossText.of(loss, order.orderedAt(), partial);
        return Sentences.joined(
                message(order, state), tellsLoss && loss != null ? words : "", holdup);
    }

    /**
     * The reason for which a failover stays in its step. At the end, the VMs that were off before
     * and have stayed so.
     */
    private static String remark(FailoverState next, Progress progress) {
        List<String> off =
                progress.members().stream()
                        .filter(vm -> vm.state().equals("Stopped"))
                        .map(MemberProgress::name)
                        .toList();
        return next instanceof Completed && !off.isEmpty()
                ? "off as before: " + String.join(", ", off)
                : progress.holdup();
    }

    static String message(FailoverOrder order, FailoverState state) {
        if (order.isReprotect() && !(state instanceof Failed)) {
            return state instanceof Completed
                    ? "the replicas are connected; the group's condition Reprotecting shows the resync"
                    : state instanceof Rehearsed
                            ? DRY_RUN + "the replicas would be reconnected"
                            : "node agents are reconnecting the replicas";
        }
        return order.isDryRun() && state instanceof Failed(var why, _)
                ? DRY_RUN + "it would be refused: " + why.message()
                : message(state);
    }

    private static String message(FailoverState state) {
        return switch (state) {
            case Pending _ -> "checking whether it is safe";
            case Closing(var plan, _) when plan.isRecall() ->
                    "fetching "
                            + followers(plan)
                            + ", which did not come along from "
                            + plan.source();
            case Closing(var plan, _) ->
                    "taking "
                            + plan.group().name()
                            + " from "
                            + plan.source()
                            + ", fencing it there";
            case StoppingVms(var plan, _) -> "stopping VMs on " + plan.source();
            case Proving(var plan, _, _) ->
                    "VMs stopped; proving that " + plan.target() + " has all data";
            case AwaitingOperator(var plan, _, var commands, _) ->
                    commands.isEmpty()
                            ? "node agents are making the disks writable on " + plan.target()
                            : "manual action required before VMs can start on %s; run %s"
                                    .formatted(plan.target(), DrbdCommands.shown(commands));
            case Granting(var plan, _, _, _, _) -> "proven; granting the group to " + plan.target();
            case RemovingTaints(var plan, var work) ->
                    "DRBD's taints keep VMs from nodes of "
                            + plan.target()
                            + (work.waitsFor().isEmpty()
                                    ? ": " + String.join(", ", work.removed())
                                    : "; waiting: " + work.waitsFor());
            case StartingVms(var plan, _, var waiting, _) ->
                    "starting VMs on "
                            + plan.target()
                            + waiting.filter(w -> !w.isEmpty())
                                    .map(w -> "; waiting for other VMs: " + String.join(", ", w))
                                    .orElse("");
            case RollingBack(var plan, var why, _, _) ->
                    "giving the group back to " + plan.source() + ": " + why.message();
            case Completed(var plan) -> completed(plan);
            case Rehearsed(var plan, var remarks) ->
                    DRY_RUN
                            + Sentences.joined(
                                    Stream.concat(Stream.of(rehearsed(plan)), remarks.stream())
                                            .toList());
            case Failed(var why, _) -> why.message();
        };
    }

    private static String completed(FailoverPlan plan) {
        return plan.leftBehind().isEmpty()
                ? "all VMs run on " + plan.target()
                : "all VMs run on %s but these%s: %s"
                        .formatted(
                                plan.target(),
                                plan.holdsLeftBehind()
                                        ? ", which are held stopped on both sites"
                                        : "",
                                LeftBehind.shown(plan.leftBehind()));
    }

    private static String followers(FailoverPlan plan) {
        return String.join(", ", plan.recalled().stream().sorted().toList());
    }

    private static String rehearsed(FailoverPlan plan) {
        if (plan.isRecall()) {
            return "%s would follow from %s to %s"
                    .formatted(followers(plan), plan.source(), plan.target());
        }
        return plan.isRetry()
                ? "VMs that do not run on " + plan.target() + " would be started there"
                : "%s would move from %s to %s, nothing found against it"
                        .formatted(plan.group(), plan.source(), plan.target());
    }

    private static String phase(FailoverState state) {
        return switch (state) {
            case Pending _ -> "Pending";
            case Closing _,
                    StoppingVms _,
                    Proving _,
                    AwaitingOperator _,
                    Granting _,
                    RollingBack _ ->
                    "StoppingOnSource";
            case RemovingTaints _, StartingVms _ -> "StartingOnTarget";
            case Completed _, Rehearsed _ -> "Completed";
            case Failed _ -> "Failed";
        };
    }

    static @Nullable FailoverPlan planOf(FailoverState state) {
        return switch (state) {
            case Active active -> active.plan();
            case Completed(var plan) -> plan;
            case Rehearsed(var plan, _) -> plan;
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
                    Rehearsed _ ->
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
                    Rehearsed _,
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
                    Rehearsed _,
                    Failed _ ->
                    null;
        };
    }

    private static @Nullable Taints taints(FailoverState next, @Nullable Operation was) {
        Optional<TaintRemovalPlan> work =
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
                            Rehearsed _,
                            Failed _ ->
                            Optional.empty();
                };
        return work.map(w -> new Taints(w.until(), w.removed(), w.despite(), w.waitsFor()))
                .orElse(was == null ? null : was.taints());
    }

    private FailoverStatuses() {}
}
