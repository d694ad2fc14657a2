package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Annotations that a copy has and its source lacks. The copy lists their keys, so that they are
 * never synced back to the original after a failover.
 */
public final class AddedAnnotations {
  /** The annotations that Site Recovery added to the object, or to a VM's pod template. */
  public static Map<String, String> of(ResourceKind kind, JsonNode object) {
    JsonNode annotations = object.at(metadata(kind) + "/annotations");
    Map<String, String> added = new TreeMap<>();
    for (String key : annotations.path(ApiGroups.ADDED_ANNOTATIONS).asText().split(",", -1)) {
      if (annotations.has(key)) {
        added.put(key, annotations.get(key).asText());
      }
    }
    return added;
  }

  static void add(ResourceKind kind, ObjectNode definition, Map<String, String> added) {
    if (!added.isEmpty()) {
      ObjectNode annotations = definition.withObject(metadata(kind) + "/annotations");
      added.forEach(annotations::put);
      annotations.put(ApiGroups.ADDED_ANNOTATIONS, String.join(",", new TreeSet<>(added.keySet())));
    }
  }

  /** Removes from a definition what was added to the object that it was made from. */
  static void remove(ResourceKind kind, ObjectNode definition, JsonNode object) {
    Set<String> keys = of(kind, object).keySet();
    if (!keys.isEmpty()
        && definition.at(metadata(kind) + "/annotations") instanceof ObjectNode annotations) {
      annotations.remove(keys).remove(ApiGroups.ADDED_ANNOTATIONS);
      if (annotations.isEmpty()) {
        definition.withObject(metadata(kind)).remove("annotations");
      }
    }
  }

  private static String metadata(ResourceKind kind) {
    return kind.equals(ResourceKind.VIRTUAL_MACHINE) ? "/spec/template/metadata" : "/metadata";
  }

  private AddedAnnotations() {}
}
