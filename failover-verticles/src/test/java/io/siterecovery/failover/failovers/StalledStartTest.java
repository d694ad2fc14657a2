package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.StorageReader;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.KubernetesApi;
import java.time.Instant;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StalledStartTest {
  private final DeploymentServices services =
      SampleServices.of(
          new TenantView(_ -> {}),
          SampleServices.answering(KubernetesApi.class, (_, _) -> null),
          SampleServices.answering(Decisions.class, (_, _) -> null),
          new ManualTime(Instant.EPOCH));

  @Test
  void a_start_that_is_only_slow_is_checked_less_and_less_often() {
    var start = new StalledStart();
    var reader = new StorageReader(services.ports(), services.runtime());
    var checks = new TreeSet<Long>();

    for (int second = 0; second < 100; second++) {
      start.check(
          reader,
          services.views().observe(new GroupId("shop", "web"), "me", Instant.ofEpochSecond(second)),
          new ClusterId("west"),
          () -> {});
      checks.add(start.due().orElseThrow().getEpochSecond());
    }

    assertThat(checks).containsExactly(10L, 30L, 70L, 110L);
    assertThat(start.hint()).isEmpty();
  }
}
