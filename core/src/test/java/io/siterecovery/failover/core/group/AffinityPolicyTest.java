package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.membership.AffinityPolicy;
import io.siterecovery.failover.core.group.membership.RolloutStrategy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AffinityPolicyTest extends GroupScene {

  @BeforeEach
  void protectedVm() {
    settled();
    source.vmDefinition = preferring(Map.of(), false);
    target.vmDefinition = preferring(Map.of(), false);
    disks("a1 a2:client b2 b1:tb");
  }

  @Test
  void each_site_prefers_its_own_replica_and_no_diskless_node() {
    assertThat(updates(SOURCE)).containsExactly(Map.of("a1", 100));
    assertThat(updates(TARGET)).containsExactly(Map.of("b2", 100));
  }

  @Test
  void the_node_with_most_disks_comes_first() {
    disks("a1 b1 b2", "a2 b1 b2", "a2 b1 b2");
    assertThat(updates(SOURCE)).containsExactly(Map.of("a1", 25, "a2", 100));
    assertThat(updates(TARGET)).containsExactly(Map.of("b1", 100, "b2", 100));
  }

  @Test
  void of_nodes_with_as_many_disks_the_one_with_more_data_comes_first() {
    disks("a1 b1", "a2 b1");
    assertThat(updates(SOURCE)).containsExactly(Map.of("a1", 50, "a2", 100));
  }

  @Test
  void a_resync_or_a_reboot_changes_nothing_but_a_moved_replica_does() {
    source.vmDefinition = preferring(Map.of("a1", 100), false);
    Layout resyncing = new Layout("a1 b1");
    resyncing.disks.put("a1", DiskState.INCONSISTENT);
    replication = resyncing.replication();
    assertThat(updates(SOURCE)).isEmpty();
    disks("a2:client b1");
    assertThat(updates(SOURCE)).isEmpty();
    disks("a2 b1");
    assertThat(updates(SOURCE)).containsExactly(Map.of("a2", 100));
  }

  @Test
  void own_preferences_replace_ours() {
    source.vmDefinition = preferring(Map.of("a1", 100), true);
    target.vmDefinition = preferring(Map.of(), true);
    assertThat(updates(SOURCE)).containsExactly(Map.of());
    assertThat(updates(TARGET)).isEmpty();
  }

  @Test
  void nothing_is_written_during_a_failover() {
    moving(FailoverStep.STOPPING_VMS);
    assertThat(updates(SOURCE)).isEmpty();
    assertThat(updates(TARGET)).isEmpty();
  }

  @Test
  void nothing_is_written_to_a_vm_that_is_paused_unclaimed_or_has_to_be_halted() {
    source.fencingToken = Optional.empty();
    target.up();
    assertThat(updates(SOURCE)).isEmpty();
    assertThat(updates(TARGET)).isEmpty();
    target.down();
    paused = true;
    assertThat(updates(TARGET)).isEmpty();
  }

  @Test
  void a_snapshot_or_a_live_migration_is_waited_for() {
    target.lockedBy = "VirtualMachineSnapshot nightly";
    assertThat(updates(TARGET)).isEmpty();
    source.launchers = List.of(launcher("Running"), launcher("Pending"));
    assertThat(updates(SOURCE)).isEmpty();
    source.launchers = List.of(launcher("Succeeded"), launcher("Running"));
    assertThat(updates(SOURCE)).hasSize(1);
  }

  @Test
  void the_status_names_the_replica_that_the_node_of_a_vm_lacks() {
    source.host = "a1";
    assertThat(reasons()).isEmpty();
    source.host = "a3";
    assertThat(reasons()).as("a node that has not reported").isEmpty();
    source.host = "a2";
    assertThat(reasons())
        .containsExactly("runs on a2, which has no replica of disk disk-1; the replica is on a1");
  }

  @ParameterizedTest
  @CsvSource({
    "Halted, Stopped,  none,     false, true",
    "Halted, Stopped,  none,     true,  false",
    "Halted, Running,  running,  false, false",
    "Manual, Stopped,  none,     false, true",
    "Always, Stopped,  none,     false, false",
    "Always, Running,  running,  false, false",
    "Always, Stopping, deleting, false, true",
    "Always, Starting, deleting, false, false"
  })
  void only_a_vm_between_two_runs_can_change_under_any_rollout_strategy(
      String strategy, String status, String guest, boolean requested, boolean expected) {
    ObjectMeta meta =
        new ObjectMeta("uid", "5", 1, NOW, guest.equals("deleting") ? NOW : null, Map.of());
    VirtualMachineFact vm =
        new VirtualMachineFact(
            meta("vm", Map.of()),
            null,
            strategy,
            List.of(),
            List.of(),
            status,
            null,
            null,
            null,
            requested,
            null);
    Optional<VirtualMachineInstanceFact> instance =
        Optional.of(new VirtualMachineInstanceFact(meta, "Running", "a1", true, null))
            .filter(_ -> !guest.equals("none"));
    assertThat(AffinityPolicy.isBetweenRuns(vm, instance)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "v1.9.0,      ,           ,                     true",
    "v1.10.1,     ,           ,                     true",
    "v1.9.0,      Stage,      ,                     false",
    "v1.4.0,      ,           VMLiveUpdateFeatures, false",
    "v1.4.0,      LiveUpdate, ,                     false",
    "v1.4.0,      LiveUpdate, VMLiveUpdateFeatures, true",
    "v1.5.2,      LiveUpdate, ,                     true",
    "sha256:12ab, LiveUpdate, ,                     true",
    "sha256:12ab, ,           ,                     false"
  })
  void the_rollout_strategy_depends_on_the_version(
      String version, @Nullable String strategy, @Nullable String gate, boolean live) {
    ObjectNode kubeVirt = JsonNodeFactory.instance.objectNode();
    kubeVirt.putObject("status").put("observedKubeVirtVersion", version);
    ObjectNode configuration = kubeVirt.withObject("/spec/configuration");
    if (strategy != null) {
      configuration.put("vmRolloutStrategy", strategy);
    }
    configuration.withArray("/developerConfiguration/featureGates").add(gate);
    assertThat(RolloutStrategy.isLiveUpdate(kubeVirt)).isEqualTo(live);
  }

  private List<Map<String, Integer>> updates(ClusterId site) {
    return AffinityPolicy.updates(observe(), site).stream()
        .map(AffinityPolicy.Update::weights)
        .toList();
  }

  private List<String> reasons() {
    return statuses().stream()
        .flatMap(write -> Objects.requireNonNull(write.status().virtualMachines()).stream())
        .flatMap(vm -> Optional.ofNullable(vm.reason()).stream())
        .distinct()
        .toList();
  }

  /** One {@link Layout} for each disk of the VM. Disk n has n GiB. */
  private void disks(String... layouts) {
    List<GroupVolume> volumes = new ArrayList<>();
    List<NodeReport> reports = new ArrayList<>();
    for (String layout : layouts) {
      int number = volumes.size() + 1;
      volumes.add(new GroupVolume("vm", "disk-" + number, Optional.of("r" + number), 0, ""));
      for (NodeReport report : new Layout(layout).replication().reports()) {
        reports.add(Fixtures.with(report, state -> numbered(state, number)));
      }
    }
    replication = new Replication(volumes, reports);
  }

  private static DrbdResourceState numbered(DrbdResourceState s, long number) {
    DrbdResourceState.Volume v = s.volumes().getFirst();
    return new DrbdResourceState(
        s.node(),
        "r" + number,
        s.incarnation(),
        s.sequence(),
        s.observedAt(),
        s.role(),
        s.suspended(),
        s.forceIoFailures(),
        s.mayPromote(),
        s.promotionScore(),
        List.of(
            new DrbdResourceState.Volume(
                0, v.disk(), v.quorum(), v.open(), number << 30, 0L, v.client())),
        s.peers(),
        s.options(),
        s.quorumWithoutPeer());
  }

  private static LauncherPodFact launcher(String phase) {
    return new LauncherPodFact(meta(phase, Map.of()), "vm", phase, "a1", null);
  }

  private static VirtualMachineDefinition preferring(Map<String, Integer> nodes, boolean own) {
    return new VirtualMachineDefinition(
        "digest", List.of(), List.of(), false, null, null, null, null, nodes, own, null);
  }
}
