package io.siterecovery.failover.core.definition;

import java.time.Instant;

/**
 * Writes of the same source, each within a minute of the previous one. A long streak shows that
 * another tool keeps reverting the object, as KubeVirt does when it expands instance types. The
 * control plane would otherwise fight with that tool forever.
 */
public record WriteStreak(int count, Instant lastAt) {
  public static final WriteStreak NONE = new WriteStreak(0, Instant.EPOCH);

  private static final int MAX_WRITES = 5;

  public WriteStreak withWrite(Instant now) {
    return new WriteStreak(now.isBefore(lastAt.plus(SyncRetry.MAX_PAUSE)) ? count + 1 : 1, now);
  }

  /** Whether the other tool's version is left in place for now. */
  public boolean pausesWrites(Instant now) {
    return count >= MAX_WRITES && now.isBefore(lastAt.plus(SyncRetry.REVERT_PAUSE));
  }
}
