package io.siterecovery.failover.metrics;

import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import io.siterecovery.platform.Tenant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The free space of the storage pools that hold one deployment's replicas. */
public final class PoolMetrics {

  private final Tenant tenant;
  private final Meters meters;
  private volatile Map<Map<Label, String>, Double> ratios = Map.of();

  public PoolMetrics(Tenant tenant, Meters meters) {
    this.tenant = tenant;
    this.meters = meters;
  }

  public void update(List<PoolReading> pools) {
    Map<Map<Label, String>, Double> next = new HashMap<>();
    for (PoolReading pool : pools) {
      // An old figure would look like a pool that has stopped filling.
      Optional<PoolSpace> current = pool.space().filter(_ -> pool.isCurrent());
      next.put(
          labels(pool, "data"), current.map(PoolSpace::dataFreePercent).orElse(Double.NaN) / 100);
      if (pool.space().flatMap(PoolSpace::thin).isPresent()) {
        next.put(
            labels(pool, "metadata"),
            current.map(space -> space.metadataFreePercent().orElse(Double.NaN)).orElse(Double.NaN)
                / 100);
      }
    }
    Map<Map<Label, String>, Double> before = ratios;
    ratios = next;
    before.keySet().stream()
        .filter(labels -> !next.containsKey(labels))
        .forEach(labels -> meters.remove(Metric.POOL_FREE_RATIO, labels));
    next.keySet().stream()
        .filter(labels -> !before.containsKey(labels))
        .forEach(labels ->
            meters.gauge(
                Metric.POOL_FREE_RATIO, labels, () -> ratios.getOrDefault(labels, Double.NaN)));
  }

  private Map<Label, String> labels(PoolReading pool, String space) {
    return Map.of(
        Label.SITE,
        pool.site().equals(tenant.primary()) ? "primary" : "dr",
        Label.NODE,
        pool.node(),
        Label.POOL,
        pool.pool().orElse(""),
        Label.SPACE,
        space);
  }
}
