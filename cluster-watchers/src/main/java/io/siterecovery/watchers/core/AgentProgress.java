package io.siterecovery.watchers.core;

import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of an agent's stream has been read. A heartbeat follows every record that it
 * covers; this class checks that all of them were read.
 *
 * <p>Sequence numbers may have gaps, because an unacknowledged record is sent again under a new
 * number. In records that were in the topic at the start, the last one may be missing: compaction
 * removes tombstones.
 */
public final class AgentProgress {

  private String incarnation = "";
  private long highest;
  private @Nullable RoutedBeat lastHeartbeat;
  private boolean changed;

  /** Counts a state or a tombstone. */
  public void recordRead(String itsIncarnation, long sequence) {
    enter(itsIncarnation);
    highest = Math.max(highest, sequence);
  }

  /**
   * Converts a heartbeat for the tenant's topic.
   *
   * @param live whether the topic had been read to its end before this heartbeat
   */
  public RoutedBeat heartbeat(AgentBeat heartbeat, long offset, Instant appendedAt, boolean live) {
    enter(heartbeat.incarnation());
    boolean everythingRead = heartbeat.sequence() <= highest || !live;
    if (!live) {
      highest = Math.max(highest, heartbeat.sequence());
    }
    // An offset that is not below the heartbeat's own is from before Kafka lost the topic.
    Long acknowledged = heartbeat.acknowledgedOffset();
    RoutedBeat routed =
        new RoutedBeat(
            offset,
            appendedAt,
            heartbeat.incarnation(),
            heartbeat.sequence(),
            heartbeat.streamComplete() && everythingRead,
            acknowledged != null && acknowledged < offset ? acknowledged : null,
            heartbeat.stream(),
            heartbeat.actions(),
            heartbeat.versions().get("drbd-kernel"),
            heartbeat.observedAt());
    changed =
        lastHeartbeat == null
            || lastHeartbeat.complete() != routed.complete()
            || !lastHeartbeat.incarnation().equals(routed.incarnation());
    lastHeartbeat = routed;
    return routed;
  }

  public @Nullable RoutedBeat lastHeartbeat() {
    return lastHeartbeat;
  }

  /**
   * Whether the agent was restarted, or its stream became complete or incomplete, with the last
   * heartbeat.
   */
  public boolean lastHeartbeatChanged() {
    return changed;
  }

  private void enter(String itsIncarnation) {
    if (!itsIncarnation.equals(incarnation)) {
      incarnation = itsIncarnation;
      highest = 0;
    }
  }
}
