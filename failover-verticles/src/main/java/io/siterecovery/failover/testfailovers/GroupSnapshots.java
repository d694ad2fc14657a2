package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.SnapshotClasses;
import io.siterecovery.failover.adapter.SnapshotClasses.GroupSupport;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import java.util.Set;

/**
 * VolumeGroupSnapshots, which capture several disks at the same instant. Not every cluster or
 * driver supports them, and their API version depends on the Kubernetes release.
 */
final class GroupSnapshots {

  /**
   * Takes a snapshot of all replicas of some VMs at the same moment.
   *
   * @param vms the values of the operator's VM label on the replicas' PVCs
   */
  static void take(
      TestObjects objects, GroupSupport support, String namespace, String name, Set<String> vms) {
    ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(support.version());
    ObjectNode snapshot = objects.object(kind, namespace, name);
    ObjectNode spec =
        snapshot.putObject("spec").put("volumeGroupSnapshotClassName", support.snapshotClass());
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
    for (String version : SnapshotClasses.GROUP_VERSIONS) {
      try {
        ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(version);
        gone &= cleanup.remove(kind, namespace, name);
      } catch (KubernetesFailure failure) {
        if (!SnapshotClasses.isAbsence(failure)) {
          throw failure;
        }
      }
    }
    return gone;
  }

  private GroupSnapshots() {}
}
