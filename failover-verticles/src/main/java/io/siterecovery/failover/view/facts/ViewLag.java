package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the control plane's own lag from the silence of node agents, and counts the time that it
 * costs. The view is <em>behind</em> from when a heartbeat expires until it is known whether a
 * later one exists.
 */
public final class ViewLag {
  /** A converted append time may be later than the true one by this much. */
  public static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

  /** Every agent that stops causes a moment of doubt, which is not worth reporting. */
  private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

  private static final int MAX_PERIODS = 1_000;

  private record Period(Instant from, Instant until) {}

  /** Determines the times that the view shows for a site. */
  private record Conversion(Duration clockBehind, boolean ageUnknown) {}

  private final Runnable caughtUp;
  private final Runnable timesChanged;
  private final Map<String, ReadPosition> sites = new TreeMap<>();

  /** Disjoint, and the latest first. */
  private final Deque<Period> lost = new ArrayDeque<>();

  private @Nullable Instant startedAt;
  private long nextFact;

  private Instant lastTick = Instant.EPOCH;

  /**
   * @param timesChanged called when append times that the view has shown convert to other ones
   */
  ViewLag(Runnable caughtUp, Runnable timesChanged) {
    this.caughtUp = caughtUp;
    this.timesChanged = timesChanged;
  }

  /** Notices if the control plane's clock has been set back. Call it every few seconds. */
  public void tick(Instant now) {
    boolean wasSetBack = now.isBefore(lastTick);
    lastTick = now;
    if (wasSetBack) {
      lost.clear();
      startedAt = startedAt == null ? null : now;
      change(now, () -> sites.values().forEach(site -> site.clockWasSetBack(now)));
    }
  }

  /** Whether the view needs end offsets to find out how old some heartbeats are. */
  public boolean isMeasuring() {
    return sites.values().stream().anyMatch(ReadPosition::isAgeUnknown);
  }

  /** What to add to an append time of a cluster's topic to get a time of the control plane. */
  Duration clockBehind(String cluster) {
    ReadPosition site = sites.get(cluster);
    return site == null ? Duration.ZERO : site.clockBehind();
  }

  /** An agent's last heartbeat with its append time by the control plane's clock. */
  RoutedBeat converted(String cluster, String node, RoutedBeat heartbeat) {
    ReadPosition site = sites.get(cluster);
    return site == null ? heartbeat : heartbeat.at(site.timeOf(node, heartbeat));
  }

  /** Begins to measure. The records that a new instance reads first are old, but not late. */
  public void start(Instant now) {
    if (startedAt == null) {
      startedAt = now;
    }
  }

  public boolean isBehind(Instant now) {
    return knownAt(now).isBefore(now);
  }

  /** Whether the view has been behind for so long that users should be told. */
  public boolean isOverloaded(Instant now) {
    count(now);
    return isBehind(now)
        && !lost.isEmpty()
        && !lost.getFirst().from().plus(REPORT_AFTER).isAfter(now);
  }

  /** Whether statuses should wait, because the view may be about to catch up. */
  public boolean isBrieflyBehind(Instant now) {
    return isBehind(now) && !isOverloaded(now);
  }

  /** The latest time for which the view knows which agents were reporting. */
  public Instant knownAt(Instant now) {
    return nextExpiry().filter(now::isAfter).orElse(now);
  }

  /** When the view falls behind, unless heartbeats arrive. */
  public Optional<Instant> nextExpiry() {
    return startedAt == null
        ? Optional.empty()
        : sites.values().stream()
            .flatMap(site -> site.nextExpiry().stream())
            .min(Instant::compareTo);
  }

  /** The ids of the sites on which the view is behind. */
  public List<String> sitesInDoubt(Instant now) {
    return sites.values().stream()
        .filter(site -> site.nextExpiry().filter(now::isAfter).isPresent())
        .map(ReadPosition::siteId)
        .toList();
  }

  /** For how long the control plane has been behind or late since a time. */
  public Duration lostSince(Instant start, Instant now) {
    count(now);
    Duration sum = Duration.ZERO;
    for (Period period : lost) {
      if (!period.until().isAfter(start)) {
        break;
      }
      sum = sum.plus(Duration.between(later(start, period.from()), period.until()));
    }
    return sum;
  }

  public void onHeartbeats(RoutedBeats heartbeats, Instant now) {
    tick(now);
    change(
        now,
        () -> {
          ReadPosition site = sites.get(heartbeats.cluster());
          if (site == null || !site.siteId().equals(heartbeats.siteId())) {
            site = new ReadPosition(heartbeats.siteId());
            sites.put(heartbeats.cluster(), site);
          }
          site.onHeartbeats(heartbeats, now);
        });
  }

  /** Kafka has named the end offset of a site's topic. */
  public void endsAt(String siteId, long offset, Instant askedAt, Instant now) {
    change(siteId, now, site -> site.endsAt(offset, askedAt, now));
  }

  /** A site's topic is unavailable, so catching up cannot produce its heartbeats. */
  public void unavailable(String siteId, Instant now) {
    change(siteId, now, site -> site.unavailable(now));
  }

  public void factRead(long offset, Instant appendedAt, Instant now) {
    nextFact = offset + 1;
    measured().ifPresent(behind -> finished(appendedAt.plus(behind), now));
  }

  /** Whether all facts before this offset of their topic are in the view. */
  public boolean hasFactsUntil(long offset) {
    return nextFact >= offset;
  }

  /** Counts the time by which the control plane was late in finishing some work. */
  public void finished(Instant begun, Instant now) {
    add(Freshness.PROOF.until(begun), now);
  }

  private void change(String siteId, Instant now, Consumer<ReadPosition> change) {
    change(
        now, () -> sites.values().stream().filter(s -> s.siteId().equals(siteId)).forEach(change));
  }

  private void change(Instant now, Runnable change) {
    boolean wasBehind = isBehind(now);
    count(now);
    List<Conversion> before = conversions();
    change.run();
    measured().ifPresent(behind -> sites.values().forEach(site -> site.assume(behind)));
    if (!before.equals(conversions())) {
      timesChanged.run();
    }
    if (wasBehind && !isBehind(now)) {
      caughtUp.run();
    }
  }

  private Optional<Duration> measured() {
    return sites.values().stream().flatMap(site -> site.measured().stream()).findFirst();
  }

  private List<Conversion> conversions() {
    return sites.values().stream()
        .map(site -> new Conversion(site.clockBehind(), site.isAgeUnknown()))
        .toList();
  }

  private void count(Instant now) {
    add(knownAt(now), now);
  }

  private void add(Instant since, Instant now) {
    if (startedAt == null || !later(since, startedAt).isBefore(now)) {
      return;
    }
    Instant from = later(since, startedAt);
    while (!lost.isEmpty() && !lost.getFirst().until().isBefore(from)) {
      Instant earlier = lost.removeFirst().from();
      from = earlier.isBefore(from) ? earlier : from;
    }
    lost.addFirst(new Period(from, now));
    if (lost.size() > MAX_PERIODS) {
      lost.removeLast();
    }
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
