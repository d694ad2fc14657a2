package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the controller reads of its cluster for one DRBDVolume. Names are in that volume's
 * namespace. A failed read throws, so an empty result always means that the object does not exist.
 */
public interface ClusterObjects {

  Optional<PersistentVolumeClaim> claim(String name);

  Optional<Pod> pod(String name);

  String namespaceUid();

  Optional<PodDisruptionBudget> budget(String name);

  Optional<Node> node(String name);

  List<Node> nodes();

  Optional<PersistentVolume> volume(String name);

  Optional<StorageClass> storageClass(String name);

  /** The frontend PV of a DRBD resource. */
  Optional<PersistentVolume> frontend(String resource);

  /** The placements of all DRBDVolumes of the cluster. */
  List<Placement> placements();

  /** The virt-launcher pods. */
  List<Pod> vmPods();

  /** The provisioner's last complaint about a PVC. */
  Optional<String> provisioningFailure(PersistentVolumeClaim claim);

  default Optional<PersistentVolume> volumeOf(PersistentVolumeClaim claim) {
    return ObjectFields.isBound(claim) ? volume(claim.getSpec().getVolumeName()) : Optional.empty();
  }

  default Optional<StorageClass> classOf(PersistentVolumeClaim claim) {
    return Optional.ofNullable(claim.getSpec().getStorageClassName())
        .filter(name -> !name.isEmpty())
        .flatMap(this::storageClass);
  }

  /** The node of the VM that has a PVC, also while that VM starts or shuts down. */
  default Optional<String> nodeOfVm(String claim) {
    return vmPods().stream()
        .filter(pod -> !ObjectFields.hasEnded(pod) && ObjectFields.uses(pod, claim))
        .flatMap(pod -> Stream.ofNullable(pod.getSpec().getNodeName()))
        .findFirst();
  }
}
