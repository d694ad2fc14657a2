package io.siterecovery.failover.core.protection;

import static io.siterecovery.common.RestartStep.CUTTING_OVER;
import static io.siterecovery.common.RestartStep.STARTING;
import static io.siterecovery.common.RestartStep.STOPPING;
import static io.siterecovery.common.RestartStep.UNDOING;
import static io.siterecovery.common.RestartStep.UNDONE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.FAILED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.MAX_STOP;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.RECHECK;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.minutes;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.report;
import static io.siterecovery.failover.core.protection.Reports.disconnected;
import static io.siterecovery.failover.core.protection.Reports.operatorMessage;

import io.siterecovery.common.RestartStep;
import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.SetCutover;
import io.siterecovery.failover.core.protection.ProtectionStep.StartAsBefore;
import io.siterecovery.failover.core.protection.ProtectionStep.StartOn;
import io.siterecovery.failover.core.protection.ProtectionStep.StopVm;
import io.siterecovery.failover.core.protection.ProtectionStep.Wait;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides how a VM is restarted on its replicated disks.
 *
 * <p>No write is lost: the VM is switched to its frontend PVCs only while it is stopped, and only
 * after the DRBD Operator has opened them with all earlier writes. The operator's report is valid
 * for one stop, identified by the VM's generation. If the VM has been started since, the step
 * restarts.
 *
 * <p>An activation is <i>in place</i> if DRBD goes underneath the VM's own PVCs. Nothing has to be
 * copied first, so the VM restarts before the initial sync, and does not wait for the other
 * cluster. Otherwise the operator copies the PVCs, and the VM restarts after the sync.
 */
final class Activation {

  /** How long a stopped VM waits for the connection to the other cluster. */
  private static final Duration MAX_DISCONNECTION = Duration.ofSeconds(30);

  private static final String SAME_NAMES =
      "the DRBD Operator must report the same frontendPVC and drbdResource on both clusters";

  /** Stops the VM when it is its turn. The request stays in this phase until the VM is back. */
  static ProtectionStep begin(
      ProtectionRequestStatus status, String phase, ProtectionObservation observed) {
    if (observed.isInPlace() && withFrontends(observed.volumes()).isEmpty()) {
      return report(status, SAME_NAMES, observed);
    }
    if (observed.restartWaits().isPresent()) {
      return report(status, "the disks are ready; " + observed.restartWaits().get(), observed);
    }
    return new Enter(
        status.in(phase, STOPPING.value(), "stopping the VM to switch its disks", observed.now()));
  }

  static ProtectionStep next(ProtectionRequestStatus status, ProtectionObservation observed) {
    if (!(observed.vm() instanceof Machine.Observed vm)) {
      return withoutVm(status, observed);
    }
    if (observed.isInPlace() && observed.isSwitched()) {
      // Safety: the replicas may be connected, so writes to the original PVCs would go
      // unnoticed. There is no way back to an earlier step.
      return started(status, vm, observed);
    }
    ProtectionObservation needed = observed.isInPlace() ? observed.withoutOtherCluster() : observed;
    return switch (RestartStep.of(status)) {
      case STOPPING -> stopping(status, vm, needed);
      case CUTTING_OVER -> cuttingOver(status, vm, needed);
      case STARTING -> starting(status, vm, observed);
      case UNDOING -> undoing(status, vm, needed);
      // No other step belongs to an activation. Going back to the original disks is safe.
      case UNDONE, BYPASSED, RELEASING, RETURNING, REMOVING, OTHER -> undoing(status, vm, needed);
    };
  }

  private static ProtectionStep withoutVm(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    return observed.vm() instanceof Machine.Gone
        ? new Enter(status.in(FAILED, UNDONE.value(), Reports.VM_DELETED, observed.now()))
        : report(status, status.cluster() + " is unreachable", observed);
  }

  private static ProtectionStep stopping(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (isOver(status, MAX_STOP, observed)) {
      return undo(status, "the VM did not stop within " + minutes(MAX_STOP), observed);
    }
    if (vm.use() != Use.OWN) {
      return undo(status, "the VM's disks were changed during activation", observed);
    }
    if (observed.any(Replica::isCutOver)) {
      // An earlier attempt opened the PVCs, and the operator's report for it is stale.
      return new SetCutover(false);
    }
    if (!vm.halted()) {
      return new StopVm();
    }
    if (!vm.stopped() || !observed.all(Replica::isClosed)) {
      return new Wait(observed.now().plus(RECHECK));
    }
    return enter(
        status.stoppedAt(vm.generation()),
        CUTTING_OVER,
        "the VM is stopped; the DRBD Operator is opening its replicated disks",
        observed);
  }

  private static ProtectionStep cuttingOver(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (isStartedSince(status, vm)) {
      return again(status, observed);
    }
    if (observed.operatorFault().isPresent()) {
      return undo(status, observed.operatorFault().get(), observed);
    }
    if (!observed.isInPlace()
        && observed.any(Replica::isDisconnected)
        && isOver(status, MAX_DISCONNECTION, observed)) {
      return undo(status, disconnected(observed), observed);
    }
    if (isOver(status, MAX_STOP, observed)) {
      return undo(
          status,
          "the DRBD Operator did not open the frontend PVCs within "
              + minutes(MAX_STOP)
              + operatorMessage(observed),
          observed);
    }
    if (!observed.all(Replica::isCutOver)) {
      return new SetCutover(true);
    }
    if (!observed.allHere(Replica::isOpen)) {
      return new Wait(observed.now().plus(RECHECK));
    }
    Optional<List<Disk>> disks = withFrontends(observed.volumes());
    if (disks.isEmpty()) {
      return undo(status, SAME_NAMES, observed);
    }
    return enter(
        status.withDisks(disks.get()),
        STARTING,
        "starting the VM on its replicated disks",
        observed);
  }

  /**
   * Empty if a frontend PVC has different names on the two clusters, because the VM could then not
   * start on the other one.
   */
  private static Optional<List<Disk>> withFrontends(List<Volume> volumes) {
    List<Disk> disks = new ArrayList<>();
    for (Volume volume : volumes) {
      String frontend = volume.here().status().frontendPVC();
      String resource = volume.here().status().drbdResource();
      if (frontend == null
          || resource == null
          || !frontend.equals(volume.there().status().frontendPVC())
          || !resource.equals(volume.there().status().drbdResource())) {
        return Optional.empty();
      }
      disks.add(new Disk(volume.disk().claim(), volume.disk().volume(), frontend));
    }
    return Optional.of(disks);
  }

  private static ProtectionStep starting(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (vm.use() == Use.OWN) {
      if (isStartedSince(status, vm)) {
        return again(status, observed);
      }
      return observed.allHere(Replica::isOpen)
          ? new StartOn(Disks.FRONTEND)
          : undo(status, "the DRBD Operator closed the frontend PVCs unexpectedly", observed);
    }
    return started(status, vm, observed);
  }

  private static ProtectionStep started(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    Optional<ProtectionStep> upkeep = ProtectedVmUpkeep.upkeep(status, observed);
    if (upkeep.isPresent()) {
      return upkeep.get();
    }
    if (vm.shouldRun() && !vm.running()) {
      return report(
          status,
          "the VM is starting on its replicated disks"
              + vm.problem().map(why -> ": " + why + taintHint(why)).orElse(""),
          observed);
    }
    if (observed.isInPlace()) {
      return connecting(status, observed);
    }
    return observed.all(Replica::isReplicating)
        ? InitialSync.confirm(status, observed)
        : report(
            status,
            "the VM is running; its last writes are being synced to the other cluster",
            observed);
  }

  /** The sync begins, and with it the wait for a connection, when both replicas try to connect. */
  private static ProtectionStep connecting(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    Optional<Replica> idle =
        observed
            .replicas()
            .filter(replica -> !replica.settled() || replica.status().connection() == null)
            .findFirst();
    if (idle.isEmpty() || observed.operatorFault().isPresent()) {
      return InitialSync.begin(status, observed);
    }
    String waiting =
        isOver(status, MAX_STOP, observed)
            ? "the DRBD Operator on %s has not begun to connect its replicas; check that it is running%s"
                .formatted(idle.get().cluster(), operatorMessage(observed))
            : "the VM has its replicated disks; connecting the replicas";
    return report(status, Reports.absent(status, observed).orElse(waiting), observed);
  }

  private static String taintHint(String problem) {
    return problem.contains(ApiGroups.NODE_NOT_READY)
        ? ". VMs cannot be scheduled on nodes with the taint siterecovery.trilio.io/not-ready until their"
            + " DRBD resources are connected"
        : "";
  }

  private static ProtectionStep undoing(
      ProtectionRequestStatus status, Machine.Observed vm, ProtectionObservation observed) {
    if (observed.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
      return new SetCutover(false);
    }
    if (vm.halted() && vm.shouldRun()) {
      return new StartAsBefore();
    }
    if (observed.any(Replica::isCutOver)) {
      return new SetCutover(false);
    }
    return new Enter(
        status.in(
            FAILED,
            UNDONE.value(),
            status.message() + ". To retry, delete and recreate this ProtectionRequest",
            observed.now()));
  }

  /** Whether the VM may have written to its own disks since it was seen stopped. */
  static boolean isStartedSince(ProtectionRequestStatus status, Machine.Observed vm) {
    return !vm.stopped() || !Objects.equals(status.stoppedGeneration(), vm.generation());
  }

  private static ProtectionStep again(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    return enter(
        status,
        STOPPING,
        "the VM was started during activation; stopping it again to switch its disks",
        observed);
  }

  private static ProtectionStep undo(
      ProtectionRequestStatus status, String why, ProtectionObservation observed) {
    return enter(status, UNDOING, why + "; rolled back to the VM's original disks", observed);
  }

  private static ProtectionStep enter(
      ProtectionRequestStatus status,
      RestartStep step,
      String words,
      ProtectionObservation observed) {
    return new Enter(
        status.in(Objects.requireNonNull(status.phase()), step.value(), words, observed.now()));
  }

  private Activation() {}
}
