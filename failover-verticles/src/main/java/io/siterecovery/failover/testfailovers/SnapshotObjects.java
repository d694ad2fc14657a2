package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import java.util.HashMap;
import java.util.Map;

/**
 * The VolumeSnapshots of one test, and the PVCs restored from them. A PVC can only use a snapshot
 * in its own namespace, so each snapshot gets a second object in the test namespace.
 */
final class SnapshotObjects {

  private final TestObjects objects;
  private final String origin;
  private final String test;

  /**
   * @param origin namespace of the group, where the replicas are
   * @param test namespace of the copies
   */
  SnapshotObjects(TestObjects objects, String origin, String test) {
    this.objects = objects;
    this.origin = origin;
    this.test = test;
  }

  void take(String name, String pvc, String snapshotClass) {
    ObjectNode snapshot = objects.object(ResourceKind.VOLUME_SNAPSHOT, origin, name);
    ObjectNode spec = snapshot.putObject("spec").put("volumeSnapshotClassName", snapshotClass);
    spec.putObject("source").put("persistentVolumeClaimName", pvc);
    objects.create(ResourceKind.VOLUME_SNAPSHOT, snapshot);
  }

  /**
   * The snapshots of this test, by source PVC.
   *
   * @param group the VolumeGroupSnapshot to which they may belong
   */
  Map<String, JsonNode> taken(KubernetesApi cluster, String group) {
    Map<String, JsonNode> taken = new HashMap<>();
    await(cluster.list(ResourceKind.VOLUME_SNAPSHOT, origin, null)).stream()
        .map(KubernetesJson::tree)
        .filter(s -> isOurs(s) || isOf(s, group))
        .forEach(s -> taken.put(s.at("/spec/source/persistentVolumeClaimName").asText(), s));
    return taken;
  }

  private boolean isOurs(JsonNode snapshot) {
    return snapshot
        .at("/metadata/labels")
        .path(ApiGroups.TEST_LABEL)
        .asText()
        .equals(objects.test());
  }

  private static boolean isOf(JsonNode snapshot, String group) {
    return snapshot.at("/status/volumeGroupSnapshotName").asText().equals(group);
  }

  /** Restores a PVC from a snapshot. */
  void restore(String name, String pvc, JsonNode snapshot) {
    JsonNode content =
        objects.read(
            ResourceKind.VOLUME_SNAPSHOT_CONTENT,
            "",
            snapshot.at("/status/boundVolumeSnapshotContentName").asText());
    secondContent(name, content);
    ObjectNode second = objects.object(ResourceKind.VOLUME_SNAPSHOT, test, name);
    second.putObject("spec").putObject("source").put("volumeSnapshotContentName", name);
    objects.create(ResourceKind.VOLUME_SNAPSHOT, second);

    JsonNode source =
        objects.read(
            ResourceKind.PERSISTENT_VOLUME_CLAIM,
            origin,
            snapshot.at("/spec/source/persistentVolumeClaimName").asText());
    ObjectNode copy =
        objects.pvcLike(objects.read(ResourceKind.PERSISTENT_VOLUME_CLAIM, origin, pvc));
    ObjectNode spec = copy.putObject("spec");
    TestObjects.copyModes(source, spec);
    spec.put("storageClassName", source.at("/spec/storageClassName").asText());
    spec.putObject("dataSource")
        .put("apiGroup", ResourceKind.VOLUME_SNAPSHOT.group())
        .put("kind", ResourceKind.VOLUME_SNAPSHOT.kind())
        .put("name", name);
    String size =
        source
            .at("/status/capacity/storage")
            .asText(source.at("/spec/resources/requests/storage").asText());
    spec.putObject("resources").putObject("requests").put("storage", size);
    objects.create(ResourceKind.PERSISTENT_VOLUME_CLAIM, copy);
  }

  /** The policy is Retain, because the snapshot is deleted with its first object. */
  private void secondContent(String name, JsonNode content) {
    ObjectNode second = objects.object(ResourceKind.VOLUME_SNAPSHOT_CONTENT, "", name);
    ObjectNode spec = second.putObject("spec").put("deletionPolicy", "Retain");
    spec.put("driver", content.at("/spec/driver").asText());
    spec.putObject("source").put("snapshotHandle", content.at("/status/snapshotHandle").asText());
    if (content.path("spec").has("sourceVolumeMode")) {
      spec.set("sourceVolumeMode", content.at("/spec/sourceVolumeMode"));
    }
    spec.putObject("volumeSnapshotRef")
        .put("apiVersion", ResourceKind.VOLUME_SNAPSHOT.apiVersion())
        .put("kind", ResourceKind.VOLUME_SNAPSHOT.kind())
        .put("namespace", test)
        .put("name", name);
    objects.create(ResourceKind.VOLUME_SNAPSHOT_CONTENT, second);
  }

  /**
   * Deletes a PVC and its snapshot. The PVC goes first, because some storage keeps a snapshot while
   * volumes depend on it.
   */
  boolean remove(TestCleanup cleanup, String name, String pvc) {
    return cleanup.remove(ResourceKind.PERSISTENT_VOLUME_CLAIM, test, cleanup.copies().of(pvc))
        && cleanup.remove(ResourceKind.VOLUME_SNAPSHOT, test, name)
        && cleanup.remove(ResourceKind.VOLUME_SNAPSHOT_CONTENT, "", name)
        && cleanup.remove(ResourceKind.VOLUME_SNAPSHOT, origin, name);
  }
}
