package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Unreplicated CD-ROMs, such as installation media, memory dumps, and new disks that are not
 * provisioned yet. KubeVirt does not start a VM with a missing PVC, so they are omitted from the
 * copy.
 */
final class LocalDiscs {

  private static final String INSTANCE = "/spec/template/spec";
  private static final String DUMP = "/memoryDump/claimName";
  private static final String DRIVES = "/domain/devices/disks";
  private static final String SHARES = "/domain/devices/filesystems";

  static void remove(ObjectNode vm, Set<String> claims) {
    JsonNode instance = vm.at(INSTANCE);
    Set<String> names = namesOf(instance, claims);
    for (JsonNode list :
        new JsonNode[] {instance.path("volumes"), instance.at(DRIVES), instance.at(SHARES)}) {
      if (list instanceof ArrayNode all && !names.isEmpty()) {
        all.removeIf(each -> names.contains(each.path("name").asText()));
      }
    }
    if (!names.isEmpty() && instance.at(SHARES).isArray() && instance.at(SHARES).isEmpty()) {
      instance.withObject("/domain/devices").remove("filesystems");
    }
  }

  /**
   * @param found in the form that copies have
   */
  static void keep(ObjectNode wanted, JsonNode found, Set<String> claims) {
    Set<String> names = namesOf(found.at(INSTANCE), claims);
    names.removeAll(namesOf(wanted.at(INSTANCE), claims));
    if (!names.isEmpty()) {
      for (String list : List.of("/volumes", DRIVES, SHARES)) {
        keep(wanted, INSTANCE + list, found.at(INSTANCE + list), names);
      }
    }
  }

  private static void keep(ObjectNode wanted, String list, JsonNode found, Set<String> names) {
    for (int i = 0; i < found.size(); i++) {
      if (names.contains(found.get(i).path("name").asText())) {
        ArrayNode all = wanted.withArray(list);
        all.insert(Math.min(i, all.size()), found.get(i).deepCopy());
      }
    }
  }

  private static Set<String> namesOf(JsonNode instance, Set<String> claims) {
    Set<String> names = new HashSet<>();
    for (JsonNode volume : instance.path("volumes")) {
      if (claims.contains(DefinitionCopy.claimOf(volume))
          || claims.contains(volume.at(DUMP).asText())) {
        names.add(volume.path("name").asText());
      }
    }
    return names;
  }

  private LocalDiscs() {}
}
