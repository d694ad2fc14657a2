package io.siterecovery.events.cluster;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Whether a cluster's API server is reachable, and whether the watchers have listed all its objects
 * since they last started. Only then does a missing record mean that an object does not exist.
 *
 * @param since when {@code reachable} last changed
 * @param detail the error of the last failed call; empty while reachable
 * @param credentialRejected true if the API server is not reachable only because it rejects the
 *     control plane's credential; otherwise absent
 * @param clockAheadSeconds how far the API server's clock is ahead of the quorum cluster's; absent
 *     if they agree
 */
public record ReachabilityFact(
    boolean reachable,
    boolean complete,
    Instant since,
    String siteId,
    String detail,
    @Nullable Boolean credentialRejected,
    @Nullable Long clockAheadSeconds)
    implements ClusterFact {

  /** Each of the two clocks is known only to a second or two. */
  private static final Duration RESOLUTION = Duration.ofSeconds(3);

  public ReachabilityFact(
      boolean reachable,
      boolean complete,
      Instant since,
      String siteId,
      String detail,
      @Nullable Boolean credentialRejected) {
    this(reachable, complete, since, siteId, detail, credentialRejected, null);
  }

  /** A fact without {@code credentialRejected}. */
  public ReachabilityFact(
      boolean reachable, boolean complete, Instant since, String siteId, String detail) {
    this(reachable, complete, since, siteId, detail, null);
  }

  public Duration clockAhead() {
    return Duration.ofSeconds(clockAheadSeconds == null ? 0 : clockAheadSeconds);
  }

  /** The value for {@code clockAheadSeconds}, which changes only if a measurement refutes it. */
  public static @Nullable Long clockAheadSeconds(@Nullable Long before, Duration measured) {
    if (measured.minusSeconds(before == null ? 0 : before).abs().compareTo(RESOLUTION) < 0) {
      return before;
    }
    return measured.abs().compareTo(RESOLUTION) < 0
        ? null
        : Long.valueOf(Math.round(measured.toMillis() / 1000.0));
  }
}
