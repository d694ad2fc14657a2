package io.siterecovery.failover.core.protection;

import static io.siterecovery.failover.core.protection.ProtectionPolicy.ACTIVATING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.FAILED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.MAX_SILENCE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.PROTECTED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.READY;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.SYNCING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.report;

import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Instant;
import java.util.Optional;

/** Decides the phases in which the disks reach the other cluster while the VM runs. */
final class InitialSync {

  static ProtectionStep begin(ProtectionRequestStatus status, ProtectionObservation observed) {
    return new Enter(status.in(SYNCING, null, Reports.copying(status), observed.now()));
  }

  static ProtectionStep syncing(ProtectionRequestStatus status, ProtectionObservation observed) {
    if (observed.operatorFault().isPresent()) {
      return new Enter(status.in(FAILED, null, Reports.fault(observed), observed.now()));
    }
    boolean untouched = observed.volumes().stream().allMatch(v -> v.disk().frontend() == null);
    if (untouched && (observed.isInPlace() || observed.any(Replica::isMissing))) {
      return ProtectionPolicy.create(status, observed);
    }
    InitialSyncProgress progress = InitialSyncProgress.of(observed.volumes());
    if (isComplete(observed)) {
      return new Enter(
          progress
              .shownOn(status, Optional.empty(), observed.now())
              .in(READY, null, "initial sync is complete", observed.now()));
    }
    ProtectionRequestStatus shown = progress.shownOn(status, observed.timeLeft(), observed.now());
    return report(
        shown, obstacle(shown, observed).orElse(Reports.copying(status)), status, observed);
  }

  private static boolean isComplete(ProtectionObservation observed) {
    return observed.isSwitched()
        ? observed.all(Replica::isReplicating)
        : !observed.isInPlace() && observed.all(Replica::isClosed);
  }

  /** Why the sync makes no progress. */
  private static Optional<String> obstacle(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    Optional<String> absent = Reports.absent(status, observed);
    if (absent.isPresent()) {
      return absent;
    }
    // New replicas need a few attempts to find each other, which DRBD makes 10 seconds apart.
    if (observed.any(Replica::isDisconnected) && isOver(status, MAX_SILENCE, observed)) {
      return Optional.of(
          "initial sync is stalled because "
              + Reports.disconnected(observed)
              + ". The VM is not affected");
    }
    Instant since = InitialSyncProgress.unchangedSince(status).orElse(observed.now());
    return observed.now().isBefore(since.plus(InitialSyncProgress.STALLED))
            || !isOver(status, InitialSyncProgress.STALLED, observed)
        ? Optional.empty()
        : Optional.of(
            ("initial sync has made no progress since %s; check that the nodes of the two"
                    + " clusters can reach each other on ports 7000 to 7999 (nc -zv"
                    + " <node> 7000)%s. The VM is not affected")
                .formatted(since, Reports.operatorMessage(observed)));
  }

  static ProtectionStep ready(ProtectionRequestStatus status, ProtectionObservation observed) {
    if (!isComplete(observed)) {
      return begin(status, observed);
    }
    return observed.isSwitched()
        ? new Enter(
            status.in(
                ACTIVATING, null, "checking that the VM uses its replicated disks", observed.now()))
        : Activation.begin(status, ACTIVATING, observed);
  }

  /** The only way into the phase Protected. */
  static ProtectionStep confirm(ProtectionRequestStatus status, ProtectionObservation observed) {
    return observed.all(Replica::isReplicating)
        ? new Enter(status.in(PROTECTED, null, ProtectedVmUpkeep.health(observed), observed.now()))
        : begin(status, observed);
  }

  private InitialSync() {}
}
