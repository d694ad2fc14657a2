package io.siterecovery.model;

/** Formats a duration for users. The console has the same wording in {@code loss.ts}. */
public final class DurationText {

  /** Such as "40 s", "3 min" or "5 h". It is rounded up, so that an upper bound remains one. */
  public static String of(long seconds) {
    if (seconds < 120) {
      return Math.max(1, seconds) + " s";
    }
    long minutes = Math.ceilDiv(seconds, 60);
    return minutes < 120 ? minutes + " min" : Math.ceilDiv(minutes, 60) + " h";
  }

  private DurationText() {}
}
