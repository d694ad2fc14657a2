package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the volume that a PVC names is that PVC's own. Any user can write any name into
 * {@code spec.volumeName}. Only the volume's {@code claimRef} and the PVC's phase are evidence,
 * because users cannot write them.
 */
public record PvcBinding(TenantView view, String namespace, String pvcName) {

  /**
   * The PVC's volume at a site, if Kubernetes has bound them or would bind them. A {@code Released}
   * volume has the data of an earlier PVC of this name, which may have had another owner.
   */
  public Optional<String> usableAt(String cluster) {
    return view.get(
            PersistentVolumeClaimFact.class,
            cluster,
            ResourceKind.PERSISTENT_VOLUME_CLAIM,
            namespace,
            pvcName)
        .filter(pvc -> isOwn(cluster, pvc))
        .filter(
            pvc -> isBound(pvc) || volume(cluster, pvc).filter(PvcBinding::isReleased).isEmpty())
        .map(PersistentVolumeClaimFact::volumeName);
  }

  /** The view has no volumes of other deployments, so an unknown volume may be one of theirs. */
  private boolean isOwn(String cluster, PersistentVolumeClaimFact pvc) {
    return volume(cluster, pvc).map(this::isReserved).orElseGet(() -> isBound(pvc));
  }

  /**
   * Whether the PVC names a volume that nothing shows to be its own. If a site has lost the volume
   * or has not reported it, its copy at the other site is evidence, too.
   */
  boolean namesForeignVolume(String cluster, PersistentVolumeClaimFact pvc, List<String> sites) {
    if (pvc.volumeName() == null || isOwn(cluster, pvc)) {
      return false;
    }
    return volume(cluster, pvc).isPresent()
        || sites.stream().flatMap(site -> volume(site, pvc).stream()).noneMatch(this::isReserved);
  }

  private boolean isReserved(PersistentVolumeFact volume) {
    return namespace.equals(volume.claimNamespace()) && pvcName.equals(volume.claimName());
  }

  private static boolean isReleased(PersistentVolumeFact volume) {
    return volume.phase().equals("Released");
  }

  private static boolean isBound(PersistentVolumeClaimFact pvc) {
    return pvc.phase().equals("Bound");
  }

  private Optional<PersistentVolumeFact> volume(String cluster, PersistentVolumeClaimFact pvc) {
    return Optional.ofNullable(pvc.volumeName())
        .flatMap(name ->
            view.get(
                PersistentVolumeFact.class, cluster, ResourceKind.PERSISTENT_VOLUME, "", name));
  }
}
