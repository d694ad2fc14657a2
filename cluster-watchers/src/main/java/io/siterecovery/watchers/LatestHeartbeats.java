package io.siterecovery.watchers;

import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a site's heartbeats to a tenant's thread. If several are queued, only the latest is
 * delivered, because during a site outage each heartbeat of each agent goes to every deployment.
 *
 * <p>A heartbeat confirms states, so it must not overtake them. Heartbeats that arrive after a
 * state are therefore delivered after it.
 */
final class LatestHeartbeats {

  private static final class Waiting {
    private Map<String, RoutedBeat> heartbeats;

    Waiting(Map<String, RoutedBeat> heartbeats) {
      this.heartbeats = heartbeats;
    }
  }

  private final Executor tenant;
  private final Consumer<Map<String, RoutedBeat>> reader;
  private @Nullable Waiting waiting;

  /**
   * @param tenant runs its tasks in their order
   */
  LatestHeartbeats(Executor tenant, Consumer<Map<String, RoutedBeat>> reader) {
    this.tenant = tenant;
    this.reader = reader;
  }

  /** The latest heartbeat of each node. */
  synchronized void add(Map<String, RoutedBeat> heartbeats) {
    if (waiting != null) {
      waiting.heartbeats = heartbeats;
      return;
    }
    Waiting next = new Waiting(heartbeats);
    waiting = next;
    tenant.execute(() -> reader.accept(take(next)));
  }

  /** A state was handed to the tenant's thread. Later heartbeats may confirm it. */
  synchronized void stateFollows() {
    waiting = null;
  }

  private synchronized Map<String, RoutedBeat> take(Waiting next) {
    if (next.equals(waiting)) {
      waiting = null;
    }
    return next.heartbeats;
  }
}
