package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.internal.WriteCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Detects that a resource has lost its Primary, on this node or a peer, which may mean that a
 * failover stopped its VM. If the guest stopped before that failover read the end of the topic, no
 * further change follows, and only heartbeats can complete its replication check.
 */
public final class RecentDemotions {

  private static final Duration RECENT = Duration.ofMillis(500);

  private final Set<String> withPrimary = new HashSet<>();
  private Instant until = Instant.EPOCH;

  /**
   * @param state empty: the resource is gone
   */
  public void changed(String resource, Optional<DrbdResourceState> state, Instant now) {
    if (state.filter(WriteCounters::hasPrimary).isPresent()) {
      withPrimary.add(resource);
    } else if (withPrimary.remove(resource)) {
      until = now.plus(RECENT);
    }
  }

  public boolean any(Instant now) {
    return now.isBefore(until);
  }
}
