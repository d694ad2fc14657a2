package io.siterecovery.events.cluster;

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
 */
public record ReachabilityFact(
    boolean reachable,
    boolean complete,
    Instant since,
    String siteId,
    String detail,
    @Nullable Boolean credentialRejected)
    implements ClusterFact {

  /** A fact without {@code credentialRejected}. */
  public ReachabilityFact(
      boolean reachable, boolean complete, Instant since, String siteId, String detail) {
    this(reachable, complete, since, siteId, detail, null);
  }
}
