package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.common.Restores;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.ForeignMarks;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.cluster.LinstorClient.Definition;
import io.siterecovery.pgctl.cluster.LinstorClient.Replica;
import io.siterecovery.pgctl.cluster.LinstorClient.Snapshot;
import io.siterecovery.pgctl.deployment.Poll;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The disk that a snapshot is restored into: a LINSTOR resource, a PersistentVolume and a PVC. Each
 * step can be repeated, so an interrupted command continues where it stopped.
 *
 * <p>The resource is restored on one node only, and the control plane adds the other replicas. With
 * {@code ForceInitialSync}, LINSTOR would overwrite all restored replicas but one anyway, and keep
 * the one whose node comes first in the alphabet. The VM might then depend on the other site for
 * hours, and run on that site's version of the snapshot. See docs/adr/0084-restore.md.
 */
record NewDisk(DiskHistory old, Snapshot snapshot, String node, String resource, String claim) {

  /** Present until a guest may have written to the resource. Only until then can it be reused. */
  private static final String UNUSED = "Aux/siterecovery/unused";

  /**
   * Without these two, a replica that is added later comes up empty, or lacks the last writes
   * before the snapshot, and is UpToDate all the same.
   */
  private static final String FORCE_SYNC = "DrbdOptions/ForceInitialSync";

  private static final String FIRST_NODE = "Linstor/Drbd/InitialUptoDateOn";

  /** linstor-csi sets this during a live migration, and a snapshot keeps it. */
  private static final String TWO_PRIMARIES = "DrbdOptions/Net/allow-two-primaries";

  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_REPEATS = 100;
  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

  /**
   * Chooses the names, and changes nothing. They differ between the sites, so that what an
   * interrupted restore has left at one site never conflicts with a disk that is synced there.
   */
  static NewDisk plan(
      ProtectedVm vm, DiskHistory old, Snapshot snapshot, String node, LinstorClient linstor) {
    String base = old.disk().claim().replaceFirst("-\\d{8}-\\d{4}-\\p{XDigit}{4}$", "");
    for (int repeat = 0; repeat < MAX_REPEATS; repeat++) {
      String identity =
          String.join(
              "/",
              vm.site().name(),
              old.disk().resource(),
              snapshot.resource(),
              snapshot.name(),
              "" + repeat);
      String id = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString();
      String claim = "%s-%s-%.4s".formatted(cut(base, 44), MINUTE.format(snapshot.at()), id);
      NewDisk disk = new NewDisk(old, snapshot, node, Restores.RESOURCE_PREFIX + id, claim);
      if (disk.isAvailable(vm, linstor)) {
        return disk;
      }
    }
    throw refusal(
        "this snapshot has been restored %d times. Delete the PVCs that you no longer need"
            .formatted(MAX_REPEATS));
  }

  private boolean isAvailable(ProtectedVm vm, LinstorClient linstor) {
    Optional<Definition> definition = linstor.definition(resource);
    Optional<JsonNode> pvc = vm.api().find(vm.path(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim));
    Optional<JsonNode> pv = vm.api().find(vm.path(ResourceKind.PERSISTENT_VOLUME, resource));
    if (definition.isEmpty()) {
      return pvc.isEmpty() && pv.isEmpty();
    }
    return definition.get().properties().has(UNUSED)
        && pvc.map(
                one ->
                    one.at("/spec/volumeName").asText().equals(resource)
                        && !one.path("metadata").has("deletionTimestamp"))
            .orElseGet(() -> pv.filter(one -> one.at("/spec/claimRef").has("uid")).isEmpty());
  }

  void create(ProtectedVm vm, LinstorClient linstor) {
    if (linstor.definition(resource).isEmpty()) {
      linstor.createDefinition(resource, old.resourceGroup(), Map.of(UNUSED, "true"));
    }
    linstor.restore(snapshot, node, resource);
    String origin = awaitData(linstor);
    // The restore has copied the properties of the original.
    linstor.replaceVolumeProperty(resource, FIRST_NODE, origin);
    linstor.changeProperties(
        resource,
        Map.of(
            FORCE_SYNC,
            "true",
            VolumeOrigin.NAMESPACE,
            vm.namespace(),
            VolumeOrigin.CLAIM,
            claim,
            DiskHistory.PREDECESSORS,
            old.lineage(vm),
            Restores.PENDING_REPLICAS,
            Placement.format(old.replicas())),
        List.of(TWO_PRIMARIES));
    String size = size();
    createIfMissing(vm, ResourceKind.PERSISTENT_VOLUME, volume(vm, size));
    createIfMissing(vm, ResourceKind.PERSISTENT_VOLUME_CLAIM, pvc(vm, size));
  }

  /** Must come before anything can write to the disk. */
  void markUsed(LinstorClient linstor) {
    linstor.changeProperties(resource, Map.of(), List.of(UNUSED));
  }

  /** Returns the node that has it, which an earlier attempt may have chosen. */
  private String awaitData(LinstorClient linstor) {
    return Poll.until(
            READY_TIMEOUT,
            () ->
                linstor.replicas(resource).stream()
                    .filter(Replica::isUpToDate)
                    .map(Replica::node)
                    .findFirst())
        .orElseThrow(
            () ->
                refusal(
                    "the restored volume has not become UpToDate on %s. For the cause, run linstor error-reports list. To start again, run linstor resource-definition delete %s, and then this command"
                        .formatted(node, resource)));
  }

  /** The disk may have been expanded since the snapshot. */
  private String size() {
    String current = old.disk().pv().at("/spec/capacity/storage").asText();
    long bytes = Quantity.getAmountInBytes(new Quantity(current)).longValue();
    return bytes <= snapshot.sizeKib() * 1024 ? current : snapshot.sizeKib() + "Ki";
  }

  private ObjectNode volume(ProtectedVm vm, String size) {
    ObjectNode pv = object(ResourceKind.PERSISTENT_VOLUME, resource);
    ObjectNode spec = old.disk().pv().path("spec").deepCopy();
    pv.set("spec", spec);
    spec.putObject("capacity").put("storage", size);
    spec.withObject("/csi").put("volumeHandle", resource);
    spec.putObject("claimRef").put("namespace", vm.namespace()).put("name", claim);
    // As for a provisioned volume, deleting the PVC frees the space if the class says so.
    spec.put(
        "persistentVolumeReclaimPolicy", reclaimPolicy(vm, spec.path("storageClassName").asText()));
    pv.withObject("/metadata/annotations")
        .set("pv.kubernetes.io/provisioned-by", spec.at("/csi/driver"));
    return pv;
  }

  private static String reclaimPolicy(ProtectedVm vm, String storageClass) {
    return Optional.of(storageClass)
        .filter(name -> !name.isEmpty())
        .flatMap(name -> vm.api().find(vm.path(ResourceKind.STORAGE_CLASS, name)))
        .map(found -> found.path("reclaimPolicy").asText("Delete"))
        .orElse("Retain");
  }

  private ObjectNode pvc(ProtectedVm vm, String size) {
    JsonNode original = old.disk().pvc();
    ObjectNode pvc = object(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim);
    ObjectNode labels =
        pvc.withObject("/metadata").put("namespace", vm.namespace()).putObject("labels");
    original.at("/metadata/labels").properties().stream()
        .filter(label -> !ForeignMarks.isNotCopied(label.getKey()))
        .forEach(label -> labels.set(label.getKey(), label.getValue()));
    labels.put(ApiGroups.PREFIX + "restored-from", cut(old.disk().claim(), 63));
    ObjectNode spec =
        original.path("spec").<ObjectNode>deepCopy().retain("accessModes", "volumeMode");
    pvc.set("spec", spec);
    spec.put("storageClassName", old.disk().pv().at("/spec/storageClassName").asText());
    spec.put("volumeName", resource).withObject("/resources/requests").put("storage", size);
    return pvc;
  }

  private static ObjectNode object(ResourceKind kind, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object
        .put("apiVersion", kind.apiVersion())
        .put("kind", kind.kind())
        .putObject("metadata")
        .put("name", name);
    return object;
  }

  /** A quota would refuse a PVC even if it exists, so this reads first. */
  private static void createIfMissing(ProtectedVm vm, ResourceKind kind, ObjectNode object) {
    if (vm.api().find(vm.path(kind, object.at("/metadata/name").asText())).isEmpty()) {
      vm.api().create(ApiServer.path(kind, vm.namespace()), object);
    }
  }

  private static String cut(String name, int length) {
    return name.substring(0, Math.min(length, name.length())).replaceFirst("[.-]+$", "");
  }
}
