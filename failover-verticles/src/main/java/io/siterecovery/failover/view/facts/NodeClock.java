package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a node's clock is behind Kafka's, from the heartbeats of its agent.
 *
 * <p>A heartbeat was made before it was appended, and after every record that it acknowledges. The
 * estimate changes only when one of these two facts refutes it, so a correct clock has none, and a
 * heartbeat that was merely delayed changes nothing.
 */
final class NodeClock {

  /**
   * A single heartbeat cannot tell a slow clock from a delay, which is usually shorter than this.
   */
  private static final Duration USUAL_DELAY = Duration.ofSeconds(3);

  private Duration behind = Duration.ZERO;
  private @Nullable RoutedBeat last;

  /** The earliest heartbeat that no later one has acknowledged. */
  private @Nullable RoutedBeat unacknowledged;

  Optional<Duration> behind() {
    return last == null ? Optional.empty() : Optional.of(behind);
  }

  /**
   * @param heartbeat with its append time by Kafka's clock
   */
  void observe(RoutedBeat heartbeat) {
    Instant made = heartbeat.observedAt();
    if (made == null || heartbeat.equals(last)) {
      return;
    }
    Duration atMost = Duration.between(made, heartbeat.appendedAt());
    boolean refuted =
        atMost.plus(BrokerClock.SLACK).compareTo(behind) < 0
            || (last == null && atMost.compareTo(USUAL_DELAY) > 0);
    RoutedBeat earlier = unacknowledged;
    Long acknowledged = heartbeat.acknowledgedOffset();
    if (earlier == null || heartbeat.offset() < earlier.offset()) {
      unacknowledged = heartbeat;
    } else if (acknowledged != null && acknowledged >= earlier.offset()) {
      refuted |= made.plus(behind).plus(BrokerClock.SLACK).isBefore(earlier.appendedAt());
      unacknowledged = heartbeat;
    }
    if (refuted) {
      behind = atMost.abs().compareTo(BrokerClock.SLACK) < 0 ? Duration.ZERO : atMost;
    }
    last = heartbeat;
  }
}
