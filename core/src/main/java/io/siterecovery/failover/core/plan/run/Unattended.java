package io.siterecovery.failover.core.plan.run;

import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.List;

/**
 * Lets a run with {@code spec.unattended} go on where it would wait for a person, and records that
 * it did. A run that may have been restored from a backup still waits: see {@link StaleRunCheck}.
 */
final class Unattended {

  /** Returns whether a step was waiting. */
  static boolean skipWaits(RunDraft draft) {
    List<Step> waiting =
        draft.steps().stream()
            .filter(step -> draft.run.isUnattended() && step.awaitsDecision())
            .toList();
    for (Step step : waiting) {
      if (step.state() == StepState.WAITING) {
        draft.skip(step, "nobody was asked to approve, because the run is unattended");
        draft.warn(
            "the approval %s was skipped, because the run is unattended".formatted(step.name()));
      } else {
        draft.edit(step, edit -> edit.paused = false);
        draft.warn(
            "the run did not pause after %s failed, because it is unattended"
                .formatted(step.name()));
      }
    }
    return !waiting.isEmpty();
  }

  private Unattended() {}
}
