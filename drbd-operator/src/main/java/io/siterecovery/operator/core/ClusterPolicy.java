package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.ClusterStep.failed;
import static io.siterecovery.operator.core.ObjectFields.isOf;
import static io.siterecovery.operator.core.ObjectFields.name;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.siterecovery.operator.core.ClusterStep.Delete;
import io.siterecovery.operator.core.ClusterStep.Done;
import io.siterecovery.operator.core.ClusterStep.SetFinalizer;
import io.siterecovery.operator.core.ClusterStep.Update;
import io.siterecovery.operator.core.ClusterStep.Wait;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which Kubernetes objects a DRBDVolume needs next. It deletes only what carries the
 * volume's UID, and never a backing PVC.
 */
public record ClusterPolicy(
    HolderSettings holder, MetadataSettings metadata, int firstPort, int lastPort) {

  public ClusterStep next(Volume volume, ClusterObjects cluster) {
    if (!volume.hasFinalizer()) {
      // A volume that another operator has set up stays with that operator.
      boolean isNew = !volume.isDeleting() && volume.status().drbdResource() == null;
      return isNew ? new SetFinalizer(true) : new Done();
    }
    Optional<PersistentVolume> frontend = cluster.frontend(volume.resource());
    Optional<PersistentVolume> own = frontend.filter(pv -> isOf(volume, pv));
    if (volume.isDeleting()) {
      return remove(volume, own, cluster);
    }
    if (own.isPresent()) {
      return new Upkeep(holder, volume, own.get(), cluster).next();
    }
    if (frontend.isPresent()) {
      return failed(
          "PersistentVolume %s belongs to an earlier DRBDVolume with this name; delete it once no VM uses it",
          name(frontend.get()));
    }
    return new Provisioning(this, volume, cluster).next();
  }

  /** A text that changes whenever a change to a Node concerns the replicas on it. */
  public static String relevant(Node node) {
    return Upkeep.relevant(node);
  }

  /** The PV goes last but for the finalizer: it reserves the port and names the backing PVC. */
  private static ClusterStep remove(
      Volume volume, Optional<PersistentVolume> pv, ClusterObjects cluster) {
    Optional<Placement> placement = pv.map(Placement::of);
    if (placement.isPresent()
        && !ReplicaStatus.reportsRemoved(volume)
        && cluster.node(placement.get().node()).isPresent()) {
      return new Wait();
    }
    Set<String> labels = volume.meta().getLabels().keySet();
    Optional<PersistentVolumeClaim> labeled =
        cluster
            .claim(
                placement
                    .map(Placement::backingClaim)
                    .orElseGet(() -> Provisioning.backingClaim(volume, cluster)))
            .filter(claim ->
                BackingOwners.isKept(claim)
                    || labels.stream().anyMatch(claim.getMetadata().getLabels()::containsKey));
    if (labeled.isPresent()) {
      var claim = BackingOwners.released(labeled.get()).edit().editMetadata();
      labels.forEach(claim::removeFromLabels);
      return new Update(claim.and().build());
    }
    List<? extends HasMetadata> left =
        Stream.of(
                cluster.claim(volume.frontendClaim()),
                cluster.budget(volume.holderPod()),
                cluster.pod(volume.holderPod()),
                cluster.claim(volume.metadataClaim()),
                pv)
            .flatMap(Optional::stream)
            .filter(object -> isOf(volume, object))
            .toList();
    return left.stream()
        .filter(object -> !object.isMarkedForDeletion())
        .findFirst()
        .<ClusterStep>map(Delete::new)
        .orElseGet(() -> left.isEmpty() ? new SetFinalizer(false) : new Wait());
  }
}
