package io.siterecovery.tests.scenarios;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What one VM's guest has reported on its console, at both sites and in all its pods. The guest
 * numbers its writes, so each boot shows which writes of the boot before it are missing.
 * Thread-safe, and without I/O.
 */
final class GuestHistory {

  /** The last lines of a lost site arrive late, but at once. A guest that runs takes longer. */
  private static final Duration MAX_BURST = Duration.ofSeconds(3);

  /** A pod's log. A live migration gives one VMI a second pod. */
  record Source(Site site, String vmi, String pod) {}

  /**
   * @param at when the line arrived; the nodes' clocks are not trusted
   */
  private record Acknowledged(Instant at, long writes) {}

  private static final class Boot {
    final Site site;
    final String vmi;
    final int number;
    final Instant observedAt;
    final List<Acknowledged> acknowledged = new ArrayList<>();
    Optional<ConsoleLine.Found> start = Optional.empty();
    long last;

    Boot(Source source, int number, Instant observedAt) {
      site = source.site();
      vmi = source.vmi();
      this.number = number;
      this.observedAt = observedAt;
    }
  }

  private final Consumer<String> news;
  private final List<Boot> boots = new ArrayList<>();
  private final Map<Source, Integer> firstBoots = new HashMap<>();
  private final Map<Source, Long> errors = new HashMap<>();

  /**
   * @param news hears of each start and each error
   */
  GuestHistory(Consumer<String> news) {
    this.news = news;
  }

  /** Reads a pod's log from its first line. Reading the same log again changes nothing. */
  final class Reader {
    private final Source source;
    private int bootsBefore = -1;
    private long failed;

    private Reader(Source source) {
      this.source = source;
    }

    void read(String text, Instant now) {
      ConsoleLine.parse(text).ifPresent(line -> add(line, text, now));
    }

    private void add(ConsoleLine line, String text, Instant now) {
      synchronized (GuestHistory.this) {
        if (bootsBefore < 0 || line instanceof ConsoleLine.Found) {
          bootsBefore++;
        }
        int first = firstBoots.computeIfAbsent(source, _ -> latestBoot(source.vmi()));
        Boot boot = boot(source, first + bootsBefore, now);
        switch (line) {
          case ConsoleLine.Found found -> started(boot, found);
          case ConsoleLine.Failed _ -> failed(source, ++failed, text);
          case ConsoleLine.Wrote(long number) -> wrote(boot, number, now);
        }
      }
    }
  }

  Reader reader(Source source) {
    return new Reader(source);
  }

  private int latestBoot(String vmi) {
    return boots.stream().filter(b -> b.vmi.equals(vmi)).mapToInt(b -> b.number).max().orElse(0);
  }

  private Boot boot(Source source, int number, Instant now) {
    for (Boot boot : boots) {
      if (boot.vmi.equals(source.vmi()) && boot.number == number) {
        return boot;
      }
    }
    boots.add(new Boot(source, number, now));
    return boots.getLast();
  }

  private static void wrote(Boot boot, long number, Instant now) {
    if (number > boot.last) {
      boolean follows = boot.start.isPresent() || boot.last > 0;
      boot.acknowledged.add(new Acknowledged(now, follows ? number - boot.last : 1));
      boot.last = number;
    }
  }

  private void started(Boot boot, ConsoleLine.Found start) {
    if (boot.start.isEmpty()) {
      long before = missing();
      boot.start = Optional.of(start);
      boot.last = Math.max(boot.last, start.onA());
      int index = boots.indexOf(boot);
      news.accept(
          "the guest found %s%s, %d missing"
              .formatted(
                  start,
                  index == 0 ? "" : "; last acknowledged " + boots.get(index - 1).last,
                  missing() - before));
    }
  }

  private void failed(Source source, long count, String text) {
    if (!errors.containsKey(source)) {
      news.accept("the guest reports an I/O error: " + text.strip());
    }
    errors.merge(source, count, Math::max);
  }

  synchronized long acknowledgedSince(Instant since, Site site) {
    return boots.stream()
        .filter(boot -> boot.site == site)
        .flatMap(boot -> boot.acknowledged.stream())
        .filter(line -> line.at().isAfter(since))
        .mapToLong(Acknowledged::writes)
        .sum();
  }

  /** Acknowledged writes that a later boot did not find. It grows if an earlier boot writes on. */
  synchronized long missing() {
    long missing = 0;
    long expected = 0;
    for (Boot boot : boots) {
      if (boot.start.isPresent()) {
        ConsoleLine.Found found = boot.start.get();
        missing += Math.max(0, expected - found.complete()) + found.holes();
        expected = Math.min(expected, found.complete());
      }
      if (!boot.acknowledged.isEmpty()) {
        expected = boot.last;
      }
    }
    return missing;
  }

  /** What is wrong with the boots since then, apart from missing writes. */
  synchronized List<String> faultyStarts(Instant since) {
    List<String> faults = new ArrayList<>();
    List<ConsoleLine.Found> earlier = new ArrayList<>();
    for (Boot boot : boots) {
      if (!boot.observedAt.isBefore(since)) {
        boot.start
            .filter(found -> !isInOrder(found, earlier))
            .ifPresent(
                found -> faults.add("the order of writes is broken: the guest found " + found));
        // The log of a VM that an earlier run has kept may have been rotated.
        if (boot.start.isEmpty() && !boot.equals(boots.getFirst())) {
          faults.add(
              "a guest did not report what it found at its start, so its disks are unchecked");
        }
      }
      boot.start.ifPresent(earlier::add);
    }
    return faults;
  }

  /**
   * Whether the disks were ever in this state. B is never ahead. A is at most one write ahead, and
   * one more for each boot that ended between its first write to A and that to B.
   */
  private static boolean isInOrder(ConsoleLine.Found found, List<ConsoleLine.Found> earlier) {
    long begunAt =
        earlier.stream()
            .filter(start -> start.onB() == found.onB())
            .mapToLong(ConsoleLine.Found::onA)
            .reduce(found.onB(), Math::max);
    return found.onB() <= found.onA() && found.onA() <= begunAt + 1;
  }

  /** Whether a guest went on writing after a later one had started. */
  synchronized boolean wasWrittenTwice(Instant since) {
    for (int i = 0; i + 1 < boots.size(); i++) {
      Instant next = boots.get(i + 1).observedAt;
      List<Instant> late =
          boots.get(i).acknowledged.stream()
              .map(Acknowledged::at)
              .filter(at -> at.isAfter(next) && at.isAfter(since))
              .toList();
      if (!late.isEmpty() && late.getFirst().plus(MAX_BURST).isBefore(late.getLast())) {
        return true;
      }
    }
    return false;
  }

  synchronized long ioErrors() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  /** The boots whose disk was compared with what an earlier boot had acknowledged. */
  synchronized long checkedStarts() {
    return boots.stream().skip(1).filter(boot -> boot.start.isPresent()).count();
  }
}
