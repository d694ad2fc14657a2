package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.NodeAffinityBuilder;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A pod that does nothing, so that the kubelet keeps the disks and the secret on the node. It meets
 * the Restricted Pod Security Standard.
 *
 * @param backing the name of the backing PVC
 */
record HolderPod(HolderSettings settings, Volume volume, String backing) {

  static final String DATA_VOLUME = "data";
  static final String RUNS_VMS = "kubevirt.io/schedulable";

  /**
   * An annotation with {@link HolderSettings#source}. Webhooks may rewrite the pod's own fields.
   */
  static final String IMAGE_SOURCE = "drbd.io/image-source";

  private static final int MAX_WEIGHT = 100;

  /** Affinity instead of {@code nodeName}, which would leave WaitForFirstConsumer PVCs unbound. */
  Pod on(String node) {
    return pod(
        spec()
            .withTolerations(new TolerationBuilder().withOperator("Exists").build())
            .withAffinity(
                new AffinityBuilder().withNodeAffinity(required(List.of(node)).build()).build()));
  }

  /**
   * The scheduler has the last word, because only it knows where the storage has room. The holders
   * of one VM follow the first of them.
   */
  Pod onOneOf(List<String> nodes) {
    NodeAffinityBuilder affinity = required(nodes);
    TolerationBuilder toleration = new TolerationBuilder().withOperator("Exists");
    if (volume.spec().nodes() == null) {
      // Nothing says which taints the VM tolerates.
      toleration.withEffect("NoExecute");
    } else {
      affinity.addToPreferredDuringSchedulingIgnoredDuringExecution(
          new PreferredSchedulingTerm(term(nodes.getFirst()), MAX_WEIGHT));
    }
    return pod(
        spec()
            .withNodeSelector(Map.of(RUNS_VMS, "true"))
            .withTolerations(toleration.build())
            .withAffinity(
                new AffinityBuilder()
                    .withNodeAffinity(affinity.build())
                    .withNewPodAffinity()
                    .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                    .withTopologyKey(ReplicaManifests.HOSTNAME)
                    .withNewLabelSelector()
                    .withMatchLabels(Map.of(ReplicaManifests.VM, vm()))
                    .endLabelSelector()
                    .endRequiredDuringSchedulingIgnoredDuringExecution()
                    .endPodAffinity()
                    .build()));
  }

  /** An absolute {@code minAvailable} is the only form that needs no scale of the pod's owner. */
  static PodDisruptionBudget budget(Volume volume) {
    return new PodDisruptionBudgetBuilder()
        .withMetadata(owned(volume))
        .withNewSpec()
        .withMinAvailable(new IntOrString(1))
        .withNewSelector()
        .withMatchLabels(Map.of(Placement.RESOURCE, volume.resource()))
        .endSelector()
        .endSpec()
        .build();
  }

  private Pod pod(PodSpecBuilder spec) {
    ObjectMeta meta = owned(volume);
    meta.getLabels().put(ReplicaManifests.VM, vm());
    meta.getLabels().put("sidecar.istio.io/inject", "false");
    meta.getAnnotations().put("linkerd.io/inject", "disabled");
    meta.getAnnotations().put(IMAGE_SOURCE, settings.source());
    return new PodBuilder().withMetadata(meta).withSpec(spec.build()).build();
  }

  /** kubectl drain refuses to evict a pod without a controller. */
  private static ObjectMeta owned(Volume volume) {
    ObjectMeta meta = ReplicaManifests.meta(volume, volume.holderPod());
    meta.setOwnerReferences(
        List.of(
            new OwnerReferenceBuilder()
                .withApiVersion(ResourceKind.DRBD_VOLUME.apiVersion())
                .withKind(ResourceKind.DRBD_VOLUME.kind())
                .withName(volume.name())
                .withUid(volume.uid())
                .withController(true)
                .build()));
    return meta;
  }

  private String vm() {
    return volume.meta().getLabels().getOrDefault(ApiGroups.PROTECTED_VM, volume.resource());
  }

  private PodSpecBuilder spec() {
    List<io.fabric8.kubernetes.api.model.Volume> volumes = new ArrayList<>();
    if (!volume.leavesDataToVm()) {
      volumes.add(volumeOf(DATA_VOLUME, backing));
    }
    volumes.add(volumeOf("metadata", volume.metadataClaim()));
    volumes.add(
        new VolumeBuilder()
            .withName(ReplicaManifests.SECRET_VOLUME)
            .withNewSecret()
            .withSecretName(volume.secret())
            .withOptional(true)
            .endSecret()
            .build());
    return new PodSpecBuilder()
        .withAutomountServiceAccountToken(false)
        .withEnableServiceLinks(false)
        .withTerminationGracePeriodSeconds(1L)
        .withPriorityClassName(settings.priorityClass().isEmpty() ? null : settings.priorityClass())
        .withImagePullSecrets(
            settings.pullSecrets().stream().map(LocalObjectReference::new).toList())
        .withContainers(container(volumes.stream().map(each -> each.getName()).toList()))
        .withVolumes(volumes);
  }

  private Container container(List<String> volumes) {
    Map<String, Quantity> resources =
        Map.of("cpu", new Quantity("10m"), "memory", new Quantity("32Mi"));
    ContainerBuilder container =
        new ContainerBuilder()
            .withName("holder")
            .withImage(settings.image())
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
    for (String name : volumes) {
      String path = "/holder/" + name;
      if (volume.isFilesystem() || name.equals(ReplicaManifests.SECRET_VOLUME)) {
        container.addNewVolumeMount().withName(name).withMountPath(path).endVolumeMount();
      } else {
        container.addNewVolumeDevice().withName(name).withDevicePath(path).endVolumeDevice();
      }
    }
    return container.build();
  }

  private static io.fabric8.kubernetes.api.model.Volume volumeOf(String name, String claim) {
    return new VolumeBuilder().withName(name).withNewPersistentVolumeClaim(claim, false).build();
  }

  private static NodeAffinityBuilder required(List<String> nodes) {
    return new NodeAffinityBuilder()
        .withRequiredDuringSchedulingIgnoredDuringExecution(
            new NodeSelector(nodes.stream().map(HolderPod::term).toList()));
  }

  /** A field selector takes only one value. */
  private static NodeSelectorTerm term(String node) {
    return new NodeSelectorTermBuilder()
        .addNewMatchField()
        .withKey("metadata.name")
        .withOperator("In")
        .withValues(node)
        .endMatchField()
        .build();
  }
}
