package io.siterecovery.watchers.core;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Agents' records that no heartbeat has acknowledged yet. A failover may wait for that heartbeat.
 * Earlier heartbeats are useless to it, because they were sent before the record was appended.
 */
public final class PendingAcknowledgements {

  private final Map<String, Long> offsets = new HashMap<>();

  /**
   * Adds a record; it replaces the node's previous one.
   *
   * @param offset of the record in the site's topic
   */
  public void add(String node, long offset) {
    offsets.put(node, offset);
  }

  /**
   * Whether a heartbeat is the first that acknowledges the node's last record.
   *
   * @param acknowledged the offset that the heartbeat names; null if it names none
   */
  public boolean acknowledgedBy(String node, @Nullable Long acknowledged) {
    Long pending = offsets.get(node);
    boolean first = pending != null && acknowledged != null && acknowledged >= pending;
    if (first) {
      offsets.remove(node);
    }
    return first;
  }
}
