package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Validation;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A VM with one disk, a DRBD Operator and a control plane that may end between any two writes. Each
 * disk holds the number of the last write that it got: a VM that starts on a disk without the last
 * one has lost data.
 */
final class ProtectionModel {

    static final String CLAIM = "data";

    Instant now = Instant.parse("2026-05-01T03:00:00Z");
    ProtectionRequestStatus status = ProtectionRequestStatus.NONE;
    boolean deleting;
    boolean gone;
    boolean operatorAnswers = true;
    boolean connected = true;

    Use use = Use.OWN;
    boolean halted;
    boolean stoppedByUs;
    Optional<String> elsewhere = Optional.empty();
    boolean guest = true;
    boolean open;
    long writes;
    final Map<Use, Long> content = new EnumMap<>(Map.of(Use.OWN, 0L, Use.BACKING, -1L));

    private int statusVersion;
    private int vmVersion;
    private int vmGeneration = 1;
    @Nullable DrbdVolumeSpec spec;
    private int specGeneration;
    DrbdVolumeStatus told = DrbdVolumeStatus.NONE;

    /** A decided step with the versions on which it is based. */
    record Decision(ProtectionStep step, int statusVersion, int vmVersion, int specGeneration) {}

    Decision decide() {
        return new Decision(
                ProtectionPolicy.next(status, observe()), statusVersion, vmVersion, specGeneration);
    }

    private ProtectionObservation observe() {
        Disk disk = new Disk(CLAIM, CLAIM, null);
        boolean settled =
                told.observedGeneration() != null && told.observedGeneration() == specGeneration;
        Replica replica = new Replica("cluster1", true, Optional.ofNullable(spec), told, settled);
        Optional<DrbdVolumeSpec> there =
                Optional.ofNullable(spec).map(s -> spec("Secondary", null, s.isCutOver()));
        return new ProtectionObservation(
                now,
                deleting,
                new Validation(List.of(), "cluster1", List.of(disk)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new Machine.Seen(
                        use,
                        vmGeneration,
                        halted && !guest,
                        guest,
                        halted,
                        meantToRun(),
                        Optional.empty(),
                        elsewhere),
                List.of(
                        new Volume(
                                disk,
                                replica,
                                new Replica("cluster2", true, there, told, settled))),
                Optional.empty());
    }

    boolean meantToRun() {
        return !halted || stoppedByUs;
    }

    /** Carries out a step. Each write tests the version on which it is based. */
    void carryOut(Decision decision) {
        boolean sameVm = decision.vmVersion() == vmVersion;
        boolean sameSpec = decision.specGeneration() == specGeneration;
        switch (decision.step()) {
            case ProtectionStep.Enter(var next) -> {
                if (decision.statusVersion() == statusVersion) {
                    status = next;
                    statusVersion++;
                }
            }
            case ProtectionStep.CreateVolumes() -> {
                if (spec == null) {
                    write(spec("Primary", CLAIM, false));
                }
            }
            case ProtectionStep.SetCutover(boolean on) -> {
                if (sameSpec && spec != null) {
                    write(spec("Primary", spec.sourcePVC(), on));
                }
            }
            case ProtectionStep.AdoptFrontends() -> {
                if (sameSpec && spec != null) {
                    write(spec("Primary", null, spec.isCutOver()));
                }
            }
            case ProtectionStep.StopVm() -> {
                if (sameVm) {
                    stoppedByUs |= !halted;
                    halt(true);
                }
            }
            case ProtectionStep.StartAsBefore() -> {
                if (sameVm) {
                    halt(false);
                    stoppedByUs = false;
                }
            }
            case ProtectionStep.StartOn(Disks disks) -> {
                if (sameVm) {
                    use = disks == Disks.FRONTEND ? Use.FRONTEND : Use.BACKING;
                    halt(!meantToRun());
                    stoppedByUs = false;
                }
            }
            case ProtectionStep.DeleteVolumes() -> {
                assertThat(guest && use == Use.FRONTEND).as("removed under a VM").isFalse();
                spec = null;
                specGeneration++;
                told = DrbdVolumeStatus.NONE;
                open = false;
            }
            case ProtectionStep.RemoveFinalizer() -> gone = deleting;
            case ProtectionStep.Wait _ -> {}
        }
    }

    private void write(DrbdVolumeSpec next) {
        if (!next.equals(spec)) {
            spec = next;
            specGeneration++;
        }
    }

    private static DrbdVolumeSpec spec(String role, @Nullable String source, boolean cutover) {
        return new DrbdVolumeSpec(source, 1 << 30, "Block", "plain", "C", role, null, cutover);
    }

    void halt(boolean off) {
        if (halted != off) {
            halted = off;
            vmGeneration++;
        }
        vmVersion++;
    }

    /** KubeVirt follows the VM's spec, and a closed frontend PVC cannot be attached. */
    void guestFollows() {
        if (halted) {
            guest = false;
        } else if (!guest && (use != Use.FRONTEND || open)) {
            assertThat(content.get(disk()))
                    .as("data of the disk that starts: " + use)
                    .isEqualTo(writes);
            guest = true;
        }
    }

    void guestWrites() {
        if (guest) {
            content.put(disk(), ++writes);
        }
    }

    private Use disk() {
        return use == Use.OWN ? Use.OWN : Use.BACKING;
    }

    /** The operator reads only the present spec, and never closes PVCs that a VM uses. */
    void operatorActs() {
        if (spec == null || !operatorAnswers) {
            return;
        }
        boolean inUse = guest && use == Use.FRONTEND;
        boolean copies = !open && spec.sourcePVC() != null;
        if (copies && connected) {
            content.put(Use.BACKING, content.get(Use.OWN));
        }
        boolean isComplete = connected || !copies;
        open = inUse || (spec.isCutOver() && isComplete);
        told =
                new DrbdVolumeStatus(
                        (long) specGeneration,
                        open ? "Ready" : isComplete ? "Synced" : "Syncing",
                        null,
                        "drbdvol-1",
                        CLAIM + "-drbd",
                        CLAIM + "-backing",
                        "worker-1",
                        "Primary",
                        "UpToDate",
                        connected ? "Connected" : "Connecting",
                        0L);
    }

    @Override
    public String toString() {
        return "%s, VM on %s, halted %s, guest %s, volume %s, open %s, disks %s of %d writes"
                .formatted(status, use, halted, guest, spec, open, content, writes);
    }

    /** Runs without faults until nothing changes any more. */
    List<String> settle() {
        operatorAnswers = true;
        connected = true;
        List<String> phases = new ArrayList<>();
        for (int i = 0; i < 400 && !gone; i++) {
            carryOut(decide());
            operatorActs();
            guestFollows();
            guestWrites();
            now = now.plus(Duration.ofSeconds(20));
            String phase = String.valueOf(status.phase());
            if (phases.isEmpty() || !phases.getLast().equals(phase)) {
                phases.add(phase);
            }
        }
        guestFollows();
        return phases;
    }
}
