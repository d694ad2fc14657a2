package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.view.facts.BrokerClock.End;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * heartbeat of that agent is waiting unread.</b> {@code readUntil} is the latest time for which
 * there is such evidence. The passing of time alone does not advance it. These three things do:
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
 * <h2>Two clocks</h2>
 *
 * <p>Append times come from Kafka's clock, which may differ from the control plane's by any amount.
 * The same end offsets let {@link BrokerClock} measure the difference, and the view shows only
 * converted times. Until there is a measurement, the age of the heartbeats is <em>unknown</em>:
 * they count as expired, and the view is behind. That ends with a measurement, or when the agents
 * have been silent for 3 seconds, which needs none. It begins again with a heartbeat that
 * contradicts the measurement, because it is from the future, or from a time that was known to be
 * silent.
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

  private static final Comparator<RoutedBeat> BY_TIME =
      Comparator.comparing(RoutedBeat::appendedAt).thenComparingLong(RoutedBeat::offset);

  /** Whatever the clocks say, an agent is not silent before its next heartbeat is overdue. */
  private static final Duration OVERDUE = Duration.ofMillis(1_500);

  /** An agent's last heartbeat, and when the view first had it. */
  private record Read(RoutedBeat heartbeat, Instant at) {}

  private final String siteId;
  private final BrokerClock clock = new BrokerClock();
  private Map<String, Read> last = Map.of();
  private long nextOffset;

  /** The part of {@code readUntil} that end offsets have established. */
  private Instant quietUntil = Instant.EPOCH;

  private Optional<Instant> nextExpiry = Optional.empty();

  /** The newest heartbeat in the view, from which {@code nextOffset} was taken. */
  private @Nullable Read newest;

  /** Since when the age of the heartbeats is unknown; null if it is known. */
  private @Nullable Instant unknownSince;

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

  boolean isAgeUnknown() {
    return unknownSince != null;
  }

  Optional<Duration> measured() {
    return clock.isMeasured() ? Optional.of(clock.behind()) : Optional.empty();
  }

  /** A silent site cannot be measured, so it goes by the other one, which has the same Kafka. */
  void assume(Duration clockBehind) {
    if (!clock.isMeasured() && !clockBehind.equals(clock.behind())) {
      clock.assume(clockBehind);
      update();
    }
  }

  /** What to add to an append time to get a time of the control plane. */
  Duration clockBehind() {
    return newest == null || clock.isMeasured() || !isFromTheFuture(newest)
        ? clock.behind()
        : Duration.between(newest.heartbeat().appendedAt(), newest.at());
  }

  private boolean isFromTheFuture(Read read) {
    return read.heartbeat()
        .appendedAt()
        .plus(clock.behind())
        .isAfter(read.at().plus(BrokerClock.SLACK));
  }

  /** When an agent's last heartbeat was appended, by the control plane's clock. */
  Instant timeOf(String node, RoutedBeat heartbeat) {
    Instant time = heartbeat.appendedAt().plus(clockBehind());
    Read read = last.get(node);
    if (read != null) {
      // Kafka's clock may have been set back since.
      time = earlier(time, read.at().plus(BrokerClock.SLACK));
    }
    return unknownSince == null ? time : earlier(time, Freshness.PROOF.justExpiredAt(unknownSince));
  }

  void onHeartbeats(RoutedBeats heartbeats, Instant now) {
    Map<String, Read> before = last;
    last = new HashMap<>();
    // Only those that are new: if Kafka loses the topic, or its clock is set back, each batch still
    // has a dead node's last heartbeat with its high offset and its late time.
    Read arrived = null;
    for (var entry : heartbeats.beats().entrySet()) {
      Read read = before.get(entry.getKey());
      if (read == null || BY_TIME.compare(read.heartbeat(), entry.getValue()) != 0) {
        read = new Read(entry.getValue(), now);
        if (arrived == null || BY_TIME.compare(read.heartbeat(), arrived.heartbeat()) > 0) {
          arrived = read;
        }
      }
      last.put(entry.getKey(), read);
    }
    if (arrived != null) {
      newest = arrived;
      nextOffset = arrived.heartbeat().offset() + 1;
      Instant expiry = Freshness.PROOF.until(arrived.heartbeat().appendedAt().plus(clock.behind()));
      if (clock.isMeasured() && (isFromTheFuture(arrived) || expiry.isBefore(quietUntil))) {
        clock.forget();
      }
      if (!clock.isMeasured() && unknownSince == null) {
        unknownSince = now;
      }
    }
    update();
  }

  /** The control plane's clock was set back, so nothing that was timed by it holds. */
  void clockWasSetBack(Instant now) {
    clock.forget();
    last = new HashMap<>(last);
    last.replaceAll((_, read) -> new Read(read.heartbeat(), now));
    if (newest != null) {
      newest = new Read(newest.heartbeat(), now);
      unknownSince = now;
    }
    quietUntil = Instant.EPOCH;
    unreached = null;
    latest = null;
    update();
  }

  void endsAt(long offset, Instant askedAt, Instant now) {
    if (offset < nextOffset && newest != null && newest.at().isBefore(askedAt)) {
      // The topic ends before a record that the view had read when Kafka was asked. So Kafka has
      // lost the topic, and the view has read nothing of the new one.
      nextOffset = 0;
    }
    End end = new End(offset, askedAt, now);
    clock.add(end);
    End before = latest;
    if (before == null || before.offset() != offset) {
      latest = end;
    } else if (!Freshness.PROOF.isAlive(before.answeredAt(), askedAt)) {
      // The topic has not grown for more than 3 seconds, so any unread heartbeat has expired.
      quietUntil(askedAt);
    }
    if (unreached == null || offset < unreached.offset()) {
      unreached = end;
    }
    update();
  }

  /** Catching up cannot produce any heartbeats from before this time. */
  void unavailable(Instant now) {
    quietUntil(now);
    update();
  }

  private void quietUntil(Instant time) {
    unknownSince = null;
    if (time.isAfter(quietUntil)) {
      quietUntil = time;
    }
  }

  private void advanceIfEndReached(Instant lastRead) {
    if (unreached != null && unreached.offset() <= nextOffset) {
      Instant due = isAgeUnknown() ? Freshness.PROOF.until(lastRead) : lastRead.plus(OVERDUE);
      if (unreached.askedAt().isAfter(due)) {
        quietUntil(unreached.askedAt());
      }
      unreached = null;
    }
  }

  private void update() {
    if (newest != null) {
      clock.measure(newest.heartbeat().offset(), newest.heartbeat().appendedAt());
      advanceIfEndReached(newest.at());
    }
    if (clock.isMeasured() || last.isEmpty()) {
      unknownSince = null;
    }
    if (unknownSince != null) {
      nextExpiry = Optional.of(unknownSince.minusMillis(1));
      return;
    }
    List<Instant> times = new ArrayList<>();
    last.forEach((node, read) -> times.add(timeOf(node, read.heartbeat())));
    Instant readUntil =
        times.stream().filter(quietUntil::isBefore).max(Instant::compareTo).orElse(quietUntil);
    nextExpiry =
        times.stream()
            .map(Freshness.PROOF::until)
            .filter(at -> !at.isBefore(readUntil))
            .min(Instant::compareTo);
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
