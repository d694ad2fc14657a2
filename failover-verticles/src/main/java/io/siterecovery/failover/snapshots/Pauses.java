package io.siterecovery.failover.snapshots;

import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.WriteResumption;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Times the calls for the paused disks of one group. Each disk has its own clock, because a backup
 * pauses many of them one after another.
 */
final class Pauses {

  /**
   * A snapshot rarely pauses writes for longer, and calls during it would only slow LINSTOR down.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Each call is a write to LINSTOR's database, so they slow down if they have not helped. */
  private static final Duration URGENT_FOR = Duration.ofMinutes(1);

  private static final Duration SLOW_INTERVAL = Duration.ofSeconds(15);

  /** How long to try to remove the property that the calls have set. It does no harm. */
  private static final Duration CLEANUP_LIMIT = Duration.ofHours(1);

  private final LinstorApi linstor;
  private final Supplier<Instant> clock;
  private final WriteResumption calls;
  private final Map<String, Instant> pausedSince = new HashMap<>();
  private final Map<String, Instant> calledAt = new HashMap<>();
  private Instant cleanupDue = Instant.EPOCH;

  Pauses(LinstorApi linstor, Supplier<Instant> clock) {
    this.linstor = linstor;
    this.clock = clock;
    this.calls = new WriteResumption(clock);
  }

  /**
   * Makes the calls that are due. Returns when to call again; empty if nothing is left to do.
   *
   * @param paused the resources whose writes are paused now
   */
  Optional<Instant> update(Set<String> paused) {
    Instant now = clock.get();
    pausedSince.keySet().retainAll(paused);
    paused.forEach(resource -> pausedSince.putIfAbsent(resource, now));
    List<String> due = paused.stream().filter(one -> isDue(one, now)).sorted().toList();
    due.forEach(resource -> calledAt.put(resource, now));
    calls.resume(linstor, due, paused::contains);
    if (!paused.isEmpty()) {
      return Optional.of(now.plus(INTERVAL));
    }
    if (!now.isBefore(cleanupDue)) {
      cleanUp(now);
    }
    return calledAt.isEmpty() ? Optional.empty() : Optional.of(cleanupDue);
  }

  private boolean isDue(String resource, Instant now) {
    Instant since = pausedSince.getOrDefault(resource, now);
    return now.isAfter(since.plus(PATIENCE))
        && (now.isBefore(since.plus(URGENT_FOR))
            || !now.isBefore(calledAt.getOrDefault(resource, Instant.EPOCH).plus(SLOW_INTERVAL)));
  }

  private void cleanUp(Instant now) {
    cleanupDue = now.plus(SLOW_INTERVAL);
    try {
      for (String resource : List.copyOf(calledAt.keySet())) {
        linstor.forgetResumed(resource);
        calledAt.remove(resource);
      }
    } catch (KubernetesFailure | LinstorRefusal stillDown) {
      calledAt.values().removeIf(at -> now.isAfter(at.plus(CLEANUP_LIMIT)));
    }
  }
}
