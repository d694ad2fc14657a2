package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.guest.TestGuest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The manifests of a VM with the real stack's Linux guest, on two DataVolumes. They start from the
 * file that {@code linux-guest vm} prints, so that both stay the same VM.
 *
 * @param home the project's folder
 * @param image the URL from which CDI imports the first disk
 */
record LinuxVm(Path home, TestVm vm, String image) {

  private static final String TEMPLATE = "tests/real-stack/manifests/linux-vm.yaml";

  static List<String> claims(String vm) {
    return List.of(vm + "-root", vm + "-data");
  }

  static String secretName(String vm) {
    return vm + "-cloudinit";
  }

  ObjectNode secret() {
    return labeled(template(ResourceKind.SECRET));
  }

  ObjectNode virtualMachine() {
    ObjectNode manifest = labeled(template(ResourceKind.VIRTUAL_MACHINE));
    TestGuest.Disk disk = vm.disk();
    for (JsonNode dataVolume : manifest.at("/spec/dataVolumeTemplates")) {
      // CDI passes the labels on to the PVC.
      ObjectNode storage = labeled((ObjectNode) dataVolume).withObject("/spec/storage");
      storage.put("storageClassName", disk.storageClass());
      storage.put("volumeMode", disk.block() ? "Block" : "Filesystem");
      storage.putArray("accessModes").add(disk.accessMode());
      storage.withObject("/resources/requests").put("storage", disk.size());
    }
    manifest.withObject("/spec/dataVolumeTemplates/0/spec/source/http").put("url", image);
    ObjectNode spec = manifest.withObject("/spec/template/spec");
    spec.put("evictionStrategy", vm.evictionStrategy());
    ObjectNode devices = spec.withObject("/domain/devices").put("logSerialConsole", true);
    // By default KubeVirt pauses the VM at an I/O error, and the guest could not report it.
    devices.path("disks").forEach(drive -> ((ObjectNode) drive).put("errorPolicy", "report"));
    if (vm.isShared()) {
      manifest
          .withObject("/spec/template/metadata/annotations")
          .put("kubevirt.io/allow-pod-bridge-network-live-migration", "");
    }
    return manifest;
  }

  private ObjectNode labeled(ObjectNode object) {
    object
        .withObject("/metadata/labels")
        .put(TestVm.LABEL, vm.fingerprint())
        .put(TestVm.OWNER_LABEL, vm.name());
    return object;
  }

  private ObjectNode template(ResourceKind kind) {
    try {
      String text = Files.readString(home.resolve(TEMPLATE)).replace("${NAME}", vm.name());
      return new YAMLMapper()
          .readerFor(ObjectNode.class).<ObjectNode>readValues(text).readAll().stream()
              .filter(document -> document.path("kind").asText().equals(kind.kind()))
              .findFirst()
              .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
