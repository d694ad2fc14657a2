package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Records when the last write crossed one connection, from DRBD's counters. The control plane
 * compares that between the disks of a VM.
 *
 * <p>The time at which DRBD gives up on a connection cannot replace it: a dead link stays Connected
 * for up to 20 seconds, and for a different time on each resource. The result is published only
 * after an interruption, so a busy disk causes no records.
 */
public final class TrafficWatch {

  /**
   * DRBD's counters of one connection, in bytes.
   *
   * @param inFlight sent or queued, and not yet confirmed
   */
  public record Traffic(long received, long sent, long inFlight) {

    /** It does not grow while writes go into the send buffer of a dead link. */
    long confirmed() {
      return sent - inFlight;
    }
  }

  private boolean carriesWrites;
  private @Nullable Instant interruptedAt;

  /** Absent until the connection was seen to carry writes, and if DRBD prints no counters. */
  private @Nullable Traffic last;

  private long confirmed;
  private Instant readAt = Instant.EPOCH;
  private Instant lastWriteAfter = Instant.EPOCH;
  private Instant lastWriteBy = Instant.EPOCH;

  /**
   * Must be called after each kernel event, and after new statistics.
   *
   * @param carries whether DRBD replicates each write over this connection
   */
  public void observe(boolean carries, @Nullable Traffic counters, Instant at) {
    if (carries && (!carriesWrites || last == null)) {
      // The counters start again with each connection, and a resync may have just ended.
      last = counters;
      confirmed = counters == null ? 0 : counters.confirmed();
      readAt = at;
      lastWriteAfter = at;
      lastWriteBy = at;
    }
    if (carries || carriesWrites) {
      interruptedAt = carries ? null : at;
    }
    carriesWrites = carries;
    if (last == null || counters == null || counters.equals(last)) {
      return;
    }
    // When DRBD gives up, the writes in flight leave the counter although they have not arrived.
    if (counters.received() > last.received() || (carries && counters.confirmed() > confirmed)) {
      lastWriteAfter = readAt;
      lastWriteBy = interruptedAt == null ? at : interruptedAt;
    }
    confirmed = Math.max(confirmed, counters.confirmed());
    // The writes in flight come in another line, so they do not date the other counters.
    if (counters.received() != last.received() || counters.sent() != last.sent()) {
      sampled(at);
    }
    last = counters;
  }

  /** Records that the counters were requested at that time and have been read. */
  public void sampled(Instant at) {
    if (carriesWrites && at.isAfter(readAt)) {
      readAt = at;
    }
  }

  public boolean carriesWrites() {
    return carriesWrites;
  }

  public @Nullable Interruption interruption() {
    return interruptedAt == null || last == null
        ? null
        : new Interruption(interruptedAt, lastWriteAfter, lastWriteBy);
  }
}
