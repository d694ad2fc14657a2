package io.siterecovery.model;

import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a run did not test. An auditor must not have to infer it from what is absent. The digest
 * covers these sentences, so a change of wording needs a new report version.
 */
final class ReportGaps {

  private final RecoveryRunSpec spec;
  private final RecoveryRunStatus status;
  private final boolean isVersion1;
  private final List<String> gaps = new ArrayList<>();

  private ReportGaps(RecoveryRunSpec spec, RecoveryRunStatus status) {
    this.spec = spec;
    this.status = status;
    this.isVersion1 = status.reportVersion() == null;
  }

  static List<String> of(RecoveryRunSpec spec, RecoveryRunStatus status) {
    if (status.result() == Result.REFUSED || status.plan() == null) {
      return List.of("Everything: the run was refused before it changed anything.");
    }
    if (Boolean.TRUE.equals(spec.dryRun())) {
      return List.of("The recovery itself: a dry run stops and starts no VM, and runs no hook.");
    }
    ReportGaps found = new ReportGaps(spec, status);
    found.ofThisRun(status.plan().resolved());
    found.ofItsType();
    return List.copyOf(found.gaps);
  }

  private void ofThisRun(RecoveryPlanSpec plan) {
    if (status.committedAt() == null) {
      gaps.add(
          "Recovery on %s: the run ended before any group started there."
              .formatted(status.targetCluster()));
    }
    if (plan.stepsToVerify().isEmpty()) {
      gaps.add(
          status.plans() == null
              ? "Whether the service answers: the run had no verify step."
              : "Whether services answer, beyond what their plans verified.");
    }
    List<String> afterRollback =
        plan.stepsAfterRollback().stream().map(RecoveryPlanSpec.Step::name).toList();
    add(
        "Steps that were skipped",
        step -> step.state() == StepState.SKIPPED && !afterRollback.contains(step.name()));
    add(
        "The steps for a rollback",
        step -> step.state() == StepState.SKIPPED && afterRollback.contains(step.name()));
    add(
        "Steps that failed, or whose outcome is unknown",
        step -> step.state() == StepState.FAILED || step.state() == StepState.UNKNOWN);
    add(
        "The failover of groups that were already at the target",
        step -> step.isGroup() && step.state() == StepState.SUCCEEDED && step.child() == null);
    List<String> byTaint =
        RunReport.orEmpty(status.outcomes()).stream()
            .filter(group ->
                !isVersion1
                    && group.confirmedBy() == GroupOutcome.Confirmation.OUT_OF_SERVICE_TAINT)
            .map(GroupOutcome::group)
            .toList();
    add(
        "That the source had stopped writing, which %s confirmed for"
            .formatted(isVersion1 ? "the requester" : "an operator"),
        step -> "F".equals(step.rule()) && !byTaint.contains(step.name()));
    add(
        "That the source had stopped writing, which was assumed from nodes marked as out of service for",
        step -> byTaint.contains(step.name()));
  }

  private void ofItsType() {
    if (RecoveryRunSpec.TEST.equals(spec.type())) {
      gaps.add(
          "The failover of production: copies were started from snapshots, no source was fenced, and no ownership was transferred.");
      gaps.add(
          "Production networks, DNS, load balancers and clients: the copies ran in an isolated network.");
    } else {
      if (!RecoveryRunSpec.EMERGENCY.equals(spec.type())) {
        gaps.add("Recovery from a site loss: a planned run needs both sites.");
      }
      gaps.add("Failback to %s.".formatted(status.sourceCluster()));
    }
    if (spec.plan() != null) {
      gaps.add("Steps that the plan restricts to other types of run or other targets.");
    }
    gaps.add(
        "The correctness of application data, and performance under load, beyond what the listed steps checked.");
  }

  private void add(String what, Predicate<Step> which) {
    List<String> names =
        RunReport.orEmpty(status.steps()).stream().filter(which).map(Step::name).toList();
    if (!names.isEmpty()) {
      gaps.add(what + ": " + String.join(", ", names) + ".");
    }
  }
}
