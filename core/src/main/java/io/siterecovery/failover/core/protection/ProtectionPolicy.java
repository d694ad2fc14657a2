package io.siterecovery.failover.core.protection;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
import io.siterecovery.failover.core.protection.ProtectionStep.CreateVolumes;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.RemoveFinalizer;
import io.siterecovery.failover.core.protection.ProtectionStep.Rest;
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
    static final Duration LONGEST_STOP = Duration.ofMinutes(5);

    static final Duration RECHECK = Duration.ofSeconds(1);

    /** How long the operator may take to report anything about a new DRBDVolume. */
    static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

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

    public static ProtectionStep next(ProtectionRequestStatus status, ProtectionObservation seen) {
        if (seen.deleting()) {
            return status.phase() == null ? new RemoveFinalizer() : Unprotection.next(status, seen);
        }
        return switch (Objects.requireNonNullElse(status.phase(), "")) {
            case "" -> new Enter(status.in(PENDING, null, "not looked at yet", seen.now()));
            case PENDING ->
                    new Enter(
                            status.in(
                                    VALIDATING,
                                    null,
                                    "checking the VM, its disks and the DRBDReplicationPolicy",
                                    seen.now()));
            case VALIDATING -> validating(status, seen);
            case CREATING -> creating(status, seen);
            case SYNCING -> syncing(status, seen);
            case READY -> ready(status, seen);
            case ACTIVATING -> Activation.next(status, seen);
            case PROTECTED -> protectedNow(status, seen);
            default -> failed(status, seen);
        };
    }

    private static ProtectionStep validating(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        ProtectionObservation.Validation found = seen.validation();
        if (!found.faults().isEmpty()) {
            return new Enter(
                    status.in(FAILED, null, String.join("; ", found.faults()), seen.now()));
        }
        if (seen.copyWaits().isPresent()) {
            return say(status, seen.copyWaits().get(), seen);
        }
        return new Enter(
                status.at(found.cluster())
                        .withDisks(found.disks())
                        .in(
                                CREATING,
                                null,
                                "creating DRBDVolumes for " + volumes(found.disks()),
                                seen.now()));
    }

    private static ProtectionStep creating(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        Optional<Replica> silent =
                seen.replicas().filter(r -> r.spec().isEmpty() && !r.answers()).findFirst();
        if (silent.isPresent()) {
            return say(status, silent.get().cluster() + " does not answer", seen);
        }
        if (seen.any(replica -> replica.spec().isEmpty())) {
            return new CreateVolumes();
        }
        return new Enter(status.in(SYNCING, null, copying(status), seen.now()));
    }

    private static ProtectionStep syncing(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        if (seen.operatorFault().isPresent()) {
            return new Enter(status.in(FAILED, null, unprovided(seen), seen.now()));
        }
        if (seen.any(r -> r.answers() && r.spec().isEmpty())) {
            return new Enter(status.in(CREATING, null, "a DRBDVolume was deleted", seen.now()));
        }
        CopyProgress progress = CopyProgress.of(seen.volumes());
        if (seen.all(Replica::isClosed)) {
            return new Enter(
                    progress.shownOn(status, Optional.empty(), seen.now())
                            .in(
                                    READY,
                                    null,
                                    "both clusters have a copy; the VM is about to be restarted",
                                    seen.now()));
        }
        ProtectionRequestStatus shown = progress.shownOn(status, seen.timeLeft(), seen.now());
        return say(shown, obstacle(shown, seen).orElse(copying(status)), status, seen);
    }

    /** Why the copy makes no progress. */
    private static Optional<String> obstacle(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        Optional<Replica> silent =
                seen.replicas()
                        .filter(r -> r.spec().isPresent() && r.status().phase() == null)
                        .findFirst();
        if (silent.isPresent() && isOver(status, LONGEST_SILENCE, seen)) {
            return Optional.of(
                    ("the DRBD Operator on %s does not report on its DRBDVolumes; check that it runs"
                                    + " there. The VM runs on as before")
                            .formatted(silent.get().cluster()));
        }
        if (seen.any(Replica::isDisconnected) && isOver(status, RECONNECT_TIME, seen)) {
            return Optional.of(
                    "the copy stands still, because "
                            + disconnected(seen)
                            + ". The VM runs on as before");
        }
        Instant since = CopyProgress.unchangedSince(status).orElse(seen.now());
        return seen.now().isBefore(since.plus(CopyProgress.STALLED))
                ? Optional.empty()
                : Optional.of(
                        ("the copy has made no progress since %s; check that the nodes of both"
                                        + " clusters reach each other on ports 7000 to 7999 (nc -zv"
                                        + " <node> 7000)%s. The VM runs on as before")
                                .formatted(since, operatorWords(seen)));
    }

    static String disconnected(ProtectionObservation seen) {
        return "the nodes of both clusters do not reach each other for replication; check ports 7000 to"
                + " 7999 between them (nc -zv <node> 7000)"
                + operatorWords(seen);
    }

    static String operatorWords(ProtectionObservation seen) {
        return seen.replicas()
                .map(replica -> replica.status().message())
                .filter(Objects::nonNull)
                .filter(message -> !message.isEmpty())
                .findFirst()
                .map(message -> ". The operator says: " + message)
                .orElse("");
    }

    private static ProtectionStep ready(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        if (!seen.all(Replica::isClosed)) {
            return new Enter(status.in(SYNCING, null, copying(status), seen.now()));
        }
        if (seen.restartWaits().isPresent()) {
            return say(status, "both clusters have a copy; " + seen.restartWaits().get(), seen);
        }
        return new Enter(
                status.in(ACTIVATING, STOPPING, "stopping the VM to change its disks", seen.now()));
    }

    private static ProtectionStep protectedNow(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        return switch (seen.vm()) {
            case Machine.Unknown _ -> new Rest(seen.now().plus(NOTHING_TO_DO));
            case Machine.Gone _ ->
                    say(status, "the VM was deleted; delete this request, too", seen);
            case Machine.Seen vm -> {
                if (vm.elsewhere().isPresent()) {
                    yield new Enter(status.at(vm.elsewhere().get()));
                }
                if (!seen.isAdopted()) {
                    yield new AdoptFrontends();
                }
                yield say(status, protection(status, vm, seen), seen);
            }
        };
    }

    private static String protection(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (vm.use() != Use.FRONTEND) {
            return changedBack(status);
        }
        return seen.volumes().stream().anyMatch(volume -> volume.here().isDisconnected())
                ? "the VM runs, and its writes are kept for the other cluster until it can have them: "
                        + disconnected(seen)
                : kept(status);
    }

    private static ProtectionStep failed(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        if (UNDONE.equals(status.step())) {
            return new Rest(seen.now().plus(NOTHING_TO_DO));
        }
        if (disks(status).isEmpty()) {
            List<String> faults = seen.validation().faults();
            return faults.isEmpty()
                    ? new Enter(status.in(VALIDATING, null, "checked again", seen.now()))
                    : say(status, String.join("; ", faults), seen);
        }
        return seen.operatorFault().isPresent()
                ? say(status, unprovided(seen), seen)
                : new Enter(status.in(SYNCING, null, copying(status), seen.now()));
    }

    static boolean isOver(
            ProtectionRequestStatus status, Duration limit, ProtectionObservation seen) {
        Instant since = Objects.requireNonNullElse(status.since(), seen.now());
        return !seen.now().isBefore(since.plus(limit));
    }

    static ProtectionStep say(
            ProtectionRequestStatus status, String words, ProtectionObservation seen) {
        return say(status, words, status, seen);
    }

    /** Stores the message if it is new. Otherwise there is nothing to do. */
    static ProtectionStep say(
            ProtectionRequestStatus shown,
            String words,
            ProtectionRequestStatus stored,
            ProtectionObservation seen) {
        ProtectionRequestStatus next = shown.saying(words);
        return next.equals(stored) ? new Rest(seen.now().plus(pause(stored))) : new Enter(next);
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

    private static String unprovided(ProtectionObservation seen) {
        return seen.operatorFault().orElse("")
                + ". Mend that there, for example by making room; the copy then goes on by itself. The"
                + " VM runs on as before";
    }

    static String kept(ProtectionRequestStatus status) {
        return "every write is replicated. The VM's former claims are kept; delete them when you do"
                + " not need them any more: "
                + String.join(", ", disks(status).stream().map(Disk::claim).toList());
    }

    static String changedBack(ProtectionRequestStatus status) {
        return "the VM does not name its replicated disks any more, and would start with old data."
                + " Write these claims into its definition, also in Git: "
                + String.join(
                        ", ",
                        disks(status).stream()
                                .map(disk -> disk.frontend() + " for " + disk.claim())
                                .toList());
    }

    private ProtectionPolicy() {}
}
