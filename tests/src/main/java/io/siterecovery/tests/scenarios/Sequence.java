package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * One or two random faults, and random failovers of four groups before or after the last of them.
 * The seed decides the steps; it cannot decide how the processes are scheduled.
 */
record Sequence(List<Step> steps) {

  /** Faults are repaired after this time even if failovers still wait. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** DRBD notices a fault within some pauses, and not within others. */
  private static final int MAX_PAUSE_MILLIS = 5000;

  private static final int MAX_HEAD_START_MILLIS = 1000;

  /** The other groups only live through the faults. */
  private static final int FAILOVERS = 4;

  enum Order {
    PLANNED,
    EMERGENCY,
    /** With {@code force: true}, whether or not the source is off. */
    CONFIRMED
  }

  sealed interface Step {
    Duration pause();
  }

  record Inject(Fault fault, Duration pause) implements Step {}

  /** A group is ordered to the site at which it does not run. */
  record Orders(Map<Layout, Order> orders, Duration pause) implements Step {}

  static Sequence of(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    Site site = pick(random, List.of(Site.values()));
    List<Step> steps = new ArrayList<>();
    steps.add(new Inject(fault(random, site), pause(random, MAX_PAUSE_MILLIS)));
    if (random.nextInt(3) == 0) {
      // At the other site, because a machine that is off cannot fail again.
      steps.add(new Inject(fault(random, site.other()), pause(random, MAX_PAUSE_MILLIS)));
    }
    Map<Layout, Order> orders = new TreeMap<>(Comparator.comparingInt(Layout.OF_SANDBOX::indexOf));
    List<Order> weighted =
        List.of(Order.PLANNED, Order.EMERGENCY, Order.CONFIRMED, Order.CONFIRMED);
    List<Layout> layouts = new ArrayList<>(Layout.OF_SANDBOX);
    Collections.shuffle(layouts, random);
    layouts.subList(0, FAILOVERS).forEach(layout -> orders.put(layout, pick(random, weighted)));
    int position = random.nextInt(4) == 0 ? steps.size() - 1 : steps.size();
    steps.add(position, new Orders(orders, pause(random, MAX_HEAD_START_MILLIS)));
    return new Sequence(List.copyOf(steps));
  }

  private static Fault fault(RandomGenerator random, Site site) {
    String node = pick(random, site.sandboxNodes());
    return pick(
        random,
        List.of(
            new Fault.LinkCut(),
            new Fault.LinkCut(),
            new Fault.NodeCut(site, node),
            new Fault.Isolation(site),
            new Fault.Isolation(site),
            new Fault.SitePower(site),
            new Fault.NodePower(site, node),
            new Fault.AgentStop(node)));
  }

  private static Duration pause(RandomGenerator random, int maxMillis) {
    return Duration.ofMillis(random.nextInt(maxMillis));
  }

  private static <T> T pick(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void run(Trial trial) {
    Map<Layout, Site> sites = new HashMap<>();
    Layout.OF_SANDBOX.forEach(layout -> sites.put(layout, trial.site(layout).orElseThrow()));
    for (Step step : steps) {
      switch (step) {
        case Inject inject -> trial.inject(inject.fault());
        case Orders orders ->
            orders
                .orders()
                .forEach((layout, order) ->
                    request(trial, layout, order, requireNonNull(sites.get(layout))));
      }
      trial.bed().session().last(step.pause());
    }
    trial.within(TIMEOUT, trial::unfinished);
  }

  private static void request(Trial trial, Layout layout, Order order, Site source) {

    String type = order == Order.PLANNED ? "planned" : "emergency";
    String name =
        trial
            .bed()
            .groups()
            .request(
                layout,
                source.other(),
                spec -> spec.put("failoverType", type).put("force", order == Order.CONFIRMED));
    trial.log("order %s %s to %s".formatted(name, order, trial.name(source.other())));
  }

  @Override
  public String toString() {
    return steps.stream()
        .map(step -> step instanceof Inject inject ? inject.fault().toString() : "failovers")
        .collect(Collectors.joining(", "));
  }
}
