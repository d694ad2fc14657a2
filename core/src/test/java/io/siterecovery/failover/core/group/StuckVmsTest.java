package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.StopObstacles;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.StuckVms;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StuckVmsTest extends GroupScene {

  private static final ObjectMeta META = new ObjectMeta("vmi", "1", 1, NOW, null, Map.of());

  @Test
  void a_lost_host_is_reported_with_its_vms() {
    settled();
    assertThat(StuckVms.of(observe(), TARGET)).isEqualTo(StopObstacles.NOTHING);
    NodeReport here = sourceReport();
    replication =
        replication(
            new NodeReport(SOURCE, "site1", "n1", here.state(), new Heartbeat.Missing(), 100),
            with(
                targetReport(),
                s -> peer(s, p -> peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L))));
    assertThat(StuckVms.of(observe(), TARGET).hosts()).isEqualTo(Map.of("n1", Set.of("vm")));
    assertThat(condition(statuses().getFirst(), "ReadyForFailover").message())
        .startsWith("vm cannot be stopped on cluster1 because node n1 is unreachable");
  }

  /** The VMI has no node until the guest starts, and never gets one on a dead host. */
  @Test
  void a_vm_that_was_starting_is_where_its_launcher_pod_is() {
    assertThat(starting(pod("n1")).hosts()).containsExactly("n1");
    assertThat(starting(pod("n1"), pod(null)).hosts()).containsExactly("", "n1");
    assertThat(starting().hosts()).containsExactly("");
  }

  private static Member starting(LauncherPodFact... pods) {
    return new Member(
        "vm",
        Optional.empty(),
        Optional.of(new VirtualMachineInstanceFact(META, "Scheduling", null, false, Map.of())),
        List.of(pods),
        List.of(),
        Optional.empty());
  }

  private static LauncherPodFact pod(@Nullable String node) {
    return new LauncherPodFact(META, "vm", "Pending", node, null);
  }

  /** For example an attachment of a dead host, or one with a finalizer that is never removed. */
  @Test
  void a_stale_attachment_is_reported_once_it_persists() {
    settled();
    source.attachedTo = "n9";
    assertThat(StuckVms.of(observe(), TARGET)).isEqualTo(StopObstacles.NOTHING);
    assertThat(StuckVms.of(observe().at(NOW.plusSeconds(31)), TARGET).attachments())
        .singleElement()
        .asString()
        .contains("VolumeAttachment attachment: disk vm-disk of VM vm on host n9");

    source.clockAhead = Duration.ofMinutes(-5);
    assertThat(StuckVms.of(observe().at(NOW.plusSeconds(300)), TARGET).attachments())
        .as("its deletion has only just begun, by the site's clock")
        .isEmpty();
  }

  @Test
  void a_snapshot_that_runs_is_waited_for() {
    settled();
    source.lockedBy = "VirtualMachineSnapshot nightly";
    assertThat(condition(statuses().getFirst(), "ReadyForFailover"))
        .satisfies(c -> assertThat(c.status()).isEqualTo("Unknown"))
        .satisfies(c -> assertThat(c.reason()).isEqualTo("SnapshotRunning"))
        .satisfies(c -> assertThat(c.message()).contains("Snapshot nightly of VM vm"));
  }
}
