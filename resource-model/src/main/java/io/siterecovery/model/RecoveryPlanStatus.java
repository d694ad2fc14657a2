package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a plan is valid for the groups that exist now, and how long it would take. */
public record RecoveryPlanStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema("Number of groups that the plan names or selects. Unset if the plan is invalid.")
        @Nullable Integer groupCount,
    @Schema(
            value =
                "Conditions of the plan. Ready is False if the plan is invalid, or one of its groups is not ready. MeetsObjective compares the forecast with spec.rtoSeconds.",
            maxItems = 32,
            key = "type")
        @Nullable List<Condition> conditions,
    @Schema(
            "Expected duration of an emergency run, without the time to detect the outage and start the run. Unset until every step has been measured.")
        @Nullable Forecast forecast,
    @Schema("Time when the latest successful test finished.") @Nullable Instant lastTestedAt,
    @Schema("Durations from completed runs, kept here because runs can be deleted.")
        @Nullable History history,
    @Schema("The plan's part in the recovery of a whole site.") @Nullable SiteRecovery siteRecovery,
    @Schema(
            "Median duration of an emergency run without its approvals, in seconds. Unset until every other step has been measured.")
        @Nullable Long estimateSeconds,
    @Schema(
            value =
                "Side effects that a run would have now, such as the removal of test VMs, and hooks that NetworkPolicies block.",
            maxLength = RecoveryRunStatus.MAX_STEP_MESSAGE,
            maxItems = RecoveryRunStatus.MAX_WARNINGS)
        @Nullable List<String> warnings,
    @Schema(
            value =
                "Groups that the plan names or selects, as <namespace>/<name>. None is removed while a site is unreachable, unless the plan is edited.",
            maxLength = Names.QUALIFIED_LENGTH,
            maxItems = RecoveryPlanSpec.MAX_GROUPS)
        @Nullable List<String> groups) {

  public static final String MEETS_OBJECTIVE = "MeetsObjective";

  /** How many durations are kept for each step and type of run. */
  public static final int MAX_SAMPLES = 20;

  static final int MAX_ITEMS = RecoveryPlanSpec.MAX_GROUPS + RecoveryPlanSpec.MAX_STEPS;

  public RecoveryPlanStatus with(SiteRecovery part) {
    return RecoveryPlanStatusBuilder.builder(this).siteRecovery(part).build();
  }

  public RecoveryPlanStatus withWarnings(List<String> found) {
    return RecoveryPlanStatusBuilder.builder(this).warnings(found.isEmpty() ? null : found).build();
  }

  public record SiteRecovery(
      @Schema(
              value =
                  "The groups that follow this plan, by stage in start order. A group in several plans follows the one with the most groups, or else the first by name.",
              maxItems = RecoveryPlanSpec.MAX_STAGES)
          List<Stage> stages,
      @Schema(
              value = "The approvals that a run waits for, by its type and target.",
              maxItems = 4 * RecoveryPlanSpec.MAX_STEPS)
          List<Approval> approvals) {

    public record Stage(
        @Schema(value = "Name of the stage.", maxLength = Names.LABEL_LENGTH) String name,
        @Schema(
                value = "Its groups, as <namespace>/<name>.",
                maxLength = Names.QUALIFIED_LENGTH,
                maxItems = RecoveryPlanSpec.MAX_GROUPS)
            List<String> groups) {}

    public record Approval(
        @Schema(value = "Name of the step.", maxLength = Names.LABEL_LENGTH) String step,
        @Schema(value = "Type of run.", maxLength = 16) String type,
        @Schema(value = "Name of the run's target cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
            String targetCluster,
        @Schema(value = "Users who may approve.", maxLength = 256, maxItems = 16)
            List<String> users) {}
  }

  public record Forecast(
      @Schema("Median duration, in seconds.") long p50Seconds,
      @Schema("95th percentile of the duration, in seconds.") long p95Seconds,
      @Schema("Number of measurements of the step that has the fewest.") int samples,
      @Schema(
              value =
                  "Least realistic type of run whose measurements were used. Only emergencies include the delays of a site loss.",
              words = {RecoveryRunSpec.EMERGENCY, RecoveryRunSpec.PLANNED, RecoveryRunSpec.TEST})
          String basis,
      @Schema(
              value = "The steps, and the slowest group of each stage, in start order.",
              maxLength = 256,
              maxItems = MAX_ITEMS)
          List<String> criticalPath) {}

  public record History(
      @Schema("Time when the latest run that is included finished.") Instant until,
      @Schema(value = "Durations by step and type of run.", maxItems = 3 * MAX_ITEMS)
          List<Samples> steps) {}

  public record Samples(
      @Schema(value = "Name of the step, or <namespace>/<name> of a group.", maxLength = 256)
          String step,
      @Schema(value = "Type of run.", maxLength = 16) String type,
      @Schema(value = "Durations in milliseconds, oldest first.", maxItems = MAX_SAMPLES)
          List<Long> millis) {}
}
