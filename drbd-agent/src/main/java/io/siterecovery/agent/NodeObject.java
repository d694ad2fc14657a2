package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The agent's Kubernetes Node as it was read, and the patch that changes it. Other taints and
 * annotations stay unchanged. The write fails if the node has changed in between.
 */
record NodeObject(JsonNode json) {

  static final String TAINT = "siterecovery.trilio.io/not-ready";
  static final String PRIMARIES = "siterecovery.trilio.io/drbd-primaries";
  static final String DUAL_PRIMARY = "siterecovery.trilio.io/drbd-dual-primary";
  static final String RELEASE = "siterecovery.trilio.io/drbd-release";

  private static final String NO_SCHEDULE = "NoSchedule";

  /** The resources that were Primary here, according to the agent's previous run. */
  Set<String> primaries() {
    return names(annotation(PRIMARIES));
  }

  /**
   * The resources that a user has released; {@code *} for all.
   *
   * @param isFirstRead whether the value may be older than this boot, so that it counts only if it
   *     names the boot
   */
  Set<String> released(String bootId, boolean isFirstRead) {
    if (releasesBoot(bootId)) {
      return Set.of("*");
    }
    return isFirstRead ? Set.of() : names(annotation(RELEASE));
  }

  private boolean releasesBoot(String bootId) {
    return !bootId.isEmpty() && annotation(RELEASE).contains(bootId);
  }

  String uid() {
    return json.at("/metadata/uid").asText("");
  }

  boolean tainted() {
    return json.at("/spec/taints").valueStream().anyMatch(NodeObject::isOurs);
  }

  /**
   * The JSON patch for the desired state; empty if nothing has to change. A release of this boot
   * stays, because the start guard reads it. Any other release is removed.
   */
  Optional<ArrayNode> patch(DesiredState desired, String bootId) {
    ArrayNode operations = JsonNodeFactory.instance.arrayNode();
    operation(operations, "test", "/metadata/resourceVersion")
        .set("value", json.at("/metadata/resourceVersion"));
    if (desired.tainted() != tainted()) {
      operation(operations, "add", "/spec/taints").set("value", taints(desired.tainted()));
    }
    ObjectNode annotations = annotations();
    desired.primaries().ifPresent(names -> annotate(annotations, PRIMARIES, names));
    desired.dualPrimaries().ifPresent(names -> annotate(annotations, DUAL_PRIMARY, names));
    annotate(annotations, RELEASE, releasesBoot(bootId) ? Set.of(bootId) : Set.of());
    if (!annotations.equals(annotations())) {
      operation(operations, "add", "/metadata/annotations").set("value", annotations);
    }
    return operations.size() > 1 ? Optional.of(operations) : Optional.empty();
  }

  private ArrayNode taints(boolean withOurs) {
    ArrayNode taints = JsonNodeFactory.instance.arrayNode();
    for (JsonNode taint : json.at("/spec/taints")) {
      if (!isOurs(taint)) {
        taints.add(taint);
      }
    }
    if (withOurs) {
      taints.addObject().put("key", TAINT).put("effect", NO_SCHEDULE);
    }
    return taints;
  }

  private ObjectNode annotations() {
    return json.at("/metadata/annotations") instanceof ObjectNode annotations
        ? annotations.deepCopy()
        : JsonNodeFactory.instance.objectNode();
  }

  private static void annotate(ObjectNode annotations, String key, Set<String> names) {
    if (names.isEmpty()) {
      annotations.remove(key);
    } else {
      annotations.put(key, String.join(",", names));
    }
  }

  private String annotation(String key) {
    return json.path("metadata").path("annotations").path(key).asText("");
  }

  private static ObjectNode operation(ArrayNode operations, String op, String path) {
    return operations.addObject().put("op", op).put("path", path);
  }

  private static boolean isOurs(JsonNode taint) {
    return taint.path("key").asText("").equals(TAINT)
        && taint.path("effect").asText("").equals(NO_SCHEDULE);
  }

  private static Set<String> names(String text) {
    Set<String> names = new TreeSet<>();
    for (String name : text.split(",", -1)) {
      if (!name.isBlank()) {
        names.add(name.strip());
      }
    }
    return names;
  }
}
