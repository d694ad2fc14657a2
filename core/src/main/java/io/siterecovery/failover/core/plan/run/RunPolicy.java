package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the progress of a recovery run that has started. Pure.
 *
 * <h2>The problem</h2>
 *
 * <p>A service consists of several groups of VMs, such as a database and its clients. A recovery
 * plan puts them into <em>stages</em>, with hooks and approvals in between, and a <em>run</em>
 * carries the plan out once. Each group has its own ownership and its own Failover, whose transfer
 * cannot be undone. Yet a planned run should not leave half of the service at each site.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>The obvious way is to fail the groups over one after another. If the third one then fails
 * verification, two are already at the target, and bringing them back takes two more failovers,
 * which can fail as well. Dry runs beforehand do not prevent that, because replication can be
 * verified only after the VMs have stopped. Clients also have to stop before their database but
 * start after it, so no single order of whole failovers is right.
 *
 * <p>A run is therefore a two-phase commit. It creates each Failover with a <em>hold</em>, which
 * lets it stop and verify its group but not transfer it. It does so from the last stage to the
 * first. When all groups are held, it stores the <em>commit</em>, {@code status.committedAt}. Then
 * it releases the holds from the first stage to the last.
 *
 * <h2>The invariant</h2>
 *
 * <p><b>No hold is released before the commit is stored, and a planned run commits only when all
 * its groups are stopped and verified.</b> Before the commit, a failure or a cancellation rolls all
 * groups back. After it, the run goes forward, and even a cancellation starts the remaining groups.
 * {@link #proceed} makes that choice. A held group is given up after the commit only if someone
 * else intervenes: an emergency run takes it over, or a user fails another of the run's groups back
 * ({@link Overtaking}).
 *
 * <p>A run acts on groups only by creating, releasing and cancelling Failovers. A bug here can
 * therefore break the order, but cannot let a VM write at both sites. Each attempt is stored before
 * its Failover or Job is created, under a name that follows from the attempt, so an instance that
 * takes over repeats nothing. A hold expires, so the groups of an abandoned run do not stay
 * stopped.
 *
 * <p>An emergency run commits at once, because the service is already down and every group that
 * starts is a gain. A test run goes through the same stages with TestFailovers, and commits when
 * the disks are copied.
 *
 * <h2>Example</h2>
 *
 * <p>A plan has the stages db and web. The run stops and holds web, and then db. If db fails
 * verification, nothing has been transferred: db restarts at the source, and then web. If db
 * passes, the run commits, releases db, waits until it runs at the target, and releases web. If the
 * source loses its power between the two, web still goes forward without data loss, provided that
 * the source's admission policy enforces its fence.
 */
public final class RunPolicy {

  private final Run run;
  private final RunObservation observed;
  private final RunDraft draft;

  private final GroupSteps groups;
  private final TestSteps copies;
  private final StageSteps stages;
  private final ActionSteps actions;
  private final CapacitySteps capacity;
  private final UserDecisions decisions;
  private final Overtaking overtaking;

  private RunPolicy(Run run, RunObservation observed) {
    this.run = run;
    this.observed = observed;
    this.draft = new RunDraft(run, observed.now());
    this.groups = new GroupSteps(draft, observed);
    this.copies = new TestSteps(draft, observed);
    this.stages = run.isTest() ? copies : groups;
    this.actions = new ActionSteps(draft, observed);
    this.capacity = new CapacitySteps(draft, observed);
    this.decisions = new UserDecisions(draft, actions);
    this.overtaking = new Overtaking(draft, observed, groups);
  }

  public static RunDecision decide(Run run, RunObservation observed) {
    return new RunPolicy(run, observed).decide();
  }

  private RunDecision decide() {
    draft.trackForce(observed.source());
    StaleRunCheck.check(draft);
    Map<String, RecoveryDecisionStatus> decisionStatuses = new LinkedHashMap<>();
    observed
        .decisions()
        .forEach(decision -> decisionStatuses.put(decision.name(), decisions.apply(decision)));
    List<Run> emergencies = RunConflicts.superseding(run, observed.otherRuns());
    if (draft.phase() != Phase.CLEANING_UP) {
      if (run.isCancelled()) {
        draft.abort("the run was cancelled");
      }
      emergencies.forEach(
          other -> draft.abort("the emergency run %s took over".formatted(other.name())));
    }
    if (draft.needsConfirmation) {
      if (draft.failure == null) {
        return new RunDecision(decisions.status(), List.of(), decisionStatuses);
      }
      StaleRunCheck.resume(draft);
    }
    stages.observe();
    actions.observe();
    overtaking.check();
    emergencies.forEach(this::yieldToFailover);
    // Phases only lead forward, so this ends. One write stores all that needed no waiting.
    Phase before;
    do {
      before = draft.phase();
      advance();
    } while (Unattended.skipWaits(draft) || draft.phase() != before);
    overtaking.remember();
    GroupOutcomes.record(draft, observed);
    List<RunEffect> effects =
        Stream.of(stages.effects(), actions.effects(), draft.batches())
            .flatMap(List::stream)
            .toList();
    return new RunDecision(decisions.status(), effects, decisionStatuses);
  }

  private void advance() {
    switch (draft.phase()) {
      case CHECKING -> check();
      case PREPARING, STOPPING, RECOVERING, VERIFYING, WAITING -> proceed();
      case ROLLING_BACK -> rollBack();
      case CLEANING_UP -> cleanUp();
      case COMPLETED, DRY_RUN_COMPLETED, FAILED -> {}
    }
  }

  private void proceed() {
    if (run.isTest() && draft.failure != null) {
      draft.enter(Phase.CLEANING_UP, "");
    } else if (draft.committedAt != null) {
      recover();
    } else if (draft.failure != null) {
      draft.enter(Phase.ROLLING_BACK, "");
    } else if (run.isTest()) {
      copy();
    } else if (draft.outageSince == null) {
      prepare();
    } else {
      stop();
    }
  }

  /** A group that is released would refuse the emergency's Failover; one that is held gives way. */
  private void yieldToFailover(Run emergency) {
    RunConflicts.shared(run, emergency).stream()
        .map(draft::step)
        .filter(
            step -> !run.isTest() && draft.committedAt != null && step.state() == StepState.HELD)
        .forEach(groups::cancel);
  }

  private void check() {
    KeptTestWarnings.add(draft, observed, draft.groups());
    RunConflicts.refusal(run, observed.otherRuns()).ifPresent(draft::abort);
    if (draft.failure != null) {
      draft.refuse(draft.failure);
    } else if (run.isEmergency() && !run.isDryRun()) {
      draft.outageSince =
          observed.source() instanceof Source.Unreachable(var since) ? since : draft.now;
      commit();
    } else if (needsLostSource()) {
      draft.refuse(
          "%s is unreachable, and a planned run requires both sites. If it is down, start an emergency run"
              .formatted(run.source()));
    } else if (stages.check() && capacity.check()) {
      checked();
    } else {
      draft.enter(Phase.CHECKING, "checking that every group can fail over to " + run.target());
    }
  }

  /** The dry runs would only advise failing over each group by itself, outside the plan. */
  private boolean needsLostSource() {
    return !run.isEmergency()
        && !run.isTest()
        && observed.source() instanceof Source.Unreachable
        && !groups.areAtTarget();
  }

  private void checked() {
    List<Step> failed = draft.groups().stream().filter(Steps::hasFailed).toList();
    if (!failed.isEmpty()) {
      draft.refuse(
          "%d of %d groups failed the dry run. %s"
              .formatted(failed.size(), draft.groups().size(), Lists.outcomes(failed)));
    } else if (draft.failure != null) {
      draft.refuse(draft.failure);
    } else if (run.isDryRun()) {
      draft.suspended = List.of();
      draft.end(
          Phase.DRY_RUN_COMPLETED,
          Result.READY,
          "dry run, nothing was changed: %s ready to fail over to %s"
              .formatted(
                  run.unresolved().isEmpty()
                      ? "all groups are"
                      : "the groups that could be resolved are",
                  run.target()));
    } else {
      draft.groups().forEach(step -> draft.add(step.name(), step.stage()));
      draft.enter(Phase.PREPARING, "");
    }
  }

  private void prepare() {
    if (!actions.run(run.plan().stepsBeforeStop()) || !capacity.prepare()) {
      waitIn(Phase.PREPARING, "preparing to stop the service on " + run.source());
    } else if (draft.failure != null) {
      draft.enter(Phase.ROLLING_BACK, "");
    } else {
      draft.outageSince = draft.now;
      draft.enter(Phase.STOPPING, "");
    }
  }

  private void copy() {
    Optional<List<String>> omitted =
        copies.snapshot()
            ? draft.await(new RunEffect.CopyServices(run.target(), run.namespaces()), observed)
            : Optional.empty();
    if (omitted.isEmpty()) {
      draft.enter(Phase.PREPARING, "copying the disks of all groups on " + run.target());
      return;
    }
    omitted.get().forEach(draft::warn);
    draft.outageSince = draft.now;
    commit();
  }

  private void stop() {
    for (Stage stage : run.plan().stages().reversed()) {
      if (!groups.stop(stage)) {
        draft.enter(
            Phase.STOPPING,
            "stopping and verifying stage %s on %s".formatted(stage.name(), run.source()));
        return;
      }
      if (draft.failure != null) {
        draft.enter(Phase.ROLLING_BACK, "");
        return;
      }
    }
    commit();
  }

  private void commit() {
    draft.committedAt = draft.now;
    draft.enter(Phase.RECOVERING, "");
  }

  private void recover() {
    if (draft.failure != null) {
      draft.steps().forEach(step -> draft.edit(step, edit -> edit.paused = false));
    }
    // An emergency starts its groups without waiting for room. Their pods wait instead.
    if (run.isEmergency() && draft.failure == null && capacity.check()) {
      capacity.suspend();
    }
    for (Stage stage : run.plan().stages()) {
      if (!actions.run(stage.stepsBefore())
          || !stages.recover(stage)
          || !actions.run(stage.stepsAfter())) {
        waitIn(Phase.RECOVERING, "recovering stage %s on %s".formatted(stage.name(), run.target()));
        return;
      }
    }
    if (!new ReachableStep(draft, observed).run()) {
      waitIn(Phase.VERIFYING, "waiting until clients reach the service on " + run.target());
      return;
    }
    if (!actions.run(run.plan().stepsToVerify())) {
      waitIn(Phase.VERIFYING, "verifying the service on " + run.target());
      return;
    }
    if (draft.failure == null
        && stages.notRecovered().isEmpty()
        && run.unresolved().isEmpty()
        && RunEnding.failedChecks(draft).isEmpty()) {
      draft.rtoSeconds =
          Math.max(
              0,
              Duration.between(Objects.requireNonNull(draft.outageSince), draft.now).toSeconds());
    }
    draft.enter(Phase.CLEANING_UP, "");
  }

  private void waitIn(Phase phase, String activity) {
    draft.steps().stream()
        .filter(step -> step.awaitsDecision() && draft.failure == null)
        .findFirst()
        .ifPresentOrElse(
            step -> decisions.request(groups.split().map(split -> split + ". ").orElse(""), step),
            () -> draft.enter(phase, activity));
  }

  private void cleanUp() {
    if (!actions.running().isEmpty()) {
      draft.enter(Phase.CLEANING_UP, "stopping " + Lists.names(actions.running()));
    } else if (run.isTest() && !copies.areKept() && !copies.areRemoved()) {
      draft.enter(Phase.CLEANING_UP, "removing the copies from " + run.target());
    } else if (!run.isTest() && stages.notRecovered().isEmpty() && !capacity.resumeAtSource()) {
      draft.enter(Phase.CLEANING_UP, "restarting the suspended VMs on " + run.source());
    } else {
      if (copies.areKept()) {
        draft.warn(
            "the copies are kept in namespace %s on %s for 24 hours. To remove them earlier, delete one of the run's TestFailovers"
                .formatted(run.testNamespace(), run.target()));
      }
      RunEnding.recovered(draft, stages.notRecovered());
    }
  }

  /** Groups return in start order, so that no client starts before its database. */
  private void rollBack() {
    for (Stage stage : run.plan().stages()) {
      if (!groups.rollBack(stage)) {
        rollingBack(
            "rolling back stage %s to %s, and waiting for %s"
                .formatted(stage.name(), run.source(), Lists.first(groups.unfinished(), ", ")));
        return;
      }
    }
    if (!groups.unfinished().isEmpty()) {
      rollingBack("waiting for " + Lists.first(groups.unfinished(), ", "));
      return;
    }
    List<Step> stranded = groups.notReturned();
    // An emergency needs the room, and must not have its hooks undone.
    boolean superseded = !RunConflicts.superseding(run, observed.otherRuns()).isEmpty();
    if (!superseded && stranded.stream().anyMatch(groups::isRestarting)) {
      rollingBack("waiting for " + Lists.names(stranded));
    } else if (!superseded && !capacity.resume()) {
      rollingBack("restarting the suspended VMs on " + run.target());
    } else if (!actions.running().isEmpty()
        || (!superseded && stranded.isEmpty() && !afterRollback())) {
      rollingBack("waiting for " + Lists.names(actions.running()));
    } else {
      RunEnding.rolledBack(draft, stranded, observed.source());
    }
  }

  private boolean afterRollback() {
    run.plan().stepsAfterRollback().stream()
        .filter(step -> draft.find(step.name()).isEmpty())
        .forEach(step -> draft.add(step.name(), null));
    return actions.run(run.plan().stepsAfterRollback());
  }

  private void rollingBack(String activity) {
    draft.enter(Phase.ROLLING_BACK, activity + ": " + draft.failure);
  }
}
