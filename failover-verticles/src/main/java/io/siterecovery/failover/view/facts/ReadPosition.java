package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Up to which time the view has the heartbeats of one site. The agents' topic is ordered, so each
 * heartbeat shows that nothing earlier is missing. If none arrives, only the topic's end offset can
 * tell a silent site from records that wait in one of the control plane's queues.
 */
final class ReadPosition {
  /**
   * The topic's end offset at some time between these two.
   *
   * @param offset of the next record
   */
  private record End(long offset, Instant askedAt, Instant answeredAt) {}

  private final String siteId;
  private List<Instant> expiries = List.of();
  private long nextOffset;
  private Instant readUntil = Instant.MIN;
  private Optional<Instant> nextExpiry = Optional.empty();

  /** The oldest end that the view has not reached. */
  private @Nullable End unreached;

  /** The first answer with the latest end offset. */
  private @Nullable End latest;

  ReadPosition(String siteId) {
    this.siteId = siteId;
  }

  String siteId() {
    return siteId;
  }

  /** The first expiry of a heartbeat that says nothing about its agent yet. */
  Optional<Instant> nextExpiry() {
    return nextExpiry;
  }

  void onHeartbeats(RoutedBeats heartbeats) {
    expiries =
        heartbeats.beats().values().stream()
            .map(heartbeat -> Freshness.PROOF.until(heartbeat.appendedAt()))
            .toList();
    Instant newest = Instant.MIN;
    for (RoutedBeat heartbeat : heartbeats.beats().values()) {
      // By time, not by offset: a dead node keeps its offset from before Kafka lost the
      // topic.
      if (heartbeat.appendedAt().isAfter(newest)
          || (heartbeat.appendedAt().equals(newest) && heartbeat.offset() >= nextOffset)) {
        newest = heartbeat.appendedAt();
        nextOffset = heartbeat.offset() + 1;
      }
    }
    readUntil(newest);
    passEnd();
  }

  void endsAt(long offset, Instant askedAt, Instant now) {
    End end = new End(offset, askedAt, now);
    End before = latest;
    if (before == null || before.offset() != offset) {
      latest = end;
    } else if (!Freshness.PROOF.isAlive(before.answeredAt(), askedAt)) {
      // Whatever is unread, no agent has sent anything since. The last record of a site need
      // not be a heartbeat, so its end may never be reached.
      readUntil(askedAt);
    }
    if (unreached == null || offset < unreached.offset() || offset <= nextOffset) {
      unreached = end;
    }
    passEnd();
  }

  private void passEnd() {
    if (unreached != null && unreached.offset() <= nextOffset) {
      readUntil(unreached.askedAt());
      unreached = null;
    }
  }

  void readUntil(Instant time) {
    if (time.isAfter(readUntil)) {
      readUntil = time;
    }
    nextExpiry = expiries.stream().filter(at -> !at.isBefore(readUntil)).min(Instant::compareTo);
  }
}
