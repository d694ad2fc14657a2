package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The durable state of a run. It is stored before any of its effects are carried out. */
public record RecoveryRunStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema("Current phase. Waiting means that a RecoveryDecision is required.")
        @Nullable Phase phase,
    @Schema(
            value =
                "Final state, unset until the run finishes. Scripts should wait "
                    + "for this field.",
            words = {"Completed", "Failed"})
        @Nullable String state,
    @Schema(
            "Outcome of a finished run. Verified: all groups were recovered, and every step succeeded, including at least one in verify. Unverified: all groups were recovered, but the plan has no verify steps, or a step failed or was skipped. Partial: only some groups were recovered or rolled back, or a part of the plan could not be resolved. RolledBack: all groups are at the source again. Refused: nothing was changed. Ready: the dry run passed.")
        @Nullable Result result,
    @Schema(value = "Human-readable status, including the next step.", maxLength = 32768)
        @Nullable String message,
    @Schema(value = "Why the run was refused, or is ending early.", maxLength = 32768)
        @Nullable String failure,
    @Schema(
            value =
                "User who requested the run, as authenticated by the API server. "
                    + "Unset if the name could not be verified.",
            maxLength = 1024)
        @Nullable String requestedBy,
    @Schema("The plan as it was when the run started. Later edits do not affect the run.")
        @Nullable Plan plan,
    @Schema(value = "Name of the source cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String sourceCluster,
    @Schema(value = "Name of the target cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String targetCluster,
    @Schema(
            "State of spec.force. It has Lapsed if the source was unreachable and "
                + "became reachable again; a Confirm decision renews it.")
        @Nullable Force force,
    @Schema("Time when the run started.") @Nullable Instant startedAt,
    @Schema("Time when the run began to stop VMs, or when the source became unreachable.")
        @Nullable Instant outageSince,
    @Schema("Time from which the run can no longer be rolled back.") @Nullable Instant committedAt,
    @Schema("Time when the run finished.") @Nullable Instant finishedAt,
    @Schema("Seconds from outageSince until the run completed, including waits for decisions.")
        @Nullable Long rtoSeconds,
    @Schema(
            value = "Progress of each group and step, in start order.",
            maxItems = RecoveryPlanSpec.MAX_GROUPS + RecoveryPlanSpec.MAX_STEPS)
        @Nullable List<Step> steps,
    @Schema(value = "Decisions that the run accepted, oldest first.", maxItems = MAX_DECISIONS)
        @Nullable List<Decision> decisions,
    @Schema(
            value = "Attempts that were repeated, oldest first. Only the latest 128 are kept.",
            maxItems = MAX_EARLIER_ATTEMPTS)
        @Nullable List<Step> earlierAttempts,
    @Schema(
            value = "VMs at the target that the run stops to make room, as <namespace>/<name>.",
            maxLength = Names.QUALIFIED_LENGTH,
            maxItems = MAX_SUSPENDED)
        @Nullable List<String> suspended,
    @Schema("Time when the suspended VMs were restarted.") @Nullable Instant releasedAt,
    @Schema(
            value = "Problems that did not stop the run, and what a test did not cover.",
            maxLength = MAX_STEP_MESSAGE,
            maxItems = MAX_WARNINGS)
        @Nullable List<String> warnings,
    @Schema("Time when a control plane last attended to the run. It is renewed once a minute.")
        @Nullable Instant heartbeatAt,
    @Schema(
            "True if the heartbeat was missing for 5 minutes, as after a restore of the quorum cluster. The run does nothing until it is confirmed or cancelled.")
        @Nullable Boolean needsConfirmation,
    @Schema(
            value = "Version of the run's report, set when the run finishes. Unset means 1.",
            min = 1)
        @Nullable Integer reportVersion,
    @Schema(value = "Result of each VM, by group.", maxItems = RecoveryPlanSpec.MAX_GROUPS)
        @Nullable List<GroupOutcome> outcomes,
    @Schema(
            value = "In the recovery of a site, the result of each plan that it followed.",
            maxItems = RecoveryPlanSpec.MAX_GROUPS)
        @Nullable List<PlanOutcome> plans,
    @Schema(
            value =
                "Data loss that was measured when the source returned. It is added after the run has finished, and is not covered by the report's digest.",
            maxItems = MAX_MEASURED_LOSSES)
        @Nullable List<GroupOutcome.MeasuredLoss> measuredLosses,
    @Schema(
            value =
                "The message without its instructions for users of kubectl. Unset if it has none.",
            maxLength = 32768)
        @Nullable String summary,
    @Schema(
            value = "Decisions that the run is waiting for.",
            maxItems = RecoveryPlanSpec.MAX_GROUPS + RecoveryPlanSpec.MAX_STEPS)
        @Nullable List<Awaited> awaited) {

  public static final int MAX_DECISIONS = 256;
  public static final int MAX_EARLIER_ATTEMPTS = 128;
  public static final int MAX_SUSPENDED = 256;
  public static final int MAX_WARNINGS = 32;
  public static final int MAX_STEP_MESSAGE = 1024;
  public static final int MAX_MEASURED_LOSSES = 512;

  /** What pgctl and Site Manager show, which have their own ways to decide. */
  public String described() {
    return summary != null ? summary : Objects.requireNonNullElse(message, "not started yet");
  }

  public record Awaited(
      @Schema(value = "Name of the step.", maxLength = 256) String step,
      @Schema("Attempt that a decision must name.") int attempt,
      @Schema(value = "Actions that the run accepts.", maxItems = 8)
          List<RecoveryDecisionSpec.Action> actions,
      @Schema(
              value = "Users who may approve. Unset unless the step is an approval.",
              maxLength = 256,
              maxItems = 16)
          @Nullable List<String> approvers,
      @Schema(value = "What the plan asks the approver to check.", maxLength = 1024)
          @Nullable String instructions) {}

  public enum Phase {
    CHECKING,
    PREPARING,
    STOPPING,
    RECOVERING,
    VERIFYING,
    WAITING,
    ROLLING_BACK,
    CLEANING_UP,
    COMPLETED,
    DRY_RUN_COMPLETED,
    FAILED;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public enum Result {
    VERIFIED,
    UNVERIFIED,
    PARTIAL,
    ROLLED_BACK,
    REFUSED,
    READY;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public enum Force {
    CONFIRMED,
    SOURCE_UNREACHABLE,
    LAPSED;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public enum StepState {
    PENDING,
    RUNNING,
    HELD,
    WAITING,
    ROLLING_BACK,
    SUCCEEDED,
    FAILED,
    UNKNOWN,
    ROLLED_BACK,
    SKIPPED;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public record Plan(
      @Schema("The metadata.generation of the RecoveryPlan. Unset for allGroups.")
          @Nullable Long generation,
      @Schema(value = "SHA-256 digest of the resolved plan.", maxLength = 80) String digest,
      @Schema("The plan with the groups that it selected, and the steps that apply.")
          RecoveryPlanSpec resolved,
      @Schema(
              value = "Problems of an invalid plan. An emergency run goes on without these parts.",
              maxLength = MAX_STEP_MESSAGE,
              maxItems = MAX_WARNINGS)
          @Nullable List<String> unresolved,
      @Schema(
              value =
                  "With allGroups.followPlans: the groups and plans that the run chose, in the form of spec.groups.",
              maxItems = RecoveryPlanSpec.MAX_GROUPS)
          @Nullable List<RecoveryRunSpec.Group> groups) {}

  /** The progress of a group, or of a step of the plan. */
  public record Step(
      @Schema(value = "Name of the step, or <namespace>/<name> of a group.", maxLength = 256)
          String name,
      @Schema(
              value = "Name of the stage. Unset in beforeStop, verify and afterRollback.",
              maxLength = Names.LABEL_LENGTH)
          @Nullable String stage,
      @Schema(
              "State of the step. Held: the group is stopped and verified. Waiting: "
                  + "an approval is required. Unknown: the hook may or may not have run.")
          StepState state,
      @Schema(value = "Number of the attempt, from 1. The dry run of a group is 0.", min = 0)
          int attempt,
      @Schema("True if the step failed, and the run waits for a decision about it.")
          @Nullable Boolean paused,
      @Schema(
              value =
                  "Name of the attempt's Failover or TestFailover, or <namespace>/<name> of its Job.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String child,
      @Schema(value = "UID of that object, once it exists.", maxLength = 64)
          @Nullable String childUid,
      @Schema("Time when the attempt started.") @Nullable Instant startedAt,
      @Schema("Duration of the finished attempt, in seconds.") @Nullable Double seconds,
      @Schema(
              value = "Whether writes of the group may be missing at the target.",
              words = {"NoLoss", "Lossy", "Unknown"})
          @Nullable String dataLoss,
      @Schema(value = "Outcome of the attempt.", maxLength = MAX_STEP_MESSAGE)
          @Nullable String message,
      @Schema("Exit code of a hook's container.") @Nullable Integer exitCode,
      @Schema(
              value =
                  "Rule that verified the group's replication. See status.operation.rule of Failover.",
              maxLength = 8)
          @Nullable String rule,
      @Schema(
              value = "Safety checks that force overrode for the group.",
              maxLength = MAX_STEP_MESSAGE)
          @Nullable String overrides,
      @Schema(value = "Which writes of the group may be missing.", maxLength = MAX_STEP_MESSAGE)
          @Nullable String dataLossDetail,
      @Schema("Epoch of the group's ownership on which the run acts.") @Nullable Long epoch,
      @Schema(
              value =
                  "What changed the group's ownership outside the run. The run then leaves the group alone.",
              maxLength = MAX_STEP_MESSAGE)
          @Nullable String overtakenBy) {

    @JsonIgnore
    public boolean isGroup() {
      return name.contains("/");
    }

    /** Whether the run has yet to finish the step. One whose dry run has passed starts again. */
    @JsonIgnore
    public boolean isOpen() {
      return awaitsDecision()
          || switch (state) {
            case PENDING, RUNNING, HELD, WAITING -> true;
            case SUCCEEDED -> attempt == 0 && child != null;
            case ROLLING_BACK, FAILED, UNKNOWN, ROLLED_BACK, SKIPPED -> false;
          };
    }

    public boolean awaitsDecision() {
      return state == StepState.WAITING || Boolean.TRUE.equals(paused);
    }
  }

  public record Decision(
      @Schema(value = "Name of the RecoveryDecision.", maxLength = Names.SUBDOMAIN_LENGTH)
          String name,
      @Schema(value = "UID of the RecoveryDecision.", maxLength = 64) String uid,
      @Schema(value = "Step that it decided.", maxLength = 256) String step,
      @Schema("Attempt that it decided.") int attempt,
      @Schema("What was decided.") RecoveryDecisionSpec.Action action,
      @Schema(
              value = "User who decided. Unset if the name could not be verified.",
              maxLength = 1024)
          @Nullable String user,
      @Schema(value = "Reason that the user gave.", maxLength = 512) @Nullable String reason,
      @Schema("Time when the run accepted the decision.") Instant at) {}
}
