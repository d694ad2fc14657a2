package io.siterecovery.watchers;

import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.vertx.core.Future;

/**
 * Publishes the state of a tenant's clusters and DRBD resources as facts on the tenant's topics.
 */
public final class WatchersModule implements ServiceModule {

  private final SharedVerticles<SiteStates> sites = new SharedVerticles<>();
  private final SharedVerticles<CommonObjects> clusters = new SharedVerticles<>();

  @Override
  public String name() {
    return "cluster-watchers";
  }

  /**
   * Starts before the modules that read facts. They would otherwise trust the completeness that an
   * earlier run published.
   */
  @Override
  public int order() {
    return -100;
  }

  @Override
  public Future<? extends TenantPart> start(TenantContext tenant) {
    return new TenantWatchers(tenant, sites, clusters).start();
  }
}
