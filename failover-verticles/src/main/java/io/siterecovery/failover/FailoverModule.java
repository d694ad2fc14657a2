package io.siterecovery.failover;

import io.siterecovery.failover.metrics.InstanceMetrics;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import java.util.Optional;

/** Deploys one verticle per deployment, which reconciles that deployment's groups. */
public final class FailoverModule implements ServiceModule {

  private final InstanceMetrics instanceMetrics = new InstanceMetrics();

  @Override
  public String name() {
    return "failover-verticles";
  }

  @Override
  public Future<? extends TenantPart> start(TenantContext tenant) {
    instanceMetrics.register(tenant.metrics());
    FailoverVerticle verticle = new FailoverVerticle(tenant, instanceMetrics);
    DeploymentOptions options =
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
    return tenant
        .vertx()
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
      return verticle.isReady()
          ? Optional.empty()
          : Optional.of("loading cluster state from Kafka");
    }
  }
}
