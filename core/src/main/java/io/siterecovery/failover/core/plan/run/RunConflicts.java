package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Two runs never move one group. The first keeps it, unless the second is an emergency. */
final class RunConflicts {

  private static final Comparator<Run> OLDEST_FIRST =
      Comparator.comparing((Run run) -> run.meta().createdAt()).thenComparing(Run::name);

  /**
   * Why a run that is still being checked must not go on. A site recovery reserves no group: the
   * runs of its plans do, and its Failovers take their locks.
   */
  static Optional<String> refusal(Run run, List<Run> others) {
    return others.stream()
        .filter(other -> !other.isSiteRecovery() && other.status().phase() != Phase.CLEANING_UP)
        .filter(other -> !other.isDryRun() && (other.isEmergency() || !run.isEmergency()))
        .filter(other ->
            other.status().phase() != Phase.CHECKING || OLDEST_FIRST.compare(other, run) < 0)
        .flatMap(other ->
            shared(run, other).stream()
                .limit(1)
                .map(group ->
                    "RecoveryRun %s is in progress and also includes %s. Wait until it ends, or cancel it"
                        .formatted(other.name(), group)))
        .findFirst();
  }

  /** The emergency runs that take over groups of a planned run or a test. */
  static List<Run> superseding(Run run, List<Run> others) {
    return others.stream()
        .filter(other ->
            !run.isEmergency()
                && !run.isDryRun()
                && other.isEmergency()
                && other.status().committedAt() != null
                && !shared(run, other).isEmpty())
        .toList();
  }

  /** The names of the groups that both runs include. */
  static List<String> shared(Run run, Run other) {
    Set<String> theirs = other.steps().stream().map(Step::name).collect(Collectors.toSet());
    return run.steps().stream()
        .filter(Step::isGroup)
        .map(Step::name)
        .filter(theirs::contains)
        .toList();
  }

  private RunConflicts() {}
}
