package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Moves the groups of a run, each with one Failover per attempt. The methods that take a stage
 * return whether the run may go on to the next one.
 */
final class GroupSteps implements StageSteps {

  /** The attempt that is a dry run. */
  private static final int CHECK = 0;

  private static final Duration TO_RESTART = Duration.ofMinutes(5);

  /** How long the later stages of a rollback wait for a group that was still stopping. */
  private static final Duration TO_GO_DOWN = Duration.ofMinutes(1);

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;

  GroupSteps(RunDraft draft, RunObservation observed) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
  }

  @Override
  public void observe() {
    for (Step step : draft.groups()) {
      if (isActive(step)) {
        Optional<ChildFailover> child = child(step);
        if (child.isPresent()) {
          observe(step, child.get());
        } else if (step.childUid() != null) {
          fail(step, "its Failover %s was deleted".formatted(step.child()));
        } else if (observed.rejected().containsKey(step.child())) {
          fail(step, "its Failover cannot be created: " + observed.rejected().get(step.child()));
        }
      }
    }
  }

  private void observe(Step step, ChildFailover child) {
    if (!child.belongsTo(run)
        || (step.childUid() != null && !step.childUid().equals(child.uid()))) {
      fail(step, "Failover %s was not created by this run".formatted(step.child()));
      return;
    }
    boolean holding = isHolding(step);
    if (holding && (!child.hasHold() || child.isGranted())) {
      draft.abort(
          "Failover %s was not held until the commit. Unless a user cleared its hold, upgrade the CRDs and the control plane"
              .formatted(step.child()));
    } else if (holding && child.isRollingBack()) {
      draft.abort("%s: %s".formatted(step.name(), child.message()));
    }
    StepState state =
        !holding || step.state() == StepState.ROLLING_BACK
            ? step.state()
            : child.isHeld() ? StepState.HELD : StepState.RUNNING;
    draft.proceed(step, state, child.uid());
    if (child.hasEnded()) {
      draft.edit(step, child::record);
      ended(draft.step(step.name()), child);
    }
  }

  private void ended(Step step, ChildFailover child) {
    if (child.hasSucceeded()) {
      draft.finish(step, StepState.SUCCEEDED, child.message());
    } else if (step.state() == StepState.ROLLING_BACK && hasReturned(step)) {
      draft.finish(step, StepState.ROLLED_BACK, child.message());
    } else if (child.hasExpired() && isConfirmedSinceItBegan(step)) {
      // Otherwise an emergency run would go on to its later stages without this group.
      draft.fail(step, false, child.message());
      draft.reset(step);
    } else {
      fail(step, child.message());
    }
  }

  /** A confirmation renews the request, so one that expired in an outage is made again, once. */
  private boolean isConfirmedSinceItBegan(Step step) {
    return draft.failure == null
        && draft.confirmations().anyMatch(Objects.requireNonNull(step.startedAt())::isBefore);
  }

  private void fail(Step step, String why) {
    if (isHolding(step)) {
      draft.abort("%s: %s".formatted(step.name(), why));
    }
    draft.fail(step, draft.committedAt != null && pausesOnFailure(step), why);
  }

  /** After {@code force} has lapsed, the run waits so that a user can confirm it again. */
  private boolean pausesOnFailure(Step step) {
    return draft.force == Force.LAPSED
        || run.plan().stages().stream()
            .filter(stage -> stage.name().equals(step.stage()))
            .findFirst()
            .map(Stage::onFailure)
            .map(RecoveryPlanSpec.PAUSE::equals)
            .orElse(!run.isEmergency());
  }

  /** Dry-runs all groups at once. */
  @Override
  public boolean check() {
    for (Step step : draft.groups()) {
      if (step.state() == StepState.PENDING) {
        startUnlessRecovered(step, CHECK);
      }
    }
    return draft.groups().stream().allMatch(Steps::isDone);
  }

  boolean areAtTarget() {
    return draft.groups().stream().allMatch(step -> group(step).isAt(run.target()));
  }

  /** Stops and verifies the groups. Those that the target owns have nothing to stop. */
  boolean stop(Stage stage) {
    for (Step step : draft.groups(stage)) {
      if (step.state() == StepState.PENDING && !group(step).isAt(run.target())) {
        start(step, step.attempt() + 1);
      }
    }
    return draft.groups(stage).stream().noneMatch(step -> step.state() == StepState.RUNNING);
  }

  /** Releases the groups that are held, and fails over the others. */
  @Override
  public boolean recover(Stage stage) {
    for (Step step : draft.groups(stage)) {
      if (step.state() == StepState.HELD) {
        draft.proceed(step, StepState.RUNNING, step.childUid());
      } else if (step.state() == StepState.PENDING) {
        recover(step);
      }
    }
    return draft.groups(stage).stream().allMatch(Steps::isDone);
  }

  private void recover(Step step) {
    if (draft.failure != null && !group(step).runsAt(run.target())) {
      draft.skip(step, "the run ended early");
    } else if (draft.failure != null || !group(step).busy()) {
      // A busy group would refuse the Failover. The other one may be recovering it.
      startUnlessRecovered(step, step.attempt() + 1);
    }
  }

  /** One guest that hangs in its shutdown must not keep the rest of the service off. */
  boolean rollBack(Stage stage) {
    draft.groups(stage).stream().filter(GroupSteps::isActive).forEach(this::cancel);
    return draft.groups(stage).stream()
        .filter(GroupSteps::isActive)
        .allMatch(step ->
            child(step)
                .flatMap(ChildFailover::abandonedStopAt)
                .filter(since -> draft.now.isAfter(since.plus(TO_GO_DOWN)))
                .isPresent());
  }

  /** The groups whose Failovers have not ended, each with what it waits for. */
  List<String> unfinished() {
    return draft.groups().stream()
        .filter(step -> isActive(step) && step.state() == StepState.ROLLING_BACK)
        .map(step -> step.name() + child(step).map(ChildFailover::holdup).orElse(""))
        .toList();
  }

  void cancel(Step step) {
    draft.proceed(step, StepState.ROLLING_BACK, step.childUid());
  }

  /** The groups that the run has touched, and that do not run at the source again. */
  List<Step> notReturned() {
    return draft.groups().stream()
        .filter(step -> step.attempt() > CHECK && !hasReturned(step))
        .toList();
  }

  /**
   * A Failover that is cancelled just after it halted a VM may end before that VM goes down and
   * restarts.
   */
  boolean isRestarting(Step step) {
    return group(step).isAt(run.source())
        && observed.source() instanceof RunObservation.Source.Reachable
        && step.startedAt() != null
        && step.seconds() != null
        && draft.now.isBefore(
            step.startedAt().plusSeconds(step.seconds().longValue()).plus(TO_RESTART));
  }

  /** While a new instance lists the source, only the ownership is known. */
  private boolean hasReturned(Step step) {
    return observed.source() instanceof RunObservation.Source.Unknown
        ? group(step).isAt(run.source())
        : group(step).runsAt(run.source());
  }

  /** Where the service runs, if its groups are divided between the sites. */
  Optional<String> split() {
    List<Step> home =
        draft.groups().stream().filter(step -> group(step).runsAt(run.source())).toList();
    List<Step> away =
        draft.groups().stream().filter(step -> group(step).runsAt(run.target())).toList();
    return home.isEmpty() || away.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the service is split between the sites, with %s on %s and %s on %s"
                .formatted(Lists.names(away), run.target(), Lists.names(home), run.source()));
  }

  /** A group that someone else has moved on since still counts as recovered by this run. */
  @Override
  public List<Step> notRecovered() {
    return draft.groups().stream()
        .filter(step ->
            step.state() != StepState.SUCCEEDED
                || (step.overtakenBy() == null && !group(step).isAt(run.target())))
        .toList();
  }

  private void startUnlessRecovered(Step step, int attempt) {
    if (group(step).runsAt(run.target())) {
      draft.finish(step, StepState.SUCCEEDED, "already at " + run.target());
    } else {
      start(step, attempt);
    }
  }

  private void start(Step step, int attempt) {
    if (step.overtakenBy() != null) {
      if (draft.committedAt == null) {
        draft.abort(Overtaking.cause(step));
      }
      fail(step, Overtaking.cause(step));
      return;
    }
    draft.begin(
        step, StepState.RUNNING, attempt, run.childName(GroupId.parse(step.name()), attempt));
  }

  @Override
  public List<RunEffect> effects() {
    return draft.groups().stream()
        .filter(GroupSteps::isActive)
        .flatMap(step -> effect(step).stream())
        .toList();
  }

  private Optional<RunEffect> effect(Step step) {
    String name = Objects.requireNonNull(step.child());
    ChildFailover child = child(step).orElse(null);
    if (child == null) {
      return Optional.of(ChildFailover.create(draft, step, isHolding(step)));
    }
    if (step.state() == StepState.ROLLING_BACK && !child.isCancelled()) {
      return Optional.of(new RunEffect.CancelFailover(name, child.uid()));
    }
    return step.state() == StepState.RUNNING && draft.committedAt != null && child.hasHold()
        ? Optional.of(new RunEffect.ReleaseFailover(name, child.uid()))
        : Optional.empty();
  }

  private boolean isHolding(Step step) {
    return draft.committedAt == null && step.attempt() > CHECK;
  }

  static boolean isActive(Step step) {
    return step.child() != null && step.state() != StepState.FAILED && !Steps.isDone(step);
  }

  private Optional<ChildFailover> child(Step step) {
    return Optional.ofNullable(step.child()).flatMap(observed.failovers()).map(ChildFailover::new);
  }

  private GroupState group(Step step) {
    return observed.groups().apply(GroupId.parse(step.name()));
  }
}
