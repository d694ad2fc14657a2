package io.siterecovery.pgctl.group;

import static io.siterecovery.model.ResourceKind.PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.PROTECTION_ZONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that only read a group's status report no success from an absent or old one. */
class OutdatedStatusTest {

  private static final String SPEC = "spec: {virtualMachines: [{name: db}]}\n";
  private static final String READY =
      """
      status:
        activeCluster: one
        replicationHealth: Healthy
        conditions:
          - {type: ValidationFailed, status: 'False', reason: Valid, message: ''}
          - {type: Synced, status: 'True', reason: Copied, message: synced}
          - {type: ReadyForFailover, status: 'True', reason: Ready, message: ready}
      """;

  private final FakeClusters clusters;

  OutdatedStatusTest(@TempDir Path folder) throws IOException {
    clusters = new FakeClusters(folder);
    clusters.put("one", PROTECTION_GROUP, "web", SPEC + READY);
    clusters.put("two", PROTECTION_GROUP, "web", SPEC + READY);
  }

  @AfterEach
  void stop() {
    clusters.close();
  }

  @Test
  void a_group_without_a_status_passes_no_check() throws Exception {
    clusters.put("one", PROTECTION_GROUP, "web", SPEC);
    assertThat(clusters.run(ValidateCommand::new, "pg", "web")).isOne();
    assertThat(clusters.printed()).contains("Not validated yet").doesNotContain("✓ PVCs are bound");
  }

  @Test
  void a_group_is_not_validated_while_the_control_plane_is_down() throws Exception {
    assertThat(clusters.run(ValidateCommand::new, "pg", "web")).isZero();
    stopControlPlane();
    assertThat(clusters.run(ValidateCommand::new, "pg", "web")).isOne();
    assertThat(clusters.printed()).contains("Unknown: the control plane has not updated");
  }

  @Test
  void a_group_is_not_synced_while_the_control_plane_is_down() throws Exception {
    assertThat(clusters.run(SyncCommand::new, "pg", "web", "--timeout", "2")).isZero();
    stopControlPlane();
    assertThat(clusters.run(SyncCommand::new, "pg", "web", "--timeout", "2")).isOne();
    assertThat(clusters.printed()).contains("Cannot tell whether the group is synced");
  }

  private void stopControlPlane() {
    clusters.put(
        "three",
        PROTECTION_ZONE,
        "dr-prod/prod",
        "{spec: {primary: {name: one}, dr: {name: two}}, status: {reportedAt: '2020-01-01T00:00:00Z'}}");
  }
}
