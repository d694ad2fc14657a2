package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.List;
import java.util.Map;

/**
 * Makes the copy of a VM for a test from its definition.
 *
 * <p>The copy cannot reach a production network: its only interface is masqueraded behind the pod
 * network, which a NetworkPolicy closes. The copy has no identity by which other systems could
 * mistake it for the original.
 */
public final class MachineCopy {

    /**
     * Annotations with these prefixes are kept on the guest's pod, because only KubeVirt reads
     * them.
     */
    private static final List<String> HARMLESS = List.of("kubevirt.io/", "vm.kubevirt.io/");

    /** Devices that pass hardware of the host to the guest, including network cards. */
    private static final List<String> HARDWARE = List.of("hostDevices", "gpus");

    /**
     * The copy, ready to be created and started.
     *
     * @param test uid of the TestFailover, which becomes a label of the copy
     */
    public static ObjectNode of(JsonNode vm, String namespace, String test) {
        ObjectNode copy = DefinitionCopy.of(ResourceKind.VIRTUAL_MACHINE, vm, Adaptation.NONE);
        ObjectNode metadata = copy.withObject("/metadata");
        metadata.put("namespace", namespace);
        metadata.remove("annotations");
        metadata.withObject("/labels").put(ApiGroups.TEST_LABEL, test);
        ObjectNode spec = copy.withObject("/spec");
        spec.remove("running");
        spec.put("runStrategy", "Always");
        ObjectNode template = spec.withObject("/template");
        if (template.at("/metadata/annotations") instanceof ObjectNode notes) {
            notes.retain(
                    notes.properties().stream()
                            .map(Map.Entry::getKey)
                            .filter(key -> HARMLESS.stream().anyMatch(key::startsWith))
                            .toList());
        }
        ObjectNode guest = template.withObject("/spec");
        // A copy must never evict a production VM from its node.
        guest.remove("priorityClassName");
        ObjectNode domain = guest.withObject("/domain");
        if (domain.get("firmware") instanceof ObjectNode firmware) {
            firmware.remove(List.of("uuid", "serial"));
        }
        ObjectNode devices = domain.withObject("/devices");
        devices.remove(HARDWARE);
        isolate(guest, devices);
        withoutDumps(guest, devices);
        guest.path("volumes").forEach(MachineCopy::withoutHostFile);
        return copy;
    }

    /**
     * Replaces a file of the node with an empty disk. The Pod Security level of the VM's namespace
     * may forbid host paths, and it does not apply in the test's namespace.
     */
    private static void withoutHostFile(JsonNode volume) {
        if (volume instanceof ObjectNode disk && disk.has("hostDisk")) {
            String capacity = disk.remove("hostDisk").path("capacity").asText("0");
            disk.putObject("emptyDisk").put("capacity", capacity.equals("0") ? "1Gi" : capacity);
        }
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

    private MachineCopy() {}
}
