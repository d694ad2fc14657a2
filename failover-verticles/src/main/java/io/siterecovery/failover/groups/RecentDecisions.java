package io.siterecovery.failover.groups;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Caches the decision for each observation of a group. The per-site loops and the status loop all
 * need the same decision in quick succession.
 */
final class RecentDecisions {

  /** Decisions also depend on the time, so they expire. */
  private static final Duration CACHE_TTL = Duration.ofMillis(100);

  /** If hundreds of groups change at once, each loop runs for all of them before the next one. */
  private static final int MAX_ENTRIES = 500;

  private record Decided(GroupObservation observed, GroupDecision decision) {

    boolean isOf(GroupObservation now) {
      return !now.now().isAfter(observed.now().plus(CACHE_TTL))
          && !now.now().isBefore(observed.now())
          && now.at(observed.now()).equals(observed);
    }
  }

  private final Decisions decisions;
  private final Map<GroupId, Decided> recent = new LinkedHashMap<>();

  RecentDecisions(Decisions decisions) {
    this.decisions = decisions;
  }

  GroupDecision of(GroupObservation observed) {
    Decided last = recent.remove(observed.group());
    Decided now =
        last != null && last.isOf(observed)
            ? last
            : new Decided(observed, decisions.group(observed));
    recent.put(observed.group(), now);
    if (recent.size() > MAX_ENTRIES) {
      recent.remove(recent.keySet().iterator().next());
    }
    return now.decision();
  }
}
