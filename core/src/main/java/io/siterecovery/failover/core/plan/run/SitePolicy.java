package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides the progress of a site recovery: a run that lists groups instead of naming a plan. Pure.
 *
 * <p>Each plan recovers its groups in a run of its own ({@link PlanSteps}). Every other group gets
 * a Failover at once, and so does one that its plan cannot take. Nothing here waits for anything
 * else, and nothing is rolled back together.
 */
public final class SitePolicy {

  private final Run run;
  private final RunObservation observed;
  private final RunDraft draft;
  private final PlanSteps plans;

  private SitePolicy(Run run, RunObservation observed, Function<String, Optional<Run>> runs) {
    this.run = run;
    this.observed = observed;
    this.draft = new RunDraft(run, observed.now());
    this.plans = new PlanSteps(draft, observed, runs);
  }

  /**
   * @param runs the deployment's RecoveryRuns by name, including finished ones
   */
  public static RunDecision decide(
      Run run, RunObservation observed, Function<String, Optional<Run>> runs) {
    return new SitePolicy(run, observed, runs).decide();
  }

  private RunDecision decide() {
    draft.trackForce(observed.source());
    // A plan's run that has committed asks for its own confirmation.
    if (plans.mayBeRefused() || ownGroups().anyMatch(step -> step.childUid() == null)) {
      StaleRunCheck.check(draft);
    }
    UserDecisions decisions = new UserDecisions(draft, new ActionSteps(draft, observed));
    Map<String, RecoveryDecisionStatus> decisionStatuses = new LinkedHashMap<>();
    observed
        .decisions()
        .forEach(decision -> decisionStatuses.put(decision.name(), decisions.apply(decision)));
    if (run.isCancelled()) {
      draft.abort("the run was cancelled");
    }
    if (draft.needsConfirmation) {
      if (draft.failure == null) {
        return new RunDecision(decisions.status(), List.of(), decisionStatuses);
      }
      StaleRunCheck.resume(draft);
    }
    if (draft.phase() == Phase.CHECKING && draft.failure != null) {
      draft.refuse(draft.failure);
      return new RunDecision(decisions.status(), List.of(), decisionStatuses);
    }
    if (draft.phase() == Phase.CHECKING) {
      KeptTestWarnings.add(draft, observed, ownGroups().toList());
    }
    if (draft.committedAt == null && !run.isDryRun()) {
      draft.outageSince =
          observed.source() instanceof Source.Unreachable(var since) ? since : draft.now;
      draft.committedAt = draft.now;
    }
    List<RunEffect> effects = new ArrayList<>(plans.advance());
    ownGroups()
        .toList()
        .forEach(step -> advance(GroupId.parse(step.name())).ifPresent(effects::add));
    conclude();
    GroupOutcomes.record(draft, observed);
    return new RunDecision(decisions.status(), effects, decisionStatuses);
  }

  /** The unfinished groups that no plan recovers. */
  private Stream<Step> ownGroups() {
    return run.listed().stream()
        .filter(group -> !plans.recovers(group))
        .map(group -> draft.step(Run.idOf(group).toString()))
        .filter(step -> !Steps.isDone(step));
  }

  /** Fails over a group that follows no plan. */
  private Optional<RunEffect> advance(GroupId group) {
    Step step = draft.step(group.toString());
    if (step.state() == StepState.PENDING) {
      start(step, group);
      step = draft.step(step.name());
    }
    if (Steps.isDone(step)) {
      return Optional.empty();
    }
    String name = Objects.requireNonNull(step.child());
    Optional<ChildFailover> child = observed.failovers().apply(name).map(ChildFailover::new);
    String rejection = observed.rejected().get(name);
    if (child.isPresent()) {
      observe(step, child.get());
    } else if (step.childUid() != null) {
      draft.fail(step, false, "its Failover %s was deleted".formatted(name));
    } else if (rejection != null) {
      draft.fail(step, false, "its Failover cannot be created: " + rejection);
    } else {
      return Optional.of(ChildFailover.create(draft, step, false));
    }
    return Optional.empty();
  }

  private void start(Step step, GroupId group) {
    if (observed.groups().apply(group).runsAt(run.target())) {
      draft.finish(step, StepState.SUCCEEDED, "already at " + run.target());
    } else if (draft.failure != null) {
      draft.skip(step, "the run ended early");
    } else {
      int attempt = run.isDryRun() ? 0 : 1;
      draft.begin(step, StepState.RUNNING, attempt, run.childName(group, attempt));
    }
  }

  private void observe(Step step, ChildFailover child) {
    if (!child.belongsTo(run)
        || (step.childUid() != null && !step.childUid().equals(child.uid()))) {
      draft.fail(step, false, "Failover %s was not created by this run".formatted(step.child()));
      return;
    }
    draft.proceed(step, StepState.RUNNING, child.uid());
    if (child.hasEnded()) {
      draft.edit(step, child::record);
      draft.finish(
          step, child.hasSucceeded() ? StepState.SUCCEEDED : StepState.FAILED, child.message());
    }
  }

  private void conclude() {
    if (!draft.steps().stream().allMatch(Steps::isDone)) {
      plans
          .awaitedDecisions()
          .filter(_ -> ownGroups().findAny().isEmpty())
          .ifPresentOrElse(
              text -> draft.enter(Phase.WAITING, text),
              () -> draft.enter(activePhase(), activity()));
      return;
    }
    List<Step> missing = draft.groups().stream().filter(this::isMissing).toList();
    if (run.isDryRun()) {
      endDryRun(missing);
      return;
    }
    if (draft.failure == null && missing.isEmpty() && !plans.haveFailed()) {
      Duration outage = Duration.between(Objects.requireNonNull(draft.outageSince), draft.now);
      draft.rtoSeconds = Math.max(0, outage.toSeconds());
    }
    RunEnding.recovered(draft, missing);
  }

  private Phase activePhase() {
    return run.isDryRun() ? Phase.CHECKING : Phase.RECOVERING;
  }

  private String activity() {
    return run.isDryRun()
        ? "checking that every group can fail over to " + run.target()
        : "recovering %d groups on %s".formatted(draft.groups().size(), run.target());
  }

  private boolean isMissing(Step step) {
    return step.state() != StepState.SUCCEEDED
        || !(run.isDryRun()
            || observed.groups().apply(GroupId.parse(step.name())).isAt(run.target()));
  }

  private void endDryRun(List<Step> failed) {
    if (failed.isEmpty()) {
      draft.end(
          Phase.DRY_RUN_COMPLETED,
          Result.READY,
          "dry run, nothing was changed: all groups are ready to fail over to " + run.target());
    } else {
      draft.refuse(
          "%d of %d groups failed the dry run. %s"
              .formatted(failed.size(), draft.groups().size(), Lists.outcomes(failed)));
    }
  }
}
