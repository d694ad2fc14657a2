package io.siterecovery.failover.groups;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides about groups, once for each observation. Several loops need the same decision, one after
 * the other: those that act at each site, and the one that composes statuses.
 */
final class RecentDecisions {

    /** A decision depends on the time, too. */
    private static final Duration COUNTS_FOR = Duration.ofMillis(100);

    /** If hundreds of groups change at once, each loop runs for all of them before the next one. */
    private static final int MOST = 500;

    private record Decided(GroupObservation seen, GroupDecision decision) {

        boolean isOf(GroupObservation now) {
            return !now.now().isAfter(seen.now().plus(COUNTS_FOR))
                    && now.at(seen.now()).equals(seen);
        }
    }

    private final Decisions decisions;
    private final Map<GroupId, Decided> recent = new LinkedHashMap<>();

    RecentDecisions(Decisions decisions) {
        this.decisions = decisions;
    }

    GroupDecision of(GroupObservation seen) {
        Decided last = recent.remove(seen.group());
        Decided now =
                last != null && last.isOf(seen) ? last : new Decided(seen, decisions.group(seen));
        recent.put(seen.group(), now);
        if (recent.size() > MOST) {
            recent.remove(recent.keySet().iterator().next());
        }
        return now.decision();
    }

    /** Drops only decisions that no longer count, so that the next one is the same either way. */
    void forget(Instant now) {
        recent.values().removeIf(last -> now.isAfter(last.seen().now().plus(COUNTS_FOR)));
    }
}
