package io.siterecovery.operator.core;

/**
 * How fast DRBD syncs one disk, in MiB/s. DRBD's own minimum is 250 KiB/s, at which the initial
 * sync of a busy 100 GiB disk takes five days.
 *
 * @param min the rate to which the sync slows down while the VM uses the disk
 */
public record SyncRates(int min, int max) {

  public static final SyncRates DEFAULT = new SyncRates(20, 100);

  /** The highest rate that DRBD accepts. */
  public static final int LIMIT = 4096;
}
