package io.siterecovery.model;

import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the recovery of a site keeps of a plan's run, so that its own report is complete. */
public record PlanOutcome(
    @Schema(value = "Name of the RecoveryPlan.", maxLength = Names.SUBDOMAIN_LENGTH) String plan,
    @Schema(value = "Name of the plan's RecoveryRun.", maxLength = Names.SUBDOMAIN_LENGTH)
        String run,
    @Schema("Outcome of that run.") Result result,
    @Schema("Recovery time objective of the plan, in seconds.") @Nullable Integer objectiveSeconds,
    @Schema("Recovery time of that run, in seconds. Unset if it did not restore the service.")
        @Nullable Long rtoSeconds,
    @Schema(
            value = "Approvals that the run reached and went on without.",
            maxLength = Names.LABEL_LENGTH,
            maxItems = RecoveryPlanSpec.MAX_STEPS)
        @Nullable List<String> skippedApprovals) {

  /** The names of the approvals that were asked for and then skipped. */
  public static List<String> skippedApprovals(
      RecoveryRunStatus.@Nullable Plan plan, List<Step> steps) {
    if (plan == null) {
      return List.of();
    }
    List<String> approvals =
        plan.resolved()
            .steps()
            .filter(step -> step.approval() != null)
            .map(RecoveryPlanSpec.Step::name)
            .toList();
    return steps.stream()
        .filter(step -> step.state() == StepState.SKIPPED && step.attempt() > 0)
        .map(Step::name)
        .filter(approvals::contains)
        .toList();
  }
}
