package io.siterecovery.agent.core;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The delay before a child process is started again. It grows with each start, unless the last
 * process ran for a while.
 */
public final class RestartDelay {

  static final Duration FIRST = Duration.ofMillis(200);
  public static final Duration MAX = Duration.ofSeconds(5);
  static final Duration STABLE = Duration.ofSeconds(10);

  private final Duration longest;
  private Instant started = Instant.EPOCH;
  private Duration next = FIRST;
  private @Nullable Duration once;

  public RestartDelay(Duration longest) {
    this.longest = longest;
  }

  public void started(Instant at) {
    started = at;
  }

  /** Starts again without a delay, because the next start differs from the last one. */
  public void none() {
    once = Duration.ZERO;
  }

  /** Waits for the maximum delay, because an earlier start would fail as well. */
  public void longest() {
    once = longest;
  }

  public Duration next(Instant now) {
    if (once != null) {
      Duration delay = once;
      once = null;
      return delay;
    }
    if (now.isAfter(started.plus(STABLE))) {
      next = FIRST;
    }
    Duration delay = next;
    Duration doubled = next.multipliedBy(2);
    next = doubled.compareTo(longest) < 0 ? doubled : longest;
    return delay;
  }
}
