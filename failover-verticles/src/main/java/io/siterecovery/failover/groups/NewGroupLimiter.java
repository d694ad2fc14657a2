package io.siterecovery.failover.groups;

import io.siterecovery.failover.core.ownership.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits how many new groups of a deployment are set up concurrently. Without it, hundreds of
 * groups created at once would all become protected only at the end, flood the API servers, and
 * each need several intermediate statuses.
 */
final class NewGroupLimiter {

  /** Enough to keep an API server busy. */
  static final int MAX_CONCURRENT = 32;

  /** A group gives up its permit after this time, because its sync may be blocked indefinitely. */
  static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(5);

  private final Consumer<GroupId> admitted;

  /** Groups being set up and when their permits expire, earliest first. */
  private final Map<GroupId, Instant> permits = new LinkedHashMap<>();

  private final Set<GroupId> waiting = new LinkedHashSet<>();

  /**
   * @param admitted called when a group that had to wait may begin
   */
  NewGroupLimiter(Consumer<GroupId> admitted) {
    this.admitted = admitted;
  }

  /** Whether the group may be set up now. If not, {@code admitted} is called later. */
  boolean tryAcquire(GroupId group, Instant now) {
    if (permits.containsKey(group)) {
      return true;
    }
    if (permits.size() >= MAX_CONCURRENT) {
      waiting.add(group);
      return false;
    }
    waiting.remove(group);
    permits.put(group, now.plus(PERMIT_TIMEOUT));
    return true;
  }

  /**
   * Releases the permit: the group's resources are synced as far as possible, or it was deleted.
   */
  void release(GroupId group, Instant now) {
    waiting.remove(group);
    if (permits.remove(group) != null) {
      admitNext(now);
    }
  }

  /** Removes groups that take too long. Returns when to call this again. */
  Optional<Instant> expire(Instant now) {
    if (permits.values().removeIf(until -> !until.isAfter(now))) {
      admitNext(now);
    }
    return waiting.isEmpty() ? Optional.empty() : permits.values().stream().findFirst();
  }

  private void admitNext(Instant now) {
    while (permits.size() < MAX_CONCURRENT && !waiting.isEmpty()) {
      GroupId next = waiting.iterator().next();
      waiting.remove(next);
      permits.put(next, now.plus(PERMIT_TIMEOUT));
      admitted.accept(next);
    }
  }
}
