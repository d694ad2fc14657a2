package io.siterecovery.failover.core.group.model;

import io.siterecovery.model.FailoverStatus.Estimate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How long the completed planned failovers of a group took, without waits for users.
 *
 * @param durations the durations, in any order
 */
public record FailoverDurations(List<Duration> durations) {

  public static final FailoverDurations NONE = new FailoverDurations(List.of());

  public FailoverDurations {
    durations = durations.stream().sorted().toList();
  }

  /** Empty if the group has never failed over. */
  public Optional<Estimate> estimate() {
    return median()
        .map(median ->
            new Estimate(seconds(median), seconds(at(0.95)), durations.size(), Estimate.FAILOVERS));
  }

  /** The median duration; empty if the group has never failed over. */
  public Optional<Duration> median() {
    return durations.isEmpty() ? Optional.empty() : Optional.of(at(0.5));
  }

  private Duration at(double quantile) {
    int rank = (int) Math.ceil(quantile * durations.size());
    return durations.get(Math.max(0, rank - 1));
  }

  private static long seconds(Duration duration) {
    return Math.max(1, Math.round(duration.toMillis() / 1000.0));
  }
}
