package io.siterecovery.failover.core.protection;

import static io.siterecovery.common.RestartStep.RELEASING;
import static io.siterecovery.common.RestartStep.REMOVING;
import static io.siterecovery.common.RestartStep.RETURNING;
import static io.siterecovery.common.RestartStep.STOPPING;
import static io.siterecovery.common.RestartStep.UNDOING;
import static io.siterecovery.common.RestartStep.UNDONE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.MAX_STOP;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.report;

import io.siterecovery.common.RestartStep;
import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
import io.siterecovery.failover.core.protection.ProtectionStep.DeleteVolumes;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.RemoveFinalizer;
import io.siterecovery.failover.core.protection.ProtectionStep.SetCutover;
import io.siterecovery.failover.core.protection.ProtectionStep.StartAsBefore;
import io.siterecovery.failover.core.protection.ProtectionStep.StartOn;
import io.siterecovery.failover.core.protection.ProtectionStep.StopVm;
import io.siterecovery.failover.core.protection.ProtectionStep.Wait;
import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a VM returns to unreplicated disks after its ProtectionRequest is deleted.
 *
 * <p>If the VM never used its frontend PVCs, its original disks have all the data. Otherwise the
 * backing PVCs do, and the VM is switched to them after it has stopped and the DRBD Operator has
 * closed the frontend PVCs. Where DRBD went underneath the original disks, those are the backing
 * PVCs.
 */
final class Unprotection {

  /**
   * After a failed attempt the VM runs for this long before it is stopped again, because each stop
   * interrupts its users.
   */
  private static final Duration PAUSE = Duration.ofHours(1);

  private static final Duration RECHECK = Duration.ofSeconds(1);

  static ProtectionStep next(ProtectionRequestStatus status, ProtectionObservation observed) {
    if (ProtectionPolicy.disks(status).isEmpty()) {
      return new RemoveFinalizer();
    }
    return switch (observed.vm()) {
      case Machine.Unknown _ -> report(status, status.cluster() + " is unreachable", observed);
      case Machine.Gone(Optional<String> elsewhere) when elsewhere.isPresent() ->
          new Enter(status.at(elsewhere.get()));
      case Machine.Gone _ -> remove(status, observed);
      // Safety: the VM runs on the other cluster, so its definition here must not be started,
      // too.
      case Machine.Observed vm when vm.elsewhere().isPresent() ->
          new Enter(status.at(vm.elsewhere().get()));
      case Machine.Observed vm when isChangedBack(status, vm, observed) ->
          report(status, Reports.changedBack(status, observed), observed);
      case Machine.Observed vm when vm.keepsFrontends() ->
          release(status, vm, observed.withoutRemovedDisks());
      case Machine.Observed vm ->
          switch (vm.use()) {
            case OWN, MIXED -> backOnOwn(status, vm, observed);
            case FRONTEND -> release(status, vm, observed.withoutRemovedDisks());
            case BACKING -> remove(status, observed);
          };
    };
  }

  /**
   * Whether a user or tool has given the VM other disks than those with its latest data, which the
   * deletion of the DRBDVolumes could lose.
   */
  private static boolean isChangedBack(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    // Without DRBD's metadata, switching to the backing PVCs is the only way to start the VM.
    boolean isRescued = vm.use() == Use.BACKING && !observed.allHere(r -> !r.is("Failed"));
    boolean hasAllData =
        (isRescued || (observed.isInPlace() && vm.use() == Use.OWN)) && observed.group().isEmpty();
    boolean isReturned = RestartStep.of(status) == RETURNING || RestartStep.of(status) == REMOVING;
    return observed.isSwitched() && vm.use() != Use.FRONTEND && !isReturned && !hasAllData;
  }

  private static ProtectionStep backOnOwn(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (RestartStep.of(status) == REMOVING) {
      return remove(status, observed);
    }
    if (RestartStep.of(status) == STOPPING) {
      // A halt may still be on its way, and would leave the VM off. Another one voids it.
      return vm.halted() || isOver(status, MAX_STOP, observed)
          ? enter(status, RETURNING, "starting the VM on unreplicated disks", observed)
          : new StopVm();
    }
    if (observed.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
      return new SetCutover(false);
    }
    return vm.halted() && vm.shouldRun() ? new StartAsBefore() : remove(status, observed);
  }

  private static ProtectionStep release(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    // Safety: the PVC would be deleted with the operator's pod, and the VM could not start on it.
    if (!observed.allHere(replica -> !replica.losesData()) && RestartStep.of(status) != UNDOING) {
      return isUnderWay(status)
          ? enter(
              status,
              UNDOING,
              "a PVC below DRBD is being deleted; the VM keeps its replicated disks",
              observed)
          : report(status, Reports.terminating(observed).orElseThrow(), observed);
    }
    if (observed.group().isPresent()) {
      return report(
          status,
          "the VM belongs to protection group %s; remove it from the group first. A deleted group releases its VMs after a minute"
              .formatted(observed.group().get()),
          observed);
    }
    if (!observed.isAdopted()) {
      return new AdoptFrontends();
    }
    return switch (RestartStep.of(status)) {
      case STOPPING -> stopping(status, vm, observed);
      case RELEASING -> releasing(status, vm, observed);
      case RETURNING -> returning(status, vm, observed);
      case UNDOING -> undoing(status, vm, observed);
      case UNDONE -> {
        boolean rested = isOver(status, PAUSE, observed);
        yield rested ? begin(status, observed) : new Wait(observed.now().plus(PAUSE));
      }
      case CUTTING_OVER, STARTING, BYPASSED, REMOVING, OTHER -> begin(status, observed);
    };
  }

  private static boolean isUnderWay(ProtectionRequestStatus status) {
    return Set.of(STOPPING, RELEASING, RETURNING).contains(RestartStep.of(status));
  }

  /**
   * The VM is stopped only while the operator reports its disks as Ready, which shows that the
   * operator works. Safety: a VM also runs on a disk that is behind, by reading from the peer.
   */
  private static ProtectionStep begin(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    if (observed.restartWaits().isPresent()) {
      return report(status, observed.restartWaits().get(), observed);
    }
    Optional<Replica> behind =
        observed.volumes().stream().map(Volume::here).filter(Replica::isBehind).findFirst();
    if (behind.isPresent()) {
      return report(
          status,
          "a disk on %s is %s, so its PVC lacks data; waiting for DRBD to resync it"
              .formatted(behind.get().cluster(), behind.get().status().diskState()),
          observed);
    }
    return observed.allHere(Replica::isOpen)
        ? enter(status, STOPPING, "stopping the VM to switch it to unreplicated disks", observed)
        : report(status, "waiting for the DRBD Operator to report all disks as Ready", observed);
  }

  private static ProtectionStep stopping(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (isOver(status, MAX_STOP, observed)) {
      return undo(status, "the VM did not stop", observed);
    }
    if (!observed.allHere(Replica::isCutOver)) {
      return new SetCutover(true);
    }
    if (!vm.halted()) {
      return new StopVm();
    }
    if (!vm.stopped() || !observed.allHere(r -> r.isOpen() && !r.isBehind())) {
      return new Wait(observed.now().plus(RECHECK));
    }
    return enter(
        status.stoppedAt(vm.generation()),
        RELEASING,
        "the VM is stopped; the DRBD Operator is closing its disks",
        observed);
  }

  private static ProtectionStep releasing(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (Activation.isStartedSince(status, vm)) {
      return enter(
          status, STOPPING, "the VM was started unexpectedly; stopping it again", observed);
    }
    if (isOver(status, MAX_STOP, observed)) {
      return undo(status, "the DRBD Operator did not close the disks", observed);
    }
    if (observed.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
      return new SetCutover(false);
    }
    return observed.allHere(r -> r.isClosed() && r.backing().isPresent())
        ? enter(status, RETURNING, "starting the VM on unreplicated disks", observed)
        : new Wait(observed.now().plus(RECHECK));
  }

  private static ProtectionStep returning(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    return Activation.isStartedSince(status, vm) || !observed.allHere(Replica::isClosed)
        ? enter(status, STOPPING, "the VM was started unexpectedly; stopping it again", observed)
        : new StartOn(Disks.BACKING);
  }

  /** Reopens the frontend PVCs and starts the VM on its replicated disks. */
  private static ProtectionStep undoing(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (!observed.allHere(Replica::isCutOver)) {
      return new SetCutover(true);
    }
    if (vm.halted() && vm.shouldRun()) {
      return new StartAsBefore();
    }
    return enter(status, UNDONE, status.message() + ". Retrying in 1 hour", observed);
  }

  private static ProtectionStep undo(
      ProtectionRequestStatus status, String why, ProtectionObservation observed) {
    return enter(
        status,
        UNDOING,
        "%s within %s; the VM keeps its replicated disks"
            .formatted(why, ProtectionPolicy.minutes(MAX_STOP)),
        observed);
  }

  private static ProtectionStep remove(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    if (RestartStep.of(status) != REMOVING) {
      return enter(status, REMOVING, "removing the DRBDVolumes", observed);
    }
    if (observed.any(replica -> replica.reachable() && replica.spec().isPresent())) {
      return new DeleteVolumes();
    }
    return observed
        .replicas()
        .filter(replica -> !replica.reachable())
        .findFirst()
        .map(notReporting ->
            report(
                status,
                "the VM is no longer protected; waiting for "
                    + notReporting.cluster()
                    + ", which still has DRBDVolumes",
                observed))
        .orElseGet(RemoveFinalizer::new);
  }

  private static ProtectionStep enter(
      ProtectionRequestStatus status,
      RestartStep step,
      String words,
      ProtectionObservation observed) {
    return new Enter(
        status.in(
            Objects.requireNonNullElse(status.phase(), ProtectionPolicy.FAILED),
            step.value(),
            words,
            observed.now()));
  }

  private Unprotection() {}
}
