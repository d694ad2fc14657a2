package io.siterecovery.failover;

import io.siterecovery.failover.guard.OutageReleases;
import io.siterecovery.failover.runtime.Counters;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Lets protected VMs restart after a reboot while Kafka is down. */
public final class OutageModule implements ServiceModule {
  @Override
  public String name() {
    return "outage-releases";
  }

  @Override
  public boolean isForKafkaOutages() {
    return true;
  }

  @Override
  public Future<? extends TenantPart> start(TenantContext tenant) {
    Context context = tenant.vertx().getOrCreateContext();
    OutageReleases releases =
        new OutageReleases(
            Ports.of(tenant, Counters.NONE),
            new VertxTenantExecutor(tenant.vertx(), context),
            RandomGenerator.getDefault());
    releases.start();
    return Future.succeededFuture(new Running(releases));
  }

  private record Running(OutageReleases releases) implements TenantPart {
    @Override
    public Future<?> stop() {
      releases.close();
      return Future.succeededFuture();
    }

    @Override
    public Optional<String> notReady() {
      return Optional.empty();
    }
  }
}
