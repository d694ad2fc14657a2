package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import io.siterecovery.sandbox.players.DrbdHosts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What the guests did, as the sandbox's hosts record it. */
final class SampledDisks implements Disks, AutoCloseable {

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);

  private record Use(boolean open, long acknowledged) {}

  private record Sample(Instant at, Map<Layout, Map<Site, Use>> uses) {

    Use of(Layout layout, Site site) {
      return requireNonNull(requireNonNull(uses.get(layout)).get(site));
    }
  }

  private final DrbdHosts drbd;
  private final Map<Layout, String> resources;
  private final List<Sample> samples = new ArrayList<>();
  private final Set<Layout> writtenTwice = new HashSet<>();
  private final Map<Layout, Sample> openTwiceSince = new HashMap<>();
  private final Map<Layout, Long> lostSoFar = new HashMap<>();
  private final Map<Layout, Long> lostBefore = new HashMap<>();
  private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
  private int doubleUsesBefore;

  SampledDisks(DrbdHosts drbd, Map<Layout, String> resources) {
    this.drbd = drbd;
    this.resources = resources;
    begin();
    long millis = SAMPLE_INTERVAL.toMillis();
    var _ = sampler.scheduleWithFixedDelay(this::sample, millis, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void begin() {
    samples.clear();
    writtenTwice.clear();
    doubleUsesBefore = drbd.doubleUses().size();
    lostBefore.putAll(lostSoFar);
    sample();
  }

  private synchronized void sample() {
    Map<Layout, Map<Site, Use>> uses = new HashMap<>();
    for (Layout layout : resources.keySet()) {
      uses.put(
          layout, Map.of(Site.PRIMARY, use(layout, Site.PRIMARY), Site.DR, use(layout, Site.DR)));
    }
    Sample now = new Sample(Instant.now(), uses);
    for (Layout layout : resources.keySet()) {
      if (Stream.of(Site.values()).allMatch(site -> now.of(layout, site).open())) {
        Sample first = openTwiceSince.computeIfAbsent(layout, _ -> now);
        if (Stream.of(Site.values())
            .allMatch(site ->
                now.of(layout, site).acknowledged() > first.of(layout, site).acknowledged())) {
          writtenTwice.add(layout);
        }
      } else {
        openTwiceSince.remove(layout);
      }
    }
    samples.add(now);
  }

  private Use use(Layout layout, Site site) {
    return new Use(isOpen(layout, site), acknowledged(layout, site));
  }

  @Override
  public boolean isOpen(Layout layout, Site site) {
    return site.sandboxNodes().stream().anyMatch(node -> drbd.isOpen(node, resource(layout)));
  }

  /** In bytes, since the world began. */
  private long acknowledged(Layout layout, Site site) {
    return site.sandboxNodes().stream()
        .mapToLong(node -> drbd.acknowledgedBytes(node, resource(layout)))
        .sum();
  }

  @Override
  public synchronized long acknowledgedSince(Instant since, Layout layout, Site site) {
    Sample then =
        samples.reversed().stream()
            .filter(sample -> !sample.at().isAfter(since))
            .findFirst()
            .orElse(samples.getFirst());
    return acknowledged(layout, site) - then.of(layout, site).acknowledged();
  }

  @Override
  public synchronized boolean wasOpenTwice(Layout layout) {
    return drbd.doubleUses().stream()
        .skip(doubleUsesBefore)
        .anyMatch(use -> use.resource().equals(resource(layout)));
  }

  @Override
  public synchronized boolean wasWrittenTwice(Layout layout) {
    return writtenTwice.contains(layout);
  }

  /** The lab reads the disk for this. */
  @Override
  public long lost(Layout layout) {
    long all = drbd.lostBytes(resource(layout));
    lostSoFar.put(layout, all);
    return all - lostBefore.getOrDefault(layout, 0L);
  }

  @Override
  public long footprint(Layout layout) {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isExact() {
    return true;
  }

  private String resource(Layout layout) {
    return requireNonNull(resources.get(layout));
  }

  @Override
  public void close() {
    sampler.shutdownNow();
  }
}
