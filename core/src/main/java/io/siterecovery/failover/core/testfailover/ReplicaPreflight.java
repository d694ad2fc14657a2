package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.DrbdVolumeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a DRBD Operator replica can be copied with a VolumeSnapshot of its backing PVC.
 */
public final class ReplicaPreflight {

  /**
   * A VolumeSnapshotClass.
   *
   * @param deletes whether a snapshot is deleted with its object; otherwise it would stay in the
   *     storage
   */
  public record SnapshotClass(String name, String driver, boolean isDefault, boolean deletes) {}

  /** Why the disk cannot be snapshotted on the cluster, with the next step. */
  public static Optional<String> fault(
      String vm, String claim, Optional<DrbdVolumeStatus> replica, String cluster) {
    String disk = "disk %s of VM %s".formatted(claim, vm);
    if (replica.isEmpty()) {
      return Optional.of(
          "%s is not replicated to %s; protect the VM with a ProtectionRequest"
              .formatted(disk, cluster));
    }
    String state = replica.get().diskState();
    if (!"UpToDate".equals(state)) {
      return Optional.of(
          "%s is %s on %s; wait until it is UpToDate"
              .formatted(disk, state == null ? "in an unknown state" : state, cluster));
    }
    return replica.get().backingPVC() == null
        ? Optional.of(
            "the DRBD Operator on %s reports no backingPVC for %s".formatted(cluster, disk))
        : Optional.empty();
  }

  /**
   * The class for snapshots of a driver.
   *
   * @param desired name of the preferred class; if it does not fit, the cluster's default for the
   *     driver is used
   */
  public static Optional<SnapshotClass> choose(
      List<SnapshotClass> classes, String driver, @Nullable String desired) {
    return classes.stream()
        .filter(c -> c.driver().equals(driver) && c.deletes())
        .min(
            Comparator.comparing((SnapshotClass c) -> !c.name().equals(desired))
                .thenComparing(c -> !c.isDefault())
                .thenComparing(SnapshotClass::name));
  }

  private ReplicaPreflight() {}
}
