package io.siterecovery.failover.core.definition;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When two objects are compared again although neither has changed, because the cause of their
 * problem is external to both.
 *
 * @param pause the time since the previous attempt
 */
public record SyncRetry(Instant at, Duration pause) {
  private static final Duration MIN_PAUSE = Duration.ofSeconds(2);
  static final Duration MAX_PAUSE = Duration.ofSeconds(60);
  static final Duration REVERT_PAUSE = Duration.ofMinutes(10);

  public enum Cause {
    /** It may clear soon, as an overloaded server or an unavailable webhook does. */
    TRANSIENT,
    /** A user has to act, for example by granting a permission. */
    REJECTED,
    /** Another tool reverts every write; see {@link WriteStreak}. */
    REVERTED
  }

  /**
   * @param previous the last retry for the same versions of both objects
   */
  public static SyncRetry after(Cause cause, Optional<SyncRetry> previous, Instant now) {
    Duration pause =
        switch (cause) {
          case TRANSIENT -> previous.map(SyncRetry::doubled).orElse(MIN_PAUSE);
          case REJECTED -> MAX_PAUSE;
          case REVERTED -> REVERT_PAUSE;
        };
    return new SyncRetry(now.plus(pause), pause);
  }

  private Duration doubled() {
    Duration next = pause.multipliedBy(2);
    return next.compareTo(MAX_PAUSE) < 0 ? next : MAX_PAUSE;
  }

  public boolean isDue(Instant now) {
    return !at.isAfter(now);
  }

  /** A failed attempt is never retried immediately, even if the retry is overdue. */
  public Instant requeueAt(Instant now) {
    Instant soonest = now.plus(MIN_PAUSE);
    return at.isBefore(soonest) ? soonest : at;
  }
}
