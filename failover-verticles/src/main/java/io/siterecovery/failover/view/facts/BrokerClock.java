package io.siterecovery.failover.view.facts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures how far the clock that stamps a site's topic is behind the control plane's.
 *
 * <p>If Kafka names an end offset that is not above a record's, and later one that is, the record
 * was appended between the first request and the second answer. Both are times of the control
 * plane, and neither depends on how late the record is read. So lag cannot pass for a difference
 * between the clocks, or hide one.
 *
 * <p>The result is the lower bound, with which a record never looks newer than it is. If the bounds
 * allow that the clocks agree, and would make a record at most {@link ViewLag#CLOCK_TOLERANCE}
 * older, it is zero. It then stays until another measurement refutes it, so that times do not
 * jitter.
 */
final class BrokerClock {

  /** Times are truncated to milliseconds, and synchronized clocks differ by a few. */
  static final Duration SLACK = Duration.ofMillis(50);

  /** A measurement that is less exact would make every heartbeat look expired. */
  private static final Duration MAX_WIDTH = Duration.ofSeconds(3);

  private static final int MAX_ENDS = 32;

  /**
   * The topic's end offset at some time between these two.
   *
   * @param offset of the next record
   */
  record End(long offset, Instant askedAt, Instant answeredAt) {}

  /** In the order of time, and so of offsets. */
  private final Deque<End> ends = new ArrayDeque<>();

  private Duration behind = Duration.ZERO;
  private boolean measured;

  Duration behind() {
    return behind;
  }

  boolean isMeasured() {
    return measured;
  }

  /** Sets a value that serves until there is a measurement. */
  void assume(Duration guess) {
    if (!measured) {
      behind = guess;
    }
  }

  /** One of the two clocks may have been set. */
  void forget() {
    measured = false;
    ends.clear();
  }

  void add(End end) {
    if (!ends.isEmpty() && end.offset() < ends.getLast().offset()) {
      // Kafka has lost the topic, and its offsets have restarted.
      ends.clear();
    }
    ends.addLast(end);
    if (ends.size() > MAX_ENDS) {
      ends.removeFirst();
    }
  }

  /** Uses a record, if it lies between two of the known ends. */
  void measure(long offset, Instant appendedAt) {
    End before = null;
    for (End end : ends) {
      if (end.offset() > offset) {
        if (before != null) {
          bound(
              Duration.between(appendedAt, before.askedAt()),
              Duration.between(appendedAt, end.answeredAt()));
        }
        return;
      }
      before = end;
    }
  }

  private void bound(Duration atLeast, Duration atMost) {
    if (atMost.minus(atLeast).compareTo(MAX_WIDTH) > 0
        || (measured && isWithin(behind, atLeast, atMost))) {
      return;
    }
    boolean agree =
        isWithin(Duration.ZERO, atLeast, atMost)
            && !atLeast.plus(ViewLag.CLOCK_TOLERANCE).isNegative();
    behind = agree ? Duration.ZERO : atLeast;
    measured = true;
  }

  private static boolean isWithin(Duration value, Duration atLeast, Duration atMost) {
    return value.plus(SLACK).compareTo(atLeast) >= 0 && value.minus(SLACK).compareTo(atMost) <= 0;
  }
}
