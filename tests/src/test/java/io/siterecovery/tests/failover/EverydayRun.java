package io.siterecovery.tests.failover;

import io.siterecovery.tests.failover.EverydayStep.Operation;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.opentest4j.MultipleFailuresError;

/**
 * One sequence of {@link EverydayE2E} in a sandbox of its own. A namespace that meets a fault drops
 * out, and the others go on, so that a long run finds several faults. Closing reports them.
 */
final class EverydayRun implements AutoCloseable {

  static final int STEPS_PER_ROUND = 12;

  private final String model;
  private final EverydayWorld world;
  private final Map<String, EverydayTeam> teams = new ConcurrentSkipListMap<>();
  private final List<List<EverydayStep>> played = new ArrayList<>();
  private final List<AssertionError> faults = new CopyOnWriteArrayList<>();

  EverydayRun(String model, List<String> namespaces) {
    this.model = model;
    world = new EverydayWorld(model, namespaces);
    namespaces.forEach(namespace -> teams.put(namespace, new EverydayTeam(world, namespace)));
  }

  /** Lets the namespaces take their steps, with the replacement of a node between the rounds. */
  void draw(long seed, int operations) {
    Random dice = new Random(seed);
    AtomicInteger left = new AtomicInteger(operations);
    while (left.get() > 0 && !teams.isEmpty()) {
      long round = dice.nextLong();
      played.add(new CopyOnWriteArrayList<>());
      atOnce((namespace, team) -> {
        Random own = new Random(round + 1_000_003L * namespace.hashCode());
        for (int i = 0; i < STEPS_PER_ROUND && left.getAndDecrement() > 0; i++) {
          take(team, team.choose(own));
        }
      });
      List<String> inUse = nodes().inUse();
      if (!inUse.isEmpty() && left.getAndDecrement() > 0) {
        String node = inUse.get(dice.nextInt(inUse.size()));
        play(List.of(new EverydayStep(Operation.REPLACE_NODE, "", node, "")));
      }
    }
  }

  void play(List<EverydayStep> round) {
    played.add(new CopyOnWriteArrayList<>());
    EverydayStep first = round.getFirst();
    if (first.operation() == Operation.REPLACE_NODE) {
      record(first);
      attempt(
          "all namespaces",
          teams::clear,
          () -> nodes().replace(first.subject(), work -> atOnce((_, team) -> work.accept(team))));
      atOnce((_, team) -> team.settleAndList());
    } else {
      atOnce((namespace, team) ->
          round.stream()
              .filter(step -> step.namespace().equals(namespace))
              .forEach(step -> take(team, step)));
    }
  }

  private EverydayNodes nodes() {
    return new EverydayNodes(world, List.copyOf(teams.values()), faults.isEmpty());
  }

  private void take(EverydayTeam team, EverydayStep step) {
    record(step);
    team.perform(step);
  }

  private void record(EverydayStep step) {
    played.getLast().add(step);
    System.out.printf("%s step %s%n", LocalTime.now(ZoneOffset.UTC), step);
  }

  private void atOnce(BiConsumer<String, EverydayTeam> work) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      teams.forEach((namespace, team) ->
          threads.execute(() ->
              attempt(
                  namespace, () -> teams.remove(namespace), () -> work.accept(namespace, team))));
    }
  }

  private void attempt(String who, Runnable dropOut, Runnable work) {
    try {
      work.run();
    } catch (AssertionError | LinkageError | RuntimeException e) {
      dropOut.run();
      String report = "%s, after its last step: %s".formatted(who, e.getMessage());
      System.out.printf(
          "%s fault in %s%n%s", LocalTime.now(ZoneOffset.UTC), report, world.status());
      faults.add(new AssertionError(report, e));
    }
  }

  @Override
  public void close() {
    String replay =
        "Replay this with -Deveryday.model=%s -Deveryday.replay='%s'"
            .formatted(model, EverydayStep.print(played));
    int operations = played.stream().mapToInt(List::size).sum();
    System.out.printf("%d operations, %d faults. %s%n", operations, faults.size(), replay);
    try (world) {
      if (!faults.isEmpty()) {
        MultipleFailuresError all = new MultipleFailuresError(replay, faults);
        faults.forEach(all::addSuppressed);
        throw all;
      }
    }
  }
}
