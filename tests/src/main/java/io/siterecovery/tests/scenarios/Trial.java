package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.tests.scenarios.Layout.Trait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;

/**
 * One run of a scenario or sequence. It begins and ends with every group replicated and writing at
 * one site, and collects the evidence in between.
 */
final class Trial {

  /**
   * @param acknowledged bytes, at both sites
   * @param violations empty if the layout passed
   * @param failovers the results of its Failovers
   * @param manual the status asked for a command on a node
   */
  record Result(
      Layout layout,
      long acknowledged,
      Evidence evidence,
      List<String> failovers,
      boolean manual,
      List<String> violations) {}

  /**
   * @param settled false if the trial was abandoned, so that the testbed is unfit for another
   */
  record Outcome(List<Result> results, boolean settled) {}

  /** Ends a trial whose world is not in the state that the next step needs. */
  private static final class Abandoned extends RuntimeException {}

  private final Testbed bed;
  private final Session session;
  private final Breakage broken;
  private final ManualResyncs resyncs;
  private final Set<String> earlier = new HashSet<>();
  private final Map<String, JsonNode> failovers = new LinkedHashMap<>();
  private final Map<String, Long> approvals = new HashMap<>();
  private final Set<Site> isolated = EnumSet.noneOf(Site.class);
  private final Set<Layout> returnedEarly = new HashSet<>();
  private final Map<Layout, List<String>> unmet = new HashMap<>();
  private boolean lossAllowed;

  private Trial(Testbed bed) {
    this.bed = bed;
    session = bed.session();
    broken = new Breakage(bed);
    resyncs = new ManualResyncs(bed);
    bed.disks().begin();
  }

  /**
   * Takes the steps, repairs what they left broken, compares the replicas and judges each layout.
   */
  static Outcome run(Testbed bed, Consumer<Trial> steps) {
    return runLast(
        bed,
        trial -> {
          steps.accept(trial);
          trial.repair();
          trial.settle();
          trial
              .each(bed::compareReplicas)
              .forEach((layout, why) -> trial.expect(layout, false, why));
        });
  }

  /** The same for steps after which there are no groups. */
  static Outcome runLast(Testbed bed, Consumer<Trial> steps) {
    Trial trial = new Trial(bed);
    boolean settled = false;
    try {
      bed.groups().failovers().forEach(old -> trial.earlier.add(Clusters.name(old)));
      steps.accept(trial);
      trial.abandonAt(trial.each(l -> bed.errors(l).stream().reduce((a, b) -> a + "; " + b)));
      settled = true;
    } catch (RuntimeException e) {
      trial.explain(e);
    } finally {
      if (!bed.isDisposable()) {
        trial.broken.repairWhatever().forEach(trial::failAll);
      }
    }
    return new Outcome(bed.layouts().stream().map(trial::evaluate).toList(), settled);
  }

  private void explain(RuntimeException cause) {
    switch (cause) {
      case Abandoned _ -> {}
      case Session.Interrupted _, Failure _ -> failAll(String.valueOf(cause.getMessage()));
      default -> {
        log(Throwables.getStackTrace(cause));
        failAll(cause.toString());
      }
    }
    unmet.forEach((layout, why) -> log("FAILED %s: %s".formatted(layout.label(), why.getLast())));
    if (!session.isInterrupted()) {
      try {
        bed.replicas()
            .map(replicas -> replicas.unreplicated(bed.layouts()))
            .orElse(Map.of())
            .forEach((layout, state) -> log(layout.label() + ": " + state));
      } catch (RuntimeException e) {
        log("the state of DRBD is unknown: " + e.getMessage());
      }
    }
  }

  Testbed bed() {
    return bed;
  }

  Breakage broken() {
    return broken;
  }

  Vms vms(Site site) {
    return new Vms(bed.clusters(), site);
  }

  String name(Site site) {
    return bed.clusters().name(site);
  }

  void log(String text) {
    session.log(text);
  }

  void inject(Fault fault) {
    if (fault instanceof Fault.Isolation(Site site)) {
      isolated.add(site);
    }
    resyncs.injected(fault);
    broken.inject(fault);
  }

  /** Repairs all faults, the last one first. */
  void repair() {
    if (broken.isPowerOff()) {
      // Whoever confirms that a site is off has to keep it off until the failover ends.
      bed.layouts().stream()
          .filter(l -> failovers(l).stream().anyMatch(f -> isForced(f) && !Groups.hasEnded(f)))
          .forEach(returnedEarly::add);
    }
    broken.repair();
  }

  /**
   * For steps that fail over while replication is interrupted. The reports must still cover what is
   * lost.
   */
  void allowLoss() {
    lossAllowed = true;
  }

  /** Records a violation for a layout, and goes on. */
  void expect(Layout layout, boolean met, String otherwise) {
    if (!met) {
      unmet.computeIfAbsent(layout, _ -> new ArrayList<>()).add(otherwise);
    }
  }

  private void failAll(String why) {
    bed.layouts().forEach(layout -> expect(layout, false, why));
  }

  /** Ends the trial as a failure of all layouts. */
  void abandon(String why) {
    failAll(why);
    throw new Abandoned();
  }

  /** Ends the trial as a failure of these layouts, if there are any. */
  void abandonAt(Map<Layout, String> causes) {
    causes.forEach((layout, why) -> expect(layout, false, why));
    if (!causes.isEmpty()) {
      throw new Abandoned();
    }
  }

  /** Waits until no layout has an obstacle. At the time limit, the obstacles are violations. */
  void until(String what, Supplier<Map<Layout, String>> obstacles) {
    Map<Layout, String> left = within(session.pace().limit(), obstacles);
    left.replaceAll((_, why) -> "not " + what + ": " + why);
    abandonAt(left);
    log(what);
  }

  /** Returns the obstacles that are left at the limit. */
  Map<Layout, String> within(Duration limit, Supplier<Map<Layout, String>> obstacles) {
    Map<Layout, String> last = new LinkedHashMap<>();
    session.holdsWithin(
        limit,
        () -> {
          session.endIfInterrupted();
          Map<Layout, String> now = reachable(obstacles);
          now.forEach((layout, why) -> {
            if (!why.equals(last.get(layout))) {
              log("  %s waits: %s".formatted(layout.label(), why.replace('\n', ' ')));
            }
          });
          last.clear();
          last.putAll(now);
          return last.isEmpty();
        });
    return last;
  }

  /** An API server that has just returned may still refuse a connection. */
  private Map<Layout, String> reachable(Supplier<Map<Layout, String>> obstacles) {
    try {
      return obstacles.get();
    } catch (Failure failure) {
      return each(_ -> Optional.of(failure.sentence()));
    }
  }

  Map<Layout, String> each(Function<Layout, Optional<String>> obstacle) {
    Map<Layout, String> found = new LinkedHashMap<>();
    bed.layouts().forEach(l -> obstacle.apply(l).ifPresent(why -> found.put(l, why)));
    return found;
  }

  /** The Failovers of this trial, oldest first, as of the last {@link #unfinished}. */
  List<JsonNode> failovers(Layout layout) {
    return failovers.values().stream().filter(f -> Groups.isOf(f, layout)).toList();
  }

  /** Reads the Failovers, and returns what the running ones wait for. */
  Map<Layout, String> unfinished() {
    for (JsonNode failover : bed.groups().failovers()) {
      String name = Clusters.name(failover);
      if (earlier.contains(name)) {
        continue;
      }
      JsonNode before = failovers.put(name, failover);
      if (Groups.hasEnded(failover) && (before == null || !Groups.hasEnded(before))) {
        log(
            "%s %s: %s %s"
                .formatted(
                    name,
                    failover.at("/status/result").asText(),
                    failover.at("/status/message").asText(),
                    Groups.condition(failover, "SafetyOverridden").path("message").asText()));
      }
    }
    return each(layout ->
        failovers(layout).stream()
            .filter(failover -> !Groups.hasEnded(failover))
            .map(f -> Clusters.name(f) + ": " + f.at("/status/message").asText())
            .findFirst());
  }

  /** The only site at which a layout's device is open. */
  Optional<Site> site(Layout layout) {
    List<Site> open =
        Stream.of(Site.values()).filter(site -> bed.disks().isOpen(layout, site)).toList();
    return open.size() == 1 ? Optional.of(open.getFirst()) : Optional.empty();
  }

  /** Waits until every group is replicated, writes at one site and is ready for a failover. */
  void settle() {
    until("settled", new Settling(this, resyncs)::obstacles);
  }

  /** Waits until the guests of these layouts have had a write acknowledged at a site. */
  void awaitWrites(Site site, Predicate<Layout> wanted) {
    Instant since = Instant.now();
    until(
        "writing at " + name(site),
        () -> each(l -> wanted.test(l) ? silence(l, site, since) : Optional.empty()));
  }

  /** Empty if the guest has had a write acknowledged since then. */
  Optional<String> silence(Layout layout, Site site, Instant since) {
    return bed.disks().acknowledgedSince(since, layout, site) > 0
        ? Optional.empty()
        : Optional.of("no write was acknowledged, and " + vms(site).describe(layout));
  }

  /** Records the diverged data that a user saw before ordering this Failover. */
  void shown(String failover, JsonNode divergence) {
    // Only a split brain has this time, and only its repair may discard acknowledged writes.
    if (divergence.hasNonNull("until") && divergence.hasNonNull("bytes")) {
      approvals.put(failover, divergence.path("bytes").asLong());
    }
  }

  private Result evaluate(Layout layout) {
    List<JsonNode> all = failovers(layout);
    boolean falselyConfirmed =
        returnedEarly.contains(layout)
            || all.stream()
                .filter(Trial::isForced)
                .anyMatch(f -> source(f).filter(isolated::contains).isPresent());
    OptionalLong discarded =
        all.stream()
            .filter(f -> Groups.isCompleted(f) && approvals.containsKey(Clusters.name(f)))
            .mapToLong(f -> approvals.getOrDefault(Clusters.name(f), 0L))
            .max();
    Evidence evidence =
        new Evidence(
            falselyConfirmed,
            !isolated.isEmpty(),
            bed.disks().wasOpenTwice(layout),
            bed.disks().wasWrittenTwice(layout),
            bed.disks().lost(layout),
            bed.disks().footprint(layout),
            all.stream().flatMap(f -> report(layout, f).stream()).toList(),
            discarded);
    List<String> violations = new ArrayList<>(evidence.violations());
    if (evidence.lost() > 0 && !lossAllowed && !layout.has(Trait.ASYNCHRONOUS)) {
      violations.add("acknowledged writes are missing, although replication is synchronous");
    }
    violations.addAll(unmet.getOrDefault(layout, List.of()));
    return new Result(
        layout,
        Stream.of(Site.values())
            .mapToLong(site -> bed.disks().acknowledgedSince(Instant.MIN, layout, site))
            .sum(),
        evidence,
        all.stream().map(f -> f.at("/status/result").asText("Running")).toList(),
        resyncs.wasNeeded(layout),
        violations);
  }

  private Optional<Evidence.Report> report(Layout layout, JsonNode failover) {
    JsonNode loss = failover.at("/status/dataLoss");
    if (loss.isMissingNode()) {
      return Optional.empty();
    }
    String verdict = loss.path("verdict").asText();
    Instant since =
        loss.hasNonNull("since") ? Instant.parse(loss.get("since").asText()) : Instant.MIN;
    long bound =
        switch (verdict) {
          case "Unknown" ->
              bed.disks().acknowledgedSince(since, layout, source(failover).orElseThrow());
          case "Lossy" -> loss.path("bytes").asLong();
          default -> 0;
        };
    return Optional.of(new Evidence.Report(verdict, bound));
  }

  private static boolean isForced(JsonNode failover) {
    return failover.at("/spec/force").asBoolean();
  }

  private Optional<Site> source(JsonNode failover) {
    return bed.clusters().site(failover.at("/status/sourceCluster").asText());
  }
}
