package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The Kubernetes objects of a replica. */
public final class Manifests {

    public static final String FRONTEND_CLASS = "drbd-frontend";

    /** The holder pod's volume with the shared secret. */
    public static final String SECRET_VOLUME = "peer";

    /** The label of holder pods whose disks belong to one VM, and so on one node. */
    public static final String VM = "drbd.io/vm";

    static final String HOSTNAME = "kubernetes.io/hostname";

    /** Room for a file system's own structures. XFS needs 300 MiB to begin with. */
    private static final long FILESYSTEM_BYTES = 512L << 20;

    /** CDI reserves the same share of a Filesystem PVC. */
    private static final double FILESYSTEM_OVERHEAD = 0.06;

    /** It has no label of the operator, because it outlives the DRBDVolume. */
    static PersistentVolumeClaim backing(Volume volume, String name) {
        ObjectMeta meta = meta(volume, name);
        meta.setLabels(volume.meta().getLabels());
        return storage(volume, meta, volume.spec().storageClassName(), volume.spec().sizeBytes());
    }

    static PersistentVolumeClaim metadata(Volume volume, PersistentVolumeClaim backing) {
        String given = volume.spec().storageClassName();
        return storage(
                volume,
                meta(volume, volume.metadataClaim()),
                given == null ? backing.getSpec().getStorageClassName() : given,
                volume.metadataBytes());
    }

    static PersistentVolumeClaim frontend(Volume volume) {
        return claim(
                meta(volume, volume.frontendClaim()),
                FRONTEND_CLASS,
                "Block",
                volume.spec().sizeBytes());
    }

    /**
     * @param hostname the node's label, because a PV's affinity cannot select a node's name
     */
    static PersistentVolume frontend(Volume volume, Placement placement, String hostname) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(placement.frontendVolume())
                .withLabels(Map.of(Placement.RESOURCE, placement.resource()))
                .withAnnotations(placement.annotations())
                .endMetadata()
                .withNewSpec()
                .withStorageClassName(FRONTEND_CLASS)
                .withVolumeMode("Block")
                .withAccessModes("ReadWriteOnce")
                .withPersistentVolumeReclaimPolicy("Retain")
                .withCapacity(bytes(volume.spec().sizeBytes()))
                .withNewLocal()
                .withPath("/dev/drbd" + placement.port())
                .endLocal()
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey(HOSTNAME)
                .withOperator("In")
                .withValues(hostname)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .withNewClaimRef()
                .withNamespace(volume.namespace())
                .withName(volume.frontendClaim())
                .endClaimRef()
                .endSpec()
                .build();
    }

    /**
     * A pod that does nothing, so that the kubelet keeps the disks and the secret on the node. It
     * meets the Restricted Pod Security Standard.
     *
     * @param node empty lets the scheduler choose
     */
    static Pod holder(Volume volume, String backing, Optional<String> node, String image) {
        ObjectMeta meta = meta(volume, volume.holderPod());
        // kubectl drain refuses to evict a pod without a controller.
        meta.setOwnerReferences(
                List.of(
                        new OwnerReferenceBuilder()
                                .withApiVersion(ResourceKind.DRBD_VOLUME.apiVersion())
                                .withKind(ResourceKind.DRBD_VOLUME.kind())
                                .withName(volume.name())
                                .withUid(volume.uid())
                                .withController(true)
                                .build()));
        String vm =
                volume.meta().getLabels().getOrDefault(ApiGroups.PROTECTED_VM, volume.resource());
        meta.getLabels().put(VM, vm);
        meta.getLabels().put("sidecar.istio.io/inject", "false");
        meta.getAnnotations().put("linkerd.io/inject", "disabled");
        PodSpecBuilder spec =
                new PodSpecBuilder()
                        .withAutomountServiceAccountToken(false)
                        .withEnableServiceLinks(false)
                        .withTerminationGracePeriodSeconds(1L)
                        .withContainers(container(volume, image))
                        .withVolumes(
                                volumeOf("data", backing),
                                volumeOf("metadata", volume.metadataClaim()),
                                new VolumeBuilder()
                                        .withName(SECRET_VOLUME)
                                        .withNewSecret()
                                        .withSecretName(volume.secret())
                                        .withOptional(true)
                                        .endSecret()
                                        .build());
        node.ifPresentOrElse(name -> pin(spec, name), () -> colocate(spec, vm));
        return new PodBuilder().withMetadata(meta).withSpec(spec.build()).build();
    }

    /**
     * Affinity instead of {@code nodeName}, which would leave WaitForFirstConsumer PVCs unbound.
     */
    private static void pin(PodSpecBuilder spec, String node) {
        spec.withTolerations(new TolerationBuilder().withOperator("Exists").build())
                .withAffinity(
                        new AffinityBuilder()
                                .withNewNodeAffinity()
                                .withRequiredDuringSchedulingIgnoredDuringExecution(only(node))
                                .endNodeAffinity()
                                .build());
    }

    private static void colocate(PodSpecBuilder spec, String vm) {
        spec.withNodeSelector(Map.of("kubevirt.io/schedulable", "true"))
                .withTolerations(
                        new TolerationBuilder()
                                .withOperator("Exists")
                                .withEffect("NoExecute")
                                .build())
                .withAffinity(
                        new AffinityBuilder()
                                .withNewPodAffinity()
                                .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                                .withTopologyKey(HOSTNAME)
                                .withNewLabelSelector()
                                .withMatchLabels(Map.of(VM, vm))
                                .endLabelSelector()
                                .endRequiredDuringSchedulingIgnoredDuringExecution()
                                .endPodAffinity()
                                .build());
    }

    private static Container container(Volume volume, String image) {
        Map<String, Quantity> resources =
                Map.of("cpu", new Quantity("10m"), "memory", new Quantity("32Mi"));
        ContainerBuilder container =
                new ContainerBuilder()
                        .withName("holder")
                        .withImage(image)
                        .withImagePullPolicy("IfNotPresent")
                        .withCommand("sleep", "infinity")
                        .withNewResources()
                        .withRequests(resources)
                        .withLimits(resources)
                        .endResources()
                        .withNewSecurityContext()
                        .withRunAsNonRoot(true)
                        .withAllowPrivilegeEscalation(false)
                        .withReadOnlyRootFilesystem(true)
                        .withNewCapabilities()
                        .withDrop("ALL")
                        .endCapabilities()
                        .withNewSeccompProfile()
                        .withType("RuntimeDefault")
                        .endSeccompProfile()
                        .endSecurityContext();
        // The kubelet prepares only the volumes that a container uses.
        for (String name : List.of("data", "metadata", SECRET_VOLUME)) {
            String path = "/holder/" + name;
            if (volume.isFilesystem() || name.equals(SECRET_VOLUME)) {
                container.addNewVolumeMount().withName(name).withMountPath(path).endVolumeMount();
            } else {
                container
                        .addNewVolumeDevice()
                        .withName(name)
                        .withDevicePath(path)
                        .endVolumeDevice();
            }
        }
        return container.build();
    }

    private static io.fabric8.kubernetes.api.model.Volume volumeOf(String name, String claim) {
        return new VolumeBuilder()
                .withName(name)
                .withNewPersistentVolumeClaim(claim, false)
                .build();
    }

    private static NodeSelector only(String node) {
        return new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .addNewMatchField()
                .withKey("metadata.name")
                .withOperator("In")
                .withValues(node)
                .endMatchField()
                .endNodeSelectorTerm()
                .build();
    }

    private static PersistentVolumeClaim storage(
            Volume volume, ObjectMeta meta, @Nullable String storageClass, long size) {
        if (!volume.isFilesystem()) {
            return claim(meta, storageClass, "Block", size);
        }
        long mebibytes = ((long) (size * (1 + FILESYSTEM_OVERHEAD)) + FILESYSTEM_BYTES) >> 20;
        return claim(meta, storageClass, "Filesystem", mebibytes << 20);
    }

    private static PersistentVolumeClaim claim(
            ObjectMeta meta, @Nullable String storageClass, String mode, long size) {
        return new PersistentVolumeClaimBuilder()
                .withMetadata(meta)
                .withNewSpec()
                .withStorageClassName(storageClass)
                .withVolumeMode(mode)
                .withAccessModes("ReadWriteOnce")
                .withNewResources()
                .withRequests(bytes(size))
                .endResources()
                .endSpec()
                .build();
    }

    private static Map<String, Quantity> bytes(long size) {
        return Map.of("storage", new Quantity(Long.toString(size)));
    }

    private static ObjectMeta meta(Volume volume, String name) {
        return new ObjectMetaBuilder()
                .withNamespace(volume.namespace())
                .withName(name)
                .withLabels(new HashMap<>(Map.of(Placement.RESOURCE, volume.resource())))
                .withAnnotations(new HashMap<>(Map.of(Placement.VOLUME_UID, volume.uid())))
                .build();
    }

    private Manifests() {}
}
