package io.siterecovery.failover.core.failover;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The name of a {@link FailoverState}, without its data. It is stored in {@code status.step}, where
 * GroupPolicy reads it to decide when the VMs of the source stop.
 */
public enum FailoverStep {
  CHECKING_SAFETY("CheckingSafety"),
  CLOSING("Closing"),
  STOPPING_VMS("StoppingVMs"),
  PROVING("Proving"),
  AWAITING_OPERATOR("AwaitingOperator"),
  GRANTING("Granting"),
  REMOVING_TAINTS("RemovingTaints"),
  STARTING_VMS("StartingVMs"),
  ROLLING_BACK("RollingBack"),
  COMPLETED("Completed"),
  FAILED("Failed"),
  /** The status has no step, or one that this version does not know. */
  UNKNOWN("");

  private final String value;

  FailoverStep(String value) {
    this.value = value;
  }

  public static FailoverStep parse(@Nullable String value) {
    return Arrays.stream(values())
        .filter(step -> step.value.equals(value))
        .findFirst()
        .orElse(UNKNOWN);
  }

  /** The value in statuses, events and logs. */
  public String value() {
    return value;
  }

  /** Whether the VMs of the source are stopped, and kept stopped, while this step is stored. */
  public boolean stopsSourceVms() {
    return switch (this) {
      case STOPPING_VMS, PROVING, AWAITING_OPERATOR, GRANTING -> true;
      case CHECKING_SAFETY,
          CLOSING,
          REMOVING_TAINTS,
          STARTING_VMS,
          ROLLING_BACK,
          COMPLETED,
          FAILED,
          UNKNOWN ->
          false;
    };
  }
}
