package io.siterecovery.sandbox.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Merges, prunes and compares values by the rule of their field. */
final class Merge {

  /** The differences between two versions of an object. */
  record Difference(FieldSet changed, FieldSet removed) {
    static Difference between(MergeRule rule, JsonNode before, JsonNode after) {
      FieldSet changed = new FieldSet();
      FieldSet removed = new FieldSet();
      compare(rule, before, after, changed, removed);
      // A union has no empty branches.
      return new Difference(changed.union(new FieldSet()), removed.union(new FieldSet()));
    }
  }

  private Merge() {}

  /** Adds all fields of the value. */
  static void collect(MergeRule rule, JsonNode value, FieldSet into) {
    if (rule.isWhole(value)) {
      into.add();
      return;
    }
    Map<String, JsonNode> parts = parts(rule, value);
    if (parts.isEmpty()) {
      into.add();
    }
    parts.forEach((step, part) -> {
      FieldSet child = into.at(step);
      collect(inner(rule, step), part, child);
      if (!step.startsWith("f:")) {
        child.add();
      }
    });
  }

  /** Returns the live value with all values of the configuration. */
  static JsonNode merge(MergeRule rule, JsonNode live, JsonNode desired) {
    if (live.getNodeType() != desired.getNodeType() || rule.isWhole(desired)) {
      return desired.deepCopy();
    }
    Map<String, JsonNode> merged = parts(rule, live);
    parts(rule, desired)
        .forEach((step, part) ->
            merged.merge(step, part, (old, given) -> merge(inner(rule, step), old, given)));
    return whole(live, merged);
  }

  /** Removes fields that this manager applied before and that no manager applies now. */
  static JsonNode prune(MergeRule rule, JsonNode value, FieldSet last, FieldSet kept) {
    if (rule.isWhole(value)) {
      return value;
    }
    Map<String, JsonNode> parts = parts(rule, value);
    last.children()
        .forEach((step, child) -> {
          FieldSet others = kept.children().get(step);
          if (others == null) {
            parts.remove(step);
          } else {
            parts.computeIfPresent(step, (s, p) -> prune(inner(rule, s), p, child, others));
          }
        });
    return whole(value, parts);
  }

  private static void compare(
      MergeRule rule, JsonNode before, JsonNode after, FieldSet changed, FieldSet removed) {
    if (before.equals(after)) {
      return;
    }
    if (before.getNodeType() != after.getNodeType() || rule.isWhole(after)) {
      changed.add();
      return;
    }
    Map<String, JsonNode> old = parts(rule, before);
    Map<String, JsonNode> now = parts(rule, after);
    Set<String> steps = new TreeSet<>(old.keySet());
    steps.addAll(now.keySet());
    for (String step : steps) {
      JsonNode was = old.get(step);
      JsonNode is = now.get(step);
      if (is == null && was != null) {
        collect(inner(rule, step), was, removed.at(step).add());
      } else if (was == null && is != null) {
        FieldSet child = changed.at(step);
        collect(inner(rule, step), is, child);
        if (!step.startsWith("f:")) {
          child.add();
        }
      } else if (was != null && is != null && !was.equals(is)) {
        compare(inner(rule, step), was, is, changed.at(step), removed.at(step));
      }
    }
  }

  private static MergeRule inner(MergeRule rule, String step) {
    return step.startsWith("f:") ? rule.field(step.substring(2)) : rule.element();
  }

  /** The fields or elements of a value by their steps, in order. */
  private static Map<String, JsonNode> parts(MergeRule rule, JsonNode value) {
    Map<String, JsonNode> parts = new LinkedHashMap<>();
    if (value.isObject()) {
      value.properties().forEach(field -> parts.put("f:" + field.getKey(), field.getValue()));
    } else {
      value.forEach(element -> parts.put(rule.step(value, element), element));
    }
    return parts;
  }

  private static JsonNode whole(JsonNode like, Map<String, JsonNode> parts) {
    if (like.isObject()) {
      ObjectNode object = Json.object();
      parts.forEach((step, part) -> object.set(step.substring(2), part));
      return object;
    }
    ArrayNode list = Json.array();
    parts.values().forEach(list::add);
    return list;
  }
}
