package io.siterecovery.failover.core.protection;

import static io.siterecovery.failover.core.protection.ProtectionPolicy.ACTIVATING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.CUTTING_OVER;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.FAILED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.LONGEST_SILENCE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.LONGEST_STOP;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.PROTECTED;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.RECHECK;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.STARTING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.STOPPING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.UNDOING;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.UNDONE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.disconnected;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.kept;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.minutes;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.operatorWords;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.say;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.AdoptFrontends;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.core.protection.ProtectionStep.Enter;
import io.siterecovery.failover.core.protection.ProtectionStep.Rest;
import io.siterecovery.failover.core.protection.ProtectionStep.SetCutover;
import io.siterecovery.failover.core.protection.ProtectionStep.StartAsBefore;
import io.siterecovery.failover.core.protection.ProtectionStep.StartOn;
import io.siterecovery.failover.core.protection.ProtectionStep.StopVm;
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
 * <p>No write is lost: the VM gets its frontend claims only while it is stopped, and only after the
 * operator has taken over all earlier writes. The operator's report counts for one stop of the VM,
 * which the VM's generation identifies: if the VM was started since, the step begins again.
 */
final class Activation {

    /** How long a stopped VM waits for the connection to the other cluster. */
    private static final Duration LONGEST_CUT = Duration.ofSeconds(30);

    static ProtectionStep next(ProtectionRequestStatus status, ProtectionObservation seen) {
        if (!(seen.vm() instanceof Machine.Seen vm)) {
            return withoutVm(status, seen);
        }
        return switch (Objects.requireNonNullElse(status.step(), STOPPING)) {
            case STOPPING -> stopping(status, vm, seen);
            case CUTTING_OVER -> cuttingOver(status, vm, seen);
            case STARTING -> starting(status, vm, seen);
            default -> undoing(status, vm, seen);
        };
    }

    private static ProtectionStep withoutVm(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        return seen.vm() instanceof Machine.Gone
                ? new Enter(
                        status.in(
                                FAILED,
                                UNDONE,
                                "the VM was deleted; delete this request, too",
                                seen.now()))
                : say(status, status.cluster() + " does not answer", seen);
    }

    private static ProtectionStep stopping(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (isOver(status, LONGEST_STOP, seen)) {
            return undo(status, "the VM did not stop within " + minutes(LONGEST_STOP), seen);
        }
        if (vm.use() != Use.OWN) {
            return undo(status, "the VM's disks were changed meanwhile", seen);
        }
        if (seen.any(Replica::isCutOver)) {
            // An earlier attempt opened the claims. The operator's report on it does not count for
            // this one.
            return new SetCutover(false);
        }
        if (!vm.halted()) {
            return new StopVm();
        }
        if (!vm.stopped() || !seen.all(Replica::isClosed)) {
            return new Rest(seen.now().plus(RECHECK));
        }
        return new Enter(
                status.stoppedAt(vm.generation())
                        .in(
                                ACTIVATING,
                                CUTTING_OVER,
                                "the VM is stopped; the DRBD Operator takes over its last writes",
                                seen.now()));
    }

    private static ProtectionStep cuttingOver(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (isStartedSince(status, vm)) {
            return again(status, seen);
        }
        if (seen.operatorFault().isPresent()) {
            return undo(status, seen.operatorFault().get(), seen);
        }
        if (seen.any(Replica::isDisconnected) && isOver(status, LONGEST_CUT, seen)) {
            return undo(status, disconnected(seen), seen);
        }
        if (isOver(status, LONGEST_STOP, seen)) {
            return undo(
                    status,
                    "the DRBD Operator did not open the frontend claims within "
                            + minutes(LONGEST_STOP)
                            + operatorWords(seen),
                    seen);
        }
        if (!seen.all(Replica::isCutOver)) {
            return new SetCutover(true);
        }
        if (!seen.allHere(Replica::isOpen)) {
            return new Rest(seen.now().plus(RECHECK));
        }
        Optional<List<Disk>> disks = withFrontends(seen.volumes());
        if (disks.isEmpty()) {
            return undo(
                    status,
                    "the DRBD Operator has to name the same frontendPVC on both clusters, and a"
                            + " drbdResource",
                    seen);
        }
        return new Enter(
                status.withDisks(disks.get())
                        .in(
                                ACTIVATING,
                                STARTING,
                                "starting the VM on its replicated disks",
                                seen.now()));
    }

    /**
     * Empty if the clusters have different names for a frontend claim: the VM could not start on
     * the other one.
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
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (vm.use() == Use.OWN) {
            if (isStartedSince(status, vm)) {
                return again(status, seen);
            }
            return seen.allHere(Replica::isOpen)
                    ? new StartOn(Disks.FRONTEND)
                    : undo(status, "the DRBD Operator closed the frontend claims again", seen);
        }
        if (!seen.isAdopted()) {
            return new AdoptFrontends();
        }
        if (vm.meantToRun() && !vm.running()) {
            return say(
                    status,
                    "the VM has its replicated disks and is starting"
                            + vm.problem().map(why -> ": " + why).orElse("")
                            + tainted(status, seen),
                    seen);
        }
        if (!seen.all(Replica::isOpen)) {
            return say(
                    status, "the VM runs; its last writes are copied to the other cluster", seen);
        }
        return new Enter(status.in(PROTECTED, null, kept(status), seen.now()));
    }

    private static String tainted(ProtectionRequestStatus status, ProtectionObservation seen) {
        return isOver(status, LONGEST_SILENCE, seen)
                ? ". Nodes with the taint siterecovery.trilio.io/not-ready take no VM until their"
                        + " DRBD resources are connected"
                : "";
    }

    private static ProtectionStep undoing(
            ProtectionRequestStatus status, Machine.Seen vm, ProtectionObservation seen) {
        if (seen.volumes().stream().anyMatch(volume -> volume.here().isCutOver())) {
            return new SetCutover(false);
        }
        if (vm.halted() && vm.meantToRun()) {
            return new StartAsBefore();
        }
        if (seen.any(Replica::isCutOver)) {
            return new SetCutover(false);
        }
        return new Enter(
                status.in(
                        FAILED,
                        UNDONE,
                        status.message()
                                + ". To try again, delete this request and create it again",
                        seen.now()));
    }

    /** Whether the VM may have written to its own disks since it was seen stopped. */
    static boolean isStartedSince(ProtectionRequestStatus status, Machine.Seen vm) {
        return !vm.stopped() || !Objects.equals(status.stoppedGeneration(), vm.generation());
    }

    private static ProtectionStep again(
            ProtectionRequestStatus status, ProtectionObservation seen) {
        return new Enter(
                status.in(
                        ACTIVATING,
                        STOPPING,
                        "the VM was started meanwhile; it is stopped again to change its disks",
                        seen.now()));
    }

    private static ProtectionStep undo(
            ProtectionRequestStatus status, String why, ProtectionObservation seen) {
        return new Enter(
                status.in(
                        ACTIVATING, UNDOING, why + "; the VM has its own disks again", seen.now()));
    }

    private Activation() {}
}
