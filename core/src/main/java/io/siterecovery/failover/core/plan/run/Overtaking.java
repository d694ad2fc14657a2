package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.Owned;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.HashSet;
import java.util.Set;

/**
 * A run acts only on the ownership that it saw. Once a group's epoch has moved without it, the run
 * leaves that group alone. It goes on if the group went to the target, and ends if it went back.
 */
record Overtaking(RunDraft draft, RunObservation observed, GroupSteps groups) {

  /** Stores the epoch of each group that is at rest, or that the run itself has moved. */
  void remember() {
    if (draft.run.isTest() || draft.phase() == Phase.CHECKING || draft.hasEnded()) {
      return;
    }
    Set<String> contested = contested();
    for (Step step : draft.groups()) {
      GroupState group = group(step);
      boolean atRest =
          group.activeSite().isPresent() && !group.busy() && !contested.contains(step.name());
      group
          .owned()
          .filter(owned ->
              step.epoch() == null
                  ? atRest || isOwn(step, owned)
                  : isOwn(step, owned) && step.overtakenBy() == null && !GroupSteps.isActive(step))
          .ifPresent(owned -> draft.edit(step, edit -> edit.epoch = owned.epoch()));
    }
  }

  /** The runs that an emergency takes over still have to let go of their groups. */
  private Set<String> contested() {
    Set<String> names = new HashSet<>();
    observed.otherRuns().stream()
        .filter(other -> draft.run.isEmergency() && !other.isEmergency())
        .filter(other -> !other.isTest() && !other.isDryRun())
        .forEach(other -> names.addAll(RunConflicts.shared(draft.run, other)));
    return names;
  }

  void check() {
    for (Step before : draft.groups()) {
      group(before)
          .owned()
          .filter(owned -> before.overtakenBy() == null && !isOwn(before, owned))
          .filter(owned -> before.epoch() != null && owned.epoch() > before.epoch())
          .ifPresent(owned -> overtake(before, owned));
      Step step = draft.step(before.name());
      if (step.overtakenBy() != null) {
        follow(step);
      }
    }
  }

  private void overtake(Step step, Owned owned) {
    String by =
        owned.claimed()
            ? owned.lastFailover().map("Failover "::concat).orElse("a reset of its ownership")
            : "its deletion";
    draft.edit(step, edit -> edit.overtakenBy = by);
    if (GroupSteps.isActive(step)) {
      groups.cancel(step);
    }
  }

  private void follow(Step step) {
    GroupState group = group(step);
    boolean recovered = step.state() == StepState.SUCCEEDED;
    boolean back = group.isAt(draft.run.source());
    boolean leaves =
        recovered
            ? back || (group.activeSite().isEmpty() && group.busy())
            : back && !group.busy() && observed.source() instanceof Source.Reachable;
    if (leaves) {
      draft.abort(cause(step));
      // Nobody has approved their start, and the rest of the service is going home.
      draft.groups().stream()
          .filter(held -> held.state() == StepState.HELD && draft.committedAt != null)
          .forEach(groups::cancel);
    } else if (Steps.hasFailed(step)
        && draft.committedAt != null
        && group.runsAt(draft.run.target())) {
      draft.finish(step, StepState.SUCCEEDED, "recovered by " + step.overtakenBy());
    }
  }

  static String cause(Step step) {
    return "%s was taken out of the run by %s".formatted(step.name(), step.overtakenBy());
  }

  private boolean isOwn(Step step, Owned owned) {
    return owned.claimed()
        && owned.lastFailover().filter(name -> draft.run.isChild(step, name)).isPresent();
  }

  private GroupState group(Step step) {
    return observed.groups().apply(GroupId.parse(step.name()));
  }
}
