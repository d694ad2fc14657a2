package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.ViewLag;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Determines from node agent reports whether disks accept writes, and how long they were paused.
 * LINSTOR is not used, because it can report writes as resumed when they are not.
 */
final class WriteWatch {

  /** The reason that DRBD reports for writes that were suspended by a command. */
  private static final String SUSPENDED_BY_USER = "user";

  private final TenantView view;
  private final GroupViews views;
  private final Map<String, Instant> suspendedSince = new HashMap<>();
  private final Set<String> suspended = new HashSet<>();
  private long longest;

  WriteWatch(TenantView view, GroupViews views) {
    this.view = view;
    this.views = views;
  }

  /**
   * Whether the disks accept writes now.
   *
   * @param since the time of LINSTOR's last response; earlier reports do not count
   */
  Writes observe(Collection<String> resources, Instant since, Instant now) {
    Set<String> reporting =
        views.reportingAgents(now).stream()
            .map(s -> s.site().name() + "/" + s.node())
            .collect(Collectors.toSet());
    suspended.clear();
    boolean current = true;
    for (String resource : resources) {
      boolean reported = false;
      for (RoutedDrbdState report : view.agents().drbd(resource)) {
        DrbdResourceState state = report.state();
        String node = report.cluster() + "/" + state.node();
        boolean held = state.suspended().contains(SUSPENDED_BY_USER);
        measure(node + " " + resource, held, state.observedAt());
        if (reporting.contains(node)) {
          if (held) {
            suspended.add(resource);
          }
          current &= isCurrent(report, since);
          reported = true;
        }
      }
      current &= reported;
    }
    if (!suspended.isEmpty()) {
      return Writes.SUSPENDED;
    }
    return current ? Writes.RUNNING : Writes.UNKNOWN;
  }

  /** Whether an agent reported this disk as suspended at the last check. */
  boolean isSuspended(String resource) {
    return suspended.contains(resource);
  }

  /** Whether the agent's state is current, as confirmed by a later heartbeat. */
  private boolean isCurrent(RoutedDrbdState report, Instant since) {
    return view.agents()
        .heartbeat(report.cluster(), report.state().node())
        .filter(heartbeat ->
            heartbeat.complete()
                && heartbeat.appendedAt().isAfter(since.plus(ViewLag.CLOCK_TOLERANCE)))
        .isPresent();
  }

  private void measure(String disk, boolean held, Instant at) {
    if (held) {
      suspendedSince.putIfAbsent(disk, at);
    } else {
      Instant from = suspendedSince.remove(disk);
      if (from != null) {
        longest = Math.max(longest, Duration.between(from, at).toMillis());
      }
    }
  }

  /** The longest pause of any disk; zero if it was too short to measure. */
  long longestMillis() {
    return longest;
  }
}
