package io.siterecovery.pgctl.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.resource.GroupName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailoverMonitorTest {

  @Test
  void a_failover_is_watched_on_the_quorum_cluster_when_its_own_cluster_is_lost(
      @TempDir Path folder) throws IOException {
    try (FakeClusters fake = new FakeClusters(folder)) {
      fake.put(
          "three", ResourceKind.PROTECTION_ZONE, "dr-mine/mine", "spec: {primary: {name: one}}");
      fake.put(
          "three",
          ResourceKind.FAILOVER,
          "dr-mine/one.shop.move",
          "status: {state: Completed, phase: Completed, result: Moved, targetCluster: two}");
      Connection clusters = fake.connection();
      FailoverLocation primary =
          new FailoverLocation(
              clusters.sites().getFirst().api(),
              "shop",
              new GroupName("shop", "web"),
              Optional.empty());
      fake.down.add("one");

      new FailoverMonitor(
              clusters, primary, new FailoverRequest("dr", false, false, false, false, null), 30)
          .follow("move");

      assertThat(fake.printed()).contains("Failover completed successfully!");
    }
  }
}
