package io.siterecovery.failover;

import io.siterecovery.events.Topics;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.metrics.InstanceMetrics;
import io.siterecovery.failover.metrics.TenantMetrics;
import io.siterecovery.failover.runtime.ActiveTenantLimiter;
import io.siterecovery.failover.runtime.FailoverActivity;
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

/** The work of one deployment, on a virtual-thread context of its own. */
final class FailoverVerticle extends VerticleBase {

    /** The state of a deployment is compressed if it was not read for this long. */
    private static final Duration IDLE_TIME = Duration.ofSeconds(3);

    private static final long NONE = -1;

    private final TenantContext tenant;
    private final InstanceMetrics instanceMetrics;
    private final ActiveTenantLimiter limiter;
    private final FailoverActivity failovers;
    private volatile boolean ready;
    private long resting = NONE;
    private List<Subscription> subscriptions = List.of();
    private Optional<TenantWork> work = Optional.empty();
    private Optional<TenantMetrics> metrics = Optional.empty();

    FailoverVerticle(
            TenantContext tenant,
            InstanceMetrics instanceMetrics,
            ActiveTenantLimiter limiter,
            FailoverActivity failovers) {
        this.tenant = tenant;
        this.instanceMetrics = instanceMetrics;
        this.limiter = limiter;
        this.failovers = failovers;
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
                        new VertxTenantExecutor(vertx, context, limiter, failovers),
                        new Decisions.Core(),
                        RandomGenerator.getDefault());
        TenantMetrics counts = new TenantMetrics(is, tenant.clock(), meters, instanceMetrics);
        Subscription facts =
                tenant.reader()
                        .subscribeAhead(
                                Topics.clusters(is.name()),
                                is.name(),
                                event -> {
                                    starting.fact(event);
                                    counts.fact(event);
                                });
        Subscription drbd =
                tenant.reader().subscribeAhead(Topics.drbd(is.name()), is.name(), starting::drbd);
        subscriptions = List.of(facts, drbd);
        work = Optional.of(starting);
        metrics = Optional.of(counts);
        return Future.join(facts.caughtUp(), drbd.caughtUp())
                .onSuccess(
                        _ -> {
                            starting.begin();
                            resting = vertx.setPeriodic(IDLE_TIME.toMillis(), _ -> starting.rest());
                            limiter.started();
                            ready = true;
                        });
    }

    @Override
    public Future<?> stop() {
        if (ready) {
            limiter.stopped();
        }
        ready = false;
        vertx.cancelTimer(resting);
        subscriptions.forEach(Subscription::close);
        work.ifPresent(TenantWork::close);
        metrics.ifPresent(TenantMetrics::close);
        return Future.succeededFuture();
    }
}
