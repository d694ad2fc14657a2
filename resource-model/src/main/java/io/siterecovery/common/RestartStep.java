package io.siterecovery.common;

import io.siterecovery.model.ProtectionRequestStatus;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The values of a ProtectionRequest's {@code status.step}, which follows the restart of its VM on
 * other disks. The API keeps it as text, and may hold a value that a later release wrote.
 */
public enum RestartStep {
  STOPPING("StoppingVM"),
  /** The DRBD Operator opens the frontend PVCs. */
  CUTTING_OVER("CuttingOver"),
  /** The VM starts on its frontend PVCs. */
  STARTING("StartingVM"),
  /** An attempt has failed, and the VM goes back to the disks that it had before. */
  UNDOING("Undoing"),
  UNDONE("Undone"),
  /** A user or tool has taken the VM off its frontend PVCs. */
  BYPASSED("Bypassed"),
  /** The DRBD Operator closes the frontend PVCs of a deleted request. */
  RELEASING("Releasing"),
  /** The VM starts on unreplicated disks. */
  RETURNING("Returning"),
  /** The DRBDVolumes are being deleted. */
  REMOVING("Removing"),
  /** The status has no step, or one that this release does not know. It is never stored. */
  OTHER("");

  private final String value;

  RestartStep(String value) {
    this.value = value;
  }

  public static RestartStep of(ProtectionRequestStatus status) {
    return parse(status.step());
  }

  public static RestartStep parse(@Nullable String value) {
    return Arrays.stream(values()).filter(step -> step.value.equals(value)).findAny().orElse(OTHER);
  }

  /** As it is stored. */
  public String value() {
    return value;
  }

  /** Whether the request has the VM stopped, or is stopping it. */
  public boolean keepsVmStopped() {
    return switch (this) {
      case STOPPING, CUTTING_OVER, UNDOING, RELEASING, RETURNING -> true;
      case STARTING, UNDONE, BYPASSED, REMOVING, OTHER -> false;
    };
  }
}
