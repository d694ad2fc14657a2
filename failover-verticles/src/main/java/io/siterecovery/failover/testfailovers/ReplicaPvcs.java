package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.SnapshotClasses;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The DRBD Operator's replicas in one namespace of a cluster, and the snapshot classes for them.
 */
record ReplicaPvcs(TenantView view, KubernetesApi cluster, String namespace) {

  /**
   * The PVC that backs a replica.
   *
   * @param driver of its volume; empty if that is not known
   * @param vm its label; empty without one
   */
  record Backing(String pvc, String driver, String vm) {}

  /** The operator's statuses, by frontend PVC. */
  Map<String, DrbdVolumeStatus> replicas() {
    Map<String, DrbdVolumeStatus> replicas = new HashMap<>();
    for (var volume : view.resources(TypedKind.DRBD_VOLUME, cluster.name(), namespace)) {
      volume
          .readableStatus()
          .filter(status -> status.frontendPVC() != null)
          .ifPresent(status -> replicas.put(status.frontendPVC(), status));
    }
    return replicas;
  }

  Backing backing(String claim) {
    Optional<JsonNode> found =
        await(cluster.get(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, claim))
            .map(KubernetesJson::tree);
    String driver =
        found
            .filter(c -> c.at("/status/phase").asText().equals("Bound"))
            .map(c -> c.at("/spec/volumeName").asText())
            .filter(volume -> !volume.isEmpty())
            .flatMap(v -> await(cluster.get(ResourceKind.PERSISTENT_VOLUME, "", v)))
            .map(volume -> KubernetesJson.tree(volume).at("/spec/csi/driver").asText())
            .orElse("");
    String vm =
        found.map(c -> c.at("/metadata/labels").path(ApiGroups.PROTECTED_VM).asText()).orElse("");
    return new Backing(claim, driver, vm);
  }

  /**
   * All VolumeSnapshotClasses of the cluster.
   *
   * @param faults receives the reason if there are none
   */
  List<SnapshotClass> classes(List<String> faults) {
    try {
      return await(cluster.list(ResourceKind.VOLUME_SNAPSHOT_CLASS, null, null)).stream()
          .map(KubernetesJson::tree)
          .map(SnapshotClasses::read)
          .toList();
    } catch (KubernetesFailure failure) {
      faults.add(
          switch (failure.reason()) {
            case NOT_FOUND ->
                cluster.name()
                    + " does not support VolumeSnapshots; install the snapshot controller"
                    + " and its CRDs on that cluster";
            case FORBIDDEN ->
                cluster.name()
                    + " does not permit the control plane to create VolumeSnapshots;"
                    + " apply the current rbac-workload.yaml on that cluster";
            case ALREADY_EXISTS, INVALID, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER ->
                throw failure;
          });
      return List.of();
    }
  }
}
