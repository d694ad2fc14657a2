package io.siterecovery.failover.core.protection;

import static io.siterecovery.common.RestartStep.BYPASSED;
import static io.siterecovery.common.RestartStep.UNDONE;

import io.siterecovery.common.RestartStep;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionStep.CreateVolumes;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.RemoveFinalizer;
import io.siterecovery.failover.core.protection.ProtectionStep.Wait;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides the next step of a VM's protection from its stored status and the observation. {@link
 * Activation} restarts the VM on its replicated disks, {@link Unprotection} on its own.
 *
 * <p>The VM restarts once, as soon as the operator can open the frontend PVCs with all data. That
 * is in CreatingDRBD if DRBD goes underneath the VM's PVCs, and in Activating if they are copied.
 */
public final class ProtectionPolicy {

  static final String PENDING = "Pending";
  static final String VALIDATING = "Validating";
  static final String CREATING = "CreatingDRBD";
  static final String SYNCING = "Syncing";
  static final String READY = "ReadyToActivate";
  static final String ACTIVATING = "Activating";
  static final String PROTECTED = "Protected";
  static final String FAILED = "Failed";

  /** How long the VM may take to stop, and the operator to take over its last writes. */
  static final Duration MAX_STOP = Duration.ofMinutes(5);

  static final Duration RECHECK = Duration.ofSeconds(1);

  /** How long a new DRBDVolume may be without a status or a connection before users are told. */
  static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  private static final Duration SLOW_RECHECK = Duration.ofSeconds(10);
  private static final Duration NOTHING_TO_DO = Duration.ofMinutes(10);

  /** Whether the next step depends on the checks of the VM and its disks. */
  public static boolean needsValidation(ProtectionRequestStatus status, boolean deleting) {
    return !deleting
        && (VALIDATING.equals(status.phase())
            || (CREATING.equals(status.phase()) && status.step() == null)
            || (FAILED.equals(status.phase()) && disks(status).isEmpty()));
  }

  /**
   * Whether the next step may change the VM, so that the VM has to be read from its API server
   * directly.
   */
  public static boolean changesVm(ProtectionRequestStatus status, boolean deleting) {
    return ACTIVATING.equals(status.phase())
        || (CREATING.equals(status.phase()) && status.step() != null)
        || (deleting && !disks(status).isEmpty());
  }

  public static ProtectionStep next(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    if (observed.deleting()) {
      return status.phase() == null ? new RemoveFinalizer() : Unprotection.next(status, observed);
    }
    if (RestartStep.of(status) == BYPASSED) {
      return ProtectedVmUpkeep.bypassed(status, observed);
    }
    if (status.step() != null) {
      return RestartStep.of(status) == UNDONE
          ? idle(status, observed)
          : Activation.next(status, observed);
    }
    // The DRBDVolumes do not record a switch that ended while their clusters were unreachable.
    boolean hasFrontends = disks(status).stream().anyMatch(disk -> disk.frontend() != null);
    Optional<ProtectionStep> upkeep =
        observed.isSwitched() || hasFrontends
            ? ProtectedVmUpkeep.upkeep(status, observed)
            : Optional.empty();
    return upkeep.orElseGet(() -> inPhase(status, observed));
  }

  private static ProtectionStep inPhase(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    return switch (Objects.requireNonNullElse(status.phase(), "")) {
      case "" -> new Enter(status.in(PENDING, null, "waiting for validation", observed.now()));
      case PENDING ->
          new Enter(
              status.in(
                  VALIDATING,
                  null,
                  "checking the VM, its disks and the DRBDReplicationPolicy",
                  observed.now()));
      case VALIDATING -> validating(status, observed);
      case CREATING -> creating(status, observed);
      case SYNCING -> InitialSync.syncing(status, observed);
      case READY -> InitialSync.ready(status, observed);
      case ACTIVATING -> InitialSync.confirm(status, observed);
      case PROTECTED -> ProtectedVmUpkeep.protectedNow(status, observed);
      default -> failed(status, observed);
    };
  }

  private static ProtectionStep validating(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    ProtectionObservation.Validation found = observed.validation();
    if (!found.faults().isEmpty()) {
      return new Enter(status.in(FAILED, null, String.join("; ", found.faults()), observed.now()));
    }
    if (observed.copyWaits().isPresent()) {
      return report(status, observed.copyWaits().get(), observed);
    }
    return create(status.at(found.cluster()).withDisks(found.disks()), observed);
  }

  static ProtectionStep create(ProtectionRequestStatus status, ProtectionObservation observed) {
    return new Enter(status.in(CREATING, null, creating(status), observed.now()));
  }

  private static String creating(ProtectionRequestStatus status) {
    return "creating DRBDVolumes for " + Reports.volumes(status);
  }

  private static ProtectionStep creating(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    Optional<Replica> notReporting = observed.replicas().filter(r -> !r.reachable()).findFirst();
    if (notReporting.isPresent()) {
      return report(status, notReporting.get().cluster() + " is unreachable", observed);
    }
    if (observed.any(Replica::isMissing)) {
      return new CreateVolumes();
    }
    if (observed.operatorFault().isPresent()) {
      return new Enter(status.in(FAILED, null, Reports.fault(observed), observed.now()));
    }
    if (observed.isSwitched() || (!observed.isInPlace() && isCopying(observed))) {
      return InitialSync.begin(status, observed);
    }
    if (!observed.validation().faults().isEmpty()) {
      return report(status, String.join("; ", observed.validation().faults()), observed);
    }
    if (observed.isInPlace() && observed.all(Replica::isClosed)) {
      return Activation.begin(status, CREATING, observed);
    }
    String waiting =
        creating(status)
            + (isOver(status, MAX_SILENCE, observed) ? Reports.operatorMessage(observed) : "");
    return report(status, Reports.absent(status, observed).orElse(waiting), observed);
  }

  private static boolean isCopying(ProtectionObservation observed) {
    return observed.allHere(replica -> replica.is("Syncing") || replica.is("Synced"));
  }

  private static ProtectionStep failed(
      ProtectionRequestStatus status, ProtectionObservation observed) {
    if (disks(status).isEmpty()) {
      List<String> faults = observed.validation().faults();
      return faults.isEmpty()
          ? new Enter(status.in(VALIDATING, null, "revalidating", observed.now()))
          : report(status, String.join("; ", faults), observed);
    }
    if (observed.operatorFault().isPresent()) {
      return report(status, Reports.fault(observed), observed);
    }
    return observed.isSwitched() ? InitialSync.begin(status, observed) : create(status, observed);
  }

  /** A timeout restarts at a takeover, because the control plane may have been down until then. */
  static boolean isOver(
      ProtectionRequestStatus status, Duration limit, ProtectionObservation observed) {
    Instant since = Objects.requireNonNullElse(status.since(), observed.now());
    return !observed.now().isBefore(since.plus(limit))
        && !observed.now().isBefore(observed.watchedSince().plus(limit));
  }

  static ProtectionStep report(
      ProtectionRequestStatus status, String words, ProtectionObservation observed) {
    return report(status, words, status, observed);
  }

  /** Stores the message if it is new. Otherwise there is nothing to do. */
  static ProtectionStep report(
      ProtectionRequestStatus shown,
      String words,
      ProtectionRequestStatus stored,
      ProtectionObservation observed) {
    ProtectionRequestStatus next = shown.saying(words);
    return next.equals(stored) ? idle(stored, observed) : new Enter(next);
  }

  static ProtectionStep idle(ProtectionRequestStatus status, ProtectionObservation observed) {
    return new Wait(observed.now().plus(pause(status)));
  }

  /** How long to wait without an event. Changed facts end the wait earlier. */
  private static Duration pause(ProtectionRequestStatus status) {
    return switch (Objects.requireNonNullElse(status.phase(), "")) {
      case SYNCING, ACTIVATING -> RECHECK;
      case VALIDATING, CREATING, READY -> SLOW_RECHECK;
      default -> NOTHING_TO_DO;
    };
  }

  static List<Disk> disks(ProtectionRequestStatus status) {
    return Objects.requireNonNullElse(status.disks(), List.of());
  }

  static String minutes(Duration limit) {
    return limit.toMinutes() + " minutes";
  }

  private ProtectionPolicy() {}
}
