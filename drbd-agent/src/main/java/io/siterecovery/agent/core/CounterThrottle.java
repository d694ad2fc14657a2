package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.internal.WriteCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Reports less often how much a disconnected peer has missed, the longer nothing else changes.
 *
 * <p>While a site is down, that count grows on every replica of every busy disk, for hours or
 * weeks. A record for each poll would be most of the traffic of a recovery, and would compete with
 * the failovers that are still running.
 *
 * <p>Only a state in which {@linkplain WriteCounters nothing but the counters} has changed is
 * deferred. Any other change is published at once, with the current counters, and so is the next
 * poll after it. The count is therefore final as soon as the writes end, which is when a decision
 * can depend on it. In between, the intervals double up to {@link #MAX_INTERVAL}, so a short outage
 * keeps its detail.
 */
public final class CounterThrottle {

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

  /**
   * The last published state of a resource that has a peer which is behind.
   *
   * @param changedAt when more than its counters last changed
   */
  private record Published(DrbdResourceState state, Instant at, Instant changedAt) {
    boolean isRecent(Instant now) {
      Duration quiet = Duration.between(changedAt, at);
      return !now.isBefore(at)
          && now.isBefore(at.plus(quiet.compareTo(MAX_INTERVAL) < 0 ? quiet : MAX_INTERVAL));
    }
  }

  private final Map<String, Published> published = new HashMap<>();
  private final Map<String, Optional<DrbdResourceState>> deferred = new LinkedHashMap<>();

  /**
   * The states to publish now, which may include some from earlier calls.
   *
   * @param changes by resource; empty: the resource was removed
   */
  public Map<String, Optional<DrbdResourceState>> due(
      Map<String, Optional<DrbdResourceState>> changes, Instant now) {
    Map<String, Optional<DrbdResourceState>> due = new LinkedHashMap<>();
    changes.forEach((resource, state) -> {
      Published last = published.get(resource);
      if (last != null
          && state.isPresent()
          && WriteCounters.areAllThatChanged(last.state(), state.get())) {
        deferred.put(resource, state);
        return;
      }
      deferred.remove(resource);
      published.remove(resource);
      state
          .filter(CounterThrottle::hasPeerBehind)
          .ifPresent(behind -> published.put(resource, new Published(behind, now, now)));
      due.put(resource, state);
    });
    deferred.forEach((resource, state) -> {
      Published last = Objects.requireNonNull(published.get(resource));
      if (!last.isRecent(now)) {
        published.put(resource, new Published(last.state(), now, last.changedAt()));
        due.put(resource, state);
      }
    });
    due.keySet().forEach(deferred::remove);
    return due;
  }

  /** Discards what belongs to an earlier stream. */
  public void clear() {
    published.clear();
    deferred.clear();
  }

  private static boolean hasPeerBehind(DrbdResourceState state) {
    return state.peers().stream()
        .filter(peer -> !peer.connection().is(ConnectionState.CONNECTED))
        .flatMap(peer -> peer.volumes().stream())
        .anyMatch(volume -> Objects.requireNonNullElse(volume.outOfSyncBytes(), 0L) > 0);
  }
}
