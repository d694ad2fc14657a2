package io.siterecovery.failover;

import io.siterecovery.failover.metrics.InstanceMetrics;
import io.siterecovery.failover.runtime.ActiveTenantLimiter;
import io.siterecovery.failover.runtime.FailoverActivity;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import java.util.Optional;

/** Starts the verticle of a deployment, which decides and acts for its groups. */
public final class FailoverModule implements ServiceModule {

    private final InstanceMetrics instanceMetrics = new InstanceMetrics();
    private final ActiveTenantLimiter limiter = ActiveTenantLimiter.ofProcess();
    private final FailoverActivity failovers = new FailoverActivity(System::nanoTime);

    @Override
    public String name() {
        return "failover-verticles";
    }

    @Override
    public boolean hasRoom() {
        return !limiter.isFull();
    }

    @Override
    public void startsWait(boolean now) {
        limiter.startsWait(now);
    }

    @Override
    public Future<? extends TenantPart> start(TenantContext tenant) {
        instanceMetrics.shownIn(tenant.metrics());
        FailoverVerticle verticle =
                new FailoverVerticle(tenant, instanceMetrics, limiter, failovers);
        DeploymentOptions options =
                new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
        return tenant.vertx()
                .deployVerticle(verticle, options)
                .map(id -> new Running(tenant, verticle, id));
    }

    private record Running(TenantContext tenant, FailoverVerticle verticle, String deployment)
            implements TenantPart {

        @Override
        public Future<?> stop() {
            return tenant.vertx().undeploy(deployment);
        }

        @Override
        public Optional<String> notReady() {
            return verticle.isReady() ? Optional.empty() : Optional.of("the view is being rebuilt");
        }
    }
}
