package io.siterecovery.sandbox.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import io.siterecovery.sandbox.kubernetes.cel.Expression;
import io.siterecovery.sandbox.kubernetes.cel.ObjectType;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A value as the rules of its schema see it: with types, and with escaped names of fields. */
final class TypedValue {
  private static final CelType METADATA =
      ObjectType.of(
          "metadata", Map.of("name", SimpleType.STRING, "generateName", SimpleType.STRING));

  private TypedValue() {}

  /**
   * The type of a level of a schema.
   *
   * @param path of the level, "" for the root
   * @return empty if rules cannot use the value, because its form is not declared
   */
  static Optional<CelType> type(SchemaNode schema, String path) {
    if (schema.intOrString()) {
      return Optional.of(SimpleType.DYN);
    }
    SchemaNode items = schema.items();
    return switch (schema.type()) {
      case "object" -> object(schema, path);
      case "array" ->
          items == null ? Optional.empty() : type(items, path + ".items").map(ListType::create);
      case "string" -> Optional.of(isTime(schema) ? SimpleType.TIMESTAMP : SimpleType.STRING);
      case "boolean" -> Optional.of(SimpleType.BOOL);
      case "integer" -> Optional.of(SimpleType.INT);
      case "number" -> Optional.of(SimpleType.DOUBLE);
      default -> Optional.empty();
    };
  }

  private static Optional<CelType> object(SchemaNode schema, String path) {
    SchemaNode additional = schema.additional();
    if (additional != null && schema.raw().path("additionalProperties").isObject()) {
      return type(additional, path + ".additionalProperties")
          .map(values -> MapType.create(SimpleType.STRING, values));
    }
    Map<String, CelType> fields = new HashMap<>();
    schema
        .properties()
        .forEach((name, field) ->
            type(field, path + "." + name).ifPresent(t -> fields.put(ObjectType.escaped(name), t)));
    if (path.isEmpty() || schema.embeddedResource()) {
      fields.put("apiVersion", SimpleType.STRING);
      fields.put("kind", SimpleType.STRING);
      fields.put("metadata", METADATA);
    }
    return Optional.of(ObjectType.of("object" + path, fields));
  }

  static Object of(SchemaNode schema, JsonNode json) {
    SchemaNode items = schema.items();
    if (json.isArray() && items != null) {
      List<Object> list = new ArrayList<>(json.size());
      json.forEach(element -> list.add(of(items, element)));
      return list;
    }
    if (json.isObject()) {
      Map<String, Object> map = new LinkedHashMap<>();
      json.properties()
          .forEach(entry -> {
            String name = entry.getKey();
            SchemaNode field = schema.field(name);
            map.put(
                schema.properties().containsKey(name) ? ObjectType.escaped(name) : name,
                field == null ? Expression.value(entry.getValue()) : of(field, entry.getValue()));
          });
      return map;
    }
    if (json.isNumber() && schema.type().equals("number")) {
      return json.doubleValue();
    }
    return json.isTextual() && isTime(schema) ? instant(json) : Expression.value(json);
  }

  private static boolean isTime(SchemaNode schema) {
    return Json.text(schema.raw(), "format").equals("date-time");
  }

  private static Instant instant(JsonNode json) {
    return OffsetDateTime.parse(json.asText()).toInstant();
  }
}
