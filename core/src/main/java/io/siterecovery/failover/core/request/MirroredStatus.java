package io.siterecovery.failover.core.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Adapts the status of a derived object for the original from which it was created. */
final class MirroredStatus {

  /** Removes {@code operation}, which only the control plane reads. */
  static JsonNode ofFailover(JsonNode status, long generation) {
    JsonNode mirrored = ofTwin(status, generation);
    if (mirrored instanceof ObjectNode object) {
      object.remove("operation");
    }
    return mirrored;
  }

  static JsonNode ofTwin(JsonNode status, long generation) {
    if (!status.isObject() || status.isEmpty()) {
      return JsonNodeFactory.instance.objectNode();
    }
    ObjectNode copy = ((ObjectNode) status).deepCopy();
    // The node has the type that a parser creates. A long node never equals the int node that
    // is read back, so the status would be rewritten forever.
    JsonNode number =
        generation <= Integer.MAX_VALUE
            ? IntNode.valueOf((int) generation)
            : LongNode.valueOf(generation);
    copy.set("observedGeneration", number);
    for (JsonNode condition : copy.path("conditions")) {
      if (condition instanceof ObjectNode object) {
        object.set("observedGeneration", number);
      }
    }
    return copy;
  }

  static boolean hasConditionMessage(JsonNode status, String message) {
    for (JsonNode condition : status.path("conditions")) {
      if (message.equals(condition.path("message").asText())) {
        return true;
      }
    }
    return false;
  }

  private MirroredStatus() {}
}
