package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.List;
import java.util.stream.Stream;

/** The result of a run, which claims no more than its steps have shown. */
final class RunEnding {

  /** The steps that check the service, have failed, and were not skipped. */
  static List<Step> failedChecks(RunDraft draft) {
    return Stream.concat(
            draft.find(Steps.REACHABLE).stream(),
            draft.run.plan().stepsToVerify().stream().map(step -> draft.step(step.name())))
        .filter(Steps::hasFailed)
        .toList();
  }

  static void recovered(RunDraft draft, List<Step> missing) {
    Run run = draft.run;
    String early = draft.failure == null ? "" : draft.failure + "; ";
    if (!missing.isEmpty()
        && draft.failure != null
        && draft.groups().stream().anyMatch(step -> step.overtakenBy() != null)) {
      List<Step> recovered =
          draft.groups().stream().filter(step -> !missing.contains(step)).toList();
      draft.end(
          Phase.FAILED,
          Result.PARTIAL,
          "%s%d of %d groups had been recovered on %s%s. To see where they are now, run: pgctl status"
              .formatted(
                  early,
                  recovered.size(),
                  draft.groups().size(),
                  run.target(),
                  recovered.isEmpty() ? "" : ": " + Lists.names(recovered)));
      return;
    }
    if (missing.isEmpty() && !run.unresolved().isEmpty()) {
      draft.end(
          Phase.FAILED,
          Result.PARTIAL,
          "%s%s recovered on %s, but a part of the plan could not be resolved: %s"
              .formatted(
                  early, groupsWere(draft), run.target(), Lists.first(run.unresolved(), "; ")));
      return;
    }
    if (!missing.isEmpty()) {
      draft.end(
          Phase.FAILED,
          Result.PARTIAL,
          run.isTest()
              ? "the test did not finish, and its copies were removed: " + draft.failure
              : "%s%d of %d groups were not recovered on %s: %s. Fix the causes that their steps report, then start a new run"
                  .formatted(
                      early,
                      missing.size(),
                      draft.groups().size(),
                      run.target(),
                      Lists.names(missing)));
      return;
    }
    // A run that lists its groups may cover only a part of its plan.
    String subject = run.listed().isEmpty() ? "all groups were" : groupsWere(draft);
    String done =
        early
            + (run.isTest() ? "copies of all groups ran on " : subject + " recovered on ")
            + run.target();
    List<Step> failed = failedChecks(draft);
    List<Step> doubtful =
        draft.steps().stream().filter(step -> step.state() != StepState.SUCCEEDED).toList();
    if (draft.failure != null) {
      draft.end(Phase.FAILED, Result.UNVERIFIED, done);
    } else if (!failed.isEmpty()) {
      draft.end(
          Phase.FAILED,
          Result.UNVERIFIED,
          done + ", but the service failed verification. " + Lists.outcomes(failed));
    } else if (!doubtful.isEmpty()) {
      draft.end(
          Phase.COMPLETED,
          Result.UNVERIFIED,
          done + ", but these steps failed or were skipped: " + Lists.names(doubtful));
    } else if (run.plan().stepsToVerify().isEmpty()) {
      draft.end(Phase.COMPLETED, Result.UNVERIFIED, done);
    } else {
      draft.end(Phase.COMPLETED, Result.VERIFIED, done + ", and the service was verified");
    }
  }

  private static String groupsWere(RunDraft draft) {
    return Lists.names(draft.groups()) + (draft.groups().size() == 1 ? " was" : " were");
  }

  static void rolledBack(RunDraft draft, List<Step> stranded, Source source) {
    Run run = draft.run;
    List<String> notRun =
        draft.skipAfterRollback(
            stranded.isEmpty()
                ? "an emergency run took over"
                : "not all groups are running on " + run.source());
    String hooks =
        notRun.isEmpty()
            ? ""
            : ". These afterRollback steps were not run: " + Lists.first(notRun, ", ");
    if (stranded.isEmpty()) {
      draft.end(
          Phase.FAILED,
          Result.ROLLED_BACK,
          "all groups were rolled back to %s: %s%s".formatted(run.source(), draft.failure, hooks));
      return;
    }
    String next =
        source instanceof Source.Unreachable
            ? "If %s is lost, create a RecoveryRun with type: emergency and targetCluster: %s"
                .formatted(run.source(), run.target())
            : "To see where they are, run: pgctl status";
    draft.end(
        Phase.FAILED,
        Result.PARTIAL,
        "%s. These groups are not running on %s: %s%s. %s"
            .formatted(draft.failure, run.source(), Lists.names(stranded), hooks, next));
  }

  private RunEnding() {}
}
