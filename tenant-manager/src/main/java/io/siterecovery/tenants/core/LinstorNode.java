package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.linstor.Node;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.tenants.core.LinstorSatellite.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A Kubernetes node that is also a LINSTOR node. Its properties come from LINSTOR's API, or else
 * are derived from what Kubernetes shows of them.
 *
 * @param labels LINSTOR's CSI driver publishes the properties in its namespace as node labels
 * @param satellite empty without Piraeus, or without permission to list its satellites
 * @param registration empty if LINSTOR's API was not read, or does not list the node
 * @param pools empty if they were not read, because every node has at least a diskless one
 */
public record LinstorNode(
    String name,
    Map<String, String> labels,
    Optional<LinstorSatellite> satellite,
    Optional<Node> registration,
    List<Pool> pools) {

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
        satellites.stream().collect(Collectors.toMap(LinstorNode::nameOf, one -> one, (a, _) -> a));
    return nodes.stream()
        .map(node -> of(node, Optional.ofNullable(byName.get(nameOf(node)))))
        .filter(node -> node.satellite.isPresent() || node.labels.containsKey(CSI_LABEL))
        .toList();
  }

  private static LinstorNode of(JsonNode node, Optional<JsonNode> satellite) {
    return new LinstorNode(
        nameOf(node),
        texts(node.at("/metadata/labels")),
        satellite.map(one -> LinstorSatellite.of(one, node)),
        Optional.empty(),
        List.of());
  }

  /** LINSTOR ignores the case of node names. */
  LinstorNode with(List<JsonNode> registered, List<JsonNode> allPools) {
    return new LinstorNode(
        name,
        labels,
        satellite,
        registered.stream()
            .map(Node::of)
            .filter(node -> node.name().equalsIgnoreCase(name))
            .findFirst(),
        allPools.stream()
            .map(Pool::of)
            .filter(pool -> pool.node().equalsIgnoreCase(name))
            .toList());
  }

  private static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new HashMap<>();
    object.forEachEntry((key, value) -> texts.put(key, value.asText()));
    return texts;
  }

  /** Piraeus comes first, because it also knows whether the site can reach the controller. */
  Optional<Connection> connection() {
    return satellite
        .map(LinstorSatellite::connection)
        .or(() -> registration.map(r -> r.online() ? Connection.ONLINE : Connection.OFFLINE));
  }

  private static String nameOf(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  /**
   * @param key as written in a storage class
   */
  Property property(String key) {
    // Without Piraeus, only the CSI driver knows which prefix it gives such a key.
    if (satellite.isEmpty() && !key.startsWith(AUX)) {
      return in(labels, key);
    }
    String property = key.startsWith(AUX) ? key : TOPOLOGY + key;
    if (registration.isPresent()) {
      return in(registration.get().properties(), property);
    }
    if (satellite.isEmpty()) {
      return new Property.Unknown();
    }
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

  private static Property in(Map<String, String> values, String key) {
    String value = values.get(key);
    return value == null ? new Property.Absent() : new Property.Present(value);
  }
}
