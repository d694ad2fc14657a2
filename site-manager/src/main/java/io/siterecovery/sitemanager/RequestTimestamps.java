package io.siterecovery.sitemanager;

import java.time.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Issues unique timestamps for request names. The console requests several failovers at once, and
 * groups in different namespaces can share a name.
 */
final class RequestTimestamps {

  private final Clock clock;
  private final AtomicLong latest = new AtomicLong();

  RequestTimestamps(Clock clock) {
    this.clock = clock;
  }

  /** The current time, or the next unused millisecond. */
  Instant next() {
    return Instant.ofEpochMilli(
        latest.updateAndGet(before -> Math.max(before + 1, clock.millis())));
  }
}
