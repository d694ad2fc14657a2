package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.plan.RunObservation.Source;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Decides the progress of a run that has started. Pure.
 *
 * <p>A planned run holds all its groups, stopped and verified, before it commits. Until the commit
 * is stored, no group is released and any failure rolls all of them back. Afterwards nothing is
 * rolled back, because half a service at each site helps nobody. An emergency commits at once.
 */
public final class RunPolicy {

    private final Run run;
    private final RunObservation observed;
    private final RunDraft draft;
    private final GroupSteps groups;
    private final ActionSteps actions;
    private final Answers answers;

    private RunPolicy(Run run, RunObservation observed) {
        this.run = run;
        this.observed = observed;
        this.draft = new RunDraft(run, observed.now());
        this.groups = new GroupSteps(draft, observed);
        this.actions = new ActionSteps(draft);
        this.answers = new Answers(draft, actions);
    }

    public static RunDecision decide(Run run, RunObservation observed) {
        return new RunPolicy(run, observed).decide();
    }

    private RunDecision decide() {
        trackForce();
        Map<String, RecoveryDecisionStatus> answered = new LinkedHashMap<>();
        observed.answers().forEach(answer -> answered.put(answer.name(), answers.apply(answer)));
        if (run.isCancelled()) {
            draft.abort("the run was cancelled");
        }
        groups.observe();
        giveWayToEmergencies();
        // Phases only lead forward, so this ends. One write stores all that needed no waiting.
        Phase before;
        do {
            before = draft.phase();
            advance();
        } while (draft.phase() != before);
        return new RunDecision(draft.status(), groups.effects(), answered);
    }

    private void advance() {
        switch (draft.phase()) {
            case CHECKING -> check();
            case STOPPING -> stop();
            case RECOVERING, WAITING -> recover();
            case ROLLING_BACK -> rollBack();
            case PREPARING, VERIFYING, CLEANING_UP, COMPLETED, DRY_RUN_COMPLETED, FAILED -> {}
        }
    }

    /** {@code force} confirms that a lost site is off. That is no longer known once it is back. */
    private void trackForce() {
        if (draft.force == Force.CONFIRMED && observed.source() instanceof Source.Unreachable) {
            draft.force = Force.SOURCE_UNREACHABLE;
        } else if (draft.force == Force.SOURCE_UNREACHABLE
                && observed.source() instanceof Source.Reachable) {
            draft.force = Force.LAPSED;
        }
    }

    /**
     * A group that is released would refuse the emergency's Failover; one that is held gives way.
     */
    private void giveWayToEmergencies() {
        for (Run emergency : RunConflicts.superseding(run, observed.otherRuns())) {
            draft.abort("the emergency run %s took over".formatted(emergency.name()));
            RunConflicts.shared(run, emergency).stream()
                    .map(draft::step)
                    .filter(step -> draft.committedAt != null && step.state() == StepState.HELD)
                    .forEach(groups::cancel);
        }
    }

    private void check() {
        RunConflicts.refusal(run, observed.otherRuns()).ifPresent(draft::abort);
        if (draft.failure != null) {
            draft.refuse(draft.failure);
        } else if (run.isEmergency() && !run.isDryRun()) {
            draft.outageSince =
                    observed.source() instanceof Source.Unreachable(var since) ? since : draft.now;
            commit();
        } else if (groups.check()) {
            checked();
        } else {
            draft.enter(
                    Phase.CHECKING, "checking that every group can fail over to " + run.target());
        }
    }

    private void checked() {
        List<Step> failed =
                draft.groups().stream().filter(step -> step.state() == StepState.FAILED).toList();
        if (!failed.isEmpty()) {
            draft.refuse(
                    "%d of %d groups failed the dry run. %s"
                            .formatted(
                                    failed.size(), draft.groups().size(), Lists.outcomes(failed)));
        } else if (run.isDryRun()) {
            draft.end(
                    Phase.DRY_RUN_COMPLETED,
                    Result.READY,
                    "dry run, nothing was changed: all groups are ready to fail over to "
                            + run.target());
        } else {
            draft.groups()
                    .forEach(step -> draft.add(step.name(), Objects.requireNonNull(step.stage())));
            draft.outageSince = draft.now;
            draft.enter(Phase.STOPPING, "");
        }
    }

    private void stop() {
        if (draft.failure != null) {
            draft.enter(Phase.ROLLING_BACK, "");
            return;
        }
        for (Stage stage : run.plan().stages().reversed()) {
            if (!groups.stop(stage)) {
                draft.enter(
                        Phase.STOPPING,
                        "stopping and verifying stage %s on %s"
                                .formatted(stage.name(), run.source()));
                return;
            }
        }
        commit();
    }

    private void commit() {
        draft.committedAt = draft.now;
        draft.enter(Phase.RECOVERING, "");
    }

    private void recover() {
        if (draft.failure != null) {
            draft.steps().stream()
                    .filter(step -> Boolean.TRUE.equals(step.paused()))
                    .forEach(step -> draft.fail(step, false, String.valueOf(step.message())));
        }
        for (Stage stage : run.plan().stages()) {
            if (!actions.run(stage.stepsBefore())
                    || !groups.recover(stage)
                    || !actions.run(stage.stepsAfter())) {
                draft.steps().stream()
                        .filter(step -> step.awaitsDecision() && draft.failure == null)
                        .findFirst()
                        .ifPresentOrElse(
                                step -> draft.enter(Phase.WAITING, answers.request(step)),
                                () ->
                                        draft.enter(
                                                Phase.RECOVERING,
                                                "recovering stage %s on %s"
                                                        .formatted(stage.name(), run.target())));
                return;
            }
        }
        recovered();
    }

    private void recovered() {
        List<Step> missing = groups.notRecovered();
        String early = draft.failure == null ? "" : draft.failure + "; ";
        if (missing.isEmpty()) {
            draft.end(
                    draft.failure == null ? Phase.COMPLETED : Phase.FAILED,
                    Result.UNVERIFIED,
                    "%sall groups were recovered on %s".formatted(early, run.target()));
        } else {
            draft.end(
                    Phase.FAILED,
                    Result.PARTIAL,
                    "%s%d of %d groups were not recovered on %s: %s. Fix the causes in status.steps, then create a new run"
                            .formatted(
                                    early,
                                    missing.size(),
                                    draft.groups().size(),
                                    run.target(),
                                    Lists.names(missing)));
        }
    }

    /** Groups return in start order, so that no client starts before its database. */
    private void rollBack() {
        for (Stage stage : run.plan().stages()) {
            if (!groups.rollBack(stage)) {
                draft.enter(
                        Phase.ROLLING_BACK,
                        "rolling back stage %s to %s: %s"
                                .formatted(stage.name(), run.source(), draft.failure));
                return;
            }
        }
        List<Step> stranded = groups.notReturned();
        if (stranded.isEmpty()) {
            draft.end(
                    Phase.FAILED,
                    Result.ROLLED_BACK,
                    "all groups were rolled back to %s: %s".formatted(run.source(), draft.failure));
            return;
        }
        String next =
                observed.source() instanceof Source.Unreachable
                        ? "If %s is lost, create a RecoveryRun with type: emergency and targetCluster: %s"
                                .formatted(run.source(), run.target())
                        : "To see where they are, run: pgctl status";
        draft.end(
                Phase.FAILED,
                Result.PARTIAL,
                "%s. These groups are not running on %s: %s. %s"
                        .formatted(draft.failure, run.source(), Lists.names(stranded), next));
    }
}
