package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.TestVolumes.PEER;
import static io.siterecovery.operator.core.TestVolumes.SIZE;
import static io.siterecovery.operator.core.TestVolumes.adopted;
import static io.siterecovery.operator.core.TestVolumes.source;
import static io.siterecovery.operator.core.TestVolumes.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodePolicyTest {

  private static final String BLOCK = "Block";

  /** A node process, which is interrupted once after a given number of commands. */
  private static final class Run {
    final PaperNode node;
    Volume volume = TestVolumes.of(source(BLOCK, false));
    Placement placement = TestVolumes.placement(volume);
    Memory memory = Memory.NONE;
    SyncRates rates = SyncRates.DEFAULT;
    Instant now = Instant.EPOCH;
    int interruptAfter = -1;
    boolean reboots;

    Run(String mode, boolean hasData) {
      node = new PaperNode(mode);
      if (hasData) {
        node.sizes.put("pv-data", SIZE);
      }
    }

    DrbdVolumeStatus apply(DrbdVolumeSpec spec) {
      volume = TestVolumes.with(volume, spec);
      return settle();
    }

    DrbdVolumeStatus delete() {
      volume = TestVolumes.deleted(volume);
      return settle();
    }

    DrbdVolumeStatus settle() {
      for (int i = 0; i < 40; i++) {
        memory = memory.seeing(node.replica(), now);
        var status = new ReplicaStatus(volume, placement, "10.0.0.1:7000");
        switch (NodePolicy.next(status, node, memory, rates)) {
          case NodeStep.Report report -> {
            volume = TestVolumes.with(volume, report.status());
            return report.status();
          }
          case NodeStep.Run run -> perform(run);
        }
      }
      throw new AssertionError("no end: " + node.log);
    }

    private void perform(NodeStep.Run run) {
      for (List<String> command : run.commands()) {
        node.run(command);
        if (node.log.size() == interruptAfter) {
          memory = Memory.NONE;
          if (reboots) {
            node.reboot();
          }
          return;
        }
      }
      memory = run.connects() ? memory.afterConnect() : memory;
    }
  }

  private static Run replicating() {
    Run run = new Run(BLOCK, true);
    run.apply(source(BLOCK, true));
    run.apply(adopted(BLOCK, true, PEER));
    run.node.connection = "Connected";
    run.settle();
    run.node.log.clear();
    return run;
  }

  @ParameterizedTest
  @CsvSource({"Block,false", "Block,true", "Filesystem,false", "Filesystem,true"})
  void a_disk_is_protected_and_unprotected_despite_an_interruption_after_any_command(
      String mode, boolean reboots) {
    int commands = protectAndGiveBack(new Run(mode, true), mode);
    assertThat(commands).isGreaterThan(10);
    for (int i = 1; i <= commands; i++) {
      Run run = new Run(mode, true);
      run.interruptAfter = i;
      run.reboots = reboots;
      protectAndGiveBack(run, mode);
    }
  }

  private static int protectAndGiveBack(Run run, String mode) {
    PaperNode node = run.node;
    DrbdVolumeStatus prepared = run.apply(source(mode, false));
    assertThat(prepared.phase()).isEqualTo("Prepared");
    assertThat(prepared.endpoint()).isEqualTo("10.0.0.1:7000");
    assertThat(node.log).as("the VM still runs").noneMatch(line -> line.contains("pv-data"));
    int before = node.log.size();

    assertThat(run.apply(source(mode, true)).phase()).isEqualTo("Ready");
    assertThat(List.of(node.disk, node.connection)).containsExactly("UpToDate", "");
    assertThat(node.promoted).isFalse();

    DrbdVolumeStatus paired = run.apply(adopted(mode, true, PEER));
    assertThat(paired.phase()).isEqualTo("Ready");
    assertThat(paired.message()).isEqualTo("no connection to 10.0.0.2:7003");
    assertThat(node.path).isEqualTo("local:ipv4:10.0.0.1:7000 peer:ipv4:10.0.0.2:7003");

    assertThat(run.apply(adopted(mode, false, PEER)).phase()).isEqualTo("Prepared");
    assertThat(node.exists).isFalse();
    assertThat(node.loops).doesNotContain("pv-data");
    assertThat(run.apply(adopted(mode, true, PEER)).diskState()).isEqualTo("UpToDate");

    run.delete();
    assertThat(ReplicaStatus.reportsRemoved(run.volume)).isTrue();
    assertThat(node.exists).isFalse();
    assertThat(node.loops).isEmpty();
    assertThat(node.log.subList(before, node.log.size()))
        .noneMatch(line -> line.contains("create-md") || line.startsWith("dd"));
    return node.log.size();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Block", "Filesystem"})
  void a_disk_without_a_source_is_never_declared_up_to_date(String mode) {
    Run run = new Run(mode, false);
    assertThat(run.apply(target(mode, null)).phase()).isEqualTo("Prepared");
    assertThat(run.apply(target(mode, PEER)).phase()).isEqualTo("Syncing");
    assertThat(run.node.connection).isEqualTo("Connecting");
    assertThat(run.node.log).noneMatch(line -> line.contains("primary"));
    run.node.disk = "UpToDate";
    assertThat(run.settle().phase()).isEqualTo("Ready");
  }

  @Test
  void metadata_that_a_new_pvc_inherited_is_replaced() {
    Run run = new Run(BLOCK, false);
    run.node.stamp = Optional.of("00000000DEADBEEF");
    run.node.diskOnMetadata = "UpToDate";
    assertThat(run.apply(target(BLOCK, PEER)).diskState()).isEqualTo("Inconsistent");
  }

  @Test
  void lost_metadata_is_reported_and_not_created_again() {
    Run run = replicating();
    run.node.reboot();
    run.node.stamp = Optional.empty();
    assertThat(run.settle().message()).contains("has lost DRBD's metadata");
    assertThat(run.settle().phase()).isEqualTo("Failed");
    assertThat(run.node.log).isEmpty();
  }

  @Test
  void a_lost_image_is_reported_and_not_created_again() {
    Run run = new Run("Filesystem", false);
    run.apply(target("Filesystem", PEER));
    run.node.reboot();
    run.node.sizes.remove("pv-data");
    assertThat(run.settle().message()).contains("no regular file disk.img");
    assertThat(run.node.sizes).doesNotContainKey("pv-data");
  }

  @Test
  void a_file_system_that_its_vm_has_is_needed_only_at_the_cutover() {
    Run run = new Run("Filesystem", true);
    run.node.hasData = false;
    assertThat(run.apply(source("Filesystem", false)).phase()).isEqualTo("Prepared");
    assertThat(run.apply(source("Filesystem", true)).message()).contains("attach PVC db");
    run.node.hasData = true;
    assertThat(run.settle().phase()).isEqualTo("Ready");
  }

  @Test
  void after_a_reboot_it_waits_for_the_kubelet() {
    Run run = replicating();
    run.node.reboot();
    run.node.mounted = false;
    assertThat(run.settle().message()).contains("waiting for the kubelet to attach PVC db");
    run.node.mounted = true;
    assertThat(run.settle().phase()).isEqualTo("Ready");
  }

  @Test
  void a_disk_that_the_peer_could_not_hold_is_refused_before_the_vm_stops() {
    Run run = new Run(BLOCK, true);
    run.node.sizes.put("pv-data", SIZE + 4096);
    assertThat(run.apply(source(BLOCK, false)).phase()).isEqualTo("Failed");
  }

  @Test
  void nothing_takes_drbd_down_under_a_vm() {
    Run run = replicating();
    run.node.open = true;
    assertThat(run.apply(adopted(BLOCK, false, PEER)).phase()).isEqualTo("Ready");
    run.placement = run.placement.with("holder-1", "the holder pod is gone");
    assertThat(run.settle().phase()).isEqualTo("Ready");
    assertThat(run.delete().message()).contains("in use");
    assertThat(ReplicaStatus.reportsRemoved(run.volume)).isFalse();
    assertThat(run.node.log).isEmpty();
  }

  @Test
  void a_disk_is_unprotected_only_with_all_its_data() {
    Run run = replicating();
    run.node.disk = "Inconsistent";
    assertThat(run.apply(adopted(BLOCK, false, PEER)).message()).contains("lacks data");
    assertThat(run.node.log).isEmpty();
    run.node.disk = "UpToDate";
    assertThat(run.settle().phase()).isEqualTo("Prepared");
  }

  @Test
  void an_unused_replica_lets_go_of_the_disks_of_an_evicted_holder() {
    Run run = replicating();
    run.placement = run.placement.with("holder-1", "the holder pod is gone");
    assertThat(run.settle().message()).isEqualTo("the holder pod is gone");
    assertThat(run.node.exists).isFalse();
    run.placement = run.placement.with("holder-2", "");
    assertThat(run.settle().phase()).isEqualTo("Ready");
  }

  @Test
  void a_connection_that_was_ended_on_purpose_stays_so() {
    Run run = replicating();
    run.node.connection = "StandAlone";
    assertThat(run.settle().message()).contains("split brain");
    assertThat(run.node.log).isEmpty();
  }

  @Test
  void new_sync_rates_reach_a_connection_without_interrupting_it() {
    Run run = replicating();
    run.memory = Memory.NONE;
    run.rates = new SyncRates(5, 50);
    assertThat(run.settle().connection()).isEqualTo("Connected");
    assertThat(run.node.log)
        .hasSize(2)
        .last()
        .asString()
        .endsWith("--c-min-rate=5M --c-max-rate=50M");
  }

  @Test
  void a_moved_peer_is_followed() {
    Run run = replicating();
    var moved = new DrbdVolumeSpec.Peer("dr", "[fd00::2]:7001", "dr-1", PEER.secretName());
    assertThat(run.apply(adopted(BLOCK, true, moved)).connection()).isEqualTo("Connecting");
    assertThat(run.node.path).endsWith("peer:ipv6:[fd00::2]:7001");
  }

  @ParameterizedTest
  @CsvSource({
    "--force,dr-1",
    "dr.example.com:7000,dr-1",
    "10.0.0.2:22,dr-1",
    "10.0.0.2:7000,--force",
    "10.0.0.2:7000,a b"
  })
  void a_malformed_peer_reaches_no_command(String endpoint, String name) {
    Run run = replicating();
    var peer = new DrbdVolumeSpec.Peer("dr", endpoint, name, PEER.secretName());
    DrbdVolumeStatus status = run.apply(adopted(BLOCK, true, peer));
    assertThat(status.phase()).isEqualTo("Ready");
    assertThat(status.message()).startsWith("spec.peer needs");
    assertThat(run.node.log).isEmpty();
  }

  @Test
  void without_the_secret_the_vm_has_its_disk_and_no_peer() {
    Run run = replicating();
    run.node.reboot();
    run.node.secret = Optional.empty();
    DrbdVolumeStatus status = run.settle();
    assertThat(status.phase()).isEqualTo("Ready");
    assertThat(status.connection()).isNull();
    assertThat(status.message()).startsWith("waiting for Secret db-drbd-peer");
  }

  @Test
  void a_detached_disk_is_reported_and_attached_again_later() {
    Run run = replicating();
    run.node.open = true;
    run.node.disk = "Diskless";
    DrbdVolumeStatus status = run.settle();
    assertThat(status.phase()).isEqualTo("Failed");
    assertThat(status.message()).contains("no space is left");
    assertThat(run.settle()).isEqualTo(status);
    run.now = run.now.plus(Memory.REATTACH);
    assertThat(run.settle().phase()).isEqualTo("Ready");
  }

  @Test
  void a_dump_that_was_cut_off_says_nothing() {
    assertThat(Replica.parse("exists resource name:r role:Primary\n")).isEmpty();
    assertThat(Replica.parse("exists -\n")).hasValueSatisfying(all -> assertThat(all).isEmpty());
  }

  @Test
  void with_older_tools_a_primary_counts_as_in_use() {
    String dump =
        """
        exists resource name:r role:Primary suspended:no
        exists device name:r volume:0 minor:7000 disk:UpToDate client:no quorum:yes
        exists -
        """;
    assertThat(Replica.parse(dump).orElseThrow().values())
        .singleElement()
        .matches(Replica::isInUse);
  }
}
