package io.siterecovery.failover.core.plan.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ResourceJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a run reads from one of its Failovers. */
public record ChildFailover(CustomResourceFact fact) {

  /**
   * An attempt that is rolled back before its Failover exists still gets one, already cancelled. It
   * takes the name, so that a paused instance cannot stop the group after the run has ended.
   */
  static RunEffect create(RunDraft draft, Step step, boolean hold) {
    Run run = draft.run;
    GroupId group = GroupId.parse(step.name());
    String reason =
        "RecoveryRun "
            + run.name()
            + (run.spec().reason() == null ? "" : ": " + run.spec().reason());
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup(group.name())
            .protectionGroupNamespace(group.namespace())
            .targetCluster(run.target().name())
            .failoverType(run.type())
            .force(run.isForced(group) && draft.force != Force.LAPSED)
            .reason(reason)
            .dryRun(step.attempt() == 0)
            .cancel(step.state() == StepState.ROLLING_BACK)
            .partial(Boolean.TRUE.equals(run.spec().partial()) ? "Allow" : null)
            .hold(hold ? true : null)
            .build();
    Map<String, String> annotations = new TreeMap<>(run.childAnnotations(draft.decisions));
    // A user who sets the timeout on this very run has chosen how long its VMs may stay stopped.
    if (hold && !annotations.containsKey(ApiGroups.PREFIX + "OPERATOR_TIMEOUT")) {
      annotations.put(
          FailoverTimeouts.HOLD_EXTENSION, Long.toString(longestRun(run.plan()).toSeconds()));
    }
    return new RunEffect.CreateFailover(Objects.requireNonNull(step.child()), spec, annotations);
  }

  /**
   * How long a plan may take without any fault: every attempt of every hook, the expected wait for
   * each approval, and the start of each stage. A hold that ended sooner would send the later
   * stages back to the source after the earlier ones have moved.
   */
  static Duration longestRun(RecoveryPlanSpec plan) {
    return plan.steps()
        .map(step ->
            step.approval() != null
                ? Duration.ofSeconds(
                    Objects.requireNonNullElse(step.approval().expectedSeconds(), 0))
                : Hook.deadline(step)
                    .multipliedBy(1L + Objects.requireNonNullElse(step.retries(), 0)))
        .reduce(
            FailoverTimeouts.DEFAULT.start().multipliedBy(plan.stages().size()), Duration::plus);
  }

  String uid() {
    return fact.meta().uid();
  }

  boolean belongsTo(Run run) {
    return run.meta().uid().equals(fact.meta().annotations().get(ApiGroups.RUN_UID));
  }

  boolean hasHold() {
    return fact.spec().path("hold").asBoolean();
  }

  boolean isCancelled() {
    return fact.meta().deleting() || fact.spec().path("cancel").asBoolean();
  }

  /** Whether the group is stopped and verified, and stays so. */
  public boolean isHeld() {
    return is("Held") && !isCancelled();
  }

  boolean isGranted() {
    return is("Granted");
  }

  boolean isRollingBack() {
    return fact.status().path("step").asText().equals(FailoverStep.ROLLING_BACK.value());
  }

  /** When it began to roll back, if its VMs had not all stopped by then. */
  Optional<Instant> abandonedStopAt() {
    JsonNode since = fact.status().at("/operation/stepSince");
    return isRollingBack()
            && since.isTextual()
            && !fact.status().path("durations").has(FailoverStep.PROVING.value())
        ? Optional.of(Instant.parse(since.asText()))
        : Optional.empty();
  }

  /** The VMs that it waits for, in parentheses; empty if it names none. */
  String holdup() {
    List<String> vms =
        fact.status()
            .path("virtualMachines")
            .valueStream()
            .filter(vm -> !vm.path("state").asText().equals("Running"))
            .map(vm -> vm.path("name").asText())
            .toList();
    return vms.isEmpty() ? "" : " (not running yet: " + Lists.first(vms, ", ") + ")";
  }

  boolean hasEnded() {
    return RequestPolicy.hasEnded(fact);
  }

  /** Whether it ended before it had locked its group, because it was not acted on in time. */
  boolean hasExpired() {
    String reason = fact.status().at("/operation/refusalReason").asText();
    return Stream.of(Reason.STALE, Reason.TIMED_OUT).anyMatch(one -> one.value().equals(reason));
  }

  /** Whether all VMs run at the target, or would after a dry run. */
  boolean hasSucceeded() {
    JsonNode operation = fact.status().path("operation");
    return fact.status().path("state").asText().equals("Completed")
        ? operation.path("leftBehind").isEmpty()
        : operation.path("refusalReason").asText().equals("AlreadyThere");
  }

  /**
   * Records the evidence. A retry that only starts VMs must not hide an earlier loss or override.
   */
  void record(StepEdit step) {
    FailoverStatus status = ResourceJson.read("status", fact.status(), FailoverStatus.class);
    if (status.dataLoss() != null && (step.dataLoss == null || step.dataLoss.equals("NoLoss"))) {
      step.dataLoss = status.dataLoss().verdict();
      step.dataLossDetail = DataLossText.detailed(status);
    }
    step.rule = fact.status().at("/operation/rule").asText(step.rule);
    condition("SafetyOverridden")
        .ifPresent(found -> step.overrides = found.path("message").asText());
  }

  String message() {
    return fact.status().path("message").asText();
  }

  private boolean is(String condition) {
    return condition(condition).isPresent();
  }

  private Optional<JsonNode> condition(String condition) {
    return fact.status()
        .path("conditions")
        .valueStream()
        .filter(c ->
            c.path("type").asText().equals(condition) && c.path("status").asText().equals("True"))
        .findFirst();
  }
}
