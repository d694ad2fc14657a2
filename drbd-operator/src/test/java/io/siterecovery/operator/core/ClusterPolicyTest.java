package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.TestVolumes.source;
import static io.siterecovery.operator.core.TestVolumes.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterPolicyTest {

    private final ClusterPolicy policy = new ClusterPolicy("image", 7000, 7001);
    private final Map<String, HasMetadata> objects = new TreeMap<>();
    private final List<Placement> others = new ArrayList<>();
    private final List<Pod> vms = new ArrayList<>();
    private Optional<String> poolFailure = Optional.empty();
    private boolean nodeExists = true;
    private int uids;
    private Volume volume = TestVolumes.of(target("Block", null));

    @Test
    void the_source_keeps_its_pvc_and_its_node() {
        volume = TestVolumes.of(source("Block", false));
        addClaim("db");
        vms.add(
                new PodBuilder()
                        .withNewSpec()
                        .withNodeName("node-7")
                        .addNewVolume()
                        .withNewPersistentVolumeClaim("db", false)
                        .endVolume()
                        .endSpec()
                        .build());
        assertThat(settle()).isInstanceOf(ClusterStep.Done.class);
        assertThat(placement().node()).isEqualTo("node-7");
        assertThat(placement().backingClaim()).isEqualTo("db");
        assertThat(get("db").getMetadata().getLabels()).containsOnlyKeys(ApiGroups.PROTECTED_VM);
        assertThat(get("db-drbd").getMetadata().getLabels()).containsOnlyKeys(Placement.RESOURCE);
        assertThat(objects).doesNotContainKey("db-backing");
    }

    @Test
    void an_existing_pvc_is_never_taken_for_a_new_backing_pvc() {
        addClaim("db-backing");
        settle();
        assertThat(placement().backingClaim()).startsWith("db-backing-");
        assertThat(get("db-backing").getMetadata().getLabels()).isEmpty();
    }

    @Test
    void a_missing_source_is_reported_and_not_created() {
        volume = TestVolumes.of(source("Block", false));
        settle();
        assertThat(volume.status().message()).startsWith("PVC db does not exist");
        assertThat(objects).isEmpty();
    }

    @Test
    void someone_elses_pvc_with_the_frontends_name_is_reported_and_kept() {
        addClaim("db-drbd");
        settle();
        assertThat(volume.status().message()).contains("db-drbd was not created for this");
        volume = TestVolumes.deleted(volume);
        settle();
        assertThat(volume.hasFinalizer()).isFalse();
        assertThat(objects).containsKey("db-drbd");
    }

    @Test
    void a_full_pool_is_reported_until_it_has_room() {
        poolFailure = Optional.of("no space left");
        settle();
        assertThat(volume.status().phase()).isEqualTo("Failed");
        assertThat(volume.status().message()).isEqualTo("no space left (PVC db-backing)");
        poolFailure = Optional.empty();
        assertThat(settle()).isInstanceOf(ClusterStep.Done.class);
    }

    @Test
    void each_replica_on_a_node_gets_its_own_port_until_none_is_left() {
        others.add(at("node-1", 7000));
        others.add(at("node-1", 7001));
        settle();
        assertThat(volume.status().message()).startsWith("all ports from 7000 to 7001");
        others.set(1, at("node-2", 7001));
        settle();
        assertThat(frontend().getSpec().getLocal().getPath()).isEqualTo("/dev/drbd7001");
    }

    @Test
    void an_evicted_holder_returns_to_the_same_node() {
        settle();
        String before = placement().holderUid();
        objects.remove(volume.holderPod());
        assertThat(policy.next(volume, new Cluster()))
                .isInstanceOfSatisfying(
                        ClusterStep.Update.class,
                        update ->
                                assertThat(
                                                Placement.of((PersistentVolume) update.object())
                                                        .obstacle())
                                        .contains("is missing"));
        settle();
        assertThat(requiredNode((Pod) get(volume.holderPod()))).contains("node-1");
        assertThat(placement().holderUid()).isNotEqualTo(before);
        assertThat(placement().obstacle()).isEmpty();
    }

    @Test
    void a_deleted_frontend_pvc_gets_its_volume_back() {
        settle();
        frontend().getSpec().getClaimRef().setUid(get("db-drbd").getMetadata().getUid());
        objects.remove("db-drbd");
        settle();
        assertThat(objects).containsKey("db-drbd");
        assertThat(frontend().getSpec().getClaimRef().getUid()).isNull();
    }

    @Test
    void deletion_waits_for_the_node_and_keeps_the_backing_pvc() {
        settle();
        volume = TestVolumes.deleted(volume);
        assertThat(settle()).isInstanceOf(ClusterStep.Wait.class);
        assertThat(objects).hasSize(5);

        volume = TestVolumes.with(volume, new ReplicaStatus(volume, placement(), "").removed());
        settle();
        assertThat(objects).containsOnlyKeys("db-backing");
        assertThat(get("db-backing").getMetadata().getLabels()).isEmpty();
        assertThat(volume.hasFinalizer()).isFalse();
    }

    @Test
    void deletion_does_not_wait_for_a_node_that_left_the_cluster() {
        settle();
        volume = TestVolumes.deleted(volume);
        nodeExists = false;
        settle();
        assertThat(objects).containsOnlyKeys("db-backing");
    }

    @Test
    void a_volume_of_another_operator_is_left_alone() {
        volume = TestVolumes.with(volume, new ReplicaStatus(volume, at("n", 7000), "").prepared());
        assertThat(policy.next(volume, new Cluster())).isInstanceOf(ClusterStep.Done.class);
    }

    @Test
    void a_filesystem_pvc_has_room_for_the_image_and_the_frontend_is_a_device() {
        DrbdVolumeSpec spec = target("Filesystem", null);
        volume = TestVolumes.of(spec);
        settle();
        var backing = ((PersistentVolumeClaim) get("db-backing")).getSpec();
        assertThat(backing.getVolumeMode()).isEqualTo("Filesystem");
        assertThat(backing.getResources().getRequests().values())
                .singleElement()
                .matches(size -> size.getNumericalAmount().longValue() > spec.sizeBytes() * 1.06);
        assertThat(frontend().getSpec().getVolumeMode()).isEqualTo("Block");
    }

    private ClusterStep settle() {
        for (int i = 0; i < 40; i++) {
            ClusterStep step = policy.next(volume, new Cluster());
            switch (step) {
                case ClusterStep.Create(HasMetadata object) -> {
                    object.getMetadata().setUid("uid-of-object-" + ++uids);
                    assertThat(objects.put(object.getMetadata().getName(), object)).isNull();
                }
                case ClusterStep.Update(HasMetadata object) ->
                        objects.put(object.getMetadata().getName(), object);
                case ClusterStep.Delete(HasMetadata object) ->
                        objects.remove(object.getMetadata().getName());
                case ClusterStep.SetFinalizer(boolean present) ->
                        volume.meta()
                                .setFinalizers(present ? List.of(Volume.FINALIZER) : List.of());
                case ClusterStep.Report(String phase, String message) -> {
                    if (message.equals(volume.status().message()) && !startHolder()) {
                        return step;
                    }
                    volume =
                            TestVolumes.with(
                                    volume, ReplicaStatus.unplaced(volume, phase, message));
                }
                case ClusterStep.Wait _, ClusterStep.Done _ -> {
                    if (!startHolder()) {
                        return step;
                    }
                }
            }
        }
        throw new AssertionError("no end");
    }

    /** Returns whether there was a holder pod to start. */
    private boolean startHolder() {
        if (poolFailure.isPresent()
                || !(objects.get(volume.holderPod()) instanceof Pod pod)
                || pod.getStatus() != null) {
            return false;
        }
        pod.getSpec().setNodeName(requiredNode(pod).orElse("node-1"));
        pod.setStatus(new PodStatusBuilder().withPhase("Running").build());
        all(PersistentVolumeClaim.class)
                .forEach(c -> c.getSpec().setVolumeName("pv-" + c.getMetadata().getName()));
        return true;
    }

    private static Optional<String> requiredNode(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getAffinity().getNodeAffinity())
                .map(affinity -> affinity.getRequiredDuringSchedulingIgnoredDuringExecution())
                .map(selector -> selector.getNodeSelectorTerms().getFirst())
                .map(term -> term.getMatchFields().getFirst().getValues().getFirst());
    }

    private void addClaim(String name) {
        objects.put(
                name,
                new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withVolumeMode("Block")
                        .withVolumeName("pv-" + name)
                        .endSpec()
                        .build());
    }

    private static Placement at(String node, int port) {
        return new Placement("other", "", "", "", node, port, "", "", "", "", "");
    }

    private HasMetadata get(String name) {
        return Objects.requireNonNull(objects.get(name), name);
    }

    private PersistentVolume frontend() {
        return all(PersistentVolume.class).getFirst();
    }

    private Placement placement() {
        return Placement.of(frontend());
    }

    private <T> List<T> all(Class<T> type) {
        return objects.values().stream().filter(type::isInstance).map(type::cast).toList();
    }

    private final class Cluster implements ClusterObjects {
        @Override
        public Optional<PersistentVolumeClaim> claim(String name) {
            return Optional.ofNullable((PersistentVolumeClaim) objects.get(name));
        }

        @Override
        public Optional<Pod> pod(String name) {
            return Optional.ofNullable((Pod) objects.get(name));
        }

        @Override
        public Optional<Node> node(String name) {
            return Optional.of(
                            new NodeBuilder()
                                    .withNewMetadata()
                                    .addToLabels(Manifests.HOSTNAME, name)
                                    .endMetadata()
                                    .build())
                    .filter(_ -> nodeExists);
        }

        @Override
        public Optional<PersistentVolume> frontend(String resource) {
            return all(PersistentVolume.class).stream().findFirst();
        }

        @Override
        public List<Placement> placements() {
            return others;
        }

        @Override
        public List<Pod> vmPods() {
            return vms;
        }

        @Override
        public Optional<String> provisioningFailure(PersistentVolumeClaim claim) {
            return poolFailure;
        }
    }
}
