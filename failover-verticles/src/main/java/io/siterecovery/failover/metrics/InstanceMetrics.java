package io.siterecovery.failover.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sums of the metrics of all deployments of this instance. May be used from any thread. */
public final class InstanceMetrics {

  private final Set<TenantMetrics> running = ConcurrentHashMap.newKeySet();
  private @Nullable Meters meters;

  /** Registers the sums, once for all deployments. */
  public synchronized void register(MeterRegistry registry) {
    if (meters != null) {
      return;
    }
    Meters all = new Meters(registry, Map.of());
    meters = all;
    all.gauge(
        Metric.ALL_DATA_AT_RISK_BYTES,
        Map.of(),
        () -> unlessUnknown(running.stream().mapToLong(one -> one.sums().bytes()).sum()));
    all.gauge(
        Metric.ALL_DATA_AT_RISK_SECONDS,
        Map.of(),
        () ->
            unlessUnknown(
                running.stream().mapToLong(TenantMetrics::secondsAtRisk).max().orElse(0)));
    all.gauge(
        Metric.ALL_PROOF_AGE,
        Map.of(),
        () -> running.stream().mapToLong(TenantMetrics::lastTestAge).max().orElse(0));
    gaugesByLabel(all, Metric.ALL_GROUPS_TESTED, Label.PROOF, GroupCounts::testResults);
    gaugesByLabel(all, Metric.ALL_GROUPS, Label.STATE, GroupCounts::states);
    gaugesByLabel(all, Metric.ALL_GROUPS_HEALTH, Label.HEALTH, GroupCounts::healths);
  }

  private double unlessUnknown(long figure) {
    return GroupCounts.unlessUnknown(
        figure, running.stream().mapToInt(one -> one.sums().riskUnknown()).sum());
  }

  void add(TenantMetrics figures) {
    running.add(figures);
  }

  void remove(TenantMetrics figures) {
    running.remove(figures);
  }

  synchronized void count(Metric metric, Map<Label, String> labels) {
    if (meters != null) {
      meters.count(metric, labels);
    }
  }

  synchronized void record(Metric metric, Map<Label, String> labels, double amount) {
    if (meters != null) {
      meters.record(metric, labels, amount);
    }
  }

  private void gaugesByLabel(
      Meters all, Metric metric, Label label, Function<GroupCounts, Map<String, Integer>> counts) {
    for (String value : label.words()) {
      all.gauge(
          metric,
          Map.of(label, value),
          () ->
              running.stream()
                  .mapToInt(one -> counts.apply(one.sums()).getOrDefault(value, 0))
                  .sum());
    }
  }
}
