package io.siterecovery.pgctl.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates kubectl-style {@code -o jsonpath=} templates: {@code {.items[*].metadata.name}}, {@code
 * {range …}…{end}}, quoted literals, and filters such as {@code [?(@.type=="Ready")]}.
 */
public final class JsonPath {

  private static final Pattern PART =
      Pattern.compile("\\{\\s*((?:\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^}\"'])*?)\\s*}|([^{]+)");

  private static final Pattern STEP =
      Pattern.compile(
          "\\.?\\[\\*]|\\.\\*|\\[(?<index>-?\\d+)]|\\['(?<quoted>[^']+)']"
              + "|\\[\\?\\(@(?<key>[^=!)\\s]+)\\s*"
              + "(?:(?<sign>[=!]=)\\s*(?<value>\"[^\"]*\"|'[^']*'|[^)\\s]+)\\s*)?\\)]"
              + "|\\.(?<field>(?:[^.\\[\\\\]|\\\\.)+)");

  private final List<String[]> parts = new ArrayList<>();
  private final StringBuilder out = new StringBuilder();

  private JsonPath(String template) {
    Matcher part = PART.matcher(template);
    int at = 0;
    while (part.find() && part.start() == at) {
      parts.add(new String[] {part.group(1), part.group(2)});
      at = part.end();
    }
    if (at < template.length()) {
      throw new Unsupported(template.substring(at));
    }
  }

  /**
   * Evaluates a template.
   *
   * @throws Unsupported if it uses syntax that pgctl does not implement
   */
  static String fill(String template, JsonNode root) {
    JsonPath path = new JsonPath(template.contains("{") ? template : "{" + template + "}");
    path.print(0, path.parts.size(), root);
    return path.out.toString();
  }

  private void print(int from, int to, JsonNode node) {
    for (int i = from; i < to; i++) {
      String expression = parts.get(i)[0];
      if (expression == null) {
        out.append(parts.get(i)[1]);
      } else if (expression.startsWith("range ")) {
        int end = end(i, to);
        for (JsonNode each : select(expression.substring("range ".length()).strip(), node)) {
          print(i + 1, end, each);
        }
        i = end;
      } else if (expression.startsWith("\"") || expression.startsWith("'")) {
        out.append(expression.substring(1, expression.length() - 1).translateEscapes());
      } else {
        out.append(
            select(expression, node).stream()
                .map(found -> found.isValueNode() ? found.asText() : found.toString())
                .collect(Collectors.joining(" ")));
      }
    }
  }

  private int end(int range, int to) {
    int open = 0;
    for (int i = range; i < to; i++) {
      String expression = String.valueOf(parts.get(i)[0]);
      open += expression.startsWith("range ") ? 1 : expression.equals("end") ? -1 : 0;
      if (open == 0) {
        return i;
      }
    }
    throw new Unsupported("range without {end}");
  }

  private static List<JsonNode> select(String path, JsonNode root) {
    String steps = path.replaceFirst("^[$@]", "");
    if (steps.equals(".") || steps.isEmpty()) {
      return List.of(root);
    }
    List<JsonNode> found = List.of(root);
    Matcher step =
        STEP.matcher(steps.startsWith(".") || steps.startsWith("[") ? steps : "." + steps);
    int at = 0;
    while (step.find() && step.start() == at) {
      found = found.stream().flatMap(node -> next(step, node)).toList();
      at = step.end();
    }
    if (at < steps.length()) {
      throw new Unsupported(path);
    }
    return found;
  }

  private static Stream<JsonNode> next(Matcher step, JsonNode node) {
    String name = step.group("field") != null ? step.group("field") : step.group("quoted");
    if (name != null) {
      JsonNode value = node.get(name.replaceAll("\\\\(.)", "$1"));
      return value == null ? Stream.of() : Stream.of(value);
    }
    if (step.group("index") != null) {
      int index = Integer.parseInt(step.group("index"));
      JsonNode value = node.get(index < 0 ? node.size() + index : index);
      return value == null ? Stream.of() : Stream.of(value);
    }
    return step.group("key") == null ? node.valueStream() : node.valueStream().filter(filter(step));
  }

  private static Predicate<JsonNode> filter(Matcher step) {
    String key = step.group("key");
    String sign = step.group("sign");
    if (sign == null) {
      return node -> !select(key, node).isEmpty();
    }
    String value = step.group("value").replaceAll("^([\"'])(.*)\\1$", "$2");
    return node ->
        sign.equals("==") == select(key, node).stream().anyMatch(one -> one.asText().equals(value));
  }

  /** The template has a part that pgctl cannot evaluate. */
  public static final class Unsupported extends RuntimeException {

    private static final long serialVersionUID = 1;

    private Unsupported(String what) {
      super(
          "unsupported jsonpath expression: "
              + what
              + ". Use -o json and filter the output with jq");
    }
  }
}
