package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A Kubernetes node that is also a LINSTOR node. The tenant-manager cannot ask the LINSTOR
 * controller, so the node's properties are derived from what Kubernetes shows of them.
 *
 * @param labels LINSTOR's CSI driver publishes the properties in its namespace as node labels
 * @param satellite empty without Piraeus, or without permission to list its satellites
 */
public record LinstorNode(
        String name, Map<String, String> labels, Optional<LinstorSatellite> satellite) {

    static final String AUX = "Aux/";

    /** Piraeus makes the CSI driver put this before every key that lacks {@link #AUX}. */
    static final String TOPOLOGY = "Aux/topology/";

    private static final String CSI_LABEL = "linbit.com/hostname";

    /** What is known about one property of a node. */
    sealed interface Property {

        record Present(String value) implements Property {}

        record Absent() implements Property {}

        /** Piraeus does not set it, but an administrator may have set it in LINSTOR. */
        record Undeclared() implements Property {}

        record Unknown() implements Property {}
    }

    /** The nodes that have a LinstorSatellite or LINSTOR's CSI driver. */
    public static List<LinstorNode> of(List<JsonNode> nodes, List<JsonNode> satellites) {
        Map<String, JsonNode> byName =
                satellites.stream()
                        .collect(Collectors.toMap(LinstorNode::nameOf, one -> one, (a, _) -> a));
        return nodes.stream()
                .map(node -> of(node, Optional.ofNullable(byName.get(nameOf(node)))))
                .filter(node -> node.satellite.isPresent() || node.labels.containsKey(CSI_LABEL))
                .toList();
    }

    private static LinstorNode of(JsonNode node, Optional<JsonNode> satellite) {
        Map<String, String> labels = new HashMap<>();
        node.at("/metadata/labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
        return new LinstorNode(
                nameOf(node), labels, satellite.map(one -> LinstorSatellite.of(one, node)));
    }

    private static String nameOf(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    /**
     * @param key as written in a storage class
     */
    Property property(String key) {
        if (satellite.isEmpty()) {
            return key.startsWith(AUX) ? new Property.Unknown() : label(key);
        }
        String property = key.startsWith(AUX) ? key : TOPOLOGY + key;
        String value = satellite.get().properties().get(property);
        if (value != null) {
            return new Property.Present(value);
        }
        if (satellite.get().computed().stream().anyMatch(property::startsWith)) {
            return new Property.Unknown();
        }
        // A label does not prove a property, because Piraeus copies only three labels by default.
        return property.startsWith(TOPOLOGY)
                        && !labels.containsKey(property.substring(TOPOLOGY.length()))
                ? new Property.Absent()
                : new Property.Undeclared();
    }

    private Property label(String key) {
        String value = labels.get(key);
        return value == null ? new Property.Absent() : new Property.Present(value);
    }
}
