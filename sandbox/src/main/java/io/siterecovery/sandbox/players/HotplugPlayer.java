package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates KubeVirt's hot-plugging. A {@code hotpluggable} volume that is added to a VM appears in
 * its VMI at once, and reaches the guest only when its PVC is bound.
 */
record HotplugPlayer(
    ClusterApi api,
    ClusterView view,
    DrbdHosts drbd,
    VolumeBinder binder,
    VolumeAttacher attacher) {

  private static final String DISKS = "/domain/devices/disks";

  /** The PVCs that a VMI lists, and its guest does not have yet. */
  static List<String> pendingPvcs(GenericKubernetesResource vmi) {
    Object statuses = vmi.get("status", "volumeStatus");
    return statuses == null
        ? List.of()
        : tree(statuses)
            .valueStream()
            .filter(HotplugPlayer::isPending)
            .map(HotplugPlayer::claimIn)
            .toList();
  }

  /**
   * Advances the hot-plugs of a running VM.
   *
   * @param present the disks that the guest has
   * @return false if it must be called again
   */
  boolean reconcile(
      VmKey key,
      GenericKubernetesResource vm,
      GenericKubernetesResource vmi,
      List<Disk> present,
      String node)
      throws IOException, InterruptedException {
    JsonNode template = tree(vm).at("/spec/template/spec");
    ObjectNode edited = (ObjectNode) tree(vmi);
    boolean isChanged = false;
    for (JsonNode volume : template.path("volumes")) {
      if (volume.findPath("hotpluggable").asBoolean()
          && !DefinitionCopy.claimOf(volume).isEmpty()
          && named(edited.at("/spec/volumes"), volume).isEmpty()) {
        edited.withArray("/spec/volumes").add(volume);
        named(template.at(DISKS), volume)
            .ifPresent(disk -> edited.withArray("/spec" + DISKS).add(disk));
        edited
            .withArray("/status/volumeStatus")
            .addObject()
            .put("name", volume.path("name").asText())
            .put("phase", "Pending")
            .putObject("persistentVolumeClaimInfo")
            .put("claimName", DefinitionCopy.claimOf(volume));
        isChanged = true;
      }
    }
    if (isChanged) {
      write(key, edited);
      return false;
    }
    for (JsonNode status : edited.at("/status/volumeStatus")) {
      if (isPending(status) && plug(key, claimIn(status), present, node)) {
        ((ObjectNode) status).put("phase", "Ready");
        write(key, edited);
        return false;
      }
    }
    return pendingPvcs(vmi).isEmpty();
  }

  private boolean plug(VmKey key, String name, List<Disk> present, String node)
      throws IOException, InterruptedException {
    PersistentVolumeClaim claim = view.claims.get(key.namespace(), name).orElse(null);
    if (claim == null) {
      return false;
    }
    Optional<PersistentVolume> volume = binder.volumeFor(claim);
    if (volume.isEmpty()) {
      if (claim.getSpec().getVolumeName() == null && drbd instanceof DrbdWorld model) {
        new Provisioner(api, view, model).consume(claim, node);
      }
      return false;
    }
    Disk disk = new Disk(claim, volume.get());
    List<Disk> added = List.of(disk);
    if (!(VolumeBinder.isBound(disk) || binder.bind(disk))
        || attacher.attach(key, added, node).isPresent()
        || attacher.open(key, added, node).isPresent()) {
      return false;
    }
    for (CompletableFuture<Boolean> write : attacher.markAttached(added, node)) {
      ClusterApi.await(write);
    }
    List<Disk> all = new ArrayList<>(present);
    all.add(disk);
    attacher.used(key, all, node);
    return true;
  }

  private void write(VmKey key, JsonNode vmi) throws IOException, InterruptedException {
    Map<String, ?> patch =
        Map.of(
            "metadata", Map.of("resourceVersion", vmi.at("/metadata/resourceVersion").asText()),
            "spec", vmi.path("spec"),
            "status", Map.of("volumeStatus", vmi.at("/status/volumeStatus")));
    Response response =
        ClusterApi.await(api.merge(KubeVirt.vmiPath(key.namespace(), key.name()), patch));
    if (response.ok()) {
      view.vmis.wrote(api.read(response, GenericKubernetesResource.class));
    }
  }

  private static Optional<JsonNode> named(JsonNode list, JsonNode like) {
    return list.valueStream().filter(one -> one.path("name").equals(like.path("name"))).findFirst();
  }

  private static boolean isPending(JsonNode status) {
    return status.path("phase").asText().equals("Pending");
  }

  private static String claimIn(JsonNode status) {
    return status.at("/persistentVolumeClaimInfo/claimName").asText();
  }

  private static JsonNode tree(Object value) {
    return ResourceJson.mapper().valueToTree(value);
  }
}
