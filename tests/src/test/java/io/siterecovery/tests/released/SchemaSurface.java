package io.siterecovery.tests.released;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The fields of JSON Schemas, as CRDs and OpenAPI documents have them. */
final class SchemaSurface {

  private static final Map<String, String> LIMITS =
      Map.of(
          "maxLength", "at most %s characters",
          "minLength", "at least %s characters",
          "maxItems", "at most %s items",
          "minItems", "at least %s items",
          "maxProperties", "at most %s properties",
          "minProperties", "at least %s properties",
          "maximum", "at most %s",
          "minimum", "at least %s",
          "pattern", "matches %s",
          "uniqueItems", "unique items: %s");

  private final Surface surface;
  private final JsonNode document;
  private final boolean isWritten;
  private final Set<String> named = new HashSet<>();

  /**
   * @param document the document that references point into
   * @param isWritten by users, who have to keep its limits; otherwise they only read it
   */
  SchemaSurface(Surface surface, JsonNode document, boolean isWritten) {
    this.surface = surface;
    this.document = document;
    this.isWritten = isWritten;
  }

  void add(String subject, JsonNode schema) {
    String reference = schema.path("$ref").asText();
    if (!reference.isEmpty()) {
      // Clients that are generated have types of these names.
      String name = reference.substring(reference.lastIndexOf('/') + 1);
      surface.offer(subject, "type " + name);
      String itself = name + (isWritten ? " in requests" : " in answers");
      if (named.add(itself)) {
        add(itself, resolved(schema));
      }
      return;
    }
    String format = schema.path("format").asText();
    surface.offer(
        subject,
        "type " + schema.path("type").asText("any") + (format.isEmpty() ? "" : " " + format));
    if (schema.has("default")) {
      surface.offer(subject, "default " + schema.path("default"));
    }
    if (schema.path("x-kubernetes-preserve-unknown-fields").asBoolean()) {
      surface.offer(subject, "keeps unknown fields");
    }
    schema.path("enum").forEach(value -> surface.offer(subject, "may be " + value.asText()));
    if (isWritten) {
      demands(subject, schema);
    }
    for (JsonNode name : schema.path("required")) {
      if (isWritten) {
        surface.demand(subject, "needs " + name.asText());
      } else {
        surface.offer(subject, "always has " + name.asText());
      }
    }
    schema
        .path("properties")
        .properties()
        .forEach(property -> add(subject + "." + property.getKey(), property.getValue()));
    if (schema.path("items").isObject()) {
      add(subject + "[]", schema.path("items"));
    }
    if (schema.path("additionalProperties").isObject()) {
      add(subject + ".*", schema.path("additionalProperties"));
    }
  }

  private void demands(String subject, JsonNode schema) {
    LIMITS.forEach((keyword, text) -> {
      if (schema.has(keyword)) {
        surface.demand(subject, text.formatted(schema.path(keyword).asText()));
      }
    });
    if (schema.has("enum")) {
      surface.demand(subject, "one of the listed values");
    }
    if (schema.has("x-kubernetes-list-map-keys")) {
      surface.demand(subject, "unique " + schema.path("x-kubernetes-list-map-keys"));
    }
    schema
        .path("x-kubernetes-validations")
        .forEach(rule -> surface.demand(subject, "holds " + rule.path("rule").asText()));
  }

  JsonNode resolved(JsonNode node) {
    String reference = node.path("$ref").asText();
    return reference.isEmpty() ? node : resolved(document.at(reference.substring(1)));
  }
}
