package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Simulates one cluster's snapshot controller and the CSI driver of its ordinary disks: takes
 * VolumeSnapshots, and provisions volumes for PVCs that are restored from one.
 */
final class SnapshotController {

  private static final String GROUP = "/apis/snapshot.storage.k8s.io/v1/";
  private static final String GROUPS = "/apis/groupsnapshot.storage.k8s.io/v1/";
  private static final String CONTENTS = GROUP + "volumesnapshotcontents";

  private final OperatorSite site;
  private final DiskWrites writes;

  /** Snapshot contents that are deleted with their snapshot, by its uid. */
  private final Map<String, String> taken = new HashMap<>();

  /** Volumes that are deleted with their PVC, by {@code <namespace>/<name>} of the PVC. */
  private final Set<String> restored = new HashSet<>();

  SnapshotController(OperatorSite site, DiskWrites writes) {
    this.site = site;
    this.writes = writes;
  }

  /** Definitions and a class, as a storage system brings them. */
  void install() throws IOException, InterruptedException {
    KubeVirtCrds.installSnapshots(site.api());
    for (ResourceKind kind :
        List.of(ResourceKind.VOLUME_SNAPSHOT_CLASS, ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS)) {
      site.create(
          "/apis/" + kind.apiVersion() + "/" + kind.plural(),
          Map.of(
              "apiVersion",
              kind.apiVersion(),
              "kind",
              kind.kind(),
              "metadata",
              Map.of("name", "ocs-storagecluster-rbdplugin-snapclass"),
              "driver",
              DrbdOperator.PLAIN_DRIVER,
              "deletionPolicy",
              "Delete"));
    }
  }

  /**
   * Takes and restores snapshots that are due.
   *
   * @param contentOf the name under which writes to a PVC are now counted, if it backs a DRBD
   *     device
   */
  void reconcile(UnaryOperator<String> contentOf) throws IOException, InterruptedException {
    for (JsonNode group : site.list(GROUPS + "volumegroupsnapshots")) {
      if (!group.at("/status/readyToUse").asBoolean()) {
        divide(group);
      }
    }
    Set<String> present = new HashSet<>();
    for (JsonNode snapshot : site.list(GROUP + "volumesnapshots")) {
      String uid = snapshot.at("/metadata/uid").asText();
      present.add(uid);
      if (!snapshot.at("/status/readyToUse").asBoolean()) {
        String claim = snapshot.at("/spec/source/persistentVolumeClaimName").asText();
        if (claim.isEmpty()) {
          bind((ObjectNode) snapshot);
        } else {
          take((ObjectNode) snapshot, claim, contentOf);
        }
      }
      if (snapshot.at("/spec/source").has("volumeSnapshotContentName")) {
        restore(snapshot);
      }
    }
    for (String gone : taken.keySet().stream().filter(u -> !present.contains(u)).toList()) {
      site.delete(CONTENTS + "/" + taken.remove(gone));
    }
    for (String claim : List.copyOf(restored)) {
      String namespace = claim.substring(0, claim.indexOf('/'));
      String name = claim.substring(claim.indexOf('/') + 1);
      if (site.isMissing(OperatorSite.claims(namespace) + "/" + name)) {
        site.delete("/api/v1/persistentvolumes/" + OperatorSite.volumeOf(namespace, name));
        restored.remove(claim);
      }
    }
  }

  /** One snapshot for each PVC that a group selects. They are deleted with the group. */
  private void divide(JsonNode group) throws IOException, InterruptedException {
    String namespace = group.at("/metadata/namespace").asText();
    String name = group.at("/metadata/name").asText();
    JsonNode wanted = group.at("/spec/source/selector/matchExpressions/0");
    for (JsonNode claim : site.list(OperatorSite.claims(namespace))) {
      String label = claim.at("/metadata/labels").path(wanted.path("key").asText()).asText("-");
      if (wanted.path("values").valueStream().noneMatch(v -> v.asText().equals(label))) {
        continue;
      }
      String of = claim.at("/metadata/name").asText();
      String member = "snapshot-" + Integer.toHexString((name + of).hashCode());
      String snapshots = GROUP + "namespaces/" + namespace + "/volumesnapshots";
      site.create(
          snapshots,
          Map.of(
              "apiVersion",
              ResourceKind.VOLUME_SNAPSHOT.apiVersion(),
              "kind",
              "VolumeSnapshot",
              "metadata",
              Map.of(
                  "name",
                  member,
                  "namespace",
                  namespace,
                  "ownerReferences",
                  List.of(
                      Map.of(
                          "apiVersion",
                          ResourceKind.VOLUME_GROUP_SNAPSHOT.apiVersion(),
                          "kind",
                          "VolumeGroupSnapshot",
                          "name",
                          name,
                          "uid",
                          group.at("/metadata/uid").asText()))),
              "spec",
              Map.of("source", Map.of("persistentVolumeClaimName", of))));
      site.report(snapshots + "/" + member, Map.of("volumeGroupSnapshotName", name));
    }
    site.report(
        GROUPS + "namespaces/%s/volumegroupsnapshots/%s".formatted(namespace, name),
        Map.of("readyToUse", true));
  }

  private void take(ObjectNode snapshot, String claim, UnaryOperator<String> contentOf)
      throws IOException, InterruptedException {
    JsonNode meta = snapshot.path("metadata");
    String namespace = meta.path("namespace").asText();
    String name = "snapcontent-" + meta.path("uid").asText();
    String under = contentOf.apply(namespace + "/" + claim);
    writes.copy(under.isEmpty() ? site.contentOf(namespace, claim) : under, name);
    site.create(
        CONTENTS,
        Map.of(
            "apiVersion",
            ResourceKind.VOLUME_SNAPSHOT_CONTENT.apiVersion(),
            "kind",
            "VolumeSnapshotContent",
            "metadata",
            Map.of("name", name),
            "spec",
            Map.of(
                "driver",
                DrbdOperator.PLAIN_DRIVER,
                "deletionPolicy",
                "Delete",
                "sourceVolumeMode",
                "Block",
                "source",
                Map.of("volumeHandle", claim))));
    taken.put(meta.path("uid").asText(), name);
    site.report(
        CONTENTS + "/" + name,
        Map.of("snapshotHandle", name, "readyToUse", true, "restoreSize", 1 << 30));
    ready(snapshot, name);
  }

  private void bind(ObjectNode snapshot) throws IOException, InterruptedException {
    String content = snapshot.at("/spec/source/volumeSnapshotContentName").asText();
    if (!site.isMissing(CONTENTS + "/" + content)) {
      ready(snapshot, content);
    }
  }

  private void ready(ObjectNode snapshot, String content) throws IOException, InterruptedException {
    JsonNode meta = snapshot.path("metadata");
    site.report(
        GROUP
            + "namespaces/%s/volumesnapshots/%s"
                .formatted(meta.path("namespace").asText(), meta.path("name").asText()),
        Map.of("boundVolumeSnapshotContentName", content, "readyToUse", true));
  }

  private void restore(JsonNode snapshot) throws IOException, InterruptedException {
    String namespace = snapshot.at("/metadata/namespace").asText();
    String name = snapshot.at("/metadata/name").asText();
    for (JsonNode claim : site.list(OperatorSite.claims(namespace))) {
      String of = claim.at("/metadata/name").asText();
      if (claim.at("/spec/dataSource/name").asText().equals(name)
          && !restored.contains(namespace + "/" + of)) {
        String volume = OperatorSite.volumeOf(namespace, of);
        String content =
            site.read(
                    CONTENTS + "/" + snapshot.at("/spec/source/volumeSnapshotContentName").asText())
                .at("/spec/source/snapshotHandle")
                .asText();
        writes.copy(content, site.name + ":" + volume);
        site.createVolume(
            volume,
            namespace,
            of,
            claim.at("/spec/resources/requests/storage").asText(),
            claim.at("/spec/volumeMode").asText("Block"),
            claim.at("/spec/storageClassName").asText(),
            Map.of("driver", DrbdOperator.PLAIN_DRIVER, "volumeHandle", volume));
        restored.add(namespace + "/" + of);
      }
    }
  }
}
