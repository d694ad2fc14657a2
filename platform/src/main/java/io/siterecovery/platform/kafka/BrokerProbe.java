package io.siterecovery.platform.kafka;

import io.siterecovery.platform.KafkaOutage;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthenticationException;

/**
 * Checks whether the brokers are reachable, so that an outage is not blamed on the node agents. It
 * probes on demand, once for all deployments. Thread-safe.
 */
final class BrokerProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /** Covers the 15 s until lost topics and users are created again, and the agents' retries. */
  static final Duration RECONNECT_TIME = Duration.ofSeconds(45);

  private final Supplier<Future<Void>> probe;
  private final LongSupplier nanos;
  private Optional<KafkaOutage> outage = Optional.empty();
  private boolean probing;
  private long probedAt;
  private long failedAt;
  private volatile boolean delivered;

  BrokerProbe(Supplier<Future<Void>> probe, LongSupplier nanos) {
    this.probe = probe;
    this.nanos = nanos;
    this.probedAt = nanos.getAsLong() - INTERVAL.toNanos();
  }

  /** The result of the last probe. Starts the next one if it is due. */
  synchronized Optional<KafkaOutage> outage() {
    if (!probing && nanos.getAsLong() - probedAt >= INTERVAL.toNanos()) {
      probing = true;
      delivered = false;
      probe
          .get()
          .timeout(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
          .onComplete(_ -> succeeded(), this::failed);
    }
    return outage;
  }

  /** The brokers have delivered records, so a probe that times out is only late itself. */
  void delivered() {
    delivered = true;
  }

  private synchronized void succeeded() {
    probing = false;
    probedAt = nanos.getAsLong();
    outage =
        outage
            .filter(_ -> probedAt - failedAt < RECONNECT_TIME.toNanos())
            .map(last -> new KafkaOutage(last.reason(), true));
  }

  private synchronized void failed(Throwable cause) {
    if (delivered && !(cause instanceof AuthenticationException)) {
      succeeded();
      return;
    }
    probing = false;
    probedAt = nanos.getAsLong();
    failedAt = probedAt;
    String reason =
        cause instanceof AuthenticationException
            ? "the brokers rejected the control plane's credentials"
            : "no broker responds";
    outage = Optional.of(new KafkaOutage(reason, false));
  }
}
