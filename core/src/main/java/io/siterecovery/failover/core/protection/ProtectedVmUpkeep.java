package io.siterecovery.failover.core.protection;

import static io.siterecovery.common.RestartStep.BYPASSED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.FAILED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.report;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
import io.siterecovery.failover.core.protection.ProtectionStep.CloseStandby;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.PairReplicas;
import io.siterecovery.model.ProtectionRequestStatus;
import java.util.Optional;

/** Looks after a VM that has been switched to its frontend PVCs, in whichever phase. */
final class ProtectedVmUpkeep {

  /** What has to be done or reported before the phase can continue; empty if nothing. */
  static Optional<ProtectionStep> upkeep(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    return switch (observed.vm()) {
      case Machine.Unknown _ -> Optional.of(ProtectionPolicy.idle(status, observed));
      case Machine.Gone(Optional<String> elsewhere) when elsewhere.isPresent() ->
          Optional.of(new Enter(status.at(elsewhere.get())));
      case Machine.Gone _ -> Optional.of(report(status, Reports.deletedVm(status), observed));
      case Machine.Observed vm -> upkeep(status, vm, observed);
    };
  }

  private static Optional<ProtectionStep> upkeep(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (vm.elsewhere().isPresent()) {
      return Optional.of(new Enter(status.at(vm.elsewhere().get())));
    }
    if (vm.bypassesDrbd()) {
      // DRBD does not know which blocks have changed, so no resync can repair the replica.
      return Optional.of(
          new Enter(status.in(FAILED, BYPASSED.value(), Reports.BYPASSED, observed.now())));
    }
    if (!observed.isAdopted()) {
      return Optional.of(new AdoptFrontends());
    }
    if (vm.use() != Use.FRONTEND) {
      return Optional.of(report(status, Reports.changedBack(status, observed), observed));
    }
    return observed.needsPairing() ? Optional.of(new PairReplicas()) : Optional.empty();
  }

  /** Safety: DRBD still calls the other replica UpToDate, so a failover would accept it. */
  static ProtectionStep bypassed(ProtectionRequestStatus status, ProtectionObservation observed) {
    boolean isStandby = observed.vm() instanceof Machine.Observed vm && vm.elsewhere().isEmpty();
    boolean isUp =
        observed.volumes().stream().anyMatch(v -> v.there().reachable() && v.there().isCutOver());
    return isStandby && isUp ? new CloseStandby() : report(status, Reports.BYPASSED, observed);
  }

  static ProtectionStep protectedNow(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    return report(status, health(observed), observed);
  }

  /** The message of a request in the phase Protected. */
  static String health(ProtectionObservation observed) {
    return Reports.terminating(observed.withoutRemovedDisks())
        .or(() -> Reports.addedDisks(observed))
        .orElseGet(() -> replication(observed));
  }

  private static String replication(ProtectionObservation observed) {
    if (observed.operatorFault().isPresent()) {
      return "replication is interrupted: " + Reports.fault(observed);
    }
    Optional<Replica> down =
        observed
            .replicas()
            .filter(r -> r.reachable() && (r.is("Pending") || r.is("Creating")))
            .findFirst();
    if (down.isPresent()) {
      return Reports.down(down.get());
    }
    if (!observed.allHere(replica -> !replica.isDisconnected())) {
      return "the VM is running, but replication is interrupted and will catch up after reconnecting: "
          + Reports.disconnected(observed);
    }
    return observed
        .replicas()
        .filter(Replica::isMissing)
        .findFirst()
        .map(Reports::deleted)
        .or(() -> observed.replicas().filter(Replica::isBehind).findFirst().map(Reports::behind))
        .orElseGet(() -> Reports.replicated(observed));
  }

  private ProtectedVmUpkeep() {}
}
