package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.TestVolumes.source;
import static io.siterecovery.operator.core.TestVolumes.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterPolicyTest {

  private final PaperCluster in = new PaperCluster();

  @Test
  void the_source_keeps_its_pvc_and_its_node() {
    in.volume = TestVolumes.of(source("Block", false));
    in.addClaim("db");
    in.runVm("db", "node-7");
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    assertThat(in.placement().node()).isEqualTo("node-7");
    assertThat(in.placement().backingClaim()).isEqualTo("db");
    assertThat(in.get("db").getMetadata().getLabels()).containsOnlyKeys(ApiGroups.PROTECTED_VM);
    assertThat(in.get("db-drbd").getMetadata().getLabels()).containsOnlyKeys(Placement.RESOURCE);
    assertThat(in.objects).doesNotContainKey("db-backing");
  }

  @Test
  void an_existing_pvc_is_never_taken_for_a_new_backing_pvc() {
    in.addClaim("db-backing");
    in.settle();
    assertThat(in.placement().backingClaim()).startsWith("db-backing-");
    assertThat(in.get("db-backing").getMetadata().getLabels()).isEmpty();
  }

  @Test
  void a_missing_source_is_reported_and_not_created() {
    in.volume = TestVolumes.of(source("Block", false));
    in.settle();
    assertThat(in.volume.status().message()).startsWith("PVC db does not exist");
    assertThat(in.objects).isEmpty();
  }

  @Test
  void someone_elses_pvc_with_the_frontends_name_is_reported_and_kept() {
    in.addClaim("db-drbd");
    in.settle();
    assertThat(in.volume.status().message()).contains("db-drbd was not created for this");
    in.volume = TestVolumes.deleted(in.volume);
    in.settle();
    assertThat(in.volume.hasFinalizer()).isFalse();
    assertThat(in.objects).containsKey("db-drbd");
  }

  @Test
  void a_full_pool_is_reported_until_it_has_room() {
    in.poolFailure = Optional.of("no space left");
    in.settle();
    assertThat(in.volume.status().phase()).isEqualTo("Failed");
    assertThat(in.volume.status().message()).isEqualTo("no space left (PVC db-backing)");
    in.poolFailure = Optional.empty();
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
  }

  @Test
  void each_replica_on_a_node_gets_its_own_port_until_none_is_left() {
    in.others.add(at("node-1", 7000));
    in.others.add(at("node-1", 7001));
    in.settle();
    assertThat(in.volume.status().message()).startsWith("all ports from 7000 to 7001");
    in.others.set(1, at("node-2", 7001));
    in.settle();
    assertThat(in.frontend().getSpec().getLocal().getPath()).isEqualTo("/dev/drbd7001");
  }

  @Test
  void an_evicted_holder_returns_to_the_same_node() {
    in.settle();
    String before = in.placement().holderUid();
    in.objects.remove(in.volume.holderPod());
    assertThat(in.next())
        .isInstanceOfSatisfying(
            ClusterStep.Update.class,
            update ->
                assertThat(Placement.of((PersistentVolume) update.object()).obstacle())
                    .contains("is missing"));
    in.settle();
    assertThat(PaperCluster.requiredNodes(in.holder())).containsExactly("node-1");
    assertThat(in.placement().holderUid()).isNotEqualTo(before);
    assertThat(in.placement().obstacle()).isEmpty();
  }

  @Test
  void a_deleted_frontend_pvc_gets_its_volume_back() {
    in.settle();
    in.frontend().getSpec().getClaimRef().setUid(in.get("db-drbd").getMetadata().getUid());
    in.objects.remove("db-drbd");
    in.settle();
    assertThat(in.objects).containsKey("db-drbd");
    assertThat(in.frontend().getSpec().getClaimRef().getUid()).isNull();
  }

  @Test
  void deletion_waits_for_the_node_and_keeps_the_backing_pvc() {
    in.settle();
    in.volume = TestVolumes.deleted(in.volume);
    assertThat(in.settle()).isInstanceOf(ClusterStep.Wait.class);
    assertThat(in.objects).hasSize(6);

    in.volume =
        TestVolumes.with(in.volume, new ReplicaStatus(in.volume, in.placement(), "").removed());
    in.settle();
    assertThat(in.objects).containsOnlyKeys("db-backing");
    assertThat(in.get("db-backing").getMetadata().getLabels()).isEmpty();
    assertThat(in.volume.hasFinalizer()).isFalse();
  }

  @Test
  void deletion_does_not_wait_for_a_node_that_left_the_cluster() {
    in.settle();
    in.volume = TestVolumes.deleted(in.volume);
    in.nodes.clear();
    in.settle();
    assertThat(in.objects).containsOnlyKeys("db-backing");
  }

  @Test
  void a_volume_of_another_operator_is_left_alone() {
    in.volume =
        TestVolumes.with(in.volume, new ReplicaStatus(in.volume, at("n", 7000), "").prepared());
    assertThat(in.next()).isInstanceOf(ClusterStep.Done.class);
  }

  @Test
  void a_filesystem_pvc_has_room_for_the_image_and_the_frontend_is_a_device() {
    DrbdVolumeSpec spec = target("Filesystem", null);
    in.volume = TestVolumes.of(spec);
    in.settle();
    var backing = ((PersistentVolumeClaim) in.get("db-backing")).getSpec();
    assertThat(backing.getVolumeMode()).isEqualTo("Filesystem");
    assertThat(backing.getResources().getRequests().values())
        .singleElement()
        .matches(size -> size.getNumericalAmount().longValue() > spec.sizeBytes() * 1.06);
    assertThat(in.frontend().getSpec().getVolumeMode()).isEqualTo("Block");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Block", "Filesystem"})
  void the_metadata_pvc_is_large_enough_for_drivers_with_a_least_size(String mode) {
    in.volume = TestVolumes.of(target(mode, null));
    in.settle();
    assertThat(metadata().getStorageClassName()).isEqualTo("slow");
    assertThat(metadata().getResources().getRequests())
        .containsEntry("storage", new Quantity("1Gi"));
  }

  @Test
  void the_metadata_pvc_has_its_own_class_and_never_less_than_drbd_needs() {
    in.policy =
        new ClusterPolicy(PaperCluster.HOLDER, new MetadataSettings(1L << 20, "small"), 7000, 7001);
    in.settle();
    assertThat(metadata().getStorageClassName()).isEqualTo("small");
    assertThat(metadata().getResources().getRequests())
        .containsEntry("storage", new Quantity("2Mi"));
  }

  @Test
  void a_host_path_volume_is_refused_by_name() {
    in.volume = TestVolumes.of(source("Block", false));
    in.addClaim("db");
    in.volumes.put(
        "pv-db",
        new PersistentVolumeBuilder()
            .withNewSpec()
            .withNewHostPath("/srv/db", "")
            .endSpec()
            .build());
    in.settle();
    assertThat(in.volume.status().phase()).isEqualTo("Failed");
    assertThat(in.volume.status().message()).startsWith("PVC db has a hostPath volume");
  }

  @Test
  void a_new_pvc_that_gets_a_host_path_volume_is_refused_too() {
    in.volumes.put(
        "pv-db-backing",
        new PersistentVolumeBuilder()
            .withNewSpec()
            .withNewHostPath("/srv/db", "")
            .endSpec()
            .build());
    in.settle();
    assertThat(in.volume.status().message()).startsWith("PVC db-backing has a hostPath volume");
  }

  @Test
  void a_pvc_for_only_one_pod_is_refused() {
    in.volume = TestVolumes.of(source("Block", false));
    in.addClaim("db");
    in.claim("db").getSpec().setAccessModes(List.of("ReadWriteOncePod"));
    in.settle();
    assertThat(in.volume.status().message()).startsWith("PVC db is ReadWriteOncePod");
    assertThat(in.objects).containsOnlyKeys("db");
  }

  @Test
  void a_new_replica_goes_to_a_node_that_can_run_its_vm() {
    in.addNode("node-2");
    in.addNode("node-3");
    in.volume =
        TestVolumes.of(target("Block", null).on(List.of("node-3", "gone", "node-7", "node-2")));
    in.cordon("node-3", true);
    in.settle();
    assertThat(PaperCluster.requiredNodes(in.holder())).containsExactly("node-7", "node-2");
    var spec = in.holder().getSpec();
    assertThat(
            spec.getAffinity()
                .getNodeAffinity()
                .getPreferredDuringSchedulingIgnoredDuringExecution())
        .singleElement()
        .matches(term ->
            term.getPreference().getMatchFields().getFirst().getValues().equals(List.of("node-7")));
    assertThat(spec.getTolerations())
        .as("the VM tolerates the taints of these nodes")
        .containsExactly(new TolerationBuilder().withOperator("Exists").build());
    assertThat(spec.getAffinity().getPodAffinity().toString()).contains("drbd.io/vm=db");
  }

  @Test
  void a_replica_waits_for_a_node_that_can_run_its_vm() {
    in.volume = TestVolumes.of(target("Block", null).on(List.of("node-7")));
    in.cordon("node-7", true);
    in.settle();
    assertThat(in.volume.status().message()).contains("no schedulable node", "accepts node-7");
    in.cordon("node-7", false);
    in.settle();
    assertThat(in.placement().node()).isEqualTo("node-7");
  }

  @Test
  void a_class_that_binds_immediately_gets_the_node_of_the_vm() {
    in.volume = TestVolumes.of(source("Block", false));
    in.addClaim("db");
    in.claim("db").getSpec().setStorageClassName("zonal");
    in.addClass("zonal", "Immediate");
    in.runVm("db", "node-7");
    in.settle();
    assertThat(selectedNode(in.volume.metadataClaim())).containsExactly("node-7");
  }

  @Test
  void both_new_pvcs_of_such_a_class_go_to_one_node_within_its_topology() {
    in.volume = TestVolumes.of(target("Block", null).on(List.of("node-1", "node-7")));
    in.addClass("slow", "Immediate", "node-7");
    in.settle();
    assertThat(selectedNode("db-backing")).containsExactly("node-7");
    assertThat(selectedNode(in.volume.metadataClaim())).containsExactly("node-7");
  }

  @Test
  void a_class_that_waits_for_the_pod_is_left_to_the_scheduler() {
    in.addClass("slow", "WaitForFirstConsumer");
    in.settle();
    assertThat(selectedNode("db-backing")).isEmpty();
  }

  private List<String> selectedNode(String claim) {
    return Stream.<String>ofNullable(
            in.claim(claim).getMetadata().getAnnotations().get(Provisioning.SELECTED_NODE))
        .toList();
  }

  private PersistentVolumeClaimSpec metadata() {
    return in.claim(in.volume.metadataClaim()).getSpec();
  }

  private static Placement at(String node, int port) {
    return new Placement("other", "", "", "", node, port, "", "", "", "", "");
  }
}
