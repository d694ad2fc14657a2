package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.GroupOutcome;
import io.siterecovery.model.PlanOutcome;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Decision;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.RecoveryRunStatusBuilder;
import io.siterecovery.model.RunReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The next status of a run, while one decision builds it. It never outlives that decision. */
final class RunDraft {

  final Run run;
  final Instant now;
  final List<Decision> decisions;

  @Nullable String failure;
  @Nullable String requestedBy;
  RecoveryRunStatus.@Nullable Plan plan;
  @Nullable String source;
  @Nullable String target;
  @Nullable Force force;
  @Nullable Instant outageSince;
  @Nullable Instant committedAt;
  @Nullable Long rtoSeconds;
  @Nullable Instant releasedAt;
  boolean needsConfirmation;
  List<RecoveryRunStatus.Awaited> awaited = List.of();
  List<GroupOutcome> outcomes;
  final List<PlanOutcome> plans;

  /** Null until the target's capacity has been checked. */
  @Nullable List<String> suspended;

  private final List<Step> earlierAttempts;
  private final Set<String> warnings;
  private final Set<RunEffect> batches = new LinkedHashSet<>();

  private final Map<String, Step> steps = new LinkedHashMap<>();
  private Phase phase;
  private @Nullable Result result;
  private @Nullable String message;
  private @Nullable String summary;

  RunDraft(Run run, Instant now) {
    RecoveryRunStatus stored = run.status();
    this.run = run;
    this.now = now;
    decisions = new ArrayList<>(run.decisions());
    failure = stored.failure();
    requestedBy = stored.requestedBy();
    plan = stored.plan();
    source = stored.sourceCluster();
    target = stored.targetCluster();
    force = stored.force();
    outageSince = stored.outageSince();
    committedAt = stored.committedAt();
    rtoSeconds = stored.rtoSeconds();
    releasedAt = stored.releasedAt();
    needsConfirmation = Boolean.TRUE.equals(stored.needsConfirmation());
    suspended = stored.suspended();
    outcomes = Objects.requireNonNullElse(stored.outcomes(), List.of());
    plans = new ArrayList<>(Objects.requireNonNullElse(stored.plans(), List.of()));
    earlierAttempts =
        new ArrayList<>(Objects.requireNonNullElse(stored.earlierAttempts(), List.of()));
    warnings = new LinkedHashSet<>(Objects.requireNonNullElse(stored.warnings(), List.of()));
    phase = Objects.requireNonNullElse(stored.phase(), Phase.CHECKING);
    message = stored.message();
    summary = stored.summary();
    run.steps().forEach(step -> steps.put(step.name(), step));
  }

  /** When users have confirmed the run. */
  Stream<Instant> confirmations() {
    return decisions.stream().filter(one -> one.action() == Action.CONFIRM).map(Decision::at);
  }

  /**
   * When the timeout of a step began. It begins again after a takeover and after a confirmation,
   * because nothing may have acted on the step before.
   */
  Instant timedFrom(Step step, RunObservation observed) {
    return Stream.concat(
            Stream.of(Objects.requireNonNull(step.startedAt()), observed.watchedSince()),
            confirmations())
        .max(Instant::compareTo)
        .orElseThrow();
  }

  RecoveryRunStatus status() {
    boolean ended = result != null;
    return RecoveryRunStatusBuilder.builder()
        .observedGeneration(run.meta().generation())
        .phase(phase)
        .state(!ended ? null : phase == Phase.FAILED ? "Failed" : "Completed")
        .result(result)
        .message(message)
        .failure(failure)
        .requestedBy(requestedBy)
        .plan(plan)
        .sourceCluster(source)
        .targetCluster(target)
        .force(force)
        .startedAt(Objects.requireNonNullElse(run.status().startedAt(), now))
        .outageSince(outageSince)
        .committedAt(committedAt)
        .finishedAt(ended ? now : null)
        .rtoSeconds(rtoSeconds)
        .steps(steps())
        .decisions(List.copyOf(decisions))
        .earlierAttempts(earlierAttempts.isEmpty() ? null : List.copyOf(earlierAttempts))
        .suspended(suspended)
        .releasedAt(releasedAt)
        .warnings(warnings.isEmpty() ? null : List.copyOf(warnings))
        .heartbeatAt(ended ? null : run.heartbeat(now))
        .needsConfirmation(needsConfirmation ? true : null)
        .reportVersion(ended ? RunReport.VERSION : null)
        .outcomes(outcomes.isEmpty() ? null : outcomes)
        .plans(plans.isEmpty() ? null : List.copyOf(plans))
        .summary(summary)
        .awaited(awaited.isEmpty() || ended ? null : awaited)
        .build();
  }

  /** Empty until the run has ended. */
  Optional<Result> result() {
    return Optional.ofNullable(result);
  }

  /** Asks for a batch unless it is done. Returns what it could not do, once it is. */
  Optional<List<String>> await(RunEffect.Batch batch, RunObservation observed) {
    Optional<List<String>> problems = Optional.ofNullable(observed.done().get(batch));
    if (problems.isEmpty()) {
      batches.add(batch);
    }
    return problems;
  }

  List<RunEffect> batches() {
    return List.copyOf(batches);
  }

  void warn(String text) {
    if (warnings.size() < RecoveryRunStatus.MAX_WARNINGS) {
      warnings.add(Steps.shortened(text));
    }
  }

  Phase phase() {
    return phase;
  }

  boolean hasEnded() {
    return result != null;
  }

  void enter(Phase next, String text) {
    phase = next;
    message = text;
    summary = null;
  }

  /** Waits for a decision about a step. The message also tells users of kubectl how to give it. */
  void ask(String situation, Step step, String actions) {
    enter(
        Phase.WAITING,
        "%s. Create a RecoveryDecision with step: %s, attempt: %d and action: %s"
            .formatted(situation, step.name(), step.attempt(), actions));
    summary = situation;
  }

  /**
   * {@code force} confirms that a lost site is off. That is no longer known once it is back. A new
   * instance may first read that the site was reachable before the run, which does not count.
   */
  void trackForce(RunObservation.Source site) {
    if (force == Force.CONFIRMED && site instanceof RunObservation.Source.Unreachable) {
      force = Force.SOURCE_UNREACHABLE;
    } else if (force == Force.SOURCE_UNREACHABLE
        && site instanceof RunObservation.Source.Reachable(var since)
        && since.isAfter(Objects.requireNonNull(run.status().startedAt()))) {
      force = Force.LAPSED;
    }
  }

  /** Makes the run end early. The first cause is kept. */
  void abort(String why) {
    failure = Objects.requireNonNullElse(failure, why);
  }

  void refuse(String why) {
    abort(why);
    suspended = null;
    end(Phase.FAILED, Result.REFUSED, "nothing was changed: " + why);
  }

  void end(Phase last, Result outcome, String text) {
    steps().stream()
        .filter(step -> !Steps.isDone(step))
        .forEach(step -> skip(step, "the run has ended"));
    skipAfterRollback("there was no rollback");
    result = outcome;
    enter(last, text);
  }

  /** Records the steps after a rollback that have not begun, and returns their names. */
  List<String> skipAfterRollback(String why) {
    List<String> names =
        Optional.ofNullable(plan).stream()
            .flatMap(stored -> stored.resolved().stepsAfterRollback().stream())
            .map(RecoveryPlanSpec.Step::name)
            .filter(name -> find(name).filter(step -> step.state() != StepState.PENDING).isEmpty())
            .toList();
    for (String name : names) {
      add(name, null);
      skip(step(name), "not run: " + why);
    }
    return names;
  }

  List<Step> steps() {
    return List.copyOf(steps.values());
  }

  List<Step> groups() {
    return steps.values().stream().filter(Step::isGroup).toList();
  }

  List<Step> groups(Stage stage) {
    return stage.namedGroups().stream().map(group -> step(Steps.nameOf(group))).toList();
  }

  Optional<Step> find(String name) {
    return Optional.ofNullable(steps.get(name));
  }

  Step step(String name) {
    return find(name).orElseThrow();
  }

  void add(String name, @Nullable String stage) {
    steps.put(name, new StepEdit(name, stage).step());
  }

  /** Adds a step that comes before the named ones, which are the last. */
  void addBefore(String name, List<String> later) {
    add(name, null);
    later.forEach(other -> steps.put(other, Objects.requireNonNull(steps.remove(other))));
  }

  void edit(Step step, Consumer<StepEdit> change) {
    StepEdit edit = StepEdit.of(step(step.name()));
    change.accept(edit);
    steps.put(step.name(), edit.step());
  }

  /** Takes over the progress of a step from another run, where any decision about it is made. */
  void copy(Step theirs) {
    steps.put(theirs.name(), theirs);
    if (theirs.awaitsDecision()) {
      edit(theirs, edit -> edit.paused = false);
    }
  }

  /** Makes the step start again when its turn comes, with the next attempt. */
  void reset(Step step) {
    edit(step, edit -> edit.paused = false);
    earlierAttempts.add(step(step.name()));
    if (earlierAttempts.size() > RecoveryRunStatus.MAX_EARLIER_ATTEMPTS) {
      earlierAttempts.removeFirst();
    }
    steps.put(step.name(), StepEdit.after(step(step.name())).step());
  }

  void begin(Step step, StepState state, int attempt, @Nullable String child) {
    edit(
        step,
        edit -> {
          edit.state = state;
          edit.attempt = attempt;
          edit.child = child;
          edit.startedAt = now;
        });
  }

  /** Changes the state of an attempt that goes on. */
  void proceed(Step step, StepState state, @Nullable String childUid) {
    edit(
        step,
        edit -> {
          edit.state = state;
          edit.childUid = childUid;
        });
  }

  void finish(Step step, StepState state, String text) {
    finish(step, state, false, text);
  }

  /**
   * @param pauses whether the run waits for a decision about the step
   */
  void fail(Step step, boolean pauses, String text) {
    finish(step, StepState.FAILED, pauses, text);
  }

  void skip(Step step, String why) {
    finish(step, StepState.SKIPPED, why);
  }

  void finish(Step step, StepState state, boolean pauses, String text) {
    edit(
        step,
        edit -> {
          edit.state = state;
          edit.paused = pauses && failure == null;
          edit.message = text;
          if (edit.seconds == null && edit.startedAt != null) {
            edit.seconds = Math.max(0, Duration.between(edit.startedAt, now).toMillis()) / 1000.0;
          }
        });
  }
}
