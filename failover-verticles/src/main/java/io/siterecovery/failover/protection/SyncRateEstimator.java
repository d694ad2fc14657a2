package io.siterecovery.failover.protection;

import io.siterecovery.failover.core.protection.InitialSyncProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates the remaining time of an initial sync from the progress that this instance has
 * observed.
 */
final class SyncRateEstimator {

  private static final Duration MIN_SAMPLE_TIME = Duration.ofSeconds(5);

  private record Sample(Instant at, long left) {}

  private final Map<String, Sample> first = new HashMap<>();

  Optional<Duration> timeLeft(String request, InitialSyncProgress progress, Instant now) {
    if (progress.left() == 0) {
      first.remove(request);
      return Optional.empty();
    }
    Sample since = first.computeIfAbsent(request, _ -> new Sample(now, progress.left()));
    long copied = since.left() - progress.left();
    Duration taken = Duration.between(since.at(), now);
    return copied <= 0 || taken.compareTo(MIN_SAMPLE_TIME) < 0
        ? Optional.empty()
        : Optional.of(
            Duration.ofSeconds((long) ((double) progress.left() / copied * taken.toSeconds())));
  }

  void forget(String request) {
    first.remove(request);
  }
}
