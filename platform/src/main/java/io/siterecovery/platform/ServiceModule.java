package io.siterecovery.platform;

import io.vertx.core.Future;

/**
 * A module of the control plane. {@link java.util.ServiceLoader} finds it, so that modules do not
 * depend on each other.
 */
public interface ServiceModule {

  /** Short name for logs, metrics and {@code /readyz}. */
  String name();

  /** Modules start in ascending order, for each tenant. */
  default int order() {
    return 0;
  }

  /**
   * Whether the module runs only while Kafka is down. No deployments are assigned then, so every
   * instance starts it for all tenants. It must not use Kafka, and its metrics are not exported.
   */
  default boolean isForKafkaOutages() {
    return false;
  }

  /**
   * Starts the module's part for one tenant. Called on the tenant's own virtual-thread context, so
   * it may wait.
   *
   * @return if it fails, the platform stops all parts of this tenant and starts them again later,
   *     with exponential back-off
   */
  Future<? extends TenantPart> start(TenantContext tenant);
}
