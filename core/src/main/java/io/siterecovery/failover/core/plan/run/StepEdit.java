package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.RecoveryRunStatusStepBuilder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A copy of a step's status that can be changed. */
final class StepEdit {

  private final String name;
  private final @Nullable String stage;

  StepState state = StepState.PENDING;
  int attempt;
  boolean paused;
  @Nullable String child;
  @Nullable String childUid;
  @Nullable Instant startedAt;
  @Nullable Double seconds;
  @Nullable String dataLoss;
  @Nullable String dataLossDetail;
  @Nullable String message;
  @Nullable Integer exitCode;
  @Nullable String rule;
  @Nullable String overrides;
  @Nullable Long epoch;
  @Nullable String overtakenBy;

  /** A step that has not started. */
  StepEdit(String name, @Nullable String stage) {
    this.name = name;
    this.stage = stage;
  }

  /** A step that starts again. It keeps what the earlier attempts did to the group's data. */
  static StepEdit after(Step step) {
    StepEdit edit = new StepEdit(step.name(), step.stage());
    edit.attempt = step.attempt();
    edit.dataLoss = step.dataLoss();
    edit.dataLossDetail = step.dataLossDetail();
    edit.rule = step.rule();
    edit.overrides = step.overrides();
    edit.epoch = step.epoch();
    edit.overtakenBy = step.overtakenBy();
    return edit;
  }

  static StepEdit of(Step step) {
    StepEdit edit = after(step);
    edit.state = step.state();
    edit.paused = Boolean.TRUE.equals(step.paused());
    edit.child = step.child();
    edit.childUid = step.childUid();
    edit.startedAt = step.startedAt();
    edit.seconds = step.seconds();
    edit.message = step.message();
    edit.exitCode = step.exitCode();
    return edit;
  }

  Step step() {
    return RecoveryRunStatusStepBuilder.builder()
        .name(name)
        .stage(stage)
        .state(state)
        .attempt(attempt)
        .paused(paused ? true : null)
        .child(child)
        .childUid(childUid)
        .startedAt(startedAt)
        .seconds(seconds)
        .dataLoss(dataLoss)
        .message(message == null ? null : Steps.shortened(message))
        .exitCode(exitCode)
        .rule(rule)
        .overrides(overrides == null ? null : Steps.shortened(overrides))
        .dataLossDetail(dataLossDetail == null ? null : Steps.shortened(dataLossDetail))
        .epoch(epoch)
        .overtakenBy(overtakenBy)
        .build();
  }
}
