package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.TargetCapacity;
import io.siterecovery.model.RecoveryPlanSpec.Suspend;
import java.util.List;
import java.util.Objects;

/** Checks the target's capacity, suspends VMs there, and restarts them. */
final class CapacitySteps {

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;

  CapacitySteps(RunDraft draft, RunObservation observed) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
  }

  /** Returns whether the target is checked. An obstacle ends any run but an emergency. */
  boolean check() {
    if (draft.suspended == null && observed.capacity().isPresent()) {
      StartCheck check = observed.capacity().get().check();
      draft.suspended = check.suspend();
      check.remarks(run.target().name()).forEach(draft::warn);
      // The dry runs of a planned run's groups have waited for temporary obstacles to clear.
      boolean waited = !run.isEmergency() && !run.isTest();
      lacks(
          TargetCapacity.problems(
              check.obstacles().stream().filter(one -> !(waited && one.isTemporary())).toList()));
      if (run.isDryRun() && !check.suspend().isEmpty()) {
        draft.warn("a run would suspend " + Lists.first(check.suspend(), ", "));
      }
    }
    return draft.suspended != null;
  }

  /**
   * Checks once more before anything is stopped, because hooks and approvals may have taken hours,
   * and then suspends VMs. Returns whether that is done.
   */
  boolean prepare() {
    var problems = draft.await(new RunEffect.CheckTarget(run.target()), observed);
    problems.ifPresent(this::lacks);
    return problems.isPresent() && (draft.failure != null || suspend());
  }

  private void lacks(List<String> problems) {
    if (problems.isEmpty()) {
      return;
    }
    String text =
        "some VMs cannot start on %s: %s".formatted(run.target(), Lists.first(problems, "; "));
    if (run.isEmergency()) {
      draft.warn(text);
    } else {
      draft.abort(text);
    }
  }

  /** Returns whether the VMs were told to stop. They shut down while the run goes on. */
  boolean suspend() {
    if (suspended().isEmpty()) {
      return true;
    }
    var problems = draft.await(new RunEffect.SuspendVms(run.target(), suspended()), observed);
    problems.ifPresent(this::lacks);
    return problems.isPresent();
  }

  /** Restarts the VMs that this run has suspended, and returns whether that is done. */
  boolean resume() {
    if (suspended().isEmpty() || draft.releasedAt != null) {
      return true;
    }
    var problems = draft.await(new RunEffect.ResumeVms(run.target(), suspended()), observed);
    problems.ifPresent(this::warn);
    problems.filter(List::isEmpty).ifPresent(_ -> draft.releasedAt = draft.now);
    return problems.isPresent();
  }

  /** A failback restarts the VMs that made room at the site that the service has left. */
  boolean resumeAtSource() {
    Suspend allowed = run.plan().suspend();
    if (allowed == null || run.isEmergency() || observed.source() instanceof Source.Unreachable) {
      return true;
    }
    var problems =
        draft.await(new RunEffect.ResumeNamespaces(run.source(), allowed.namespaces()), observed);
    problems.ifPresent(this::warn);
    return problems.isPresent();
  }

  private void warn(List<String> problems) {
    if (!problems.isEmpty()) {
      draft.warn(
          "suspended VMs were not restarted: %s. Set spec.release on the run that suspended them"
              .formatted(Lists.first(problems, "; ")));
    }
  }

  private List<String> suspended() {
    return Objects.requireNonNullElse(draft.suspended, List.of());
  }
}
