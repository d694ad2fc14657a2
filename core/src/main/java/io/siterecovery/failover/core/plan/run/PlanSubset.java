package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.GroupRef;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import io.siterecovery.model.RecoveryPlanSpecBuilder;
import io.siterecovery.model.RecoveryPlanSpecStageBuilder;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restricts a resolved plan to the groups that a run lists. Its approvals and hooks remain, because
 * they may guard any later stage. Only the probes of VMs that the run does not recover are left
 * out.
 */
record PlanSubset(RunDraft draft, HookChecks hooks) {

  RecoveryPlanSpec of(RecoveryPlanSpec plan) {
    if (draft.run.spec().groups() == null) {
      return plan;
    }
    Set<String> listed =
        draft.run.listed().stream()
            .map(group -> Run.idOf(group).toString())
            .collect(Collectors.toSet());
    List<String> omitted =
        plan.stages().stream()
            .flatMap(stage -> stage.namedGroups().stream())
            .map(Steps::nameOf)
            .filter(group -> !listed.contains(group))
            .toList();
    if (!omitted.isEmpty()) {
      draft.warn(
          "the run does not include these groups of the plan, or their probes: "
              + Lists.first(omitted, ", "));
    }
    return RecoveryPlanSpecBuilder.builder()
        .stages(plan.stages().stream().map(stage -> without(omitted, stage)).toList())
        .rtoSeconds(plan.rtoSeconds())
        .suspend(plan.suspend())
        .beforeStop(without(omitted, plan.stepsBeforeStop()))
        .verify(without(omitted, plan.stepsToVerify()))
        .afterRollback(without(omitted, plan.stepsAfterRollback()))
        .build();
  }

  private Stage without(List<String> omitted, Stage stage) {
    List<GroupRef> groups =
        stage.namedGroups().stream()
            .filter(group -> !omitted.contains(Steps.nameOf(group)))
            .toList();
    return RecoveryPlanSpecStageBuilder.builder()
        .name(stage.name())
        .groups(groups)
        .before(without(omitted, stage.stepsBefore()))
        .after(without(omitted, stage.stepsAfter()))
        .onFailure(stage.onFailure())
        .build();
  }

  private List<Step> without(List<String> omitted, List<Step> steps) {
    return steps.stream().filter(step -> !probes(step, omitted)).toList();
  }

  private boolean probes(Step step, List<String> groups) {
    return step.probe() != null
        && hooks
            .groupOf()
            .apply(Hook.object(step))
            .filter(group -> groups.contains(group.toString()))
            .isPresent();
  }
}
