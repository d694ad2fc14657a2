package io.siterecovery.failover.view.facts;

import static io.siterecovery.failover.core.Fixtures.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TenantViewTest {

  private static final FactKey VM =
      new FactKey("cluster1", "VirtualMachine.kubevirt.io", "production", "vm");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);

  @Test
  void an_older_fact_does_not_overwrite_the_response_to_our_own_write() {
    view.applyResponse(VM, vm("9", false));
    view.apply(VM, vm("8", true));
    assertThat(observed().halted()).isTrue();
    view.apply(VM, vm("10", true));
    assertThat(observed().halted()).isFalse();
    assertThat(changes).hasSize(2);
  }

  @Test
  void a_new_version_of_an_unchanged_vm_enqueues_no_group() {
    view.apply(VM, vm("9", false));
    changes.clear();
    view.apply(VM, vm("10", false));
    assertThat(observed().meta().resourceVersion()).isEqualTo("10");
    assertThat(changes).containsOnly(machines());
  }

  @Test
  void a_repeated_deletion_enqueues_no_group() {
    view.apply(VM, vm("9", false));
    view.apply(VM, null);
    view.apply(VM, null);
    assertThat(view.list("cluster1", ResourceKind.VIRTUAL_MACHINE, "production")).isEmpty();
    assertThat(changes).hasSize(2).containsOnly(machines("vm"));
  }

  @Test
  void a_late_response_does_not_restore_a_deleted_object() {
    view.apply(VM, vm("9", false));
    view.apply(VM, null);
    view.applyResponse(VM, vm("9", false));
    assertThat(view.list("cluster1", ResourceKind.VIRTUAL_MACHINE, "production")).isEmpty();
    view.applyResponse(VM, vm("12", false));
    assertThat(observed().halted()).isTrue();
  }

  @Test
  void a_late_response_does_not_bring_back_what_is_gone() {
    view.apply(VM, vm("9", false));
    view.apply(VM, null);
    view.patched(VM, vm("10", true));
    assertThat(view.list("cluster1", ResourceKind.VIRTUAL_MACHINE, "production")).isEmpty();
    view.apply(VM, vm("11", false));
    view.patched(VM, vm("12", true));
    assertThat(observed().halted()).isFalse();
  }

  @Test
  void an_object_not_found_is_removed_unless_a_newer_version_is_known() {
    view.apply(VM, vm("9", false));
    view.apply(VM, vm("10", true));
    view.notFound(VM, vm("9", false));
    assertThat(observed().halted()).isFalse();
    view.notFound(VM, vm("10", true));
    assertThat(view.list("cluster1", ResourceKind.VIRTUAL_MACHINE, "production")).isEmpty();
  }

  @Test
  void a_growing_count_is_stored_but_is_no_change_of_the_disk_state() {
    view.apply(VM, using("vm-disk"));
    view.apply(
        new FactKey("cluster1", "PersistentVolume", "", "pv"),
        new PersistentVolumeFact(
            meta("1"), "driver", "pv", "production", "vm-disk", "Bound", null));
    view.applyDrbd("cluster1", "n1", "pv", missing(0));
    changes.clear();

    view.applyDrbd("cluster1", "n1", "pv", missing(4096));
    long version = view.version();
    view.applyDrbd("cluster1", "n1", "pv", missing(8192));

    assertThat(changes)
        .containsExactly(
            new Change.Running("production", Set.of("vm")),
            new Change.Written("production", Set.of("vm")));
    assertThat(view.agents().drbd("pv")).containsExactly(missing(8192));
    assertThat(view.version()).as("cached observations are outdated").isGreaterThan(version);
    assertThat(view.agents().stateSince(missing(8192))).isEqualTo(missing(4096).appendedAt());
  }

  /** The report of a Primary whose peer is disconnected, and has missed so many bytes. */
  private static RoutedDrbdState missing(long bytes) {
    SampleReplica primary = new SampleReplica(new ClusterId("cluster1"), "n1", "n2");
    primary.role = Role.PRIMARY;
    primary.to("n2").down(ConnectionState.CONNECTING).outOfSync = bytes;
    return new RoutedDrbdState(
        "cluster1", "site", bytes, Instant.ofEpochMilli(bytes), primary.report().state());
  }

  @Test
  void a_pv_and_its_attachment_affect_the_users_of_the_pvc() {
    view.apply(VM, using("vm-disk"));
    changes.clear();
    FactKey pv = new FactKey("cluster1", "PersistentVolume", "", "pv");
    view.apply(
        pv,
        new PersistentVolumeFact(
            meta("1"), "driver", "pv", "production", "vm-disk", "Bound", null));
    view.apply(
        new FactKey("cluster1", "VolumeAttachment.storage.k8s.io", "", "csi-1"),
        new VolumeAttachmentFact(meta("2"), "pv", "n1", true));
    assertThat(changes)
        .containsSubsequence(machines("vm"), new Change.Running("production", Set.of("vm")));
    assertThat(view.attached("cluster1", "pv")).isTrue();
    assertThat(view.volumesFor("cluster1", "production", "vm-disk")).containsExactly("pv");
  }

  /** The protection of groups creates hundreds of volumes. Each would otherwise wake all groups. */
  @Test
  void a_created_or_deleted_pv_affects_only_the_users_of_its_pvc() {
    view.apply(VM, using("vm-disk"));
    changes.clear();
    FactKey pv = new FactKey("cluster2", "PersistentVolume", "", "pv");
    view.apply(
        pv,
        new PersistentVolumeFact(
            meta("1"), "driver", "pv", "production", "vm-disk", "Available", null));
    assertThat(changes).containsExactly(machines("vm"));
    changes.clear();
    view.apply(pv, null);
    assertThat(changes).containsExactly(machines("vm"));
  }

  @Test
  void a_disk_concerns_its_vm_though_its_volume_is_not_copied_yet_and_has_another_name() {
    view.apply(VM, using("vm-disk"));
    view.apply(
        new FactKey("cluster1", "PersistentVolume", "", "pv"),
        new PersistentVolumeFact(
            meta("1"), "driver", "resource", "production", "vm-disk", "Bound", null));
    changes.clear();
    view.applyDrbd("cluster2", "n1", "resource", null);
    assertThat(changes).containsExactly(new Change.Running("production", Set.of("vm")));
  }

  @Test
  void how_a_guest_runs_concerns_its_definition_only_if_its_addresses_change() {
    FactKey guest =
        new FactKey("cluster1", "VirtualMachineInstance.kubevirt.io", "production", "vm");
    Change running = new Change.Running("production", Set.of("vm"));
    view.apply(guest, guest("1", "Scheduling", Map.of()));
    view.apply(guest, guest("2", "Running", Map.of("default", "02:00:00:00:00:01")));
    view.apply(guest, guest("3", "Succeeded", Map.of("default", "02:00:00:00:00:01")));
    assertThat(changes).containsExactly(running, machines("vm"), running);
  }

  @Test
  void a_change_to_the_base_of_an_ephemeral_disk_affects_its_readers() {
    Need base = new Need("PersistentVolumeClaim", "production", "base", null);
    VirtualMachineDefinition definition =
        new VirtualMachineDefinition(
            "d", List.of(base), List.of(), false, null, null, null, null, null, null, null);
    view.apply(
        VM, new VirtualMachineFact(meta("1"), true, null, List.of(), List.of(), null, definition));
    changes.clear();
    view.apply(
        new FactKey("cluster1", "PersistentVolumeClaim", "production", "base"),
        new PersistentVolumeClaimFact(meta("2"), null, "pv-1", "Bound", null, null));
    assertThat(changes).containsExactly(machines("vm"));
  }

  @Test
  void an_edited_vm_spec_affects_only_its_sync() {
    view.apply(VM, defined("1", "a", List.of()));
    changes.clear();
    view.apply(VM, defined("2", "b", List.of()));
    assertThat(changes).containsExactly(new Change.Rewritten(VM, "b"));
    changes.clear();
    view.apply(VM, defined("3", "b", List.of()));
    assertThat(changes).containsExactly(machines());
    changes.clear();
    Need key = new Need("Secret", "production", "key", null);
    view.apply(VM, defined("4", "c", List.of(key)));
    assertThat(changes).containsExactly(machines("vm"));
  }

  @Test
  void a_size_that_each_node_takes_concerns_only_the_copy() {
    node("cluster1", "small", 8);
    node("cluster1", "large", 64);
    node("cluster2", "tiny", 1);
    view.apply(VM, sized("1", Map.of("memory", 4L)));
    changes.clear();
    view.apply(VM, sized("2", Map.of("memory", 8L)));
    assertThat(changes).containsExactly(new Change.Rewritten(VM, "2"));
  }

  @Test
  void a_size_that_a_node_lacks_or_lacked_concerns_the_group_and_is_copied_at_once() {
    node("cluster1", "small", 8);
    node("cluster1", "large", 64);
    view.apply(VM, sized("1", Map.of("memory", 8L)));
    changes.clear();
    view.apply(VM, sized("2", Map.of("memory", 9L)));
    assertThat(changes).containsExactly(machines("vm"), new Change.Rewritten(VM, "2"));
    changes.clear();
    view.apply(VM, sized("3", Map.of("memory", 8L)));
    assertThat(changes).containsExactly(machines("vm"), new Change.Rewritten(VM, "3"));
  }

  @Test
  void a_new_device_concerns_the_group() {
    view.apply(VM, sized("1", Map.of("memory", 8L)));
    changes.clear();
    view.apply(VM, sized("2", Map.of("memory", 8L, "nvidia.com/gpu", 1L)));
    assertThat(changes).containsExactly(machines("vm"), new Change.Rewritten(VM, "2"));
  }

  private void node(String cluster, String name, long memory) {
    view.apply(
        new FactKey(cluster, ResourceKind.NODE.qualified(), "", name),
        new NodeFact(meta("1"), true, false, List.of(), null, null, Map.of("memory", memory)));
  }

  private static VirtualMachineFact sized(String version, Map<String, Long> amounts) {
    HostNeeds host = new HostNeeds(null, null, amounts);
    return new VirtualMachineFact(
        meta(version),
        true,
        null,
        List.of(),
        List.of(),
        null,
        new VirtualMachineDefinition(
            version, List.of(), List.of(), false, null, null, host, null, null, null, null));
  }

  private static VirtualMachineFact defined(String version, String digest, List<Need> needs) {
    return new VirtualMachineFact(
        new ObjectMeta("u", version, Long.parseLong(version), Instant.EPOCH, null, Map.of()),
        true,
        null,
        List.of(),
        List.of(),
        null,
        new VirtualMachineDefinition(
            digest, needs, List.of(), false, null, null, null, null, null, null, null));
  }

  private static VirtualMachineInstanceFact guest(
      String version, String phase, Map<String, String> macs) {
    return new VirtualMachineInstanceFact(meta(version), phase, "n1", true, macs);
  }

  @Test
  void a_fence_affects_the_vms_whose_fencing_tokens_changed() {
    FactKey key = new FactKey("cluster1", "ConfigMap", "production", "site-recovery-fence");
    view.apply(key, new FenceFact(meta("1"), Map.of("a", "c1", "b", "c1")));
    assertThat(changes).containsExactly(new Change.Namespace("production"));
    changes.clear();
    view.apply(key, new FenceFact(meta("2"), Map.of("b", "c2", "c", "c3", "a", "c1")));
    assertThat(changes).containsExactly(machines("b", "c"));
  }

  /** A group whose VM shares a disk with another VM cannot be protected until that is gone. */
  @Test
  void a_vm_concerns_those_with_which_it_shares_a_disk() {
    FactKey other = new FactKey("cluster1", VM.kind(), "production", "other");
    view.apply(VM, using("data"));
    changes.clear();
    view.apply(other, using("data"));
    assertThat(changes).containsExactly(machines("vm", "other"));
    changes.clear();
    view.apply(other, null);
    assertThat(changes).containsExactly(machines("vm", "other"));
  }

  @Test
  void a_disk_that_changes_hands_concerns_both() {
    view.apply(VM, using("vm-disk"));
    FactKey pvc = new FactKey("cluster1", "PersistentVolumeClaim", "production", "vm-disk");
    changes.clear();
    view.apply(pvc, new PersistentVolumeClaimFact(meta("2"), null, "pv-1", "Bound", null, null));
    assertThat(changes).containsExactly(machines("vm"));
    changes.clear();
    view.applyDrbd("cluster1", "n1", "pv-1", null);
    view.applyDrbd("cluster1", "n1", "unknown", null);
    assertThat(changes)
        .containsExactly(new Change.Running("production", Set.of("vm")), new Change.Everything());
  }

  @Test
  void an_out_of_order_node_report_is_ignored() {
    Instant noon = Instant.parse("2026-01-01T12:00:00Z");
    DrbdResourceState state = state("n1", "n2");
    RoutedDrbdState later = new RoutedDrbdState("cluster1", "site", 8, noon, state);
    RoutedDrbdState earlier =
        new RoutedDrbdState("cluster1", "site", 7, noon.minusSeconds(9), state);
    RoutedDrbdState inAnewTopic =
        new RoutedDrbdState("cluster1", "site", 0, noon.plusSeconds(9), state);
    view.applyDrbd("cluster1", "n1", "pv-1", later);
    changes.clear();
    view.applyDrbd("cluster1", "n1", "pv-1", earlier);
    assertThat(view.agents().drbd("pv-1")).containsExactly(later);
    assertThat(changes).isEmpty();
    view.applyDrbd("cluster1", "n1", "pv-1", inAnewTopic);
    assertThat(view.agents().drbd("pv-1")).containsExactly(inAnewTopic);
  }

  @Test
  void an_ownership_or_operation_affects_its_own_group() throws Exception {
    FactKey own =
        new FactKey(
            FactKey.QUORUM, ResourceKind.GROUP_OWNERSHIP.qualified(), "dr-prod", "production.pg");
    view.apply(own, resource("1", "{\"namespace\": \"production\", \"group\": \"pg\"}", "{}"));
    view.apply(
        own,
        resource("2", "{\"namespace\": \"production\", \"group\": \"pg\", \"epoch\": 2}", "{}"));
    GroupId group = new GroupId("production", "pg");
    assertThat(changes)
        .containsExactly(new Change.GroupSpec(group, Set.of()), new Change.Group(group));
    changes.clear();
    view.apply(own, null);
    assertThat(changes).containsExactly(new Change.Namespace("production"));
    changes.clear();
    FactKey failover =
        new FactKey(FactKey.QUORUM, ResourceKind.FAILOVER.qualified(), "dr-prod", "move");
    view.apply(failover, resource("1", "{}", "{}"));
    view.apply(failover, resource("2", "{}", "{\"operation\": {\"group\": \"production/pg\"}}"));
    assertThat(changes)
        .startsWith(new Change.Operation("move", Optional.empty()))
        .endsWith(new Change.Operation("move", Optional.of(group)));
  }

  @Test
  void a_status_change_of_a_group_is_no_change_of_its_spec() throws Exception {
    String spec = "{\"virtualMachines\": [{\"name\": \"vm\"}]}";
    FactKey key =
        new FactKey("cluster1", ResourceKind.PROTECTION_GROUP.qualified(), "production", "pg");
    GroupId group = new GroupId("production", "pg");
    view.apply(key, resource("1", spec, "{}"));
    view.apply(key, resource("2", spec, "{\"state\": \"Active\"}"));
    assertThat(changes)
        .containsExactly(new Change.GroupSpec(group, Set.of("vm")), new Change.GroupStatus(group));
    changes.clear();
    CustomResourceFact held =
        new CustomResourceFact(
            meta("3"), List.of("held"), JSON.readTree(spec), JSON.readTree("{}"));
    view.apply(key, held);
    assertThat(changes).containsExactly(new Change.Group(group));
  }

  @Test
  void a_site_status_change_in_the_zone_enqueues_no_group() throws Exception {
    FactKey zone =
        new FactKey(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE.qualified(), "dr-prod", "prod");
    view.apply(zone, resource("1", "{}", "{}"));
    changes.clear();
    view.apply(zone, resource("2", "{}", "{\"sites\": [{\"verdict\": \"Healthy\"}]}"));
    assertThat(changes).containsOnly(new Change.Machines("dr-prod", Set.of()));
    changes.clear();
    view.apply(zone, resource("3", "{}", "{\"conditions\": [{\"type\": \"Removable\"}]}"));
    assertThat(changes).containsOnly(new Change.Everything());
  }

  private static CustomResourceFact resource(String version, String spec, String status)
      throws Exception {
    return new CustomResourceFact(
        meta(version), List.of(), JSON.readTree(spec), JSON.readTree(status));
  }

  @Test
  void a_report_is_as_recent_as_the_acknowledged_offset_of_its_heartbeat() {
    view.applyHeartbeats(heartbeats(900, null));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isEqualTo(-1);
    view.applyHeartbeats(heartbeats(1000, 899L));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isEqualTo(899);
    view.applyHeartbeats(heartbeats(1001, 898L));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isEqualTo(899);
  }

  @Test
  void a_heartbeat_is_a_change_only_if_it_is_awaited() {
    view.applyHeartbeats(heartbeats(900, 899L));
    changes.clear();
    view.applyHeartbeats(heartbeats(901, 900L));
    assertThat(changes).isEmpty();
    view.awaitHeartbeats();
    view.applyHeartbeats(heartbeats(902, 900L));
    assertThat(changes).as("it names nothing later").isEmpty();
    view.applyHeartbeats(heartbeats(903, 902L));
    view.applyHeartbeats(heartbeats(904, 903L));
    assertThat(changes).containsExactly(new Change.HeartbeatsReceived());
  }

  @Test
  void positions_of_a_topic_are_reset_when_it_is_created_again() {
    view.applyHeartbeats(heartbeats(1000, 899L));
    view.applyHeartbeats(heartbeats(1001, 898L));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isEqualTo(899);
    view.applyHeartbeats(heartbeats(4, null));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isNegative();
    view.applyHeartbeats(heartbeats(6, 5L));
    assertThat(view.agents().acknowledgedOffset("cluster1", "n1")).isEqualTo(5);
  }

  private static RoutedBeats heartbeats(long offset, @Nullable Long acknowledged) {
    return new RoutedBeats(
        "cluster1",
        "site",
        Map.of(
            "n1", new RoutedBeats.RoutedBeat(offset, Instant.EPOCH, "inc", 1, true, acknowledged)));
  }

  private VirtualMachineFact observed() {
    return view.get(
            VirtualMachineFact.class, "cluster1", ResourceKind.VIRTUAL_MACHINE, "production", "vm")
        .orElseThrow();
  }

  private static Change machines(String... vms) {
    return new Change.Machines("production", Set.of(vms));
  }

  private static VirtualMachineFact using(String claim) {
    return new VirtualMachineFact(meta("1"), true, null, List.of(claim), List.of(), null, null);
  }

  private static VirtualMachineFact vm(String version, boolean running) {
    return new VirtualMachineFact(meta(version), running, null, List.of(), List.of(), null, null);
  }

  private static ObjectMeta meta(String version) {
    return new ObjectMeta("u", version, 1, Instant.EPOCH, null, Map.of());
  }
}
