package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;
import java.util.Optional;

/**
 * Keeps Kubernetes from deleting a backing PVC along with its VM or its DataVolume.
 *
 * <p>Removing their owner references would not last: KubeVirt adopts the DataVolume of a template,
 * and CDI either adopts the PVC again or reports an error for as long as it cannot. But the garbage
 * collector deletes an object only when all its owners are gone, so the PVC gets one more. That is
 * its Namespace, which no PVC outlives anyway. The DRBDVolume would not do, because deleting that
 * could then delete the data.
 *
 * <p>The Namespace is never left as the only owner. A copy of the PVC that is restored into another
 * cluster would otherwise be deleted there.
 */
final class BackingOwners {

  /** The update that a protected PVC needs; empty if none. */
  static Optional<ClusterStep> keep(PersistentVolumeClaim backing, ClusterObjects cluster) {
    List<OwnerReference> owners = backing.getMetadata().getOwnerReferences();
    boolean isOwned = !owners.stream().allMatch(BackingOwners::isNamespace);
    if (isOwned == isKept(backing) || backing.isMarkedForDeletion()) {
      return Optional.empty();
    }
    if (!isOwned) {
      return Optional.of(new ClusterStep.Update(released(backing)));
    }
    OwnerReference namespace =
        new OwnerReferenceBuilder()
            .withApiVersion("v1")
            .withKind("Namespace")
            .withName(backing.getMetadata().getNamespace())
            .withUid(cluster.namespaceUid())
            .build();
    return Optional.of(
        new ClusterStep.Update(
            backing.edit().editMetadata().addToOwnerReferences(namespace).and().build()));
  }

  static boolean isKept(PersistentVolumeClaim backing) {
    return backing.getMetadata().getOwnerReferences().stream().anyMatch(BackingOwners::isNamespace);
  }

  /** The PVC with only the owners that it would have without the operator. */
  static PersistentVolumeClaim released(PersistentVolumeClaim backing) {
    List<OwnerReference> others =
        backing.getMetadata().getOwnerReferences().stream().filter(o -> !isNamespace(o)).toList();
    return backing.edit().editMetadata().withOwnerReferences(others).and().build();
  }

  private static boolean isNamespace(OwnerReference owner) {
    return owner.getApiVersion().equals("v1") && owner.getKind().equals("Namespace");
  }

  private BackingOwners() {}
}
