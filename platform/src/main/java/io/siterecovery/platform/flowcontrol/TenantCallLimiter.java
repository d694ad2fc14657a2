package io.siterecovery.platform.flowcontrol;

import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the calls of one tenant to a cluster. While the physical cluster is unknown, the tenant
 * has a limiter of its own. Then it shares that of the cluster with other tenants.
 */
public final class TenantCallLimiter {

  private static final Duration SHORT = Duration.ofSeconds(5);

  private final ClusterCallLimiters limiters;
  private final String tenant;
  private volatile ClusterCallLimiter limiter = new ClusterCallLimiter();
  private volatile ClusterCallLimiter services = new ClusterCallLimiter();
  private volatile ClusterCallLimiter slowServices = new ClusterCallLimiter();

  /**
   * Starts with a limiter that is not shared.
   *
   * @param tenant uses its share of the cluster's limit
   */
  public TenantCallLimiter(ClusterCallLimiters limiters, String tenant) {
    this.limiters = limiters;
    this.tenant = tenant;
  }

  /** Sets the physical cluster. Calls that already wait stay in the previous limiter. */
  public void setSite(String site) {
    limiter = limiters.of(site);
    services = limiters.of(site + " services");
    slowServices = limiters.of(site + " services, long");
  }

  public <T> CompletableFuture<T> submit(Urgency urgency, Supplier<CompletableFuture<T>> call) {
    return limiter.submit(tenant, urgency, call);
  }

  /**
   * Limits requests to in-cluster services separately, so that a hung service cannot exhaust the
   * API server's permits.
   *
   * @param deadline of the request; long-running requests have their own limit, so that they do not
   *     block short ones
   */
  public <T> CompletableFuture<T> submitToService(
      Urgency urgency, Duration deadline, Supplier<CompletableFuture<T>> request) {
    ClusterCallLimiter by = deadline.compareTo(SHORT) > 0 ? slowServices : services;
    return by.submit(tenant, urgency, request);
  }
}
