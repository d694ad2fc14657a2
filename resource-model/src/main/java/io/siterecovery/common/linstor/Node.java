package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node, from {@code /v1/nodes}.
 *
 * @param withdrawn whether LINSTOR is deleting or evacuating it, or has evicted it
 */
public record Node(String name, boolean online, boolean withdrawn, Map<String, String> properties) {

  public static Node of(JsonNode node) {
    return new Node(
        node.path("name").asText(),
        node.path("connection_status").asText().equals("ONLINE"),
        Flags.hasAny(node, "DELETE", "EVICTED", "EVACUATE"),
        node.path("props")
            .propertyStream()
            .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().asText())));
  }

  public static Set<String> onlineAmong(Collection<Node> nodes) {
    return nodes.stream().filter(Node::online).map(Node::name).collect(Collectors.toSet());
  }

  /** Whether what it stores can be read now, and will stay there. */
  public boolean isUsable() {
    return online && !withdrawn;
  }
}
