package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far the control plane has read the heartbeats of one site, so that it can tell a node
 * that has stopped reporting from heartbeats that it has not read yet.
 *
 * <h2>The problem</h2>
 *
 * <p>A site is a cluster that runs VMs on replicated disks. An <em>agent</em> on each of its nodes
 * writes the state of those disks, and a <em>heartbeat</em> every second, to the site's Kafka
 * topic. The topic has one partition, so its records are ordered and numbered by <em>offset</em>. A
 * router forwards the latest heartbeat of each agent, with its original offset and the time at
 * which Kafka appended it, to the <em>view</em>: the control plane's in-memory copy of the sites'
 * state, on which it bases its decisions.
 *
 * <p>A heartbeat <em>expires</em> 3 seconds after it was appended. An agent without a later one is
 * <em>silent</em>. Its reports stop counting, and if all agents are silent, that is one of the
 * signs that the site is down and that its VMs should fail over to the other site.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>The obvious way is to compare the last heartbeat in the view with the clock. But a heartbeat
 * passes several queues on its way to the view, and an overloaded control plane sees exactly what
 * it would see of a dead node: nothing new. The load is highest during a disaster. The surviving
 * site would then look dead, and failovers to it would fail. Worse, an unread report may show that
 * a VM is still writing at the site that is being given up. A longer expiry does not help, because
 * the lag has no upper bound, and every real failure would be noticed later.
 *
 * <h2>The invariant</h2>
 *
 * <p><b>An expired heartbeat counts as silence only once there is evidence that no unexpired
 * heartbeat of that agent is waiting unread.</b> The field {@code readUntil} is the latest time for
 * which there is such evidence, and it never moves back. The passing of time alone does not advance
 * it. These three things do:
 *
 * <ol>
 *   <li>A heartbeat of any agent of the site arrives. The topic is ordered, so nothing that was
 *       appended before it is missing ({@link #onHeartbeats}).
 *   <li>The view reaches an <em>end offset</em>, the offset that the topic's next record will get.
 *       Nothing is then missing that was appended before Kafka was asked for it ({@link #passEnd}).
 *       This is needed when all agents are silent. Kafka is asked directly, so its answer does not
 *       wait in the same queues. The oldest answer is kept until it is reached, because a view that
 *       lags behind a growing topic would never reach the newest.
 *   <li>The end offset has stayed the same for more than 3 seconds, so whatever is unread has
 *       expired too ({@link #endsAt}). This is needed because only heartbeats tell this class their
 *       offsets, and a site's last record may be a disk's state.
 * </ol>
 *
 * <p>{@link #nextExpiry()} is the first expiry that this evidence does not cover. Once the clock
 * has passed it, the view is <em>behind</em>: it does not know whether that agent is silent. {@link
 * ViewLag} reports this for both sites. Meanwhile a site keeps its last known status, and failovers
 * wait, for a limited time, instead of deciding. Being behind never makes an expired report count
 * again, and silence never proves that a node is off.
 *
 * <p>There is one exception. If Kafka is down or keeps failing to answer, waiting cannot bring the
 * heartbeats, so ViewLag advances {@code readUntil} without evidence. A Kafka outage is detected
 * separately, and makes the status of a site unknown instead of down.
 *
 * <h2>Example</h2>
 *
 * <p>The last heartbeat in the view has offset 10 and was appended at 12:00:00. It expires at
 * 12:00:03, and the view is behind from then on. At 12:00:04 the control plane asks Kafka for the
 * end offset.
 *
 * <ul>
 *   <li>If the answer is 11, nothing is unread. {@code readUntil} becomes 12:00:04, the view is no
 *       longer behind, and the agent is silent.
 *   <li>If the answer is 15, four records are unread, and the view stays behind. When it gets a
 *       heartbeat of that agent from 12:00:04, it has caught up, and the agent has never counted as
 *       silent.
 * </ul>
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
