package io.siterecovery.failover.core.plan;

import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.List;
import java.util.Optional;

/** Runs the steps of a plan that are not groups, one after the other. */
final class ActionSteps {

    private final RunDraft draft;

    ActionSteps(RunDraft draft) {
        this.draft = draft;
    }

    /** Starts the first unfinished step, and returns whether all are done. */
    boolean run(List<RecoveryPlanSpec.Step> steps) {
        for (RecoveryPlanSpec.Step defined : steps) {
            advance(draft.step(defined.name()));
            if (!RunDraft.isDone(draft.step(defined.name()))) {
                return false;
            }
        }
        return true;
    }

    private void advance(Step step) {
        if (draft.failure != null && !RunDraft.isDone(step)) {
            draft.skip(step, "the run ended early");
        } else if (step.state() == StepState.PENDING) {
            draft.begin(step, StepState.WAITING, step.attempt() + 1, null);
        }
    }

    /** The users who may answer a step; empty if it is not an approval. */
    Optional<List<String>> approvers(Step step) {
        return draft.run.plan().stages().stream()
                .flatMap(Stage::steps)
                .filter(defined -> defined.name().equals(step.name()))
                .findFirst()
                .map(RecoveryPlanSpec.Step::approval)
                .map(
                        approval ->
                                Approvals.approvers(
                                        approval, Optional.ofNullable(draft.requestedBy)));
    }
}
