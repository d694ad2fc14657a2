package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts untyped parts of an object (maps, lists and plain values) to JSON trees. */
public final class Untyped {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** A JSON tree with the same content. Jackson would serialize and parse the value for this. */
  public static JsonNode tree(@Nullable Object value) {
    return switch (value) {
      case null -> NODES.nullNode();
      case String text -> NODES.textNode(text);
      case Boolean truth -> NODES.booleanNode(truth);
      case Integer number -> NODES.numberNode(number);
      case Long number -> NODES.numberNode(number);
      case Map<?, ?> map -> object(map);
      case List<?> list -> array(list);
      default -> ResourceJson.mapper().valueToTree(value);
    };
  }

  private static ObjectNode object(Map<?, ?> map) {
    ObjectNode object = NODES.objectNode();
    for (Map.Entry<?, ?> field : map.entrySet()) {
      object.set(String.valueOf(field.getKey()), tree(field.getValue()));
    }
    return object;
  }

  private static ArrayNode array(List<?> list) {
    ArrayNode array = NODES.arrayNode(list.size());
    for (Object item : list) {
      array.add(tree(item));
    }
    return array;
  }

  private Untyped() {}
}
