package io.siterecovery.failover;

import io.siterecovery.platform.ReceivedEvent;

/**
 * Drops facts from other instances once the first fact from this instance has arrived. An instance
 * that was paused during a takeover may still publish stale facts. They would count as current
 * until the watchers' correction has passed through Kafka, and a VM could be stopped at its active
 * site.
 */
final class WriterFilter {
  private final String ownPrefix;
  private boolean ownFactSeen;

  WriterFilter(String instanceId) {
    this.ownPrefix = instanceId + "-";
  }

  boolean accepts(ReceivedEvent event) {
    boolean own = event.headers().getOrDefault("ce_id", "").startsWith(ownPrefix);
    ownFactSeen |= own;
    return own || !ownFactSeen;
  }
}
