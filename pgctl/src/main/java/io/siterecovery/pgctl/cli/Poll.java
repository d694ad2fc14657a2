package io.siterecovery.pgctl.cli;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Waits for something that no watch covers, because it depends on several clusters or on LINSTOR.
 */
public final class Poll {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Returns the first result, or empty after the timeout. */
  public static <T> Optional<T> until(Duration timeout, Supplier<Optional<T>> attempt) {
    long end = System.nanoTime() + timeout.toNanos();
    Optional<T> result = attempt.get();
    while (result.isEmpty() && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(INTERVAL.toNanos());
      result = attempt.get();
    }
    return result;
  }

  private Poll() {}
}
