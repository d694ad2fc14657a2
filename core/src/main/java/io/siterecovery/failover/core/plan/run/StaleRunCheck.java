package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Notices that a run's status is old. A restored quorum cluster brings back runs that have since
 * gone on or were cancelled, and nothing in it says so. Such a run must not start hooks or
 * failovers without a confirmation. The same holds after a long outage of the control plane.
 */
final class StaleRunCheck {

  private static final Duration MAX_GAP = Duration.ofMinutes(5);
  private static final Set<Phase> ENDING = Set.of(Phase.ROLLING_BACK, Phase.CLEANING_UP);

  /** Marks the step that a Confirm must name. A run that has changed nothing just ends. */
  static void check(RunDraft draft) {
    Instant last = draft.run.status().heartbeatAt();
    if (last == null
        || draft.now.isBefore(last.plus(MAX_GAP))
        || draft.needsConfirmation
        || draft.failure != null
        || ENDING.contains(draft.phase())) {
      return;
    }
    String gap =
        "no control plane attended to the run after %s, so it may have been restored from a backup"
            .formatted(last);
    Optional<Step> next = draft.steps().stream().filter(step -> !Steps.isDone(step)).findFirst();
    if (draft.phase() == Phase.CHECKING || draft.run.isTest()) {
      draft.abort(gap);
    } else if (next.isPresent()) {
      draft.needsConfirmation = true;
      draft.edit(next.get(), edit -> edit.paused = true);
      draft.warn(gap);
      draft.ask(
          "%s, and later steps may have run already. Check the service, then cancel or confirm the run%s"
              .formatted(gap, draft.force == null ? "" : ". A confirmation also renews force"),
          next.get(),
          "Confirm");
    }
  }

  /** Removes the mark. A step that has failed still waits for its own decision. */
  static void resume(RunDraft draft) {
    draft.needsConfirmation = false;
    draft.steps().stream()
        .filter(step -> !Steps.hasFailed(step))
        .forEach(step -> draft.edit(step, edit -> edit.paused = false));
  }

  private StaleRunCheck() {}
}
