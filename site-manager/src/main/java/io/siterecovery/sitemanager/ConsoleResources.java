package io.siterecovery.sitemanager;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A deployment's resources as browsers receive them: a snapshot, then changes. During a relist,
 * browsers keep the previous snapshot.
 */
final class ConsoleResources {

  private record Scope(String cluster, String kind, String namespace) {}

  /** The JSON of each object, by scope and name. */
  private Map<Scope, Map<String, String>> present = new LinkedHashMap<>();

  private @Nullable Map<Scope, Map<String, String>> relisted;

  /** The stream begins again and lists all resources. */
  void relist() {
    relisted = new LinkedHashMap<>();
  }

  /**
   * Adds a resource. Returns the event for browsers; empty if nothing that they show has changed.
   */
  String apply(JsonObject resource) {
    Scope scope =
        new Scope(text(resource, "cluster"), text(resource, "kind"), text(resource, "namespace"));
    String name = text(resource, "name");
    String object = ConsoleObject.of(scope.cluster(), scope.kind(), resource).orElse(null);
    Map<Scope, Map<String, String>> into = relisted == null ? present : relisted;
    Map<String, String> neighbours = into.computeIfAbsent(scope, _ -> new LinkedHashMap<>());
    String before = object == null ? neighbours.remove(name) : neighbours.put(name, object);
    if (relisted != null || Objects.equals(before, object)) {
      return "";
    }
    return event(scope, name, object);
  }

  /** The list is complete. Returns the events for browsers that had the previous resources. */
  String listed() {
    Map<Scope, Map<String, String>> next = Optional.ofNullable(relisted).orElse(present);
    Map<Scope, Map<String, String>> last = present;
    StringBuilder events = new StringBuilder();
    last.forEach((scope, objects) -> {
      Set<String> left = next.getOrDefault(scope, Map.of()).keySet();
      objects.keySet().stream()
          .filter(name -> !left.contains(name))
          .forEach(name -> events.append(event(scope, name, null)));
    });
    next.forEach((scope, objects) -> {
      Map<String, String> known = last.getOrDefault(scope, Map.of());
      objects.forEach((name, object) -> {
        if (!object.equals(known.get(name))) {
          events.append(event(scope, name, object));
        }
      });
    });
    present = next;
    relisted = null;
    return events.toString();
  }

  /** All resources as one event. Common parts are sent once. */
  String all() {
    return present.entrySet().stream()
        .filter(entry -> !entry.getValue().isEmpty())
        .map(entry -> text(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining(",", "event: state\ndata: [", "]\n\n"));
  }

  /** Groups as {@code <namespace>/<name>}. */
  Set<String> groups() {
    return present.entrySet().stream()
        .filter(entry -> entry.getKey().kind().equals("ProtectionGroup"))
        .flatMap(entry ->
            entry.getValue().keySet().stream().map(name -> entry.getKey().namespace() + "/" + name))
        .collect(Collectors.toSet());
  }

  private static String text(Scope scope, Map<String, String> objects) {
    String where = JsonArray.of(scope.cluster(), scope.kind(), scope.namespace()).encode();
    return objects.entrySet().stream()
        .map(object -> quoted(object.getKey()) + ":" + object.getValue())
        .collect(Collectors.joining(",", where.substring(0, where.length() - 1) + ",{", "}]"));
  }

  private static String event(Scope scope, String name, @Nullable String object) {
    String where =
        new JsonObject()
            .put("cluster", scope.cluster())
            .put("kind", scope.kind())
            .put("namespace", scope.namespace())
            .put("name", name)
            .encode();
    return "event: resource\ndata: "
        + where.substring(0, where.length() - 1)
        + ",\"object\":"
        + object
        + "}\n\n";
  }

  private static String text(JsonObject resource, String field) {
    return Objects.requireNonNullElse(resource.getString(field), "");
  }

  private static String quoted(String name) {
    return Json.encode(name);
  }
}
