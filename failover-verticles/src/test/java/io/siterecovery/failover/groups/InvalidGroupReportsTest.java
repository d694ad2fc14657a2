package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InvalidGroupReportsTest {

  private final TenantView view = new TenantView(_ -> {});
  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final List<Object> written = new ArrayList<>();

  /** A call to the unreachable site would delay reports about invalid groups of the other site. */
  @Test
  void invalid_groups_at_an_unreachable_site_are_reported_when_it_recovers() {
    listed("east", false);
    invalid("east", "lost");
    KubernetesApi cluster =
        SampleServices.answering(
            KubernetesApi.class,
            (method, arguments) -> {
              if (method.equals("patchStatus")) {
                written.add(arguments[2]);
              }
              return Future.failedFuture("no answer");
            });
    InvalidGroupReports reports =
        new InvalidGroupReports(SampleServices.of(view, cluster, new Decisions.Core(), time));
    reports.changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ofSeconds(1));
    assertThat(written).isEmpty();
    listed("east", true);
    reports.changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ofMillis(1));
    assertThat(written).containsExactly("lost");
  }

  private void listed(String site, boolean reachable) {
    view.apply(
        FactKey.reachability(site), new ReachabilityFact(reachable, true, Instant.EPOCH, site, ""));
  }

  private void invalid(String site, String name) {
    view.apply(
        new FactKey(site, ResourceKind.PROTECTION_GROUP.qualified(), "shop", name),
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            ResourceJson.mapper().createObjectNode(),
            ResourceJson.mapper().createObjectNode()));
  }
}
