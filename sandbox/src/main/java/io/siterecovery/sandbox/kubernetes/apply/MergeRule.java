package io.siterecovery.sandbox.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.schema.CustomSchema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How the value of a field is merged: as a whole, or by fields and elements. The schema of a custom
 * resource contains this. For built-in kinds the well-known fields are listed here.
 *
 * @param schema of custom resources; missing where nothing is known
 */
record MergeRule(String field, boolean custom, JsonNode schema) {

  private static final List<String> BY_NAME = List.of("name");

  private static final Map<String, List<String>> LIST_KEYS =
      Map.ofEntries(
          Map.entry("containers", BY_NAME),
          Map.entry("initContainers", BY_NAME),
          Map.entry("ephemeralContainers", BY_NAME),
          Map.entry("env", BY_NAME),
          Map.entry("volumes", BY_NAME),
          Map.entry("imagePullSecrets", BY_NAME),
          Map.entry("secrets", BY_NAME),
          Map.entry("resourceClaims", BY_NAME),
          Map.entry("schedulingGates", BY_NAME),
          Map.entry("matchConditions", BY_NAME),
          Map.entry("variables", BY_NAME),
          Map.entry("volumeMounts", List.of("mountPath")),
          Map.entry("volumeDevices", List.of("devicePath")),
          Map.entry("hostAliases", List.of("ip")),
          Map.entry("podIPs", List.of("ip")),
          Map.entry("topologySpreadConstraints", List.of("topologyKey", "whenUnsatisfiable")),
          Map.entry("conditions", List.of("type")),
          Map.entry("ownerReferences", List.of("uid")));

  private static final Set<String> WHOLE =
      Set.of(
          "selector",
          "podSelector",
          "namespaceSelector",
          "labelSelector",
          "nodeSelector",
          "roleRef",
          "claimRef",
          "fieldRef",
          "resourceFieldRef",
          "secretKeyRef",
          "configMapKeyRef");

  static MergeRule of(ApiResource resource) {
    CustomSchema schema = resource.schema();
    return schema == null
        ? new MergeRule("", false, Json.object())
        : new MergeRule("", true, schema.raw());
  }

  MergeRule field(String name) {
    if (!custom || (field.isEmpty() && name.equals("metadata"))) {
      return new MergeRule(name, false, Json.object());
    }
    JsonNode known = schema.path("properties").path(name);
    return new MergeRule(
        name, true, known.isMissingNode() ? schema.path("additionalProperties") : known);
  }

  MergeRule element() {
    return new MergeRule(field, custom, schema.path("items"));
  }

  boolean isWhole(JsonNode value) {
    if (value.isObject()) {
      return custom
          ? Json.text(schema, "x-kubernetes-map-type").equals("atomic")
          : WHOLE.contains(field);
    }
    return !value.isArray() || (keys(value).isEmpty() && !isSet());
  }

  /** The step to an element of a list that is merged. */
  String step(JsonNode list, JsonNode element) {
    if (isSet()) {
      return "v:" + new String(Json.bytes(element), StandardCharsets.UTF_8);
    }
    Map<String, JsonNode> sorted = new TreeMap<>();
    for (String key : keys(list)) {
      JsonNode value = element.path(key);
      if (value.isMissingNode()) {
        value = key.equals("protocol") ? Json.object().textNode("TCP") : fallback(key);
      }
      if (!value.isMissingNode()) {
        sorted.put(key, value);
      }
    }
    ObjectNode identity = Json.object();
    identity.setAll(sorted);
    return "k:" + new String(Json.bytes(identity), StandardCharsets.UTF_8);
  }

  private JsonNode fallback(String key) {
    return schema.path("items").path("properties").path(key).path("default");
  }

  private boolean isSet() {
    return custom
        ? Json.text(schema, "x-kubernetes-list-type").equals("set")
        : field.equals("finalizers");
  }

  private List<String> keys(JsonNode list) {
    if (custom) {
      return Json.text(schema, "x-kubernetes-list-type").equals("map")
          ? Json.strings(schema.path("x-kubernetes-list-map-keys"))
          : List.of();
    }
    if (field.equals("ports")) {
      return list.path(0).has("containerPort")
          ? List.of("containerPort", "protocol")
          : list.path(0).has("port") ? List.of("port", "protocol") : List.of();
    }
    return LIST_KEYS.getOrDefault(field, List.of());
  }
}
