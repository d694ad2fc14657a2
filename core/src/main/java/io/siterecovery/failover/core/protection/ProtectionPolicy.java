package io.siterecovery.failover.core.protection;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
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

    static final String STOPPING = "StoppingVM";
    static final String CUTTING_OVER = "CuttingOver";
    static final String STARTING = "StartingVM";
    static final String UNDOING = "Undoing";
    static final String UNDONE = "Undone";

    /** How long the VM may take to stop, and the operator to take over its last writes. */
    static final Duration MAX_STOP = Duration.ofMinutes(5);

    static final Duration RECHECK = Duration.ofSeconds(1);

    /** How long the operator may take to report anything about a new DRBDVolume. */
    static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private static final Duration SLOW_RECHECK = Duration.ofSeconds(10);
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(10);
    private static final Duration NOTHING_TO_DO = Duration.ofMinutes(10);

    /** Whether the next step depends on the checks of the VM and its disks. */
    public static boolean needsValidation(ProtectionRequestStatus status, boolean deleting) {
        return !deleting
                && (VALIDATING.equals(status.phase())
                        || CREATING.equals(status.phase())
                        || (FAILED.equals(status.phase()) && disks(status).isEmpty()));
    }

    /**
     * Whether the next step may change the VM, so that the VM has to be read from its API server
     * directly.
     */
    public static boolean changesVm(ProtectionRequestStatus status, boolean deleting) {
        return ACTIVATING.equals(status.phase()) || (deleting && !disks(status).isEmpty());
    }

    public static ProtectionStep next(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        if (observed.deleting()) {
            return status.phase() == null
                    ? new RemoveFinalizer()
                    : Unprotection.next(status, observed);
        }
        return switch (Objects.requireNonNullElse(status.phase(), "")) {
            case "" ->
                    new Enter(status.in(PENDING, null, "waiting for validation", observed.now()));
            case PENDING ->
                    new Enter(
                            status.in(
                                    VALIDATING,
                                    null,
                                    "checking the VM, its disks and the DRBDReplicationPolicy",
                                    observed.now()));
            case VALIDATING -> validating(status, observed);
            case CREATING -> creating(status, observed);
            case SYNCING -> syncing(status, observed);
            case READY -> ready(status, observed);
            case ACTIVATING -> Activation.next(status, observed);
            case PROTECTED -> protectedNow(status, observed);
            default -> failed(status, observed);
        };
    }

    private static ProtectionStep validating(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        ProtectionObservation.Validation found = observed.validation();
        if (!found.faults().isEmpty()) {
            return new Enter(
                    status.in(FAILED, null, String.join("; ", found.faults()), observed.now()));
        }
        if (observed.copyWaits().isPresent()) {
            return report(status, observed.copyWaits().get(), observed);
        }
        return new Enter(
                status.at(found.cluster())
                        .withDisks(found.disks())
                        .in(
                                CREATING,
                                null,
                                "creating DRBDVolumes for " + volumes(found.disks()),
                                observed.now()));
    }

    private static ProtectionStep creating(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        Optional<Replica> silent =
                observed.replicas().filter(r -> r.spec().isEmpty() && !r.reachable()).findFirst();
        if (silent.isPresent()) {
            return report(status, silent.get().cluster() + " is unreachable", observed);
        }
        if (observed.any(replica -> replica.spec().isEmpty())) {
            return new CreateVolumes();
        }
        return new Enter(status.in(SYNCING, null, copying(status), observed.now()));
    }

    private static ProtectionStep syncing(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        if (observed.operatorFault().isPresent()) {
            return new Enter(
                    status.in(FAILED, null, provisioningFailure(observed), observed.now()));
        }
        if (observed.any(r -> r.reachable() && r.spec().isEmpty())) {
            return new Enter(status.in(CREATING, null, "a DRBDVolume was deleted", observed.now()));
        }
        CopyProgress progress = CopyProgress.of(observed.volumes());
        if (observed.all(Replica::isClosed)) {
            return new Enter(
                    progress.shownOn(status, Optional.empty(), observed.now())
                            .in(
                                    READY,
                                    null,
                                    "initial sync is complete; the VM is about to be restarted",
                                    observed.now()));
        }
        ProtectionRequestStatus shown =
                progress.shownOn(status, observed.timeLeft(), observed.now());
        return report(shown, obstacle(shown, observed).orElse(copying(status)), status, observed);
    }

    /** Why the copy makes no progress. */
    private static Optional<String> obstacle(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        Optional<Replica> silent =
                observed.replicas()
                        .filter(r -> r.spec().isPresent() && r.status().phase() == null)
                        .findFirst();
        if (silent.isPresent() && isOver(status, MAX_SILENCE, observed)) {
            return Optional.of(
                    ("the DRBD Operator on %s reports no status for its DRBDVolumes; check that it is"
                                    + " running. The VM is not affected")
                            .formatted(silent.get().cluster()));
        }
        if (observed.any(Replica::isDisconnected) && isOver(status, RECONNECT_TIME, observed)) {
            return Optional.of(
                    "initial sync is stalled because "
                            + disconnected(observed)
                            + ". The VM is not affected");
        }
        Instant since = CopyProgress.unchangedSince(status).orElse(observed.now());
        return observed.now().isBefore(since.plus(CopyProgress.STALLED))
                ? Optional.empty()
                : Optional.of(
                        ("initial sync has made no progress since %s; check that the nodes of the two"
                                        + " clusters can reach each other on ports 7000 to 7999 (nc -zv"
                                        + " <node> 7000)%s. The VM is not affected")
                                .formatted(since, operatorMessage(observed)));
    }

    static String disconnected(ProtectionObservation observed) {
        return "the nodes of the two clusters cannot connect for replication; check ports 7000 to"
                + " 7999 between them (nc -zv <node> 7000)"
                + operatorMessage(observed);
    }

    static String operatorMessage(ProtectionObservation observed) {
        return observed.replicas()
                .map(replica -> replica.status().message())
                .filter(Objects::nonNull)
                .filter(message -> !message.isEmpty())
                .findFirst()
                .map(message -> ". The DRBD Operator reports: " + message)
                .orElse("");
    }

    private static ProtectionStep ready(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        if (!observed.all(Replica::isClosed)) {
            return new Enter(status.in(SYNCING, null, copying(status), observed.now()));
        }
        if (observed.restartWaits().isPresent()) {
            return report(
                    status, "initial sync is complete; " + observed.restartWaits().get(), observed);
        }
        return new Enter(
                status.in(
                        ACTIVATING,
                        STOPPING,
                        "stopping the VM to switch its disks",
                        observed.now()));
    }

    private static ProtectionStep protectedNow(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        return switch (observed.vm()) {
            case Machine.Unknown _ -> new Wait(observed.now().plus(NOTHING_TO_DO));
            case Machine.Gone _ ->
                    report(status, "the VM was deleted; delete this ProtectionRequest", observed);
            case Machine.Seen vm -> {
                if (vm.elsewhere().isPresent()) {
                    yield new Enter(status.at(vm.elsewhere().get()));
                }
                if (!observed.isAdopted()) {
                    yield new AdoptFrontends();
                }
                yield report(status, protection(status, vm, observed), observed);
            }
        };
    }

    private static String protection(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation observed) {
        if (vm.use() != Use.FRONTEND) {
            return changedBack(status);
        }
        return observed.volumes().stream().anyMatch(volume -> volume.here().isDisconnected())
                ? "the VM is running, but replication is interrupted and will catch up after reconnecting: "
                        + disconnected(observed)
                : protectedMessage(status);
    }

    private static ProtectionStep failed(
            ProtectionRequestStatus status, ProtectionObservation observed) {
        if (UNDONE.equals(status.step())) {
            return new Wait(observed.now().plus(NOTHING_TO_DO));
        }
        if (disks(status).isEmpty()) {
            List<String> faults = observed.validation().faults();
            return faults.isEmpty()
                    ? new Enter(status.in(VALIDATING, null, "revalidating", observed.now()))
                    : report(status, String.join("; ", faults), observed);
        }
        return observed.operatorFault().isPresent()
                ? report(status, provisioningFailure(observed), observed)
                : new Enter(status.in(SYNCING, null, copying(status), observed.now()));
    }

    static boolean isOver(
            ProtectionRequestStatus status, Duration limit, ProtectionObservation observed) {
        Instant since = Objects.requireNonNullElse(status.since(), observed.now());
        return !observed.now().isBefore(since.plus(limit));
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
        return next.equals(stored) ? new Wait(observed.now().plus(pause(stored))) : new Enter(next);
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

    private static String copying(ProtectionRequestStatus status) {
        return "DRBD initial sync in progress for " + volumes(disks(status));
    }

    private static String volumes(List<Disk> disks) {
        return disks.size() == 1 ? "1 volume" : disks.size() + " volumes";
    }

    private static String provisioningFailure(ProtectionObservation observed) {
        return observed.operatorFault().orElse("")
                + ". Fix this on that cluster, for example by freeing space; the sync then resumes automatically. The"
                + " VM is not affected";
    }

    static String protectedMessage(ProtectionRequestStatus status) {
        return "all writes are replicated. The VM's original PVCs are kept; delete them when you no"
                + " longer need them: "
                + String.join(", ", disks(status).stream().map(Disk::claim).toList());
    }

    static String changedBack(ProtectionRequestStatus status) {
        return "the VM no longer references its replicated disks and would start with stale data."
                + " Use these PVCs in the VM spec, including any copy in Git: "
                + String.join(
                        ", ",
                        disks(status).stream()
                                .map(disk -> disk.frontend() + " instead of " + disk.claim())
                                .toList());
    }

    private ProtectionPolicy() {}
}
