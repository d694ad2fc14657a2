package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.TestVolumes.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.siterecovery.model.DrbdVolumeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a holder pod at a cutover, a drain, a reboot and an upgrade. */
class HolderUpkeepTest {

  private static final DrbdVolumeStatus READY =
      new DrbdVolumeStatus(
          1L,
          "Ready",
          null,
          "r",
          "db-drbd",
          "db",
          "node-1",
          "Primary",
          "UpToDate",
          "Connected",
          0L,
          "10.0.0.1:7000");

  private final PaperCluster in = new PaperCluster();

  @Test
  void a_file_system_is_mounted_only_once_its_vm_has_stopped() {
    fileSystemSource();
    in.runVm("db", "node-7");
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    assertThat(ObjectFields.uses(in.holder(), "db")).isFalse();
    String before = in.placement().holderUid();

    in.vms.clear();
    in.volume = TestVolumes.with(in.volume, source("Filesystem", true));
    in.perform(in.next());
    assertThat(in.placement().obstacle()).as("the node lets go of the metadata").isNotEmpty();
    in.settle();
    assertThat(ObjectFields.uses(in.holder(), "db")).isTrue();
    assertThat(in.placement().holderUid()).isNotEqualTo(before);
    assertThat(in.placement().node()).isEqualTo("node-7");
    assertThat(in.placement().obstacle()).isEmpty();
  }

  @Test
  void a_cutover_that_is_rolled_back_does_not_mount_the_file_system_later() {
    fileSystemSource();
    in.settle();
    in.starts = false;
    in.volume = TestVolumes.with(in.volume, source("Filesystem", true));
    in.settle();
    assertThat(ObjectFields.uses(in.holder(), "db")).isTrue();
    in.volume = TestVolumes.with(in.volume, source("Filesystem", false));
    in.settle();
    assertThat(ObjectFields.uses(in.holder(), "db")).isFalse();
  }

  @Test
  void a_holder_that_runs_stays_while_drbd_is_being_taken_down() {
    fileSystemSource();
    in.volume = TestVolumes.with(in.volume, source("Filesystem", true));
    in.settle();
    in.volume =
        TestVolumes.with(in.volume, TestVolumes.adopted("Filesystem", false, TestVolumes.PEER));
    assertThat(in.next()).isInstanceOf(ClusterStep.Done.class);
  }

  @Test
  void the_holder_for_a_stopped_vm_goes_where_its_local_disk_is() {
    fileSystemSource();
    in.volumes.put(
        "pv-db",
        PaperCluster.read(
            """
            spec:
              nodeAffinity:
                required:
                  nodeSelectorTerms:
                    - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-7]}]
            """,
            PersistentVolume.class));
    in.settle();
    assertThat(PaperCluster.requiredNodes(in.holder())).containsExactly("node-7");
  }

  @Test
  void a_drain_waits_until_the_vm_has_ended() {
    in.settle();
    Pod launcher = in.runVm("db-drbd", "node-1");
    in.cordon("node-1", true);
    assertThat(in.settle()).isInstanceOf(ClusterStep.Wait.class);
    assertThat(in.evict()).isFalse();

    launcher.getMetadata().setDeletionTimestamp("2026-01-01T00:00:00Z");
    in.settle();
    assertThat(in.evict()).as("the guest is shutting down").isFalse();

    launcher.getStatus().setPhase("Succeeded");
    in.runVm("db-drbd", null);
    in.settle();
    assertThat(in.evict()).as("the next pod of the VM has no node").isTrue();
  }

  @Test
  void the_holder_stays_off_a_drained_node_until_it_is_uncordoned() {
    in.settle();
    assertThat(in.evict()).as("only a drain may interrupt replication").isFalse();
    in.cordon("node-1", true);
    in.settle();
    assertThat(in.evict()).isTrue();
    in.settle();
    assertThat(in.objects).doesNotContainKey(in.volume.holderPod());
    assertThat(in.placement().obstacle()).startsWith("node node-1 is drained");

    in.cordon("node-1", false);
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    assertThat(in.placement().obstacle()).isEmpty();
    assertThat(in.evict()).isFalse();
  }

  @Test
  void the_holder_of_a_running_vm_returns_to_a_cordoned_node() {
    in.settle();
    in.runVm("db-drbd", "node-1");
    in.cordon("node-1", true);
    in.objects.remove(in.volume.holderPod());
    in.settle();
    assertThat(in.holder().getSpec().getNodeName()).isEqualTo("node-1");
  }

  @Test
  void a_holder_that_cannot_pull_says_so_and_gets_the_new_pull_secret() {
    in.settle();
    in.holder()
        .setStatus(
            PaperCluster.read(
                "{phase: Pending, containerStatuses: [{state: {waiting: {reason: ImagePullBackOff}}}]}",
                PodStatus.class));
    in.settle();
    assertThat(in.placement().obstacle()).contains("holder.imagePullSecrets");

    in.policy =
        new ClusterPolicy(
            new HolderSettings("image", List.of("registry"), "high"),
            MetadataSettings.DEFAULT,
            7000,
            7001);
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    assertThat(in.holder().getSpec().getImagePullSecrets())
        .containsExactly(new LocalObjectReference("registry"));
    assertThat(in.holder().getSpec().getPriorityClassName()).isEqualTo("high");
  }

  @ParameterizedTest
  @CsvSource({"boot-2,True,has restarted", "boot-1,Unknown,is unreachable"})
  void a_status_from_before_a_reboot_or_an_outage_is_withdrawn_once(
      String id, String ready, String words) {
    in.settle();
    in.volume = TestVolumes.with(in.volume, READY);
    assertThat(in.next()).isInstanceOf(ClusterStep.Done.class);

    in.boot("node-1", id, ready);
    in.settle();
    DrbdVolumeStatus status = in.volume.status();
    assertThat(status.phase()).isEqualTo("Pending");
    assertThat(status.message()).contains("node node-1 " + words);
    assertThat(Arrays.asList(status.role(), status.diskState(), status.connection()))
        .containsOnlyNulls();
    assertThat(in.volume.wasPrepared()).as("or the node would create new metadata").isTrue();

    in.volume = TestVolumes.with(in.volume, READY);
    assertThat(in.next()).isInstanceOf(ClusterStep.Done.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void objects_of_the_last_release_only_get_a_budget(boolean cutover) throws IOException {
    in.volume =
        TestVolumes.with(
            TestVolumes.of(TestVolumes.adopted("Filesystem", cutover, TestVolumes.PEER)), READY);
    in.volume.meta().setFinalizers(List.of(Volume.FINALIZER));
    for (String text :
        Files.readString(Path.of("src/test/resources/replica-format-9.yaml")).split("---\n", -1)) {
      HasMetadata object =
          PaperCluster.read(text.replace("RESOURCE", in.volume.resource()), HasMetadata.class);
      in.objects.put(object.getMetadata().getName(), object);
    }
    Map<String, HasMetadata> before = new TreeMap<>(in.objects);
    Placement placed = in.placement();
    before.remove(in.frontend().getMetadata().getName());
    in.runVm(cutover ? "db-drbd" : "db", "node-1");

    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    before.forEach((name, object) -> assertThat(in.get(name)).isSameAs(object));
    assertThat(in.placement()).isEqualTo(placed);
    assertThat(in.volume.status()).isEqualTo(READY);
    assertThat(in.evict()).isFalse();
  }

  private void fileSystemSource() {
    in.volume = TestVolumes.of(source("Filesystem", false));
    in.addClaim("db");
    in.claim("db").getSpec().setVolumeMode("Filesystem");
  }

  @Test
  void a_backing_pvc_outlives_its_owner_for_as_long_as_it_is_protected() {
    fileSystemSource();
    in.settle();
    assertThat(owners()).isEmpty();

    // As an earlier release has left it.
    ownBy("DataVolume");
    assertThat(in.settle()).isInstanceOf(ClusterStep.Done.class);
    assertThat(owners()).containsExactly("DataVolume", "Namespace");

    in.volume.meta().setDeletionTimestamp("2026-01-01T00:00:00Z");
    in.nodes.clear();
    in.settle();
    assertThat(owners()).containsExactly("DataVolume");
  }

  @Test
  void the_namespace_does_not_stay_as_the_only_owner() {
    fileSystemSource();
    ownBy("VirtualMachine");
    in.settle();
    assertThat(owners()).containsExactly("VirtualMachine", "Namespace");
    in.claim("db").getMetadata().getOwnerReferences().removeFirst();
    in.settle();
    assertThat(owners()).isEmpty();
  }

  private void ownBy(String kind) {
    in.claim("db")
        .getMetadata()
        .getOwnerReferences()
        .add(new OwnerReference("example.com/v1", true, true, kind, "db", "uid-of-owner"));
  }

  private List<String> owners() {
    return in.claim("db").getMetadata().getOwnerReferences().stream()
        .map(OwnerReference::getKind)
        .toList();
  }
}
