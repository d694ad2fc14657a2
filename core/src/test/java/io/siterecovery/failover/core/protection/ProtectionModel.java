package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Validation;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeSpecBuilder;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A VM with one disk, a DRBD Operator and a control plane that may end between any two writes. Each
 * disk holds the number of the last write that it got: a VM that starts on a disk without the last
 * one has lost data.
 */
final class ProtectionModel {

  static final String CLAIM = "data";

  /** Whether DRBD goes underneath the VM's PVC. Otherwise the operator copies it. */
  boolean inPlace;

  Instant now = Instant.parse("2026-05-01T03:00:00Z");
  ProtectionRequestStatus status = ProtectionRequestStatus.NONE;
  boolean deleting;
  boolean gone;
  boolean operatorAnswers = true;
  boolean connected = true;
  boolean reachable = true;

  Use use = Use.OWN;
  boolean halted;
  boolean stoppedByUs;
  Optional<String> elsewhere = Optional.empty();
  Optional<String> problem = Optional.empty();
  boolean guest = true;
  boolean open;
  long writes;
  int stops;

  /** The disk that the guest was started on. */
  Use guestUses = Use.OWN;

  /** Rounds of the operator that the other cluster's replica needs to become UpToDate. */
  int roundsToSync = 3;

  @Nullable String faultThere;

  boolean failsHere;
  List<String> terminatingHere = List.of();
  Set<String> added = Set.of();
  String diskHere = "UpToDate";

  /** Whether the operator has been given the Secret, without which it does not try to connect. */
  boolean hasSecret = true;

  final Map<Use, Long> content = new EnumMap<>(Map.of(Use.OWN, 0L, Use.BACKING, -1L));

  private int statusVersion;
  private int vmVersion;
  private int vmGeneration = 1;
  @Nullable DrbdVolumeSpec spec;
  @Nullable DrbdVolumeSpec specThere;
  private int specGeneration;
  DrbdVolumeStatus toldThere = DrbdVolumeStatus.NONE;
  DrbdVolumeStatus reported = DrbdVolumeStatus.NONE;

  ProtectionModel(boolean inPlace) {
    this.inPlace = inPlace;
  }

  /** A decided step with the versions on which it is based. */
  record Decision(ProtectionStep step, int statusVersion, int vmVersion, int specGeneration) {}

  Decision decide() {
    return new Decision(
        ProtectionPolicy.next(status, observe()), statusVersion, vmVersion, specGeneration);
  }

  Volume volume() {
    Disk disk =
        ProtectionPolicy.disks(status).stream().findFirst().orElse(new Disk(CLAIM, CLAIM, null));
    return new Volume(
        disk, replica("cluster1", spec, reported), replica("cluster2", specThere, toldThere));
  }

  private Replica replica(String cluster, @Nullable DrbdVolumeSpec its, DrbdVolumeStatus said) {
    boolean settled = Objects.equals(said.observedGeneration(), (long) specGeneration);
    return new Replica(
        cluster,
        reachable,
        Optional.ofNullable(its),
        said,
        settled,
        "",
        cluster.equals("cluster1") ? terminatingHere : List.of());
  }

  private ProtectionObservation observe() {
    Disk disk = new Disk(CLAIM, CLAIM, null);
    return new ProtectionObservation(
        now,
        Instant.EPOCH,
        deleting,
        new Validation(List.of(), "cluster1", List.of(disk)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new Machine.Observed(
            use,
            vmGeneration,
            halted && !guest,
            guest,
            halted,
            shouldRun(),
            inPlace && guest && guestUses == Use.OWN && use == Use.OWN,
            inPlace && guest && guestUses == Use.FRONTEND && use == Use.OWN,
            problem,
            elsewhere,
            added),
        List.of(volume()),
        Optional.empty());
  }

  boolean shouldRun() {
    return !halted || stoppedByUs;
  }

  /** Carries out a step. Each write tests the version on which it is based. */
  void carryOut(Decision decision) {
    boolean sameVm = decision.vmVersion() == vmVersion;
    boolean sameSpec = decision.specGeneration() == specGeneration;
    switch (decision.step()) {
      case ProtectionStep.Enter(var next) -> {
        if (decision.statusVersion() == statusVersion) {
          assertThat(inPlace && "Protected".equals(next.phase()) && roundsToSync > 0)
              .as("Protected before the other cluster is UpToDate")
              .isFalse();
          status = next;
          statusVersion++;
        }
      }
      case ProtectionStep.CreateVolumes() -> {
        if (spec == null) {
          spec = spec("Primary", CLAIM);
          specThere = spec("Secondary", null);
          specGeneration++;
        }
      }
      case ProtectionStep.SetCutover(boolean on) ->
          write(sameSpec, (_, r) -> VolumeSpecs.cutOver(r.spec().orElseThrow(), on));
      case ProtectionStep.CloseStandby() -> {
        if (sameSpec && specThere != null) {
          specThere = VolumeSpecs.cutOver(specThere, false);
          specGeneration++;
        }
      }
      case ProtectionStep.AdoptFrontends() -> write(sameSpec, VolumeSpecs::adopted);
      case ProtectionStep.PairReplicas() -> write(sameSpec, VolumeSpecs::paired);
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
          use = disks == Disks.FRONTEND ? Use.FRONTEND : backing();
          halt(!shouldRun());
          stoppedByUs = false;
        }
      }
      case ProtectionStep.DeleteVolumes() -> {
        assertThat(guest && use == Use.FRONTEND).as("removed under a VM").isFalse();
        spec = null;
        specThere = null;
        toldThere = DrbdVolumeStatus.NONE;
        specGeneration++;
        reported = DrbdVolumeStatus.NONE;
        open = false;
      }
      case ProtectionStep.RemoveFinalizer() -> gone = deleting;
      case ProtectionStep.Wait _ -> {}
    }
  }

  private void write(boolean sameSpec, BiFunction<Volume, Replica, DrbdVolumeSpec> change) {
    if (sameSpec && spec != null) {
      Volume volume = volume();
      DrbdVolumeSpec here = change.apply(volume, volume.here());
      DrbdVolumeSpec there = change.apply(volume, volume.there());
      specGeneration += here.equals(spec) && there.equals(specThere) ? 0 : 1;
      spec = here;
      specThere = there;
    }
  }

  private static DrbdVolumeSpec spec(String role, @Nullable String source) {
    return DrbdVolumeSpecBuilder.builder()
        .sourcePVC(source)
        .sizeBytes(1 << 30)
        .volumeMode("Block")
        .storageClassName("plain")
        .protocol("C")
        .role(role)
        .cutover(false)
        .build();
  }

  Use backing() {
    return inPlace ? Use.OWN : Use.BACKING;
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
      stops += guest ? 1 : 0;
      guest = false;
    } else if (!guest && (use != Use.FRONTEND || open)) {
      guestUses = use;
      assertThat(content.get(disk())).as("data of the disk that starts: " + use).isEqualTo(writes);
      guest = true;
    }
  }

  void guestWrites() {
    if (guest) {
      content.put(disk(), ++writes);
    }
  }

  private Use disk() {
    return guestUses == Use.OWN ? Use.OWN : backing();
  }

  /** The operator reads only the present spec, and never closes PVCs that a VM uses. */
  void operatorActs() {
    if (spec == null || !operatorAnswers) {
      return;
    }
    boolean inUse = guest && guestUses == Use.FRONTEND;
    if (inPlace) {
      replicateInPlace(spec, Objects.requireNonNull(specThere), inUse);
    } else {
      copy(spec, inUse);
    }
  }

  private void copy(DrbdVolumeSpec here, boolean inUse) {
    boolean copies = !open && here.sourcePVC() != null;
    if (copies && connected) {
      content.put(Use.BACKING, content.get(Use.OWN));
    }
    boolean isComplete = connected || !copies;
    open = inUse || (here.isCutOver() && isComplete);
    String phase = open ? "Ready" : isComplete ? "Synced" : "Syncing";
    reported =
        report(failsHere ? "Failed" : phase, CLAIM + "-backing", "UpToDate", connected, null);
    toldThere = reported;
  }

  private void replicateInPlace(DrbdVolumeSpec here, DrbdVolumeSpec there, boolean inUse) {
    open = inUse || here.isCutOver();
    boolean linked =
        connected
            && hasSecret
            && open
            && there.isCutOver()
            && here.peer() != null
            && there.peer() != null;
    assertThat(linked && here.sourcePVC() != null).as("connected before the switch").isFalse();
    if (linked && faultThere == null && roundsToSync > 0) {
      roundsToSync--;
    }
    reported = report(open ? "Ready" : "Prepared", CLAIM, diskHere, linked, "10.0.1.1:7001");
    String phase = !there.isCutOver() ? "Prepared" : roundsToSync > 0 ? "Syncing" : "Ready";
    toldThere =
        report(
            faultThere == null ? phase : "Failed",
            CLAIM + "-backing",
            roundsToSync > 0 ? "Inconsistent" : "UpToDate",
            linked,
            "10.0.2.1:7002");
  }

  private DrbdVolumeStatus report(
      String phase, String backing, String disk, boolean linked, @Nullable String endpoint) {
    return new DrbdVolumeStatus(
        (long) specGeneration,
        phase,
        phase.equals("Failed") ? faultThere : null,
        "drbdvol-1",
        CLAIM + "-drbd",
        backing,
        "worker-1",
        "Primary",
        disk,
        linked ? "Connected" : hasSecret ? "Connecting" : null,
        0L,
        endpoint);
  }

  @Override
  public String toString() {
    return "%s, VM on %s, halted %s, guest %s, volume %s, open %s, disks %s of %d writes"
        .formatted(status, use, halted, guest, spec, open, content, writes);
  }

  /** One step of each actor, within a second. */
  private void round() {
    carryOut(decide());
    operatorActs();
    guestFollows();
    guestWrites();
    now = now.plusSeconds(1);
  }

  /** Lets time pass, and returns the messages that were shown. */
  Set<String> pass(Duration time) {
    Set<String> shown = new LinkedHashSet<>();
    for (Instant end = now.plus(time); now.isBefore(end); ) {
      round();
      shown.add(String.valueOf(status.message()));
    }
    return shown;
  }

  void until(String stepOrPhase) {
    for (int i = 0; i < 100; i++) {
      if (stepOrPhase.equals(status.step()) || stepOrPhase.equals(status.phase())) {
        return;
      }
      round();
    }
    throw new AssertionError("never " + stepOrPhase + ": " + status);
  }

  /** Runs without faults until nothing changes any more. */
  List<String> settle() {
    operatorAnswers = true;
    connected = true;
    List<String> phases = new ArrayList<>();
    for (int i = 0; i < 400 && !gone; i++) {
      round();
      now = now.plus(Duration.ofSeconds(19));
      String phase = String.valueOf(status.phase());
      if (phases.isEmpty() || !phases.getLast().equals(phase)) {
        phases.add(phase);
      }
    }
    guestFollows();
    return phases;
  }
}
