package io.siterecovery.sandbox.players;

import java.time.Duration;

/**
 * Limits the calls per second of a client, after a burst. This is the token bucket of Kubernetes'
 * own clients.
 */
final class ClientRateLimiter {

  private final long between;
  private final long burst;
  private long next = System.nanoTime();

  /**
   * @param burst number of calls without a delay after a pause
   */
  ClientRateLimiter(int perSecond, int burst) {
    this.between = Duration.ofSeconds(1).toNanos() / perSecond;
    this.burst = between * burst;
  }

  /** Takes the next turn; returns how long to wait for it. */
  synchronized Duration turn() {
    long now = System.nanoTime();
    if (next - (now - burst) < 0) {
      next = now - burst;
    }
    next += between;
    return Duration.ofNanos(Math.max(0, next - now));
  }
}
