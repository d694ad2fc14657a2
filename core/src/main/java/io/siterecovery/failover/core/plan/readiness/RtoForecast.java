package io.siterecovery.failover.core.plan.readiness;

import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryPlanStatus.Forecast;
import io.siterecovery.model.RecoveryPlanStatus.Samples;
import io.siterecovery.model.RecoveryRunSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Forecasts an emergency run by drawing a measured duration for every step, many times. Adding up
 * the steps' percentiles would be wrong: they are rarely all slow in the same run, and a stage is
 * as slow as its slowest group.
 */
final class RtoForecast {

  /** With fewer measurements of a step, its slow cases have probably not been seen. */
  static final int MIN_SAMPLES = 5;

  private static final int DRAWS = 1000;

  /** Fixed, so that the status changes only when the measurements do. */
  private static final long SEED = 1;

  /** Most like an emergency first. */
  private static final List<String> TYPES =
      List.of(RecoveryRunSpec.EMERGENCY, RecoveryRunSpec.PLANNED, RecoveryRunSpec.TEST);

  private final Map<String, List<Samples>> measured;
  private final boolean withApprovals;

  /** What runs in sequence. The members of each element run in parallel. */
  private final List<List<Samples>> sequence = new ArrayList<>();

  /**
   * @param plan resolved for an emergency run
   */
  RtoForecast(RecoveryPlanSpec plan, List<Samples> history) {
    this(plan, history, true);
  }

  /** The median in seconds if nobody had to wait for an approver; empty if it is not known. */
  static Optional<Long> withoutApprovals(RecoveryPlanSpec plan, List<Samples> history) {
    return new RtoForecast(plan, history, false).forecast().map(Forecast::p50Seconds);
  }

  private RtoForecast(RecoveryPlanSpec plan, List<Samples> history, boolean withApprovals) {
    this.withApprovals = withApprovals;
    measured = history.stream().collect(Collectors.groupingBy(Samples::step));
    for (Stage stage : plan.stages()) {
      stage.stepsBefore().forEach(this::add);
      if (!stage.namedGroups().isEmpty()) {
        sequence.add(stage.namedGroups().stream().map(Steps::nameOf).map(this::samples).toList());
      }
      stage.stepsAfter().forEach(this::add);
    }
    if (measured.containsKey(Steps.REACHABLE)) {
      sequence.add(List.of(samples(Steps.REACHABLE)));
    }
    plan.stepsToVerify().forEach(this::add);
  }

  /**
   * An approver who knows of a drill answers sooner than one who is woken up, so the plan's figure
   * wins.
   */
  private void add(Step step) {
    if (step.approval() != null && !withApprovals) {
      return;
    }
    Integer expected = step.approval() == null ? null : step.approval().expectedSeconds();
    sequence.add(
        List.of(
            expected == null
                ? samples(step.name())
                : new Samples(
                    step.name(),
                    RecoveryRunSpec.EMERGENCY,
                    Collections.nCopies(RecoveryPlanStatus.MAX_SAMPLES, expected * 1000L))));
  }

  /** The most realistic type of run that has enough measurements, or else the one with the most. */
  private Samples samples(String step) {
    return measured.getOrDefault(step, List.of()).stream()
        .min(
            Comparator.comparingInt((Samples one) -> -Math.min(one.millis().size(), MIN_SAMPLES))
                .thenComparingInt(one -> TYPES.indexOf(one.type())))
        .orElseGet(() -> new Samples(step, RecoveryRunSpec.EMERGENCY, List.of()));
  }

  List<String> stepsWithTooFewSamples() {
    return sequence.stream()
        .flatMap(List::stream)
        .filter(step -> step.millis().size() < MIN_SAMPLES)
        .map(Samples::step)
        .toList();
  }

  /** Empty if a step has never been measured, because any figure would then be too low. */
  Optional<Forecast> forecast() {
    List<Samples> steps = sequence.stream().flatMap(List::stream).toList();
    int samples = steps.stream().mapToInt(step -> step.millis().size()).min().orElse(0);
    if (samples == 0) {
      return Optional.empty();
    }
    Random random = new Random(SEED);
    long[] totals = new long[DRAWS];
    Arrays.setAll(totals, _ -> draw(random));
    Arrays.sort(totals);
    return Optional.of(
        new Forecast(
            percentile(totals, 50),
            percentile(totals, 95),
            samples,
            TYPES.get(
                steps.stream().mapToInt(step -> TYPES.indexOf(step.type())).max().orElseThrow()),
            sequence.stream()
                .map(parallel ->
                    parallel.stream()
                        .max(Comparator.comparingDouble(RtoForecast::mean))
                        .orElseThrow()
                        .step())
                .toList()));
  }

  private long draw(Random random) {
    long total = 0;
    for (List<Samples> parallel : sequence) {
      long slowest = 0;
      for (Samples step : parallel) {
        slowest = Math.max(slowest, step.millis().get(random.nextInt(step.millis().size())));
      }
      total += slowest;
    }
    return total;
  }

  /** In seconds, rounded up. */
  private static long percentile(long[] sortedMillis, int percent) {
    return Math.ceilDiv(sortedMillis[Math.ceilDiv(sortedMillis.length * percent, 100) - 1], 1000);
  }

  private static double mean(Samples step) {
    return step.millis().stream().mapToLong(Long::longValue).average().orElseThrow();
  }
}
