package io.siterecovery.platform.server;

import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.sharding.PartitionAssignment;
import io.siterecovery.platform.sharding.PartitionMembership;
import io.siterecovery.platform.tenants.Tenants;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the modules for Kafka outages while this instance cannot use Kafka. Kafka assigns the
 * deployments, so an instance that starts during an outage gets none, and those of one that stops
 * are not reassigned. Each instance therefore takes all deployments that its mode allows.
 */
final class OutageTenants {
  private static final Logger LOG = LoggerFactory.getLogger(OutageTenants.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Brokers that respond can still refuse the consumer group. A normal join is much quicker. */
  private static final int CHECKS_WITHOUT_ASSIGNMENT = 15;

  private final Vertx vertx;
  private final EventWriter kafka;
  private final PartitionMembership membership;
  private final Supplier<Tenants> create;
  private Optional<Tenants> running = Optional.empty();
  private long unassigned;
  private long timer = -1;

  OutageTenants(
      Vertx vertx, EventWriter kafka, PartitionMembership membership, Supplier<Tenants> create) {
    this.vertx = vertx;
    this.kafka = kafka;
    this.membership = membership;
    this.create = create;
  }

  /** All work happens on the context of this call. */
  void start() {
    timer = vertx.setPeriodic(INTERVAL.toMillis(), _ -> check());
  }

  /** Must be called on the context of {@link #start()}. */
  Future<Void> stop() {
    vertx.cancelTimer(timer);
    return stopTenants();
  }

  private void check() {
    unassigned = membership.notReady().isPresent() ? unassigned + 1 : 0;
    // An outage that has just ended still counts, because facts arrive only after a reconnect.
    boolean needed = kafka.outage().isPresent() || unassigned > CHECKS_WITHOUT_ASSIGNMENT;
    if (needed && running.isEmpty()) {
      LOG.atWarn().log("Kafka is unavailable; releasing the boots of nodes without it");
      Tenants all = create.get();
      running = Optional.of(all);
      all.share(new PartitionAssignment(membership.share().mode(), 1, Set.of(0)));
      all.start();
    } else if (!needed) {
      stopTenants();
    }
  }

  private Future<Void> stopTenants() {
    Future<Void> stopped = running.map(Tenants::stop).orElseGet(Future::succeededFuture);
    running = Optional.empty();
    return stopped;
  }
}
