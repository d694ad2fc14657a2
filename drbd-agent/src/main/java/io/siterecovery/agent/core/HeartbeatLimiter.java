package io.siterecovery.agent.core;

import java.time.Duration;
import java.time.Instant;

/**
 * Limits the additional heartbeats that are sent after changes, because a failover may wait for
 * them.
 */
public final class HeartbeatLimiter {

  private static final Duration APART = Duration.ofMillis(10);

  /**
   * Burst allowance, as the time by which heartbeats may run ahead of the rate. Closing a disk
   * causes several changes, and a failover waits for the heartbeat after the last one.
   */
  private static final Duration BURST = Duration.ofMillis(30);

  /** The time for which the sent heartbeats would last at the rate. */
  private Instant until = Instant.EPOCH;

  private boolean followed;

  public void sent(Instant now) {
    until = (until.isAfter(now) ? until : now).plus(APART);
  }

  /** The delay of the next heartbeat after a change; not positive: none. */
  public Duration delay(Instant now) {
    return Duration.between(now, until.minus(BURST));
  }

  /**
   * Whether another heartbeat follows one that was just acknowledged. Only the next one contains
   * its offset, and an emergency failover waits for an offset from after the source was fenced.
   *
   * @param cutOff whether a peer is not connected, so that there may be an emergency
   */
  public boolean isFollowed(boolean cutOff) {
    followed = cutOff && !followed;
    return followed;
  }
}
