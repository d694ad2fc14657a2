package io.siterecovery.failover.metrics;

import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import io.siterecovery.platform.Tenant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The findings and the sites of one deployment. They do not arrive through Kafka, because they must
 * report its outage too.
 */
public final class StatusMetrics {

  private final Meters meters;
  private final Set<Map<Label, String>> registered = new HashSet<>();

  private volatile Map<Map<Label, String>, Long> findings = Map.of();
  private volatile Map<String, String> sites = Map.of();
  private volatile Map<String, Integer> downNodes = Map.of();

  public StatusMetrics(Tenant tenant, Meters meters) {
    this.meters = meters;
    for (String status : Label.STATUS.words()) {
      Map.of("primary", tenant.primary(), "dr", tenant.dr())
          .forEach((role, name) ->
              meters.gauge(
                  Metric.SITE_STATUS,
                  Map.of(Label.SITE, role, Label.STATUS, status),
                  () -> sites.getOrDefault(name, "Unknown").equals(status) ? 1 : 0));
    }
  }

  public void update(ProtectionZoneStatus status) {
    sites =
        Optional.ofNullable(status.sites()).stream()
            .flatMap(List::stream)
            .collect(Collectors.toMap(SiteStatus::name, SiteStatus::verdict));
    findings =
        Optional.ofNullable(status.findings()).stream()
            .flatMap(List::stream)
            .collect(
                Collectors.groupingBy(
                    one -> Map.of(Label.SEVERITY, one.severity(), Label.FINDING, one.reason()),
                    Collectors.counting()));
    downNodes =
        Optional.ofNullable(status.findings()).stream()
            .flatMap(List::stream)
            .filter(one ->
                one.reason().equals("HostLost")
                    && one.severity().equals(Finding.CRITICAL)
                    && one.about() != null)
            .collect(
                Collectors.toMap(
                    one -> Objects.requireNonNull(one.about()).name(), Finding::count));
    for (String node : downNodes.keySet()) {
      if (registered.add(Map.of(Label.NODE, node))) {
        meters.gauge(
            Metric.NODE_DOWN_VMS, Map.of(Label.NODE, node), () -> downNodes.getOrDefault(node, 0));
      }
    }
    for (Map<Label, String> labels : findings.keySet()) {
      if (registered.add(labels)) {
        meters.gauge(Metric.FINDINGS, labels, () -> findings.getOrDefault(labels, 0L));
      }
    }
  }
}
