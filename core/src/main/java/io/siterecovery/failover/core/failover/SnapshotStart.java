package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.PartialFailover.Blocked;
import io.siterecovery.failover.core.failover.PartialFailover.Ready;
import io.siterecovery.failover.core.failover.PartialFailover.Result;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.EmergencyCause;
import java.util.Set;
import java.util.function.Function;

/**
 * Preflight for {@code spec.fromSnapshot}. Such a failover is the last resort, so it is refused
 * while an ordinary one would recover the VM, or any VM that it would take along. Its data loss is
 * then that of the snapshot alone.
 */
record SnapshotStart(Candidates candidates) {

  /** The group has not failed over, because none of its VMs could. */
  Result toFailOver(boolean over) {
    if (!candidates.members().contains(vm())
        || Readiness.isReachable(candidates.group().observed(), candidates.source())) {
      return notStranded();
    }
    return unlessRecoverable(asked -> asked.withReplicas(over));
  }

  /**
   * @param behind the VMs that an earlier failover did not recover
   */
  Result toRecall(Set<String> behind, boolean over) {
    return behind.contains(vm())
        ? unlessRecoverable(asked -> asked.toRecall(Set.of(vm()), over))
        : notStranded();
  }

  private Result unlessRecoverable(Function<Candidates, Result> evaluation) {
    return evaluation.apply(candidates.withoutSnapshot()) instanceof Ready
        ? refused(
            new EmergencyCause.RecoverableWithoutSnapshot(
                candidates.group().group(), candidates.target()))
        : evaluation.apply(candidates);
  }

  private Result notStranded() {
    return refused(new EmergencyCause.NotStranded(candidates.group().group(), vm()));
  }

  private static Result refused(Cause cause) {
    return new Blocked(new FailoverCheck.Refused(cause));
  }

  String vm() {
    return candidates.request().fromSnapshot().orElseThrow().virtualMachine();
  }
}
