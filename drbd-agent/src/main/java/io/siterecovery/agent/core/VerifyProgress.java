package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ReplicationState;
import org.jspecify.annotations.Nullable;

/**
 * A lower bound of how far the verifies that this node has started have compared a volume.
 *
 * <p>DRBD's own position is not used to resume: it counts the blocks that are done, although they
 * finish out of order, and it survives a reconnect at which DRBD forgets more blocks.
 */
final class VerifyProgress {

  /** The most that can be in flight, with DRBD's largest {@code max-buffers}. */
  private static final long IN_FLIGHT_BYTES = 512L << 20;

  /** DRBD rounds its percentage to two decimals. */
  private static final double ROUNDING_PERCENT = 0.01;

  private static final long ALIGNMENT_BYTES = 1L << 20;

  private boolean running;

  /** DRBD's percentage refers to the rest of the disk. An unknown start counts as zero. */
  private long start;

  private long verified;

  void observe(Attributes link, @Nullable Attributes disk) {
    running = link.is(Key.REPLICATION, ReplicationState.VERIFY_S);
    Double done = link.percent(Key.DONE);
    Long size = disk == null ? null : disk.amount(Key.SIZE);
    if (!running) {
      start = 0;
    } else if (done != null && size != null) {
      long position = start + (long) ((size - start) * (done - ROUNDING_PERCENT) / 100);
      long certain = position - IN_FLIGHT_BYTES;
      verified = Math.max(verified, certain - certain % ALIGNMENT_BYTES);
    }
  }

  void startedAt(long bytes) {
    if (running) {
      start = Math.min(bytes, verified);
    }
  }

  void reset() {
    running = false;
    start = 0;
    verified = 0;
  }

  long verifiedBytes() {
    return verified;
  }
}
