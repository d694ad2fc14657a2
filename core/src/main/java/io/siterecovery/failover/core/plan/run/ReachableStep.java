package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Waits until clients can reach the recovered groups, so that the recovery time includes DNS. It
 * comes after all groups have started, and never waits for a user.
 */
record ReachableStep(RunDraft draft, RunObservation observed) {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /**
   * Returns whether the run may go on. Only a run with a group that has the condition gets this
   * step.
   */
  boolean run() {
    if (draft.run.isTest() || draft.find(Steps.REACHABLE).filter(Steps::isDone).isPresent()) {

      return true;
    }
    Map<String, Reachability> groups = groups();
    if (draft.find(Steps.REACHABLE).isEmpty()) {
      List<String> verify =
          draft.run.plan().stepsToVerify().stream().map(RecoveryPlanSpec.Step::name).toList();
      if (groups.isEmpty()
          || verify.stream().anyMatch(name -> draft.step(name).state() != StepState.PENDING)) {
        return true;
      }
      draft.addBefore(Steps.REACHABLE, verify);
    }
    if (draft.step(Steps.REACHABLE).state() == StepState.PENDING) {
      draft.begin(
          draft.step(Steps.REACHABLE),
          StepState.RUNNING,
          draft.step(Steps.REACHABLE).attempt() + 1,
          null);
    }
    Step step = draft.step(Steps.REACHABLE);
    String waiting =
        describe(
            groups,
            reason ->
                reason != Reason.REACHABLE
                    && reason != Reason.DNS_NOT_SWITCHABLE
                    && reason != Reason.NOT_CHECKED);
    String unchecked = describe(groups, Reason.NOT_CHECKED::equals);
    if (draft.failure != null) {
      draft.skip(step, "the run ended early");
    } else if (waiting.isEmpty() && unchecked.isEmpty()) {
      draft.finish(step, StepState.SUCCEEDED, "clients reach all groups on " + draft.run.target());
    } else if (waiting.isEmpty()) {
      draft.skip(step, "it cannot be checked: " + unchecked);
    } else if (draft.now.isAfter(draft.timedFrom(step, observed).plus(TIMEOUT))) {
      draft.fail(
          step,
          false,
          "not reachable after %d minutes: %s".formatted(TIMEOUT.toMinutes(), waiting));
    } else {
      draft.edit(step, edit -> edit.message = waiting);
    }
    return Steps.isDone(draft.step(Steps.REACHABLE));
  }

  /** Groups that were not recovered, or are meant to be stopped, have nothing to wait for. */
  private Map<String, Reachability> groups() {
    Map<String, Reachability> groups = new LinkedHashMap<>();
    for (Step step : draft.groups()) {
      RunObservation.GroupState state = observed.groups().apply(GroupId.parse(step.name()));
      state
          .reachability()
          .filter(result ->
              step.state() == StepState.SUCCEEDED
                  && state.isAt(draft.run.target())
                  && result.reason() != Reason.STOPPED)
          .ifPresent(result -> groups.put(step.name(), result));
    }
    return groups;
  }

  private static String describe(Map<String, Reachability> groups, Predicate<Reason> which) {
    return Lists.first(
        groups.entrySet().stream()
            .filter(group -> which.test(group.getValue().reason()))
            .map(group -> "%s (%s)".formatted(group.getKey(), group.getValue().message()))
            .toList(),
        ", ");
  }
}
