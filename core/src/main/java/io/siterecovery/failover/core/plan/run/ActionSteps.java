package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.hook.HookJob;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs the approvals and hooks of a plan, one after the other. Each attempt of a hook is one Job.
 */
final class ActionSteps {

  /** Time beyond its timeout for a hook's pod to end, and for its site to say so. */
  private static final Duration TO_END = Duration.ofMinutes(1);

  /** Time between automatic attempts, for each attempt that has failed. */
  private static final Duration BACKOFF = Duration.ofSeconds(2);

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;

  ActionSteps(RunDraft draft, RunObservation observed) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
  }

  /**
   * Starts the first unfinished step, and returns whether the run may go on. A run that ends early
   * skips the steps, and starts its groups without waiting for a hook to stop.
   */
  boolean run(List<RecoveryPlanSpec.Step> steps) {
    for (RecoveryPlanSpec.Step defined : steps) {
      Step step = draft.step(defined.name());
      if (isUnwanted(step)) {
        if (!Steps.isDone(step) && step.state() != StepState.RUNNING) {
          draft.skip(step, "the run ended early");
        }
      } else if (!Steps.isDone(step)) {
        if (step.state() == StepState.PENDING) {
          begin(step, defined);
        }
        return false;
      }
    }
    return true;
  }

  private void begin(Step step, RecoveryPlanSpec.Step defined) {
    int attempt = step.attempt() + 1;
    if (defined.approval() != null) {
      draft.begin(step, StepState.WAITING, attempt, null);
    } else {
      draft.begin(step, StepState.RUNNING, attempt, run.jobName(defined, attempt));
    }
  }

  List<Step> running() {
    return draft.steps().stream()
        .filter(step ->
            !step.isGroup() && !Steps.isReachableStep(step) && step.state() == StepState.RUNNING)
        .toList();
  }

  /** Copies the progress of the Jobs into their steps. */
  void observe() {
    for (Step step : running()) {
      Instant since = draft.timedFrom(step, observed);
      Instant timeout = since.plus(Hook.timeout(defined(step)));
      switch (observed.jobs().get(step.child())) {
        case null -> {
          if (isUnwanted(step)
              || draft.now.isAfter(since.plus(Hook.deadline(defined(step))).plus(TO_END))) {
            unknown(step, run.siteOf(step.name()) + " does not respond");
          }
        }
        case HookState.Missing() -> missing(step, timeout);
        case HookState.Found job -> found(step, job, timeout);
      }
    }
  }

  private void missing(Step step, Instant timeout) {
    String refusal = observed.rejected().get(step.child());
    if (step.childUid() != null) {
      unknown(step, "its Job was deleted");
    } else if (isUnwanted(step)) {
      draft.skip(step, "the run ended early");
    } else if (refusal != null) {
      failed(step, "it cannot start: " + refusal);
    } else if (draft.now.isAfter(timeout) && defined(step).probe() != null) {
      failed(
          step, "VM %s is not running, or has no IP address".formatted(Hook.object(defined(step))));
    } else if (draft.now.isAfter(timeout.plus(TO_END))) {
      unknown(step, "the creation of its Job was not confirmed");
    }
  }

  private void found(Step step, HookState.Found job, Instant timeout) {
    if (!job.runUid().equals(run.meta().uid())
        || (step.childUid() != null && !step.childUid().equals(job.uid()))) {
      unknown(step, "its Job was not created by this run");
      return;
    }
    draft.edit(
        step,
        edit -> {
          edit.childUid = job.uid();
          edit.exitCode = job.state() == ProbeState.RUNNING ? null : job.exitCode().orElse(null);
        });
    RecoveryPlanSpec.Step hook = defined(step);
    switch (job.state()) {
      case SUCCEEDED -> draft.finish(step, StepState.SUCCEEDED, "succeeded");
      case FAILED ->
          failed(
              step,
              "%s. See Job %s on %s"
                  .formatted(cause(step, job), step.child(), run.siteOf(step.name())));
      case RUNNING -> {
        // The Job's own deadline counts from its creation, which may be as late as the
        // timeout.
        if (draft.now.isAfter(timeout.plus(Hook.deadline(hook)).plus(TO_END))) {
          unknown(step, "its pod has not ended");
        }
      }
    }
  }

  private String cause(Step step, HookState.Found job) {
    RecoveryPlanSpec.Step hook = defined(step);
    if (job.timedOut()) {
      return isUnwanted(step)
          ? "it was stopped, because the run ended early"
          : HookJob.timeout(hook, job.hadPod());
    }
    return job.exitCode()
        .filter(code -> code != 0)
        .map(code -> HookJob.failure(hook, code))
        .orElse("its pod failed");
  }

  private void failed(Step step, String why) {
    RecoveryPlanSpec.Step hook = defined(step);
    if (isUnwanted(step) || step.attempt() > Objects.requireNonNullElse(hook.retries(), 0)) {
      giveUp(step, StepState.FAILED, why);
      return;
    }
    draft.fail(step, false, why);
    draft.reset(step);
    begin(step, hook);
    draft.edit(step, edit -> edit.startedAt = draft.now.plus(BACKOFF.multipliedBy(step.attempt())));
  }

  /** The hook may still be running, so only a person can decide to repeat it. */
  private void unknown(Step step, String why) {
    giveUp(step, StepState.UNKNOWN, "it may or may not have run, because " + why);
  }

  /** Before the commit, a step that would pause the run rolls it back. */
  void giveUp(Step step, StepState state, String why) {
    RecoveryPlanSpec.Step defined = defined(step);
    boolean pauses =
        defined.onFailure() == null
            ? defined.approval() != null || !(run.isEmergency() || run.isTest())
            : defined.onFailure().equals(RecoveryPlanSpec.PAUSE);
    if (pauses && draft.committedAt == null) {
      draft.abort("%s: %s".formatted(step.name(), why));
    }
    draft.finish(step, state, pauses, why);
  }

  List<RunEffect> effects() {
    return running().stream().flatMap(step -> effect(step).stream()).toList();
  }

  private Optional<RunEffect> effect(Step step) {
    String job = Objects.requireNonNull(step.child());
    if (observed.jobs().get(job) instanceof HookState.Found found) {
      return isUnwanted(step) && !found.stopping()
          ? Optional.of(new RunEffect.StopHook(run.siteOf(step.name()), job, found.uid()))
          : Optional.empty();
    }
    return step.childUid() != null || isUnwanted(step) || draft.now.isBefore(startOf(step))
        ? Optional.empty()
        : Optional.of(
            new RunEffect.StartHook(run.siteOf(step.name()), job, defined(step), step.attempt()));
  }

  private boolean isUnwanted(Step step) {
    return draft.failure != null
        && run.plan().stepsAfterRollback().stream()
            .noneMatch(own -> own.name().equals(step.name()));
  }

  private static Instant startOf(Step step) {
    return Objects.requireNonNull(step.startedAt());
  }

  private RecoveryPlanSpec.Step defined(Step step) {
    return find(step).orElseThrow();
  }

  private Optional<RecoveryPlanSpec.Step> find(Step step) {
    return run.plan().steps().filter(defined -> defined.name().equals(step.name())).findFirst();
  }

  /** The users who may answer a step; empty if it is not an approval. */
  Optional<List<String>> approvers(Step step) {
    return find(step)
        .map(RecoveryPlanSpec.Step::approval)
        .map(approval -> Approvals.approvers(approval, Optional.ofNullable(draft.requestedBy)));
  }

  Optional<String> instructions(Step step) {
    return find(step)
        .map(RecoveryPlanSpec.Step::approval)
        .map(RecoveryPlanSpec.Approval::instructions);
  }
}
