package io.siterecovery.pgctl.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.common.Restores;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.ForeignMarks;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** The PersistentVolume and the PVC for one volume of a {@link NewResource}. */
record NewDisk(VmDisk old, Snapshot snapshot, String resource) {

  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** LINSTOR rounds the size of a volume up, at most to this. */
  private static final long ROUNDING_BYTES = 4L << 20;

  String claim() {
    String base = old.claim().replaceFirst("-\\d{8}-\\d{4}-\\p{XDigit}{4}$", "");
    String id = resource.substring(Restores.RESOURCE_PREFIX.length());
    // The names of two disks may be equal after the cut.
    int mark = (HexFormat.fromHexDigits(id, 0, 4) + old.number()) & 0xffff;
    return "%s-%s-%04x".formatted(cut(base, 44), MINUTE.format(snapshot.at()), mark);
  }

  private String volumeName() {
    return numbered("-");
  }

  private String numbered(String separator) {
    return old.number() == 0 ? resource : resource + separator + old.number();
  }

  /** Whether an interrupted command has left nothing but a PersistentVolume that is still free. */
  boolean isUnclaimed(ProtectedVm vm) {
    return existingPvc(vm).isEmpty() && isResumable(vm);
  }

  /** Whether an interrupted command has left nothing, or only what this one would create. */
  boolean isResumable(ProtectedVm vm) {
    return existingPvc(vm)
        .map(one ->
            one.at("/spec/volumeName").asText().equals(volumeName())
                && !one.path("metadata").has("deletionTimestamp"))
        .orElseGet(
            () -> existingVolume(vm).filter(one -> one.at("/spec/claimRef").has("uid")).isEmpty());
  }

  private Optional<JsonNode> existingPvc(ProtectedVm vm) {
    return vm.api().find(vm.path(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim()));
  }

  private Optional<JsonNode> existingVolume(ProtectedVm vm) {
    return vm.api().find(vm.path(ResourceKind.PERSISTENT_VOLUME, volumeName()));
  }

  void createVolume(ProtectedVm vm) {
    createIfMissing(vm, ResourceKind.PERSISTENT_VOLUME, volume(vm, size()));
  }

  void createPvc(ProtectedVm vm) {
    try {
      createIfMissing(vm, ResourceKind.PERSISTENT_VOLUME_CLAIM, pvc(vm, size()));
    } catch (Failure e) {
      throw e.sentence().contains("exceeded quota")
          ? ProtectedVm.refusal(
              e.sentence()
                  + ". A restore needs room for new PVCs beside the current ones. Raise that quota, and run this command again")
          : e;
    }
  }

  /** Its part of a {@link RestoreEvent}. */
  String described() {
    return RestoreEvent.disk(old.name(), old.claim(), claim(), origin());
  }

  private String origin() {
    return "%s (%s of %s in LINSTOR)"
        .formatted(
            snapshot.at().truncatedTo(ChronoUnit.SECONDS), snapshot.name(), snapshot.resource());
  }

  /** The disk may have been expanded since the snapshot, or be its smaller predecessor. */
  String size() {
    String current = old.pv().at("/spec/capacity/storage").asText();
    long bytes = Quantity.getAmountInBytes(new Quantity(current)).longValue();
    long kib = Objects.requireNonNull(snapshot.volumes().get(old.number())).sizeKib();
    return bytes <= kib * 1024 && kib * 1024 < bytes + ROUNDING_BYTES ? current : kib + "Ki";
  }

  private ObjectNode volume(ProtectedVm vm, String size) {
    ObjectNode pv = object(ResourceKind.PERSISTENT_VOLUME, volumeName());
    ObjectNode spec = old.pv().path("spec").deepCopy();
    pv.set("spec", spec);
    spec.putObject("capacity").put("storage", size);
    spec.withObject("/csi").put("volumeHandle", numbered("/"));
    spec.putObject("claimRef").put("namespace", vm.namespace()).put("name", claim());
    // As for a provisioned volume, deleting the PVC frees the space if the class says so.
    spec.put(
        "persistentVolumeReclaimPolicy", reclaimPolicy(vm, spec.path("storageClassName").asText()));
    pv.withObject("/metadata/annotations")
        .put(Restores.RESTORED_FROM, old.claim())
        .put(Restores.SNAPSHOT, origin())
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
    JsonNode original = old.pvc();
    ObjectNode pvc = object(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim());
    ObjectNode labels =
        pvc.withObject("/metadata").put("namespace", vm.namespace()).putObject("labels");
    original.at("/metadata/labels").properties().stream()
        .filter(label -> !ForeignMarks.isNotCopied(label.getKey()))
        .forEach(label -> labels.set(label.getKey(), label.getValue()));
    labels.put(Restores.RESTORED_FROM, cut(old.claim(), 63));
    if (labels.has(ConsistencyGroups.LABEL)) {
      // Snapshots select their PVCs by this label, and must not take the old ones too.
      labels.put(ConsistencyGroups.LABEL, resource);
    }
    ObjectNode spec =
        original.path("spec").<ObjectNode>deepCopy().retain("accessModes", "volumeMode");
    pvc.set("spec", spec);
    spec.put("storageClassName", old.pv().at("/spec/storageClassName").asText());
    spec.put("volumeName", volumeName()).withObject("/resources/requests").put("storage", size);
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
