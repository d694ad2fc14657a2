package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation.UserDecision;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Decision;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.RecoveryRunStatusDecisionBuilder;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Applies RecoveryDecisions. One counts only for the attempt that it names, and only while the run
 * waits for that attempt.
 */
public final class UserDecisions {

  private static final RecoveryDecisionStatus ACCEPTED =
      new RecoveryDecisionStatus(RecoveryDecisionStatus.ACCEPTED, null);

  private final RunDraft draft;
  private final ActionSteps actions;

  UserDecisions(RunDraft draft, ActionSteps actions) {
    this.draft = draft;
    this.actions = actions;
  }

  /** The status of a decision whose run does not exist, has not started, or has ended. */
  public static RecoveryDecisionStatus withoutOpenRun(UserDecision decision, Optional<Run> run) {
    return run.filter(ended -> isRecorded(decision, ended.decisions())).isPresent()
        ? ACCEPTED
        : ignored(
            "spec.run: no RecoveryRun %s is waiting. To list the runs, run: kubectl get recoveryruns"
                .formatted(decision.spec().run()));
  }

  RecoveryDecisionStatus apply(UserDecision decision) {
    if (isRecorded(decision, draft.decisions)) {
      return ACCEPTED;
    }
    Optional<String> objection = objection(decision);
    if (objection.isPresent()) {
      return ignored(objection.get());
    }
    RecoveryDecisionSpec spec = decision.spec();
    Step step = draft.step(spec.step());
    String by = decision.user().orElse("an unknown user");
    switch (spec.action()) {
      case APPROVE -> draft.finish(step, StepState.SUCCEEDED, "approved by " + by);
      case REJECT -> actions.giveUp(step, StepState.FAILED, "rejected by " + by);
      case SKIP ->
          draft.skip(
              step,
              "skipped by "
                  + by
                  + (Steps.hasFailed(step) ? " after it failed: " + step.message() : ""));
      case RETRY -> draft.reset(step);
      case CONFIRM -> {
        draft.force = draft.force == null ? null : Force.CONFIRMED;
        if (draft.needsConfirmation) {
          StaleRunCheck.resume(draft);
        } else {
          draft.reset(step);
        }
      }
    }
    draft.decisions.add(
        RecoveryRunStatusDecisionBuilder.builder()
            .name(decision.name())
            .uid(decision.uid())
            .step(spec.step())
            .attempt(spec.attempt())
            .action(spec.action())
            .user(decision.user().orElse(null))
            .reason(spec.reason())
            .at(draft.now)
            .build());
    return ACCEPTED;
  }

  /** Makes the run wait for a decision about a step. */
  void request(String lead, Step step) {
    String what =
        step.state() == StepState.WAITING
            ? "%s is waiting for %s%s"
                .formatted(
                    step.name(),
                    approvers(step),
                    actions
                        .instructions(step)
                        .map(text -> " (" + UserText.line(text) + ")")
                        .orElse(""))
            : "%s failed: %s".formatted(step.name(), step.message());
    draft.ask(lead + what, step, choices(step));
  }

  /** The status of the run, with the decisions that it accepts now. */
  RecoveryRunStatus status() {
    draft.awaited =
        draft.steps().stream()
            .filter(step -> step.awaitsDecision() && draft.failure == null)
            .map(step ->
                new RecoveryRunStatus.Awaited(
                    step.name(),
                    step.attempt(),
                    allowed(step),
                    actions.approvers(step).orElse(null),
                    actions.instructions(step).orElse(null)))
            .toList();
    return draft.status();
  }

  private Optional<String> objection(UserDecision decision) {
    RecoveryDecisionSpec spec = decision.spec();
    if (!spec.runUid().equals(draft.run.meta().uid())) {
      return Optional.of(
          "spec.runUid: RecoveryRun %s has the UID %s. Create a decision with that UID"
              .formatted(spec.run(), draft.run.meta().uid()));
    }
    Step step = draft.find(spec.step()).filter(Step::awaitsDecision).orElse(null);
    if (step == null) {
      return Optional.of(
          "spec.step: the run is not waiting for a decision about this step. See status.message of the run");
    }
    if (step.attempt() != spec.attempt()) {
      return Optional.of(
          "spec.attempt: the run is waiting for attempt %d. Create a decision for that attempt"
              .formatted(step.attempt()));
    }
    if (!allowed(step).contains(spec.action())) {
      return Optional.of(
          "%s does not apply to this step now. Use %s".formatted(spec.action(), choices(step)));
    }
    if (draft.decisions.size() >= RecoveryRunStatus.MAX_DECISIONS) {
      return Optional.of(
          "the run has reached its limit of %d decisions. Cancel it, and create a new run"
              .formatted(RecoveryRunStatus.MAX_DECISIONS));
    }
    return actions.approvers(step).flatMap(users -> objectionToUser(decision, step, users));
  }

  private Optional<String> objectionToUser(UserDecision decision, Step step, List<String> users) {
    return switch (decision.spec().action()) {
      case APPROVE, REJECT ->
          decision.user().isEmpty()
              ? Optional.of(
                  "the API server has not verified who decided. Create a decision with your user name in the annotation "
                      + ApiGroups.ORDERED_BY)
              : decision
                  .user()
                  .filter(user -> !users.contains(user))
                  .map(user ->
                      "%s may not answer this approval. It is waiting for %s"
                          .formatted(user, approvers(step)));
      case SKIP ->
          Objects.requireNonNullElse(decision.spec().reason(), "").isBlank()
              ? Optional.of("skipping an approval requires a reason. Decide again, and give one")
              : Optional.empty();
      case RETRY, CONFIRM -> Optional.empty();
    };
  }

  private List<Action> allowed(Step step) {
    if (draft.needsConfirmation) {
      return List.of(Action.CONFIRM);
    }
    List<Action> allowed =
        new ArrayList<>(
            step.state() == StepState.WAITING
                ? List.of(Action.APPROVE, Action.REJECT)
                : List.of(Action.RETRY));
    if (step.isGroup() && draft.force == Force.LAPSED) {
      allowed.add(Action.CONFIRM);
    }
    if (actions.approvers(step).isEmpty() || draft.run.isEmergency()) {
      allowed.add(Action.SKIP);
    }
    return List.copyOf(allowed);
  }

  private String choices(Step step) {
    return allowed(step).stream().map(Action::toString).collect(Collectors.joining(" or "));
  }

  private String approvers(Step step) {
    return actions
        .approvers(step)
        .filter(users -> !users.isEmpty())
        .map(users -> UserText.line(String.join(" or ", users)))
        .orElse("an approval that nobody can give, because of notRequester");
  }

  private static boolean isRecorded(UserDecision userDecision, List<Decision> decisions) {
    return decisions.stream().anyMatch(decision -> decision.uid().equals(userDecision.uid()));
  }

  private static RecoveryDecisionStatus ignored(String why) {
    return new RecoveryDecisionStatus(RecoveryDecisionStatus.IGNORED, why);
  }
}
