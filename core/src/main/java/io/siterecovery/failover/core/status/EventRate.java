package io.siterecovery.failover.core.status;

/** Rounds a rate for display, so that the status is not written at each small change. */
public final class EventRate {

  private static final int MUCH_LESS = 4;

  /**
   * Bytes per second. A smaller rate is shown as 0: the write that reports it would cause events at
   * about the same rate, which would have to be reported again, forever.
   */
  private static final int NOTHING = 1_000;

  /**
   * Returns the figure to show: 0, or a power of two that the rate does not exceed. The figure
   * shown until now stays if it still fits.
   *
   * @param shown the figure that is shown until now; 0 if none
   * @param rate the measured rate in bytes per second
   */
  public static long shown(long shown, long rate) {
    if (rate < NOTHING) {
      return 0;
    }
    if (rate <= shown && rate > shown / MUCH_LESS) {
      return shown;
    }
    long power = Long.highestOneBit(rate);
    return power == rate ? power : power << 1;
  }

  private EventRate() {}
}
