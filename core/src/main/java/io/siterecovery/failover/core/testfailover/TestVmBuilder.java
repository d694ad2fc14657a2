package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import io.siterecovery.model.definition.GuestIdentity;
import io.siterecovery.model.definition.Reference;
import io.siterecovery.model.definition.References;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds the test copy of a VM.
 *
 * <p>The copy cannot reach a production network: its only interface is masqueraded behind the pod
 * network, which a NetworkPolicy closes. It has no MAC address or serial number of the original. It
 * keeps the firmware UUID: the state of a TPM is stored under it, and cloud-init takes a new one
 * for a first boot. In a test with {@code keepNetworks}, {@code CopyInterfaces} then replaces the
 * interface.
 */
public final class TestVmBuilder {

  /**
   * Annotations with these prefixes are kept on the guest's pod, because only KubeVirt reads them.
   */
  private static final List<String> HARMLESS = List.of("kubevirt.io/", "vm.kubevirt.io/");

  /** Devices that pass hardware of the host to the guest, including network cards. */
  private static final List<String> HARDWARE = List.of("hostDevices", "gpus");

  /**
   * The copy, ready to be created and started.
   *
   * @param test uid of the TestFailover, which becomes a label of the copy
   * @param localDiscs PVCs of CDs that are not replicated; the copy starts without them
   */
  public static ObjectNode of(JsonNode vm, String namespace, String test, Set<String> localDiscs) {
    ObjectNode copy =
        DefinitionCopy.of(
            ResourceKind.VIRTUAL_MACHINE,
            vm,
            new Adaptation(Map.of(), Map.of(), Optional.empty(), Optional.empty(), localDiscs));
    GuestIdentity.complete(copy);
    ObjectNode metadata = copy.withObject("/metadata");
    metadata.put("namespace", namespace);
    metadata.remove("annotations");
    metadata.withObject("/labels").put(ApiGroups.TEST_LABEL, test);
    ObjectNode spec = copy.withObject("/spec");
    spec.remove("running");
    spec.put("runStrategy", "Always");
    ObjectNode template = spec.withObject("/template");
    keepHarmless(template.at("/metadata/annotations"));
    ObjectNode guest = template.withObject("/spec");
    // A copy must never evict a production VM from its node.
    guest.remove("priorityClassName");
    ObjectNode domain = guest.withObject("/domain");
    if (domain.get("firmware") instanceof ObjectNode firmware) {
      firmware.remove("serial");
    }
    ObjectNode devices = domain.withObject("/devices");
    devices.remove(HARDWARE);
    // ResourceClaims allocate hardware, and do not exist in the test namespace.
    guest.remove("resourceClaims");
    isolate(guest, devices);
    withoutDumps(guest, devices);
    guest.path("volumes").forEach(TestVmBuilder::withoutHostFile);
    return copy;
  }

  /**
   * Removes from the copy of an instance type, a preference or a revision of either what the copy
   * of a VM must not have. KubeVirt would add it to the VMI, and an annotation can attach a
   * network.
   */
  public static void restrict(ResourceKind kind, ObjectNode copy) {
    String path = kind.equals(ResourceKind.CONTROLLER_REVISION) ? "/data/spec" : "/spec";
    if (copy.at(path) instanceof ObjectNode spec) {
      keepHarmless(spec.path("annotations"));
      spec.remove(HARDWARE);
    }
  }

  private static void keepHarmless(JsonNode found) {
    if (found instanceof ObjectNode annotations) {
      annotations.retain(
          annotations.properties().stream()
              .map(Map.Entry::getKey)
              .filter(key -> HARMLESS.stream().anyMatch(key::startsWith))
              .toList());
    }
  }

  /**
   * Replaces a file of the node with an empty disk. A policy may forbid host paths in the VM's
   * namespace, and not select the test's.
   */
  private static void withoutHostFile(JsonNode volume) {
    if (volume instanceof ObjectNode disk && disk.has("hostDisk")) {
      String capacity = disk.remove("hostDisk").path("capacity").asText("0");
      disk.putObject("emptyDisk").put("capacity", capacity.equals("0") ? "1Gi" : capacity);
    }
  }

  /** A PVC that the copy needs besides its disks, and that the test's namespace lacks. */
  public static Optional<String> missingClaim(JsonNode copy, Set<String> copied) {
    return References.of(copy).stream()
        .filter(reference -> reference.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM))
        .map(Reference::name)
        .filter(claim -> !copied.contains(claim))
        .findFirst();
  }

  /**
   * What the copy of a VM starts without; empty if it has everything.
   *
   * @param unsaved the PVCs that an earlier snapshot does not have
   */
  public static Optional<String> omissions(
      Set<String> localDiscs,
      Set<String> unsaved,
      boolean keepsState,
      List<PersistentVolumeClaimFact> disks) {
    List<String> notes = new ArrayList<>();
    if (!localDiscs.isEmpty()) {
      notes.add(
          "started without unreplicated CD-ROMs, memory dumps or new disks (%.500s)"
              .formatted(String.join(", ", localDiscs.stream().sorted().toList())));
    }
    if (!unsaved.isEmpty()) {
      notes.add(
          "started without disks that the snapshot does not have (%.200s)"
              .formatted(String.join(", ", unsaved.stream().sorted().toList())));
    }
    if (keepsState && disks.stream().allMatch(pvc -> pvc.stateOf() == null)) {
      notes.add("started with empty TPM and EFI state, because this site has no PVC that holds it");
    }
    return notes.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", notes));
  }

  /**
   * Why a guest that works in production may be unreachable in a test; empty if the VM has the pod
   * network only, as its copy does.
   */
  public static Optional<String> addressHint(JsonNode original) {
    return original.at("/spec/template/spec/networks").valueStream().anyMatch(n -> n.has("multus"))
        ? Optional.of(
            "The VM uses a Multus network, but its copy has only the pod network, with a new MAC address and DHCP. A guest with a static IP address is unreachable there, although a failover would work. For such a guest, run the test with keepNetworks (pgctl: --keep-networks)")
        : Optional.empty();
  }

  private static void isolate(ObjectNode guest, ObjectNode devices) {
    JsonNode first = devices.path("interfaces").path(0);
    boolean none =
        first.isMissingNode()
            && devices.path("autoattachPodInterface").isBoolean()
            && !devices.path("autoattachPodInterface").asBoolean();
    guest.remove("networks");
    devices.remove("interfaces");
    if (none) {
      return;
    }
    String name = first.path("name").asText("default");
    ObjectNode nic = devices.putArray("interfaces").addObject().put("name", name);
    if (first.has("model")) {
      nic.set("model", first.get("model"));
    }
    nic.putObject("masquerade");
    guest.putArray("networks").addObject().put("name", name).putObject("pod");
  }

  /** Removes memory dumps, because the disks to which KubeVirt writes them are not copied. */
  private static void withoutDumps(ObjectNode guest, ObjectNode devices) {
    if (!(guest.get("volumes") instanceof ArrayNode volumes)) {
      return;
    }
    for (int i = volumes.size() - 1; i >= 0; i--) {
      if (volumes.get(i).has("memoryDump")) {
        String name = volumes.get(i).path("name").asText();
        volumes.remove(i);
        if (devices.get("disks") instanceof ArrayNode disks) {
          disks.removeIf(disk -> disk.path("name").asText().equals(name));
        }
      }
    }
  }

  private TestVmBuilder() {}
}
