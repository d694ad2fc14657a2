package io.siterecovery.failover.core.protection;

import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The facts about one ProtectionRequest besides its status.
 *
 * @param watchedSince when this instance of the control plane took over the deployment
 * @param validation result of the checks, which are made only while nothing has been changed
 * @param copyWaits why the copy may not begin yet
 * @param restartWaits why the VM may not be stopped yet
 * @param group the protection group that has the VM
 * @param timeLeft of the copy, if its speed is known
 */
public record ProtectionObservation(
    Instant now,
    Instant watchedSince,
    boolean deleting,
    Validation validation,
    Optional<String> copyWaits,
    Optional<String> restartWaits,
    Optional<String> group,
    Machine vm,
    List<Volume> volumes,
    Optional<Duration> timeLeft) {

  public ProtectionObservation {
    volumes = List.copyOf(volumes);
  }

  /**
   * Whether the VM can be protected.
   *
   * @param faults reasons against it, each with what to do; empty if there are none
   * @param disks that will be replicated
   */
  public record Validation(List<String> faults, String cluster, List<Disk> disks) {

    public Validation {
      faults = List.copyOf(faults);
      disks = List.copyOf(disks);
    }
  }

  /** Which PVCs the VM has as its disks. */
  public enum Use {
    /** The PVCs from before its protection. */
    OWN,
    FRONTEND,
    BACKING,
    /** Other PVCs, or some of each kind. */
    MIXED
  }

  /** The VM at the cluster where it runs. */
  public sealed interface Machine {

    /** The VM's cluster is unreachable. */
    record Unknown() implements Machine {}

    /**
     * @param elsewhere the other cluster, if the VM has failed over to it
     */
    record Gone(Optional<String> elsewhere) implements Machine {}

    /**
     * @param generation of the VM's spec
     * @param stopped the spec keeps the VM off, and the API server itself reports that no VMI, pod
     *     or attachment of it is left
     * @param running its guest runs
     * @param halted the spec keeps the VM off
     * @param shouldRun the VM is on, or was on until a protection stopped it
     * @param bypassesDrbd its guest uses a backing PVC directly
     * @param keepsFrontends its guest still uses frontend PVCs that the spec no longer names
     * @param problem KubeVirt's reason why the VM does not start
     * @param elsewhere the other cluster, if the VM runs there and not here
     * @param disks the PVCs of its disks, without CD-ROMs and memory dumps that are not replicated
     */
    record Observed(
        Use use,
        long generation,
        boolean stopped,
        boolean running,
        boolean halted,
        boolean shouldRun,
        boolean bypassesDrbd,
        boolean keepsFrontends,
        Optional<String> problem,
        Optional<String> elsewhere,
        Set<String> disks)
        implements Machine {}
  }

  /** A DRBDVolume on both clusters. */
  public record Volume(Disk disk, Replica here, Replica there) {

    public Stream<Replica> replicas() {
      return Stream.of(here, there);
    }

    /** Whether DRBD goes underneath the VM's original PVC, on the cluster where the VM runs. */
    public boolean isInPlace() {
      return here.backing().filter(disk.claim()::equals).isPresent();
    }

    /** Whether the operator has copied the original PVC, which no replica uses. */
    boolean isCopied() {
      return replicas()
          .allMatch(r -> r.backing().filter(pvc -> !pvc.equals(disk.claim())).isPresent());
    }

    /** Whether one of these PVCs is this disk, above or below DRBD. */
    public boolean isAmong(Set<String> claims) {
      return Stream.of(
              Optional.of(disk.claim()),
              Optional.ofNullable(disk.frontend()),
              Optional.ofNullable(here.status().frontendPVC()),
              here.backing())
          .flatMap(Optional::stream)
          .anyMatch(claims::contains);
    }

    /** Whether the DRBDVolume records that the VM has been switched to its frontend PVC. */
    public boolean isSwitched() {
      return here.spec().map(spec -> spec.sourcePVC() == null).orElse(disk.frontend() != null);
    }

    Replica otherThan(Replica replica) {
      return replica.equals(here) ? there : here;
    }

    String roleOf(Replica replica) {
      return replica.equals(here) ? "Primary" : "Secondary";
    }
  }

  /**
   * A DRBDVolume on one cluster.
   *
   * @param reachable whether the cluster is reachable
   * @param spec empty if the DRBDVolume does not exist
   * @param settled whether the status belongs to the present spec
   * @param version the resourceVersion; empty if the DRBDVolume does not exist
   * @param terminating the backing PVC and the metadata PVC, if they are being deleted
   */
  public record Replica(
      String cluster,
      boolean reachable,
      Optional<DrbdVolumeSpec> spec,
      DrbdVolumeStatus status,
      boolean settled,
      String version,
      List<String> terminating) {

    boolean is(String phase) {
      return spec.isPresent() && settled && phase.equals(status.phase());
    }

    /** Whether the operator has confirmed that no VM can use the frontend PVC. */
    boolean isClosed() {
      return (is("Prepared") || is("Synced")) && !isCutOver();
    }

    boolean isOpen() {
      return is("Ready") && isCutOver();
    }

    /** Whether it has the whole disk and gets each write. */
    boolean isReplicating() {
      return reachable && isOpen() && "UpToDate".equals(status.diskState()) && !isDisconnected();
    }

    boolean isBehind() {
      return status.diskState() != null && !status.diskState().equals("UpToDate");
    }

    boolean isMissing() {
      return reachable && spec.isEmpty();
    }

    /** The PVC underneath DRBD; empty until the operator has chosen it. */
    public Optional<String> backing() {
      return spec.map(DrbdVolumeSpec::backingPVC)
          .or(() -> Optional.ofNullable(status.backingPVC()));
    }

    /** Whether the data goes as soon as the operator lets go of the backing PVC. */
    boolean losesData() {
      return backing().filter(terminating::contains).isPresent();
    }

    /** An unreachable cluster does not block progress; it is updated later. */
    boolean isAdoptedAs(String role) {
      return !reachable
          || spec.filter(s -> !s.role().equals(role) || s.sourcePVC() != null).isEmpty();
    }

    /** Whether the operator reports that it cannot reach the replica on the other cluster. */
    boolean isDisconnected() {
      return spec.isPresent()
          && status.connection() != null
          && !status.connection().equals("Connected");
    }

    boolean isCutOver() {
      return spec.filter(DrbdVolumeSpec::isCutOver).isPresent();
    }
  }

  boolean allHere(Predicate<Replica> condition) {
    return volumes.stream().map(Volume::here).allMatch(condition);
  }

  boolean all(Predicate<Replica> condition) {
    return replicas().allMatch(condition);
  }

  boolean any(Predicate<Replica> condition) {
    return replicas().anyMatch(condition);
  }

  Stream<Replica> replicas() {
    return volumes.stream().flatMap(Volume::replicas);
  }

  /**
   * Whether the operator puts DRBD underneath the VM's PVCs. Otherwise it copies them, and the VM
   * can be switched only after the initial sync.
   */
  boolean isInPlace() {
    return volumes.stream().anyMatch(Volume::isInPlace);
  }

  /** Whether a DRBDVolume records that the VM has been switched to its frontend PVCs. */
  boolean isSwitched() {
    return volumes.stream().anyMatch(Volume::isSwitched);
  }

  /** Whether a replica lacks what the other cluster reports, and both can be written now. */
  boolean needsPairing() {
    return all(replica -> replica.reachable() && replica.spec().isPresent())
        && !volumes.stream().allMatch(VolumeSpecs::isPaired);
  }

  /** This observation without the other cluster, on which no step in place depends. */
  ProtectionObservation withoutOtherCluster() {
    List<Volume> local =
        volumes.stream().map(v -> new Volume(v.disk(), v.here(), v.here())).toList();
    return new ProtectionObservation(
        now,
        watchedSince,
        deleting,
        validation,
        copyWaits,
        restartWaits,
        group,
        vm,
        local,
        timeLeft);
  }

  /** This observation without the disks that were removed from the VM, unless that leaves none. */
  ProtectionObservation withoutRemovedDisks() {
    List<Volume> kept =
        volumes.stream()
            .filter(v -> vm instanceof Machine.Observed its && v.isAmong(its.disks()))
            .toList();
    return kept.isEmpty()
        ? this
        : new ProtectionObservation(
            now,
            watchedSince,
            deleting,
            validation,
            copyWaits,
            restartWaits,
            group,
            vm,
            kept,
            timeLeft);
  }

  /**
   * Whether the DRBDVolumes record that the VM writes to its frontend PVCs, and on which cluster.
   */
  boolean isAdopted() {
    return volumes.stream()
        .allMatch(v -> v.here().isAdoptedAs("Primary") && v.there().isAdoptedAs("Secondary"));
  }

  /** The operator's message about a volume that it cannot provide. */
  Optional<String> operatorFault() {
    return volumes.stream()
        .flatMap(volume ->
            volume
                .replicas()
                .filter(replica -> replica.is("Failed"))
                .map(replica ->
                    "DRBDVolume %s on %s: %s"
                        .formatted(volume.disk().volume(), replica.cluster(), reason(replica))))
        .findFirst();
  }

  private static String reason(Replica replica) {
    String message = replica.status().message();
    return message == null || message.isEmpty() ? "no reason reported" : message;
  }
}
