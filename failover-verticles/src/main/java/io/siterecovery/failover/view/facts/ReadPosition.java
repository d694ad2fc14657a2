package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Instant;
import java.util.Comparator;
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
 * writes reports on those disks, and a <em>heartbeat</em> every second, to the site's Kafka topic.
 * The topic has one partition, so its records are ordered and numbered by <em>offset</em>. A router
 * forwards them to the <em>view</em>: the control plane's in-memory copy of the sites' state, on
 * which it bases its decisions. Heartbeats arrive in batches. Each batch has the latest heartbeat
 * of every known agent, however old, with its original offset and the time at which Kafka appended
 * it.
 *
 * <p>A heartbeat <em>expires</em> 3 seconds ({@link Freshness#PROOF}) after it was appended, and
 * the agent's reports then stop counting. The agent is <em>silent</em> only if it has really sent
 * no later one. If all agents are silent, that is one of the signs that the site is down and that
 * its VMs should fail over to the other site.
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
 *       Nothing is then missing that was appended before Kafka was asked for it ({@link
 *       #advanceIfEndReached}). This is needed when all agents are silent. Kafka is asked directly,
 *       so its answer does not wait in the same queues. An answer is kept until it is reached,
 *       because a view that lags behind a growing topic would never reach the newest. Only a
 *       smaller one replaces it, which means that Kafka has lost the topic and restarted its
 *       offsets.
 *   <li>The end offset has stayed the same for more than 3 seconds, so whatever is unread has
 *       expired too ({@link #endsAt}). This is needed because only heartbeats tell this class their
 *       offsets, and a site's last record may be a disk's state.
 * </ol>
 *
 * <p>Disk reports need no tracking of their own. The router never lets a heartbeat overtake a
 * report, so a view that has a heartbeat also has all reports before it.
 *
 * <p>{@link #nextExpiry()} is the first expiry that this evidence does not cover. Once the clock
 * has passed it, the view is <em>behind</em>: it does not know whether that agent is silent. {@link
 * ViewLag} reports this for both sites. Meanwhile a site keeps its last known status, and a
 * failover that is verifying waits. By default it waits up to 5 minutes past its deadline, or an
 * hour in an emergency, and then decides without the expired reports (see {@code Lag} in core).
 * Silence never proves that a node is off.
 *
 * <p>There is one exception to the invariant. If Kafka is down or keeps failing to answer, waiting
 * cannot bring the heartbeats, so ViewLag advances {@code readUntil} without evidence. A Kafka
 * outage is detected separately, and makes the status of a site unknown instead of down.
 *
 * <p>Append times come from Kafka's clock and all other times from the control plane's, and skew is
 * not corrected. If Kafka's clock is ahead, heartbeats expire that much later. If it is more than 3
 * seconds slow, they arrive expired, and their agents count as silent, not as unread.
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

  private static final Comparator<RoutedBeat> BY_TIME =
      Comparator.comparing(RoutedBeat::appendedAt).thenComparingLong(RoutedBeat::offset);

  private final String siteId;
  private List<Instant> expiries = List.of();
  private long nextOffset;
  private Instant readUntil = Instant.EPOCH;
  private Optional<Instant> nextExpiry = Optional.empty();

  /** The newest heartbeat in the view, from which {@code nextOffset} was taken. */
  private @Nullable RoutedBeat newest;

  private Instant newestReadAt = Instant.EPOCH;

  /** The end that the view has to reach next. Its offset is above {@code nextOffset}. */
  private @Nullable End unreached;

  /** The current end offset as Kafka first reported it, which tells how long it has not moved. */
  private @Nullable End latest;

  ReadPosition(String siteId) {
    this.siteId = siteId;
  }

  String siteId() {
    return siteId;
  }

  /**
   * The earliest expiry that is not before {@code readUntil}. From then on the view is behind,
   * because a later heartbeat of that agent may be unread.
   */
  Optional<Instant> nextExpiry() {
    return nextExpiry;
  }

  void onHeartbeats(RoutedBeats heartbeats, Instant now) {
    expiries =
        heartbeats.beats().values().stream()
            .map(heartbeat -> Freshness.PROOF.until(heartbeat.appendedAt()))
            .toList();
    // By time, not by offset: if Kafka loses the topic, offsets restart at 0, but each batch still
    // has a dead node's last heartbeat with its high offset from the old topic.
    RoutedBeat last = heartbeats.beats().values().stream().max(BY_TIME).orElse(null);
    if (last != null && (newest == null || BY_TIME.compare(last, newest) != 0)) {
      newest = last;
      newestReadAt = now;
      nextOffset = last.offset() + 1;
    }
    readUntil(last == null ? Instant.EPOCH : last.appendedAt());
    advanceIfEndReached();
  }

  void endsAt(long offset, Instant askedAt, Instant now) {
    if (offset < nextOffset && newestReadAt.isBefore(askedAt)) {
      // The topic ends before a record that the view had read when Kafka was asked. So Kafka has
      // lost the topic, and the view has read nothing of the new one.
      nextOffset = 0;
    }
    End end = new End(offset, askedAt, now);
    End before = latest;
    if (before == null || before.offset() != offset) {
      latest = end;
    } else if (!Freshness.PROOF.isAlive(before.answeredAt(), askedAt)) {
      // The topic has not grown for more than 3 seconds, so any unread heartbeat has expired.
      readUntil(askedAt);
    }
    if (unreached == null || offset < unreached.offset()) {
      unreached = end;
    }
    advanceIfEndReached();
  }

  private void advanceIfEndReached() {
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
