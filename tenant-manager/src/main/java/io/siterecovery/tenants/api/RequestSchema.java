package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.siterecovery.tenants.api.Problem.Kind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates a value against a schema from the OpenAPI document. Sizes are checked before content
 * and validation stops at the first error, so the cost is linear in the input. A general JSON
 * Schema validator would evaluate every keyword and compare all pairs for uniqueItems.
 */
final class RequestSchema {

  private static final int MAX_SHOWN_CHARACTERS = 64;

  /** A schema with any other keyword fails at startup, so that no rule is silently ignored. */
  private static final Set<String> KEYWORDS =
      Set.of(
          ("type description default writeOnly enum pattern x-rule minLength maxLength"
                  + " minimum maximum items minItems maxItems uniqueItems"
                  + " properties required additionalProperties minProperties")
              .split(" ", -1));

  /** The types of JSON Schema that the contract uses. */
  private enum Type {
    OBJECT("an object"),
    ARRAY("a list"),
    STRING("a string"),
    INTEGER("an integer"),
    BOOLEAN("true or false");

    private final String expected;

    Type(String expected) {
      this.expected = expected;
    }

    boolean fits(JsonNode value) {
      return switch (this) {
        case OBJECT -> value.isObject();
        case ARRAY -> value.isArray();
        case STRING -> value.isTextual();
        case INTEGER -> value.canConvertToExactIntegral();
        case BOOLEAN -> value.isBoolean();
      };
    }
  }

  /**
   * The location of a value in the request.
   *
   * @param name for messages, such as {@code clusters.dr.aliases[2]}
   * @param pointer JSON pointer into the body; null for a parameter
   */
  private record Field(String name, @Nullable String pointer) {

    static final Field BODY = new Field("the body", "");

    Field child(String key) {
      return new Field(
          equals(BODY) ? key : name + "." + key,
          pointer + "/" + key.replace("~", "~0").replace("/", "~1"));
    }

    Field item(int index) {
      return new Field(name + "[" + index + "]", pointer + "/" + index);
    }

    Problem invalid(String rule) {
      return new Problem(Kind.INVALID, name + " " + rule, equals(BODY) ? null : pointer, List.of());
    }
  }

  private final JsonNode schema;
  private final Type type;
  private final @Nullable Pattern pattern;
  private final Map<String, RequestSchema> properties = new LinkedHashMap<>();
  private final @Nullable RequestSchema items;

  RequestSchema(JsonNode document, JsonNode declared) {
    schema = resolved(document, declared);
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      if (!KEYWORDS.contains(keyword.getKey())) {
        throw new IllegalArgumentException("unsupported keyword " + keyword.getKey());
      }
    }
    type = Type.valueOf(schema.path("type").asText().toUpperCase(Locale.ROOT));
    pattern = schema.has("pattern") ? Pattern.compile(schema.path("pattern").asText()) : null;
    items = schema.has("items") ? new RequestSchema(document, schema.path("items")) : null;
    schema
        .path("properties")
        .forEachEntry((key, one) -> properties.put(key, new RequestSchema(document, one)));
  }

  /** The part of the document that a {@code $ref} names, or the argument if it has none. */
  static JsonNode resolved(JsonNode document, JsonNode part) {
    return part.has("$ref") ? document.at(part.path("$ref").asText().substring(1)) : part;
  }

  /**
   * @throws Problem with the field, its value and the rule
   */
  void validateBody(JsonNode body) {
    validate(body, Field.BODY);
  }

  /** Like {@link #validateBody}, for an object that may lack fields and have others. */
  void validateKnownFields(JsonNode object) {
    properties.forEach((key, property) -> {
      if (object.has(key)) {
        property.validate(object.get(key), Field.BODY.child(key));
      }
    });
  }

  /**
   * @throws Problem with the parameter, its value and the rule
   */
  void validateParameter(String name, String text) {
    JsonNode value = TextNode.valueOf(text);
    if (type == Type.INTEGER && text.matches("-?[0-9]{1,18}")) {
      value = LongNode.valueOf(Long.parseLong(text));
    } else if (type == Type.BOOLEAN && text.matches("true|false")) {
      value = BooleanNode.valueOf(Boolean.parseBoolean(text));
    }
    validate(value, new Field("the parameter " + name, null));
  }

  private void validate(JsonNode value, Field field) {
    if (!type.fits(value)) {
      throw wrong(field, value, "must be " + type.expected);
    }
    switch (type) {
      case OBJECT -> validateObject(value, field);
      case ARRAY -> validateList(value, field);
      case STRING -> validateString(value, field);
      case INTEGER ->
          requireRange(field, value.asDouble(), "minimum", "maximum", "is " + shown(value));
      case BOOLEAN -> {}
    }
  }

  private void validateObject(JsonNode object, Field field) {
    for (Map.Entry<String, JsonNode> entry : object.properties()) {
      RequestSchema property = properties.get(entry.getKey());
      if (property != null) {
        property.validate(entry.getValue(), field.child(entry.getKey()));
      } else if (!schema.path("additionalProperties").asBoolean(true)) {
        throw field
            .child(clipped(entry.getKey()))
            .invalid("is an unknown field; valid fields are " + fields());
      }
    }
    for (JsonNode required : schema.path("required")) {
      if (!object.has(required.asText())) {
        throw field.child(required.asText()).invalid("is required");
      }
    }
    int least = schema.path("minProperties").asInt();
    if (object.size() < least) {
      throw field.invalid("must have at least " + least + " of the fields " + fields());
    }
  }

  private void validateList(JsonNode list, Field field) {
    requireRange(field, list.size(), "minItems", "maxItems", "has " + list.size() + " items");
    Set<String> visited = new HashSet<>();
    for (int i = 0; i < list.size(); i++) {
      JsonNode item = list.get(i);
      if (items != null) {
        items.validate(item, field.item(i));
      }
      if (schema.path("uniqueItems").asBoolean() && !visited.add(item.toString())) {
        throw wrong(field.item(i), item, "must not be listed twice");
      }
    }
  }

  private void validateString(JsonNode value, Field field) {
    String text = value.asText();
    int length = text.codePointCount(0, text.length());
    requireRange(field, length, "minLength", "maxLength", "has " + length + " characters");
    JsonNode words = schema.path("enum");
    if (!words.isEmpty() && words.valueStream().noneMatch(value::equals)) {
      throw wrong(
          field, value, "must be one of " + joined(words.valueStream().map(JsonNode::asText)));
    }
    // With find(), the $ of a pattern would also accept a trailing line break.
    if (pattern != null && !pattern.matcher(text).matches()) {
      throw wrong(field, value, "must " + schema.path("x-rule").asText("match " + pattern));
    }
  }

  private void requireRange(Field field, double actual, String min, String max, String found) {
    if (schema.has(min) && actual < schema.path(min).asDouble()) {
      throw field.invalid(found + "; the minimum is " + schema.path(min));
    }
    if (schema.has(max) && actual > schema.path(max).asDouble()) {
      throw field.invalid(found + "; the maximum is " + schema.path(max));
    }
  }

  private Problem wrong(Field field, JsonNode value, String rule) {
    return field.invalid("is " + shown(value) + "; it " + rule);
  }

  /** A long string is not quoted either, since it may be a credential in the wrong field. */
  private String shown(JsonNode value) {
    if (value.isContainerNode()) {
      return value.isArray() ? Type.ARRAY.expected : Type.OBJECT.expected;
    }
    if (schema.path("writeOnly").asBoolean() && !value.isNull()) {
      return "of the wrong type";
    }
    int length = value.asText().length();
    return length > MAX_SHOWN_CHARACTERS ? length + " characters long" : value.toString();
  }

  private String fields() {
    return joined(properties.keySet().stream());
  }

  private static String joined(Stream<String> words) {
    return words.collect(Collectors.joining(", "));
  }

  private static String clipped(String key) {
    return key.length() > MAX_SHOWN_CHARACTERS ? key.substring(0, MAX_SHOWN_CHARACTERS) + "…" : key;
  }
}
