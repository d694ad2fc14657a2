package io.siterecovery.platform.flowcontrol;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Permits that tenants share, without a queue. A single tenant may hold all of them, and each
 * tenant has a guaranteed number. May be used from any thread.
 */
public final class TenantPermits {

  private final int permits;
  private final int guaranteed;
  private final AtomicInteger all = new AtomicInteger();
  private final Map<String, Integer> held = new ConcurrentHashMap<>();

  /**
   * Starts with all permits free.
   *
   * @param permits for all tenants together
   * @param guaranteed permits that each tenant may hold even if all others are taken
   */
  public TenantPermits(int permits, int guaranteed) {
    this.permits = permits;
    this.guaranteed = guaranteed;
  }

  /**
   * Takes a permit; returns false if there is none. Each permit must be returned with {@link
   * #release}.
   */
  public boolean tryAcquire(String tenant) {
    int own = held.merge(tenant, 1, Integer::sum);
    if (all.incrementAndGet() > permits && own > guaranteed) {
      release(tenant);
      return false;
    }
    return true;
  }

  public void release(String tenant) {
    all.decrementAndGet();
    held.computeIfPresent(tenant, (_, own) -> own == 1 ? null : own - 1);
  }
}
