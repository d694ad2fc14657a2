package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.Map;

/**
 * The migration of a running VM's volumes to other PersistentVolumeClaims ({@code
 * updateVolumesStrategy: Migration}). KubeVirt writes the new PVCs into the VM before they have any
 * data. Until the migration finishes, only the former PVCs have all data.
 */
public final class VolumeMigration {

  private static final String RUNS = "VolumesChange";

  /** The VM was stopped before its volumes were migrated, and KubeVirt does not start it. */
  private static final String BROKEN_OFF = "ManualRecoveryRequired";

  /**
   * Whether the volumes are being migrated. If the VM is stopped now, KubeVirt does not start it
   * again at this site.
   */
  public static boolean isRunning(JsonNode vm) {
    return has(vm, RUNS) && !has(vm, BROKEN_OFF);
  }

  /** By volume, the PVCs that hold the data where the VM already names different ones. */
  public static Map<String, String> formerClaims(JsonNode vm) {
    Map<String, String> claims = new HashMap<>();
    if (has(vm, RUNS) || has(vm, BROKEN_OFF)) {
      for (JsonNode volume :
          vm.at("/status/volumeUpdateState/volumeMigrationState/migratedVolumes")) {
        String claim = volume.at("/sourcePVCInfo/claimName").asText();
        if (!claim.isEmpty()) {
          claims.put(volume.path("volumeName").asText(), claim);
        }
      }
    }
    return claims;
  }

  /**
   * Points a copy at the PVCs that hold the data.
   *
   * @param volumes of the copy, which refer to PVCs rather than DataVolumes
   */
  static void undo(JsonNode volumes, JsonNode vm) {
    Map<String, String> former = formerClaims(vm);
    for (JsonNode volume : volumes) {
      String claim = former.get(volume.path("name").asText());
      if (claim != null && volume.path("persistentVolumeClaim") instanceof ObjectNode disk) {
        disk.put("claimName", claim);
      }
    }
  }

  static void undoRunning(JsonNode volumes, JsonNode vm) {
    if (isRunning(vm)) {
      undo(volumes, vm);
    }
  }

  private static boolean has(JsonNode vm, String condition) {
    return vm.at("/status/conditions")
        .valueStream()
        .anyMatch(one ->
            one.path("type").asText().equals(condition)
                && one.path("status").asText().equals("True"));
  }

  private VolumeMigration() {}
}
