package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunSpecBuilder;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The plans of a site recovery. Each has one step, whose child is a run of that plan, restricted to
 * the groups that follow it. The progress of those groups is copied, so that one run records the
 * whole site.
 *
 * <p>A plan never prevents a recovery: if its run is refused, or lacks a group, the site recovery
 * takes over. A run that a person cancelled, or that rolled back, is not overruled.
 */
final class PlanSteps {

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;
  private final Function<String, Optional<Run>> runs;

  /** The groups that their plan's run has left out. */
  private final Set<String> leftOut = new HashSet<>();

  PlanSteps(RunDraft draft, RunObservation observed, Function<String, Optional<Run>> runs) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
    this.runs = runs;
  }

  /** Whether the group is left to its plan. */
  boolean recovers(RecoveryRunSpec.Group group) {
    Step own = draft.step(Run.idOf(group).toString());
    boolean isTakenOver =
        leftOut.contains(own.name())
            || run.childName(Run.idOf(group), own.attempt()).equals(own.child());
    return !isTakenOver
        && Optional.ofNullable(group.plan())
            .map(RecoveryRunSpec::stepOfPlan)
            .flatMap(draft::find)
            .filter(step -> !Steps.isDone(step))
            .isPresent();
  }

  /** Whether the site recovery may still have to create a run, or take over from one. */
  boolean mayBeRefused() {
    return open().stream()
        .anyMatch(step ->
            child(step)
                .filter(Run::hasStarted)
                .filter(child -> child.status().phase() != Phase.CHECKING)
                .filter(child -> child.status().result() != Result.REFUSED)
                .isEmpty());
  }

  boolean haveFailed() {
    return draft.steps().stream().anyMatch(step -> !step.isGroup() && Steps.hasFailed(step));
  }

  /** What the plans wait for, if all that are unfinished wait for a person. */
  Optional<String> awaitedDecisions() {
    List<String> waiting =
        open().stream()
            .flatMap(step -> child(step).stream())
            .filter(child -> child.status().phase() == Phase.WAITING)
            .map(child ->
                "plan %s is waiting for a decision in RecoveryRun %s"
                    .formatted(child.spec().plan(), child.name()))
            .toList();
    return waiting.isEmpty() || waiting.size() < open().size()
        ? Optional.empty()
        : Optional.of(Lists.first(waiting, "; "));
  }

  List<RunEffect> advance() {
    List<RunEffect> effects = new ArrayList<>();
    for (String plan : run.plans()) {
      Step step = draft.step(RecoveryRunSpec.stepOfPlan(plan));
      if (step.state() == StepState.PENDING) {
        draft.begin(step, StepState.RUNNING, 1, run.childRunName(plan));
      }
      if (!Steps.isDone(step)) {
        advance(plan, draft.step(step.name())).ifPresent(effects::add);
      }
    }
    return effects;
  }

  private Optional<RunEffect> advance(String plan, Step step) {
    String name = Objects.requireNonNull(step.child());
    Run child = child(step).orElse(null);
    String rejection = observed.rejected().get(name);
    if (child != null) {
      observe(plan, step, child);
      return draft.failure != null && !child.isCancelled() && !child.hasEnded()
          ? Optional.of(new RunEffect.CancelRun(name, child.meta().uid()))
          : Optional.empty();
    } else if (step.childUid() != null) {
      failed(plan, step, "RecoveryRun %s was deleted".formatted(name));
    } else if (runs.apply(name).isPresent()) {
      notFollowed(plan, step, "RecoveryRun %s was not created by this run".formatted(name));
    } else if (rejection != null) {
      notFollowed(plan, step, "its RecoveryRun cannot be created: " + rejection);
    } else {
      return Optional.of(
          new RunEffect.CreateRun(name, spec(plan), run.childAnnotations(draft.decisions)));
    }
    return Optional.empty();
  }

  private void observe(String plan, Step step, Run child) {
    String message = child.status().described();
    draft.proceed(step, StepState.RUNNING, child.meta().uid());
    draft.edit(step, edit -> edit.message = message);
    if (child.status().result() == Result.REFUSED && !child.isCancelled()) {
      notFollowed(plan, step, Objects.requireNonNullElse(child.status().failure(), message));
      return;
    }
    if (child.hasStarted()) {
      copyGroups(plan, child);
      GroupOutcomes.copy(draft, plan, child);
    }
    if (child.hasEnded()) {
      Objects.requireNonNullElse(child.status().warnings(), List.<String>of())
          .forEach(warning -> draft.warn("plan %s: %s".formatted(plan, warning)));
      if (child.status().phase() == Phase.FAILED) {
        failed(plan, step, message);
      } else {
        draft.finish(step, StepState.SUCCEEDED, message);
      }
    }
  }

  /** The dry runs with which a plan begins are not copied, because the plan may be refused. */
  private void copyGroups(String plan, Run child) {
    for (Step own : groups(plan)) {
      Optional<Step> theirs =
          child.steps().stream().filter(step -> step.name().equals(own.name())).findAny();
      if (theirs.isEmpty()) {
        leftOut.add(own.name());
        draft.warn(
            "%s started without plan %s, which does not include it".formatted(own.name(), plan));
      } else if (child.status().phase() != Phase.CHECKING
          && child.status().result() != Result.REFUSED) {
        draft.copy(theirs.get());
      }
    }
  }

  private void notFollowed(String plan, Step step, String why) {
    draft.skip(step, "its groups started without it: " + why);
    draft.warn("plan %s was not followed: %s".formatted(plan, why));
  }

  private void failed(String plan, Step step, String why) {
    groups(plan).stream()
        .filter(group -> !Steps.isDone(group))
        .forEach(group -> draft.skip(group, "plan %s ended early: %s".formatted(plan, why)));
    draft.fail(step, false, why);
  }

  /** A run that is cancelled before it exists is still created, so that it takes the name. */
  private RecoveryRunSpec spec(String plan) {
    return RecoveryRunSpecBuilder.builder()
        .plan(plan)
        .type(run.type())
        .targetCluster(run.target().name())
        .reason(run.spec().reason())
        .dryRun(run.spec().dryRun())
        .cancel(draft.failure == null ? null : true)
        .groups(
            run.listed().stream()
                .filter(group -> plan.equals(group.plan()))
                .map(group ->
                    new RecoveryRunSpec.Group(
                        group.namespace(),
                        group.name(),
                        run.isForced(Run.idOf(group)) && draft.force != Force.LAPSED))
                .toList())
        .partial(run.spec().partial())
        .unattended(run.spec().unattended())
        .build();
  }

  private List<Step> groups(String plan) {
    return run.listed().stream()
        .filter(group -> plan.equals(group.plan()) && recovers(group))
        .map(group -> draft.step(Run.idOf(group).toString()))
        .toList();
  }

  private List<Step> open() {
    return draft.steps().stream().filter(step -> !step.isGroup() && !Steps.isDone(step)).toList();
  }

  private Optional<Run> child(Step step) {
    return Optional.ofNullable(step.child())
        .flatMap(runs)
        .filter(child -> run.meta().uid().equals(child.meta().annotations().get(ApiGroups.RUN_UID)))
        .filter(child -> step.childUid() == null || step.childUid().equals(child.meta().uid()));
  }
}
