package io.siterecovery.tenants.reconciler;

import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Exports the age of each Kafka password, so that overdue rotations can be detected. */
final class KafkaPasswordAges {

  private final MeterRegistry metrics;
  private final Clock clock;
  private final Map<Map<Label, String>, Meters> shown = new HashMap<>();

  KafkaPasswordAges(MeterRegistry metrics, Clock clock) {
    this.metrics = metrics;
    this.clock = clock;
    new Meters(metrics, Map.of())
        .gauge(
            Metric.ALL_KAFKA_CREDENTIAL_AGE,
            Map.of(),
            () -> Meters.values(metrics, Metric.KAFKA_CREDENTIAL_AGE).max().orElse(0));
  }

  /**
   * Sets when a password was last changed.
   *
   * @param deployment empty: the agents of a physical cluster use it
   */
  void update(String deployment, String secret, Instant changed) {
    forget(deployment, secret);
    Map<Label, String> labels = Map.of(Label.TENANT, deployment, Label.SECRET, secret);
    Meters meters = new Meters(metrics, labels);
    meters.gauge(
        Metric.KAFKA_CREDENTIAL_AGE,
        Map.of(),
        () -> Duration.between(changed, clock.instant()).toSeconds());
    shown.put(labels, meters);
  }

  void forget(String deployment, String secret) {
    Meters meters = shown.remove(Map.of(Label.TENANT, deployment, Label.SECRET, secret));
    if (meters != null) {
      meters.close();
    }
  }
}
