package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.yaml.snakeyaml.error.YAMLException;

/** An onboarding API request read from a JSON or YAML file, with the line number of each field. */
public final class DeploymentFile {

  private static final int MAX_DEPTH = 20;
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Path file;
  private final Map<String, Integer> linesByPointer = new HashMap<>();
  private final JsonNode content;

  /**
   * @throws Failure with the line, if the file does not contain exactly one object
   */
  public DeploymentFile(Path file) {
    this.file = file;
    String text = TextFile.read(file);
    try (JsonParser parser =
        isJson(text)
            ? lenientJson().createParser(text)
            : new YAMLFactory().createParser(text.replace("\t", "  "))) {
      content = document(parser, text);
    } catch (IOException e) {
      throw Failure.file("read " + file, e);
    }
  }

  public JsonNode content() {
    return content;
  }

  /** Adds the line number to an API error. A missing field gets the line of its parent. */
  public Failure located(Failure refusal) {
    String pointer = refusal.pointer();
    if (pointer.isEmpty()) {
      return refusal;
    }
    while (!linesByPointer.containsKey(pointer) && !pointer.isEmpty()) {
      pointer = pointer.substring(0, Math.max(0, pointer.lastIndexOf('/')));
    }
    return Failure.at(file, linesByPointer.getOrDefault(pointer, 1), refusal.sentence());
  }

  private static boolean isJson(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .limit(1)
        .anyMatch(line -> line.startsWith("{") || line.startsWith("/"));
  }

  private static JsonFactory lenientJson() {
    return JsonFactory.builder()
        .enable(
            JsonReadFeature.ALLOW_JAVA_COMMENTS,
            JsonReadFeature.ALLOW_YAML_COMMENTS,
            JsonReadFeature.ALLOW_TRAILING_COMMA,
            JsonReadFeature.ALLOW_SINGLE_QUOTES,
            JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
        .build();
  }

  private JsonNode document(JsonParser parser, String text) {
    try {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw refused(parser, "expected an object with the fields name and clusters");
      }
      linesByPointer.put("", line(parser));
      JsonNode document = value(parser, "", 0);
      // A closing --- of YAML begins an empty document.
      for (JsonToken next = parser.nextToken(); next != null; next = parser.nextToken()) {
        if (next != JsonToken.VALUE_NULL && !parser.getText().isEmpty()) {
          throw refused(parser, "a second document starts here. Use one file per deployment");
        }
      }
      return document;
    } catch (IOException e) {
      throw e.getCause() instanceof YAMLException yaml
          ? YamlMap.malformed(file, text, yaml)
          : malformedJson(parser, e);
    }
  }

  /** Jackson's message is not shown, because it quotes the file, which contains credentials. */
  private Failure malformedJson(JsonParser parser, IOException e) {
    String field = parser.getParsingContext().pathAsPointer().toString();
    String message = String.valueOf(e.getMessage());
    String rule =
        e instanceof JsonEOFException || message.contains("end-of-input")
            ? "unexpected end of file. Close every \", [ and {"
            : message.contains("CTRL-CHAR")
                ? "a string cannot span lines. Write a line break as \\n"
                : "use straight \" quotes, and separate values with commas";
    return Failure.at(
        file,
        parser.currentLocation().getLineNr(),
        "invalid JSON at column %d%s: %s"
            .formatted(
                parser.currentLocation().getColumnNr(),
                field.isEmpty() ? "" : ", near " + Failure.field(field),
                rule));
  }

  private JsonNode value(JsonParser parser, String pointer, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw refused(parser, "fields are nested deeper than " + MAX_DEPTH + " levels");
    }
    // Jackson would return the name of the anchor as the value.
    if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
      throw refused(
          parser,
          Failure.field(pointer)
              + " is a YAML alias, which is not supported. Replace it with its value");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser, pointer, depth);
      case START_ARRAY -> array(parser, pointer, depth);
      case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> NODES.nullNode();
      default -> NODES.textNode(parser.getText());
    };
  }

  private ObjectNode object(JsonParser parser, String pointer, int depth) throws IOException {
    ObjectNode object = NODES.objectNode();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      String at = pointer + "/" + name.replace("~", "~0").replace("/", "~1");
      Integer earlier = linesByPointer.put(at, line(parser));
      if (earlier != null) {
        throw refused(
            parser,
            Failure.field(at) + " is already set on line " + earlier + ". Remove the duplicate");
      }
      parser.nextToken();
      object.set(name, value(parser, at, depth + 1));
    }
    return object;
  }

  private ArrayNode array(JsonParser parser, String pointer, int depth) throws IOException {
    ArrayNode array = NODES.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      String at = pointer + "/" + array.size();
      linesByPointer.put(at, line(parser));
      array.add(value(parser, at, depth + 1));
    }
    return array;
  }

  private Failure refused(JsonParser parser, String reason) {
    return Failure.at(file, line(parser), reason);
  }

  private static int line(JsonParser parser) {
    return Math.max(1, parser.currentTokenLocation().getLineNr());
  }
}
