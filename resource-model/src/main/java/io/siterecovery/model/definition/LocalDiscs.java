package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.Set;

/**
 * Unreplicated CD-ROMs, such as installation media, and memory dumps. KubeVirt does not start a VM
 * with a missing PVC, so they are omitted from the copy.
 */
final class LocalDiscs {

    private static final String INSTANCE = "/spec/template/spec";
    private static final String DUMP = "/memoryDump/claimName";
    private static final String DRIVES = "/domain/devices/disks";

    static void remove(ObjectNode vm, Set<String> claims) {
        JsonNode instance = vm.at(INSTANCE);
        Set<String> names = namesOf(instance, claims);
        for (JsonNode list : new JsonNode[] {instance.path("volumes"), instance.at(DRIVES)}) {
            if (list instanceof ArrayNode all && !names.isEmpty()) {
                all.removeIf(each -> names.contains(each.path("name").asText()));
            }
        }
    }

    /**
     * @param found in the form that copies have
     */
    static void keep(ObjectNode wanted, JsonNode found, Set<String> claims) {
        Set<String> names = namesOf(found.at(INSTANCE), claims);
        names.removeAll(namesOf(wanted.at(INSTANCE), claims));
        if (!names.isEmpty()) {
            keep(wanted.at(INSTANCE + "/volumes"), found.at(INSTANCE + "/volumes"), names);
            keep(wanted.at(INSTANCE + DRIVES), found.at(INSTANCE + DRIVES), names);
        }
    }

    private static void keep(JsonNode wanted, JsonNode found, Set<String> names) {
        for (int i = 0; i < found.size(); i++) {
            if (wanted instanceof ArrayNode all
                    && names.contains(found.get(i).path("name").asText())) {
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
