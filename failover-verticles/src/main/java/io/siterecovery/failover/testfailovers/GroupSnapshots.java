package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * VolumeGroupSnapshots, which capture several disks at the same instant. Not every cluster or
 * driver supports them, and their API version depends on the Kubernetes release.
 */
final class GroupSnapshots {

  private static final List<String> VERSIONS = List.of("v1", "v1beta2", "v1beta1");

  /** The API version and snapshot class to use for a driver. */
  record Support(String version, String snapshotClass) {}

  /**
   * Discovers the API version and class; empty if the cluster or driver lacks support, or if
   * reading the classes is forbidden.
   */
  static Optional<Support> of(KubernetesApi cluster, String driver) {
    for (String version : VERSIONS) {
      try {
        ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS.at(version);
        List<SnapshotClass> classes =
            await(cluster.list(kind, null, null)).stream()
                .map(KubernetesJson::tree)
                .map(ReplicaPvcs::snapshotClass)
                .toList();
        return ReplicaPreflight.choose(classes, driver, null)
            .map(found -> new Support(version, found.name()));
      } catch (KubernetesFailure failure) {
        if (!isAbsence(failure)) {
          throw failure;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Takes a snapshot of all replicas of some VMs at the same moment.
   *
   * @param vms the values of the operator's VM label on the replicas' PVCs
   */
  static void take(
      TestObjects objects, Support direction, String namespace, String name, Set<String> vms) {
    ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(direction.version());
    ObjectNode snapshot = objects.object(kind, namespace, name);
    ObjectNode spec =
        snapshot.putObject("spec").put("volumeGroupSnapshotClassName", direction.snapshotClass());
    ObjectNode wanted =
        spec.putObject("source")
            .putObject("selector")
            .putArray("matchExpressions")
            .addObject()
            .put("key", ApiGroups.PROTECTED_VM)
            .put("operator", "In");
    vms.forEach(wanted.putArray("values")::add);
    objects.create(kind, snapshot);
  }

  /** Deletes a VolumeGroupSnapshot. Its snapshots are deleted with it. */
  static boolean remove(TestCleanup cleanup, String namespace, String name) {
    boolean gone = true;
    for (String version : VERSIONS) {
      try {
        ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(version);
        gone &= cleanup.remove(kind, namespace, name);
      } catch (KubernetesFailure failure) {
        if (!isAbsence(failure)) {
          throw failure;
        }
      }
    }
    return gone;
  }

  private static boolean isAbsence(KubernetesFailure failure) {
    return switch (failure.reason()) {
      case NOT_FOUND, FORBIDDEN -> true;
      case ALREADY_EXISTS, INVALID, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> false;
    };
  }

  private GroupSnapshots() {}
}
