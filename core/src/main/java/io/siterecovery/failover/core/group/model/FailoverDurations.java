package io.siterecovery.failover.core.group.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How long the completed planned failovers of a group took.
 *
 * @param durations the durations, in any order
 */
public record FailoverDurations(List<Duration> durations) {

    public static final FailoverDurations NONE = new FailoverDurations(List.of());

    public FailoverDurations {
        durations = durations.stream().sorted().toList();
    }

    /** A user-facing estimate; empty if the group has never failed over. */
    public Optional<String> estimate() {
        return durations.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s, 95th percentile %s (based on %d %s)"
                                .formatted(
                                        text(at(0.5)),
                                        text(at(0.95)),
                                        durations.size(),
                                        durations.size() == 1 ? "failover" : "failovers"));
    }

    /** The median duration; empty if the group has never failed over. */
    public Optional<Duration> median() {
        return durations.isEmpty() ? Optional.empty() : Optional.of(at(0.5));
    }

    private Duration at(double quantile) {
        int rank = (int) Math.ceil(quantile * durations.size());
        return durations.get(Math.max(0, rank - 1));
    }

    private static String text(Duration duration) {
        long seconds = Math.max(1, Math.round(duration.toMillis() / 1000.0));
        return seconds < 120 ? seconds + " s" : (seconds + 59) / 60 + " min";
    }
}
