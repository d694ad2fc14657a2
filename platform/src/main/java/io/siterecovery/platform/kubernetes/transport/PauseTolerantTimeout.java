package io.siterecovery.platform.kubernetes.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A timeout made of three consecutive timers. A process pause, such as a garbage collection, can
 * consume at most one of them, so a pause never makes the peer look unreachable.
 */
final class PauseTolerantTimeout {

  private static final int PARTS = 3;

  private PauseTolerantTimeout() {}

  static <T> CompletableFuture<T> of(Duration within, CompletableFuture<T> result) {
    startTimer(
        result,
        PARTS,
        CompletableFuture.delayedExecutor(
            within.toMillis() / PARTS, TimeUnit.MILLISECONDS, Runnable::run));
    return result;
  }

  static void startTimer(CompletableFuture<?> result, int remaining, Executor timer) {
    if (remaining == 0) {
      result.completeExceptionally(new TimeoutException());
    } else if (!result.isDone()) {
      timer.execute(() -> startTimer(result, remaining - 1, timer));
    }
  }
}
