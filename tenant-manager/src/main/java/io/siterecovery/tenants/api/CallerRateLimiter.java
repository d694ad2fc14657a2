package io.siterecovery.tenants.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.github.bucket4j.TimeMeter;
import io.siterecovery.tenants.api.Problem.Kind;
import java.time.Duration;

/**
 * Rate limits each caller with a token bucket that allows a burst of ten seconds' worth of
 * requests. At most 10,000 buckets are kept; a caller whose bucket was evicted starts with a full
 * one.
 */
final class CallerRateLimiter {

  static final int MAX_BUCKETS = 10_000;
  private static final Duration WINDOW = Duration.ofSeconds(10);

  private final int perSecond;
  private final TimeMeter clock;
  private final Cache<String, Bucket> buckets;

  CallerRateLimiter(int perSecond, TimeMeter clock) {
    this.perSecond = perSecond;
    this.clock = clock;
    // After this time without a request a bucket is full again, so it need not be kept.
    this.buckets =
        Caffeine.newBuilder()
            .maximumSize(MAX_BUCKETS)
            .expireAfterAccess(WINDOW)
            .ticker(clock::currentTimeNanos)
            .executor(Runnable::run)
            .build();
  }

  /**
   * Counts a request.
   *
   * @throws Problem with the time to wait, if the caller has sent too many
   */
  void acquire(String caller) {
    ConsumptionProbe probe = bucket(caller).tryConsumeAndReturnRemaining(1);
    if (!probe.isConsumed()) {
      throw new Problem(
          Kind.TOO_OFTEN,
          "the limit is %d requests per second, averaged over %d s; retry later"
              .formatted(perSecond, WINDOW.toSeconds()),
          Duration.ofNanos(probe.getNanosToWaitForRefill()));
    }
  }

  /** Removes a request from the count. */
  void refund(String caller) {
    bucket(caller).addTokens(1);
  }

  /** Number of buckets in memory. */
  long size() {
    buckets.cleanUp();
    return buckets.estimatedSize();
  }

  private Bucket bucket(String caller) {
    return buckets.get(
        caller,
        _ ->
            Bucket.builder()
                .withCustomTimePrecision(clock)
                .addLimit(limit ->
                    limit
                        .capacity(perSecond * WINDOW.toSeconds())
                        .refillGreedy(perSecond, Duration.ofSeconds(1)))
                .build());
  }
}
