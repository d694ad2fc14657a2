package io.siterecovery.failover.failovers;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * When each site last made progress in starting the VMs of failovers. A site that has to start
 * hundreds of VMs takes longer than any one of them may, which is no reason to fail the last ones.
 */
final class StartProgress {

  private final Map<ClusterId, Instant> latest = new HashMap<>();

  /**
   * Only a failover's highest count is progress, so a VM that keeps crashing delays no timeout.
   *
   * @param created the failover's VMs that have an instance at the site
   * @param running those of them that are running
   */
  void observe(FailoverMemory memory, ClusterId site, long created, long running, Instant now) {
    if (created + running > memory.startMilestones) {
      memory.startMilestones = created + running;
      latest.put(site, now);
    }
  }

  /** The time from which the timeout of a step counts. */
  Instant countsFrom(ClusterId site, Instant stepBegan) {
    Instant progress = latest.getOrDefault(site, stepBegan);
    return progress.isAfter(stepBegan) ? progress : stepBegan;
  }
}
