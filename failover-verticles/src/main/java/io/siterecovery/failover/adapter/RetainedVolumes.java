package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Guards the deletion of synced PVCs. Deleting the PVC of a volume that is not retained would
 * delete its data at both sites, because they replicate each other.
 */
public final class RetainedVolumes {

  /** Fails if the PersistentVolume exists and its reclaim policy is not {@code Retain}. */
  public static Future<?> check(KubernetesApi cluster, String volume) {
    return volume.isEmpty()
        ? Future.succeededFuture()
        : cluster.get(ResourceKind.PERSISTENT_VOLUME, "", volume).map(RetainedVolumes::check);
  }

  private static Optional<GenericKubernetesResource> check(
      Optional<GenericKubernetesResource> volume) {
    volume.ifPresent(found -> {
      Object policy = found.get("spec", "persistentVolumeReclaimPolicy");
      if (!"Retain".equals(policy)) {
        throw new KubernetesFailure(
            KubernetesFailure.Reason.OTHER,
            0,
            "PersistentVolume %s has reclaim policy %s, not Retain, so its copy was not deleted"
                .formatted(found.getMetadata().getName(), policy));
      }
    });
    return volume;
  }

  private RetainedVolumes() {}
}
