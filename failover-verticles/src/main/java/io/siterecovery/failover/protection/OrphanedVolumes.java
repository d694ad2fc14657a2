package io.siterecovery.failover.protection;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/**
 * Deletes DRBDVolumes whose creation reached a site only after their request was gone. Their
 * operator would keep the VM's PVC attached. A DRBDVolume that was ever in use is left alone,
 * because its request may yet be restored from a backup.
 */
record OrphanedVolumes(Ports ports, TenantView view, RequestList requests, VolumeWrites writes) {

  void delete() {
    for (String cluster : List.of(ports.tenant().primary(), ports.tenant().dr())) {
      for (String namespace : List.copyOf(view.namespaces(cluster, ResourceKind.DRBD_VOLUME))) {
        for (var volume : view.resources(TypedKind.DRBD_VOLUME, cluster, namespace)) {
          if (isOrphaned(namespace, volume.name(), volume.fact())) {
            writes.delete(volume);
          }
        }
      }
    }
  }

  private boolean isOrphaned(String namespace, String name, CustomResourceFact volume) {
    return isOursAndUnused(volume)
        && !isWanted(requests.cached(), namespace, name)
        && !isWanted(requests.stored(), namespace, name);
  }

  static boolean isOursAndUnused(CustomResourceFact volume) {
    JsonNode spec = volume.spec();
    return volume.meta().annotations().containsKey(ApiGroups.ORIGIN_UID)
        && !volume.meta().annotations().containsKey(ApiGroups.COPY_OF)
        && !volume.meta().deleting()
        && volume.meta().generation() == 1
        // A restore from a backup resets the generation.
        && !spec.path("cutover").asBoolean()
        && !spec.has("backingPVC")
        && (spec.has("sourcePVC") || spec.path("role").asText().equals("Secondary"));
  }

  private static boolean isWanted(List<ObservedRequest> all, String namespace, String name) {
    return all.stream()
        .filter(request -> request.spec().vmNamespace().equals(namespace))
        .flatMap(request -> ProtectionObserver.disks(request).stream())
        .anyMatch(disk -> disk.volume().equals(name));
  }
}
