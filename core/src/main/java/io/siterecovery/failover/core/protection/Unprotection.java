package io.siterecovery.failover.core.protection;

import static io.siterecovery.failover.core.protection.ProtectionPolicy.LONGEST_STOP;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.STOPPING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.say;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
import io.siterecovery.failover.core.protection.ProtectionStep.DeleteVolumes;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.RemoveFinalizer;
import io.siterecovery.failover.core.protection.ProtectionStep.Rest;
import io.siterecovery.failover.core.protection.ProtectionStep.SetCutover;
import io.siterecovery.failover.core.protection.ProtectionStep.StartAsBefore;
import io.siterecovery.failover.core.protection.ProtectionStep.StartOn;
import io.siterecovery.failover.core.protection.ProtectionStep.StopVm;
import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Duration;
import java.util.Objects;

/**
 * Decides how a VM gets ordinary disks again after its ProtectionRequest was deleted.
 *
 * <p>If the VM never had its frontend claims, its own disks have all data. Otherwise the backing
 * claims have it: the VM gets them after it has stopped and the operator has closed the frontend
 * claims.
 */
final class Unprotection {

    static final String RELEASING = "Releasing";
    static final String RETURNING = "Returning";
    static final String REMOVING = "Removing";

    /**
     * After a failed attempt the VM runs for this long before it is stopped again, because each
     * stop interrupts its users.
     */
    private static final Duration PAUSE = Duration.ofHours(1);

    private static final Duration RECHECK = Duration.ofSeconds(1);

    static ProtectionStep next(ProtectionRequestStatus status, ProtectionObservation seen) {
        if (ProtectionPolicy.disks(status).isEmpty()) {
            return new RemoveFinalizer();
        }
        return switch (seen.vm()) {
            case Machine.Unknown _ -> say(status, status.cluster() + " does not answer", seen);
            case Machine.Gone _ -> remove(status, seen);
            // Safety: the VM runs on the other cluster, so its definition here must not be started,
            // too.
            case Machine.Seen vm when vm.elsewhere().isPresent() ->
                    new Enter(status.at(vm.elsewhere().get()));
            case Machine.Seen vm when isChangedBack(status, vm) ->
                    say(status, ProtectionPolicy.changedBack(status), seen);
            case Machine.Seen vm ->
                    switch (vm.use()) {
                        case OWN, MIXED -> backOnOwn(status, vm, seen);
                        case FRONTEND -> release(status, vm, seen);
                        case BACKING -> remove(status, seen);
                    };
        };
    }

    /**
     * Whether a user or tool has given the VM its old disks back. The replicated disks then have
     * later data, and their deletion would lose it.
     */
    private static boolean isChangedBack(ProtectionRequestStatus status, Machine.Seen vm) {
        return ProtectionPolicy.PROTECTED.equals(status.phase())
                && status.step() == null
                && vm.use() != Use.FRONTEND;
    }

    private static ProtectionStep backOnOwn(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (REMOVING.equals(status.step())) {
            return remove(status, seen);
        }
        if (seen.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
            return new SetCutover(false);
        }
        return vm.halted() && vm.meantToRun() ? new StartAsBefore() : remove(status, seen);
    }

    private static ProtectionStep release(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (seen.group().isPresent()) {
            return say(
                    status,
                    "the VM belongs to protection group %s; take it out of the group first"
                            .formatted(seen.group().get()),
                    seen);
        }
        if (!seen.isAdopted()) {
            return new AdoptFrontends();
        }
        return switch (Objects.requireNonNullElse(status.step(), "")) {
            case STOPPING -> stopping(status, vm, seen);
            case RELEASING -> releasing(status, vm, seen);
            case RETURNING -> returning(status, vm, seen);
            case ProtectionPolicy.UNDOING -> undoing(status, vm, seen);
            case ProtectionPolicy.UNDONE -> {
                boolean rested = isOver(status, PAUSE, seen);
                yield rested ? begin(status, seen) : new Rest(seen.now().plus(PAUSE));
            }
            default -> begin(status, seen);
        };
    }

    /**
     * The VM is stopped only while the operator reports its disks as Ready, which shows that the
     * operator works.
     */
    private static ProtectionStep begin(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        if (seen.restartWaits().isPresent()) {
            return say(status, seen.restartWaits().get(), seen);
        }
        return seen.allHere(Replica::isOpen)
                ? enter(status, STOPPING, "stopping the VM to give it ordinary disks", seen)
                : say(status, "waiting until the DRBD Operator reports all disks as Ready", seen);
    }

    private static ProtectionStep stopping(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (isOver(status, LONGEST_STOP, seen)) {
            return undo(status, "the VM did not stop", seen);
        }
        if (!seen.allHere(Replica::isCutOver)) {
            return new SetCutover(true);
        }
        if (!vm.halted()) {
            return new StopVm();
        }
        if (!vm.stopped() || !seen.allHere(Replica::isOpen)) {
            return new Rest(seen.now().plus(RECHECK));
        }
        return enter(
                status.stoppedAt(vm.generation()),
                RELEASING,
                "the VM is stopped; the DRBD Operator closes its disks",
                seen);
    }

    private static ProtectionStep releasing(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (Activation.isStartedSince(status, vm)) {
            return enter(status, STOPPING, "the VM was started meanwhile", seen);
        }
        if (isOver(status, LONGEST_STOP, seen)) {
            return undo(status, "the DRBD Operator did not close the disks", seen);
        }
        if (seen.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
            return new SetCutover(false);
        }
        return seen.allHere(r -> r.isClosed() && r.status().backingPVC() != null)
                ? enter(status, RETURNING, "starting the VM on ordinary disks", seen)
                : new Rest(seen.now().plus(RECHECK));
    }

    private static ProtectionStep returning(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        return Activation.isStartedSince(status, vm) || !seen.allHere(Replica::isClosed)
                ? enter(status, STOPPING, "the VM was started meanwhile", seen)
                : new StartOn(Disks.BACKING);
    }

    /** Opens the frontend claims again, and starts the VM with its replicated disks. */
    private static ProtectionStep undoing(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (!seen.allHere(Replica::isCutOver)) {
            return new SetCutover(true);
        }
        if (vm.halted() && vm.meantToRun()) {
            return new StartAsBefore();
        }
        return enter(
                status,
                ProtectionPolicy.UNDONE,
                status.message() + ". It is tried again in an hour",
                seen);
    }

    private static ProtectionStep undo(
            ProtectionRequestStatus status, String why, ProtectionObservation seen) {
        return enter(
                status,
                ProtectionPolicy.UNDOING,
                "%s within %s; the VM runs on with its replicated disks"
                        .formatted(why, ProtectionPolicy.minutes(LONGEST_STOP)),
                seen);
    }

    private static ProtectionStep remove(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        if (!REMOVING.equals(status.step())) {
            return enter(status, REMOVING, "removing the DRBDVolumes", seen);
        }
        if (seen.any(replica -> replica.answers() && replica.spec().isPresent())) {
            return new DeleteVolumes();
        }
        return seen.replicas()
                .filter(replica -> !replica.answers())
                .findFirst()
                .map(
                        silent ->
                                say(
                                        status,
                                        "the VM is not protected any more; waiting for "
                                                + silent.cluster()
                                                + ", which still has DRBDVolumes",
                                        seen))
                .orElseGet(RemoveFinalizer::new);
    }

    private static ProtectionStep enter(
            ProtectionRequestStatus status, String step, String words, ProtectionObservation seen) {
        return new Enter(
                status.in(
                        Objects.requireNonNullElse(status.phase(), ProtectionPolicy.FAILED),
                        step,
                        words,
                        seen.now()));
    }

    private Unprotection() {}
}
