package io.siterecovery.pgctl.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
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

/** An emergency dry run of a group whose resources and replicas are not in sync. */
class DryRunTest {

  private static final String GROUP =
      """
      spec: {virtualMachines: [{name: db}]}
      status:
        activeCluster: one
        replicationHealth: Degraded
        conditions: [{type: Synced, status: "False", reason: NotCopied, message: PVC logs is not synced}]
      """;

  private final Path folder;

  DryRunTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void what_a_ready_failover_does_not_need_is_a_warning() throws IOException {
    assertThat(report("Completed"))
        .contains(
            "Ready for failover: YES",
            "⚠ VM definitions exist",
            "PVC logs is not synced",
            "⚠ DRBD replication healthy")
        .doesNotContain("✗");
  }

  @Test
  void a_refusal_shows_the_checks_as_failed() throws IOException {
    assertThat(report("Failed"))
        .contains("Ready for failover: NO", "✗ VM definitions exist", "✗ DRBD replication healthy");
  }

  private String report(String state) throws IOException {
    try (FakeClusters clusters = new FakeClusters(folder)) {
      clusters.put("one", ResourceKind.PROTECTION_GROUP, "web", GROUP);
      clusters.put("two", ResourceKind.PROTECTION_GROUP, "web", GROUP);
      Connection connection = clusters.connection();
      var location =
          new FailoverLocation(
              connection.workloads().getFirst().api(),
              "shop",
              new GroupName("shop", "web"),
              Optional.empty());
      new DryRun(connection, location, new FailoverRequest("two", true, false, false, true, null))
          .report(
              ResourceJson.mapper()
                  .readValue("{\"state\": \"%s\"}".formatted(state), FailoverStatus.class));
      return clusters.printed();
    }
  }
}
