package io.siterecovery.sandbox.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of fields as a tree, in the form FieldsV1 of {@code managedFields}. Steps are {@code f:}
 * and a name, {@code k:} and the keys of a list's element, or {@code v:} and an element of a set.
 */
final class FieldSet {

  private static final String SELF = ".";

  private final Map<String, FieldSet> children = new TreeMap<>();
  private boolean member;

  static FieldSet read(JsonNode fieldsV1) {
    FieldSet set = new FieldSet();
    for (Map.Entry<String, JsonNode> entry : fieldsV1.properties()) {
      if (entry.getKey().equals(SELF)) {
        set.member = true;
      } else {
        FieldSet child = read(entry.getValue());
        child.member |= child.children.isEmpty();
        set.children.put(entry.getKey(), child);
      }
    }
    return set;
  }

  ObjectNode write() {
    ObjectNode fields = Json.object();
    if (member && !children.isEmpty()) {
      fields.putObject(SELF);
    }
    children.forEach((step, child) -> fields.set(step, child.write()));
    return fields;
  }

  Map<String, FieldSet> children() {
    return children;
  }

  FieldSet at(String step) {
    return children.computeIfAbsent(step, s -> new FieldSet());
  }

  FieldSet add() {
    member = true;
    return this;
  }

  void remove(String step) {
    children.remove(step);
  }

  boolean isEmpty() {
    return !member && children.isEmpty();
  }

  FieldSet union(FieldSet other) {
    return combine(other, (ours, theirs) -> ours || theirs);
  }

  FieldSet minus(FieldSet other) {
    return combine(other, (ours, theirs) -> ours && !theirs);
  }

  FieldSet common(FieldSet other) {
    return combine(other, (ours, theirs) -> ours && theirs);
  }

  private interface Rule {
    boolean keeps(boolean ours, boolean theirs);
  }

  private FieldSet combine(@Nullable FieldSet other, Rule rule) {
    FieldSet result = new FieldSet();
    FieldSet against = other == null ? new FieldSet() : other;
    result.member = rule.keeps(member, against.member);
    List<String> steps = new ArrayList<>(children.keySet());
    against.children.keySet().stream()
        .filter(step -> !children.containsKey(step))
        .forEach(steps::add);
    for (String step : steps) {
      FieldSet ours = children.getOrDefault(step, new FieldSet());
      FieldSet child = ours.combine(against.children.get(step), rule);
      if (!child.isEmpty()) {
        result.children.put(step, child);
      }
    }
    return result;
  }

  /** The members as refusals name them: {@code .spec.containers[name="a"].image}. */
  List<String> paths() {
    List<String> paths = new ArrayList<>();
    collect("", paths);
    return paths;
  }

  private void collect(String path, List<String> paths) {
    if (member) {
      paths.add(path);
    }
    children.forEach((step, child) -> child.collect(path + shown(step), paths));
  }

  private static String shown(String step) {
    String rest = step.substring(2);
    if (step.startsWith("f:")) {
      return "." + rest;
    }
    if (step.startsWith("v:")) {
      return "[=" + rest + "]";
    }
    List<String> keys = new ArrayList<>();
    Json.reread(rest.getBytes(StandardCharsets.UTF_8))
        .properties()
        .forEach(key -> keys.add(key.getKey() + "=" + key.getValue()));
    return "[" + String.join(",", keys) + "]";
  }
}
