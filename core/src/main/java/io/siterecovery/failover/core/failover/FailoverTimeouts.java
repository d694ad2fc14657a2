package io.siterecovery.failover.core.failover;

import io.siterecovery.model.ApiGroups;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * How long each part of a failover may take.
 *
 * @param failover FAILOVER_TIMEOUT: from the start until ownership is transferred
 * @param data DRBD_WAIT_TIME: until DRBD reports all disks as released and complete. It also limits
 *     the rollback of an emergency failover, which blocks the next one
 * @param start VM_START_TIMEOUT: until the VMs run, at the target or again at the source; for each
 *     step of the boot order
 * @param taints TAINT_REMOVAL_WINDOW: until DRBD's taints are gone from the target's nodes
 * @param operator OPERATOR_TIMEOUT: until an administrator has run the manual commands
 */
public record FailoverTimeouts(
    Duration failover, Duration data, Duration start, Duration taints, Duration operator) {

  public static final FailoverTimeouts DEFAULT =
      new FailoverTimeouts(
          Duration.ofMinutes(5),
          Duration.ofSeconds(30),
          Duration.ofMinutes(2),
          Duration.ofSeconds(30),
          Duration.ofHours(1));

  /** Names of the limits in a ProtectionZone, and as annotations of a Failover. */
  public static final List<String> NAMES =
      List.of(
          "FAILOVER_TIMEOUT",
          "DRBD_WAIT_TIME",
          "VM_START_TIMEOUT",
          "TAINT_REMOVAL_WINDOW",
          "OPERATOR_TIMEOUT");

  /** The annotation with the seconds by which a run extends the hold of one of its Failovers. */
  public static final String HOLD_EXTENSION = ApiGroups.PREFIX + "hold-extension";

  /** A deadline with which a step shows how it would time out. */
  static Instant justPassed(Instant now) {
    return now.minusNanos(1);
  }

  static Instant earlier(Instant a, Instant b) {
    return a.isBefore(b) ? a : b;
  }
}
