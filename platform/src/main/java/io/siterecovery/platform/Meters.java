package io.siterecovery.platform;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.siterecovery.platform.Metric.Kind;
import io.siterecovery.platform.Metric.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/**
 * The metrics of one owner, such as a tenant or a topic. They are created from the table {@link
 * Metric} and removed when the owner closes them. May be used from any thread.
 */
public final class Meters implements AutoCloseable {

  private final MeterRegistry registry;
  private final Map<Label, String> owner;
  private final Set<Meter> registered = ConcurrentHashMap.newKeySet();
  private boolean closed;

  /**
   * Prepares the metrics of an owner.
   *
   * @param owner labels that all its metrics have
   */
  public Meters(MeterRegistry registry, Map<Label, String> owner) {
    this.registry = registry;
    this.owner = Map.copyOf(owner);
  }

  /** The metrics of a tenant. */
  public static Meters of(TenantContext tenant) {
    return new Meters(tenant.metrics(), Map.of(Label.TENANT, tenant.tenant().name()));
  }

  /**
   * Registers a gauge.
   *
   * @param value called at each scrape, on the scraping thread
   * @param labels values for those labels of the metric that the owner does not set
   */
  public void gauge(Metric metric, Map<Label, String> labels, Supplier<? extends Number> value) {
    check(metric, Kind.GAUGE);
    registered(() ->
        Gauge.builder(metric.meterName(), value::get)
            .description(metric.description())
            .tags(tags(metric, labels))
            .register(registry));
  }

  /** Removes a gauge whose subject is gone. */
  public void remove(Metric metric, Map<Label, String> labels) {
    for (Meter meter : registry.find(metric.meterName()).tags(tags(metric, labels)).meters()) {
      registered.remove(meter);
      registry.remove(meter);
    }
  }

  /** Registers a counter that something else increments. */
  public void counter(Metric metric, LongSupplier value) {
    check(metric, Kind.COUNTER);
    // Micrometer holds the object weakly and the function strongly, so the function has the value.
    registered(() ->
        FunctionCounter.builder(metric.meterName(), metric, _ -> (double) value.getAsLong())
            .description(metric.description())
            .tags(tags(metric, Map.of()))
            .register(registry));
  }

  public void count(Metric metric, Map<Label, String> labels) {
    check(metric, Kind.COUNTER);
    registered(() ->
            Counter.builder(metric.meterName())
                .description(metric.description())
                .tags(tags(metric, labels))
                .register(registry))
        .ifPresent(Counter::increment);
  }

  /**
   * Adds a value to a summary.
   *
   * @param amount in the unit of the metric
   */
  public void record(Metric metric, Map<Label, String> labels, double amount) {
    check(metric, Kind.SUMMARY);
    registered(() ->
            DistributionSummary.builder(metric.meterName())
                .description(metric.description())
                .tags(tags(metric, labels))
                .register(registry))
        .ifPresent(summary -> summary.record(amount));
  }

  /**
   * The present values of a gauge, for all owners.
   *
   * @param metric a gauge
   */
  public static DoubleStream values(MeterRegistry registry, Metric metric) {
    return registry.find(metric.meterName()).gauges().stream().mapToDouble(Gauge::value);
  }

  /** Removes all metrics of the owner. Values that are recorded later are ignored. */
  @Override
  public synchronized void close() {
    closed = true;
    registered.forEach(registry::remove);
    registered.clear();
  }

  private synchronized <M extends Meter> Optional<M> registered(Supplier<M> factory) {
    if (closed) {
      return Optional.empty();
    }
    M meter = factory.get();
    registered.add(meter);
    return Optional.of(meter);
  }

  private Tags tags(Metric metric, Map<Label, String> labels) {
    List<Tag> tags = new ArrayList<>();
    for (Label label : metric.labels()) {
      String value = labels.containsKey(label) ? labels.get(label) : owner.get(label);
      if (value == null) {
        throw new IllegalArgumentException(metric + " needs a value for " + label);
      }
      tags.add(Tag.of(label.key(), label.bounded(value)));
    }
    return Tags.of(tags);
  }

  private static void check(Metric metric, Kind kind) {
    if (metric.kind() != kind) {
      throw new IllegalArgumentException(metric + " is a " + metric.kind());
    }
  }
}
