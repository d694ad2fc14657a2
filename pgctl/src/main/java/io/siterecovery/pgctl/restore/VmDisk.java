package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.Restores;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A disk of a VM that LINSTOR stores.
 *
 * @param name of the volume in the VM's spec
 */
record VmDisk(String name, JsonNode pvc, JsonNode pv) {

  private static final String DRIVER = "linstor.csi.linbit.com";

  /**
   * @param claims the PVC to read for each of the VM's volumes
   * @throws Failure if one of them cannot be restored
   */
  static List<VmDisk> read(ProtectedVm vm, Map<String, String> claims) {
    requireLinstor(vm);
    return claims.entrySet().stream().map(one -> read(vm, one.getKey(), one.getValue())).toList();
  }

  /**
   * Leaves out the disks that cannot be restored, such as one that is still being provisioned.
   *
   * @param leftOut gets the reason for each
   * @throws Failure if none is left
   */
  static List<VmDisk> readPossible(
      ProtectedVm vm, Map<String, String> claims, Consumer<String> leftOut) {
    requireLinstor(vm);
    List<VmDisk> disks = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    claims.forEach((volume, claim) -> {
      try {
        disks.add(read(vm, volume, claim));
      } catch (Failure e) {
        if (e.isInconclusive()
            || (e.kind() != Failure.Kind.REFUSED && e.kind() != Failure.Kind.NOT_FOUND)) {
          throw e;
        }
        failures.add(e);
      }
    });
    if (disks.isEmpty() && !failures.isEmpty()) {
      throw failures.getFirst();
    }
    failures.forEach(failure -> leftOut.accept(failure.sentence()));
    return disks;
  }

  private static void requireLinstor(ProtectedVm vm) {
    if (vm.zone().usesOperator()) {
      throw refusal(
          "the DRBD Operator replicates the disks of VM %s, and they have no snapshots. Restore it from a backup of its guest"
              .formatted(vm.name()));
    }
  }

  private static VmDisk read(ProtectedVm vm, String volume, String claim) {
    JsonNode pvc = vm.api().get(vm.path(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim));
    JsonNode pv =
        boundVolume(vm, pvc)
            .orElseThrow(() ->
                refusal(
                    "PVC %s is not bound to a volume on %s. Leave it out with --disk"
                        .formatted(claim, vm.site().name())));
    VmDisk disk = new VmDisk(volume, pvc, pv);
    if (!pv.at("/spec/csi/driver").asText().equals(DRIVER)) {
      throw refusal("PVC %s is not a LINSTOR volume. Leave it out with --disk".formatted(claim));
    }
    return disk;
  }

  /**
   * A disk that went back alone would leave its consistency group.
   *
   * @param isSaved whether the snapshot has a disk. One that has joined the group since then stays
   */
  static void requireWholeGroups(ProtectedVm vm, List<VmDisk> disks, Predicate<VmDisk> isSaved) {
    for (VmDisk other : others(vm, disks)) {
      for (VmDisk disk : disks) {
        if (other.resource().equals(disk.resource()) && isSaved.test(other)) {
          throw refusal(
              "the disks %s and %s are in one consistency group, so they go back together. Add %2$s to --disk"
                  .formatted(disk.name(), other.name()));
        }
      }
    }
  }

  /** The VM's disks other than these, as far as they are bound. */
  static List<VmDisk> others(ProtectedVm vm, List<VmDisk> disks) {
    Map<String, String> claims = Restores.claims(vm.object());
    disks.forEach(disk -> claims.remove(disk.name()));
    List<VmDisk> others = new ArrayList<>();
    claims.forEach((name, claim) -> {
      JsonNode pvc = pvc(vm, claim);
      boundVolume(vm, pvc).ifPresent(pv -> others.add(new VmDisk(name, pvc, pv)));
    });
    return others;
  }

  private static JsonNode pvc(ProtectedVm vm, String claim) {
    return vm.api()
        .find(vm.path(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim))
        .orElse(MissingNode.getInstance());
  }

  /** A user can write any volume's name into a PVC, but not the claimRef of that volume. */
  private static Optional<JsonNode> boundVolume(ProtectedVm vm, JsonNode pvc) {
    return Optional.ofNullable(pvc.at("/spec/volumeName").textValue())
        .flatMap(name -> vm.api().find(vm.path(ResourceKind.PERSISTENT_VOLUME, name)))
        .filter(found -> isReservedFor(found.at("/spec/claimRef"), pvc.path("metadata")));
  }

  private static boolean isReservedFor(JsonNode reference, JsonNode pvc) {
    return reference.path("namespace").equals(pvc.path("namespace"))
        && reference.path("name").equals(pvc.path("name"))
        && (!reference.has("uid") || reference.path("uid").equals(pvc.path("uid")));
  }

  /** A VM that is switched alone would no longer see the writes of the others. */
  static void requireUnshared(ProtectedVm vm, List<VmDisk> disks) {
    Map<String, String> shared = shared(vm, disks);
    if (!shared.isEmpty()) {
      throw refusal(
          "%s, so it cannot be switched for this VM alone. Leave it out with --disk, or add --copy-only"
              .formatted(shared.values().iterator().next()));
    }
  }

  /** The disks that other VMs have or may have too, each with a sentence that says so. */
  static Map<String, String> shared(ProtectedVm vm, List<VmDisk> disks) {
    Map<String, String> shared = new LinkedHashMap<>();
    List<JsonNode> all = vm.api().list(ResourceKind.VIRTUAL_MACHINE, vm.namespace());
    for (VmDisk disk : disks) {
      Restores.sharing(vm.object(), disk.name(), disk.claim(), all)
          .ifPresent(how -> shared.put(disk.name(), "PVC %s is %s".formatted(disk.claim(), how)));
    }
    return shared;
  }

  String claim() {
    return pvc.at("/metadata/name").asText();
  }

  String resource() {
    return pv.at("/spec/csi/volumeHandle").asText().split("/", 2)[0];
  }

  /** The disk's volume in its resource. Only a consistency group has several. */
  int number() {
    String handle = pv.at("/spec/csi/volumeHandle").asText();
    return handle.matches("[^/]*/\\d{1,5}") ? Integer.parseInt(handle.split("/", 2)[1]) : 0;
  }
}
