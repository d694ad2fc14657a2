package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks recently demoted resources that still have writes in flight. A resource is tracked for
 * {@link #SETTLING} at most, because the secondary of a busy primary always has some.
 */
public final class DemotionWatch {

  static final Duration SETTLING = Duration.ofSeconds(10);

  private final Map<String, Instant> until = new HashMap<>();

  /**
   * Whether a tracked resource still has writes in flight.
   *
   * @param demoted resources that were demoted since the last call
   */
  public boolean isBusy(NodeView view, Set<String> demoted, Instant now) {
    until.values().removeIf(now::isAfter);
    demoted.forEach(resource -> until.put(resource, now.plus(SETTLING)));
    return until.keySet().stream()
        .anyMatch(
            resource -> view.published(resource).filter(state -> !isQuiet(state)).isPresent());
  }

  public void clear() {
    until.clear();
  }

  /** Whether a resource has no known writes in flight to a disk or a peer. */
  public static boolean isQuiet(DrbdResourceState state) {
    return state.volumes().stream().allMatch(volume -> isZero(volume.upperPending()))
        && state.peers().stream().allMatch(DemotionWatch::isQuiet);
  }

  private static boolean isQuiet(Peer peer) {
    return isZero(peer.apInFlightBytes())
        && peer.volumes().stream()
            .allMatch(volume -> isZero(volume.pending()) && isZero(volume.unacked()));
  }

  private static boolean isZero(@Nullable Long n) {
    return n == null || n == 0;
  }
}
