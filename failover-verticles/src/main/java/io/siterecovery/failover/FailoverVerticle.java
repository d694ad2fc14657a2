package io.siterecovery.failover;

import io.siterecovery.events.Topics;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.metrics.InstanceMetrics;
import io.siterecovery.failover.metrics.PoolMetrics;
import io.siterecovery.failover.metrics.StatusMetrics;
import io.siterecovery.failover.metrics.TenantMetrics;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Subscription;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.TenantContext;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Runs one deployment on its own virtual-thread context. */
final class FailoverVerticle extends VerticleBase {

  /** Counting reads every VM, so it is not done for each change. */
  private static final Duration COUNT_INTERVAL = Duration.ofSeconds(15);

  private final TenantContext tenant;
  private final InstanceMetrics instanceMetrics;
  private volatile boolean ready;
  private List<Subscription> subscriptions = List.of();
  private Optional<TenantWork> work = Optional.empty();
  private Optional<TenantMetrics> metrics = Optional.empty();

  FailoverVerticle(TenantContext tenant, InstanceMetrics instanceMetrics) {
    this.tenant = tenant;
    this.instanceMetrics = instanceMetrics;
  }

  boolean isReady() {
    return ready;
  }

  @Override
  public Future<?> start() {
    Tenant is = tenant.tenant();
    Meters meters = Meters.of(tenant);
    TenantWork starting =
        new TenantWork(
            Ports.of(tenant, meters::count),
            new VertxTenantExecutor(vertx, context),
            new Decisions.Core(),
            RandomGenerator.getDefault());
    starting.onStatus(new StatusMetrics(is, meters)::update);
    starting.onPools(new PoolMetrics(is, meters)::update);
    TenantMetrics counts = new TenantMetrics(is, tenant.clock(), meters, instanceMetrics);
    Subscription facts =
        tenant
            .reader()
            .subscribe(
                Topics.clusters(is.name()),
                is.name(),
                event -> {
                  starting.fact(event);
                  counts.fact(event);
                });
    Subscription drbd =
        tenant.reader().subscribe(Topics.drbd(is.name()), is.name(), starting::drbd);
    subscriptions = List.of(facts, drbd);
    work = Optional.of(starting);
    metrics = Optional.of(counts);
    return Future.join(facts.caughtUp(), drbd.caughtUp())
        .onSuccess(_ -> {
          starting.start();
          // Vert.x cancels the timer when the verticle is undeployed.
          vertx.setPeriodic(
              COUNT_INTERVAL.toMillis(),
              _ -> starting.unprotectedVms().ifPresent(counts::unprotected));
          ready = true;
        });
  }

  @Override
  public Future<?> stop() {
    ready = false;

    subscriptions.forEach(Subscription::close);
    work.ifPresent(TenantWork::close);
    metrics.ifPresent(TenantMetrics::close);
    return Future.succeededFuture();
  }
}
