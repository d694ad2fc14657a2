package io.siterecovery.pgctl.failover;

import static io.siterecovery.model.ResourceKind.PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.PROTECTION_ZONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the command may say that there is nothing to repair. */
class ReprotectCommandTest {

  private final FakeClusters clusters;

  ReprotectCommandTest(@TempDir Path folder) throws IOException {
    clusters = new FakeClusters(folder);
  }

  @AfterEach
  void stop() {
    clusters.close();
  }

  @ParameterizedTest
  @CsvSource({
    "Healthy, False, NotSyncing, connected and in sync",
    "Degraded, True, Syncing, already being resynced"
  })
  void connected_replicas_need_no_repair(String health, String status, String reason, String text)
      throws Exception {
    group(health, status, reason);
    assertThat(reprotect()).isZero();
    assertThat(clusters.printed()).contains("✓ Nothing to repair", text);
  }

  @ParameterizedTest
  @CsvSource({
    "Degraded, Unknown, WasStandAlone, about the repair",
    "Degraded, False, NotSyncing, about the replicas",
    "Unknown, False, NotSyncing, about the replicas"
  })
  void replicas_that_cannot_be_seen_are_no_success(
      String health, String status, String reason, String cause) {
    group(health, status, reason);
    assertThatThrownBy(this::reprotect)
        .hasMessageContainingAll("cannot tell whether shop/web needs a repair", cause);
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void a_status_that_nothing_updates_is_no_success() {
    group("Healthy", "False", "NotSyncing");
    clusters.put(
        "three",
        PROTECTION_ZONE,
        "dr-prod/prod",
        "{spec: {primary: {name: one}, dr: {name: two}}, status: {reportedAt: '2020-01-01T00:00:00Z'}}");
    assertThatThrownBy(this::reprotect)
        .hasMessageContaining("has not updated the status since 2020");
  }

  private int reprotect() throws Exception {
    return clusters.run(ReprotectCommand::new, "web", "--discard", "--yes");
  }

  private void group(String health, String status, String reason) {
    clusters.put(
        "one",
        PROTECTION_GROUP,
        "web",
        """
        spec: {virtualMachines: [{name: db}]}
        status:
          activeCluster: one
          replicationHealth: %s
          conditions:
            - {type: Reprotecting, status: '%s', reason: %s, message: about the repair}
            - {type: ReplicationHealthy, status: Unknown, reason: Unknown, message: about the replicas}
        """
            .formatted(health, status, reason));
  }
}
