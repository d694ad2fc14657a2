package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the objects of one test failover: those that have the name in its status and its uid as a
 * label, and the VMs and PVCs that it created in its own namespace.
 *
 * @param test the label value of its objects
 */
record TestCleanup(
    Deletions deletions, KubernetesApi cluster, String namespace, String test, CloneNames copies) {

  /** Deletes all test VMs. Returns whether they and their pods are gone. */
  boolean removeMachines(List<String> names) {
    if (!ownsNamespace()) {
      return true;
    }
    names.forEach(name -> removeInside(ResourceKind.VIRTUAL_MACHINE, name));
    return await(cluster.list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace, null)).isEmpty()
        && await(cluster.list(ResourceKind.POD, namespace, "kubevirt.io=virt-launcher")).isEmpty();
  }

  /** Deletes the PVC first. The driver then releases the volume. */
  void removeDisk(Disk disk) {
    if (ownsNamespace()) {
      removeInside(ResourceKind.PERSISTENT_VOLUME_CLAIM, disk.claim());
    }
    remove(ResourceKind.PERSISTENT_VOLUME, "", TestObjects.volume(disk));
  }

  /** Deletes the namespace with all remaining objects. Returns whether it is gone. */
  boolean removeNamespace() {
    return remove(ResourceKind.NAMESPACE, "", namespace);
  }

  /** Deletes an object. Returns whether no object of this test has the name any more. */
  boolean remove(ResourceKind kind, String in, String name) {
    Optional<GenericKubernetesResource> found = ours(kind, in, name);
    found.ifPresent(object -> delete(kind, in, object));
    return found.isEmpty() || ours(kind, in, name).isEmpty();
  }

  /** Ignores labels, so that an object that lost its label cannot pin the snapshots forever. */
  private void removeInside(ResourceKind kind, String original) {
    await(cluster.get(kind, namespace, copies.of(original)))
        .ifPresent(copy -> delete(kind, namespace, copy));
  }

  private boolean ownsNamespace() {
    return ours(ResourceKind.NAMESPACE, "", namespace).isPresent();
  }

  private Optional<GenericKubernetesResource> ours(ResourceKind kind, String in, String name) {
    return await(cluster.get(kind, in, name))
        .filter(found -> TestObjects.label(KubernetesJson.tree(found)).equals(test));
  }

  private void delete(ResourceKind kind, String in, GenericKubernetesResource object) {
    var meta = object.getMetadata();
    if (meta.getDeletionTimestamp() == null) {
      await(
          deletions
              .delete(cluster, kind, in, meta.getName(), meta.getUid(), DeletionReason.TEST_ENDED)
              .recover(TestObjects::ignoreNotFound));
    }
  }
}
