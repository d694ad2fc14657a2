package io.siterecovery.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long to leave an API server alone that has refused a request with HTTP 429. */
public final class RetryAfter {

  public static final int TOO_MANY_REQUESTS = 429;

  /** A server may belong to a tenant, and must not be able to park a caller for long. */
  private static final Duration MAX = Duration.ofSeconds(10);

  private static final Duration DEFAULT = Duration.ofSeconds(1);

  /**
   * Zero for any other status.
   *
   * @param header the value of {@code Retry-After}, which API servers give in seconds
   */
  public static Duration of(int status, @Nullable String header) {
    if (status != TOO_MANY_REQUESTS) {
      return Duration.ZERO;
    }
    return header != null && header.matches("\\d{1,18}")
        ? Duration.ofSeconds(Math.min(Long.parseLong(header), MAX.toSeconds()))
        : DEFAULT;
  }

  /** Completes after the pause, on a thread that must not be blocked. */
  public static CompletableFuture<Boolean> elapsed(Duration pause) {
    return pause.isZero()
        ? CompletableFuture.completedFuture(true)
        : new CompletableFuture<Boolean>()
            .completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  private RetryAfter() {}
}
