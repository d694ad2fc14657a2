package io.siterecovery.failover.core.plan.model;

import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.RecoveryPlanSpec.GroupRef;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.UserText;

/**
 * Names the steps of a run, and reads their state. Plans, runs and forecasts must agree on both.
 */
public final class Steps {

  /**
   * The step that waits until clients can reach the groups. No step of a plan can have this name,
   * because theirs are lowercase.
   */
  public static final String REACHABLE = ReachableCondition.TYPE;

  public static String nameOf(GroupRef group) {
    return new GroupId(group.namespace(), group.name()).toString();
  }

  public static boolean isReachableStep(Step step) {
    return step.name().equals(REACHABLE);
  }

  public static boolean hasFailed(Step step) {
    return step.state() == StepState.FAILED || step.state() == StepState.UNKNOWN;
  }

  /** Whether the run may go on to what follows the step. */
  public static boolean isDone(Step step) {
    return switch (step.state()) {
      case PENDING, RUNNING, HELD, WAITING, ROLLING_BACK -> false;
      case SUCCEEDED, FAILED, UNKNOWN, ROLLED_BACK, SKIPPED -> !step.awaitsDecision();
    };
  }

  /** Cuts a text to the length that a step's message may have. */
  public static String shortened(String text) {
    return UserText.shortened(text, RecoveryRunStatus.MAX_STEP_MESSAGE);
  }

  private Steps() {}
}
