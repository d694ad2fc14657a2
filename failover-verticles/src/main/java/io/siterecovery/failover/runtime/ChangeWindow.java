package io.siterecovery.failover.runtime;

import java.time.Duration;

/**
 * How long changes of a group's VMs are collected during a failover before the group is reconciled.
 *
 * <p>Each VM causes several changes, and each reconciliation reads all VMs. Reconciling for every
 * change would take quadratic CPU time. With a window that grows with the group, the number of
 * reconciliations stays about the same. Small groups have no window, because it would show in their
 * failover time.
 */
public final class ChangeWindow {

  private static final int MAX_VMS_WITHOUT_WINDOW = 25;
  private static final Duration PER_VM = Duration.ofNanos(500_000);
  private static final Duration MAX_WINDOW = Duration.ofMillis(500);
  private static final int DECISIONS_PER_STATUS = 20;

  public static Duration of(int vms) {
    Duration window = PER_VM.multipliedBy(Math.max(0, vms - MAX_VMS_WITHOUT_WINDOW));
    return window.compareTo(MAX_WINDOW) < 0 ? window : MAX_WINDOW;
  }

  /**
   * The additional delay of a group's status. A status costs many times more than a decision, and
   * all groups of a deployment share one thread. Without this delay, a large group whose VMs change
   * one after another would make every step of another group's failover wait for a status.
   */
  public static Duration ofStatus(int vms) {
    return of(vms).multipliedBy(DECISIONS_PER_STATUS);
  }

  private ChangeWindow() {}
}
