package io.siterecovery.pgctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.Locale;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/**
 * The output format selected with {@code -o}. JSON and YAML print the full resources.
 *
 * @param template the jsonpath template; empty for other formats
 */
public record OutputFormat(Kind kind, String template) {

  /** The values of {@code -o}. */
  public enum Kind {
    TABLE,
    WIDE,
    NAME,
    JSON,
    YAML,
    JSONPATH
  }

  public static final OutputFormat TABLE = new OutputFormat(Kind.TABLE, "");
  public static final OutputFormat YAML = new OutputFormat(Kind.YAML, "");

  private static final String JSONPATH = "jsonpath=";

  /**
   * Reads the value of {@code -o}.
   *
   * @throws IllegalArgumentException if the format is unknown
   */
  public static OutputFormat read(String value) {
    if (value.startsWith(JSONPATH)) {
      return new OutputFormat(Kind.JSONPATH, value.substring(JSONPATH.length()));
    }
    Kind kind = Kind.valueOf(value.toUpperCase(Locale.ROOT));
    if (kind == Kind.JSONPATH) {
      throw new IllegalArgumentException("jsonpath needs a template");
    }
    return new OutputFormat(kind, "");
  }

  public boolean wide() {
    return kind == Kind.WIDE;
  }

  /** True for every format except the tables. */
  public boolean raw() {
    return kind != Kind.TABLE && kind != Kind.WIDE;
  }

  /** Renders one resource, or a list of resources. */
  public String of(List<JsonNode> resources, boolean single) {
    return switch (kind) {
      case TABLE, WIDE -> throw new IllegalStateException("tables are rendered by the caller");
      case NAME -> String.join("\n", resources.stream().map(OutputFormat::name).toList());
      case JSON -> json(single ? resources.getFirst() : list(resources));
      case YAML -> yaml(single ? resources.getFirst() : list(resources));
      case JSONPATH ->
          JsonPath.fill(template, single ? resources.getFirst() : list(resources))
              .replaceFirst("\n$", "");
    };
  }

  /**
   * Written by hand because picocli calls it at startup, and the generated method is slow to link.
   */
  @Override
  public String toString() {
    return kind == Kind.JSONPATH ? JSONPATH + template : kind.name().toLowerCase(Locale.ROOT);
  }

  private static String name(JsonNode resource) {
    String version = resource.path("apiVersion").asText();
    int slash = version.indexOf('/');
    return resource.path("kind").asText().toLowerCase(Locale.ROOT)
        + (slash < 0 ? "" : "." + version.substring(0, slash))
        + "/"
        + resource.path("metadata").path("name").asText();
  }

  private static JsonNode list(List<JsonNode> resources) {
    ObjectNode list = ResourceJson.mapper().createObjectNode();
    list.put("apiVersion", "v1").put("kind", "List");
    ArrayNode items = list.putArray("items");
    resources.forEach(items::add);
    return list;
  }

  /** Pretty-prints JSON. */
  public static String json(JsonNode node) {
    try {
      return ResourceJson.mapper().writerWithDefaultPrettyPrinter().writeValueAsString(node);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String yaml(JsonNode node) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setIndicatorIndent(0);
    return new Yaml(options)
        .dump(ResourceJson.mapper().convertValue(node, Object.class))
        .stripTrailing();
  }
}
