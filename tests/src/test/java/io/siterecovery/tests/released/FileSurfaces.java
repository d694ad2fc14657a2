package io.siterecovery.tests.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Surfaces that files of this repository define or list. Other tests compare these files with the
 * code.
 */
final class FileSurfaces {

  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
  private static final List<String> METHODS = List.of("get", "post", "put", "patch", "delete");

  private static final Pattern TEST_TOOL =
      Pattern.compile("(bench|conformance|lab|sandbox|scenarios|simulate)\\b");
  private static final Pattern OPTION =
      Pattern.compile("(?m)^ {2,6}(?:(-\\w), )?(--[a-z][-a-z]*)(?:=(\\S+))?(?: .*)?$");
  private static final Pattern SUBCOMMAND =
      Pattern.compile("(?m)^(?:drbd-agent| (?= [a-z][-a-z]* {2,}\\S)) ([a-z][-a-z]*) .*$");
  private static final Pattern USAGE = Pattern.compile("(?s)Usage: \\S+(.*?)\n(?=\\S)");
  private static final Pattern OPTIONAL = Pattern.compile("\\[[^\\[\\]]*]");

  private final Path root;

  FileSurfaces(Path root) {
    this.root = root;
  }

  Surface crds() throws IOException {
    Surface surface = new Surface();
    for (Path file : files(root.resolve("resource-model/crds"))) {
      JsonNode crd = YAML.readTree(Files.readString(file));
      JsonNode spec = crd.path("spec");
      String name = crd.at("/metadata/name").asText();
      JsonNode names = spec.path("names");
      surface.offer(name, "scope " + spec.path("scope").asText());
      surface.offer(name, "kind " + names.path("kind").asText());
      surface.offer(name, "singular " + names.path("singular").asText());
      names.path("shortNames").forEach(word -> surface.offer(name, "short name " + word.asText()));
      for (JsonNode version : spec.path("versions")) {
        crdVersion(surface, name + " " + version.path("name").asText(), version);
      }
    }
    return surface;
  }

  private static void crdVersion(Surface surface, String subject, JsonNode version) {
    surface.offer(subject, "served " + version.path("served"));
    version
        .path("subresources")
        .fieldNames()
        .forEachRemaining(part -> surface.offer(subject, "subresource " + part));
    int position = 0;
    for (JsonNode column : version.path("additionalPrinterColumns")) {
      position++;
      surface.offer(
          subject,
          "column %d %s (%s) %s%s"
              .formatted(
                  position,
                  column.path("name").asText(),
                  column.path("type").asText(),
                  column.path("jsonPath").asText(),
                  column.path("priority").asInt() > 0 ? ", wide" : ""));
    }
    new SchemaSurface(surface, version, true).add(subject, version.at("/schema/openAPIV3Schema"));
  }

  Surface onboardingApi() throws IOException {
    Surface surface = new Surface();
    JsonNode document =
        YAML.readTree(
            Files.readString(root.resolve("tenant-manager/src/main/resources/openapi.yaml")));
    String base = document.at("/servers/0/url").asText();
    document
        .path("paths")
        .properties()
        .forEach(path -> {
          for (String method : METHODS) {
            if (path.getValue().has(method)) {
              operation(
                  surface,
                  document,
                  method.toUpperCase(Locale.ROOT) + " " + base + path.getKey(),
                  path.getValue(),
                  path.getValue().path(method));
            }
          }
        });
    return surface;
  }

  private static void operation(
      Surface surface, JsonNode document, String subject, JsonNode path, JsonNode operation) {
    SchemaSurface request = new SchemaSurface(surface, document, true);
    SchemaSurface result = new SchemaSurface(surface, document, false);
    surface.offer(subject, "operation " + operation.path("operationId").asText());
    Stream.concat(path.path("parameters").valueStream(), operation.path("parameters").valueStream())
        .map(request::resolved)
        .forEach(parameter -> {
          String name = parameter.path("in").asText() + " " + parameter.path("name").asText();
          if (parameter.path("required").asBoolean()) {
            surface.demand(subject, "needs " + name);
          }
          request.add(subject + " " + name, parameter.path("schema"));
        });
    JsonNode body = operation.path("requestBody");
    if (body.path("required").asBoolean()) {
      surface.demand(subject, "needs a body");
    }
    contents(request, subject + " body", body);
    operation
        .path("responses")
        .properties()
        .forEach(response -> {
          String status = subject + " " + response.getKey();
          JsonNode resolved = result.resolved(response.getValue());
          surface.offer(subject, "answers " + response.getKey());
          resolved
              .path("headers")
              .fieldNames()
              .forEachRemaining(header -> surface.offer(status, "header " + header));
          contents(result, status, resolved);
        });
  }

  private static void contents(SchemaSurface schemas, String subject, JsonNode message) {
    message
        .path("content")
        .properties()
        .forEach(content ->
            schemas.add(subject + " " + content.getKey(), content.getValue().path("schema")));
  }

  /** Reads the metrics from the table of {@code docs/reference/metrics.md}. */
  Surface metrics() throws IOException {
    Surface surface = new Surface();
    for (List<String> row : rows(root.resolve("docs/reference/metrics.md"))) {
      if (row.getFirst().startsWith("site_recovery_")) {
        for (String name : row.getFirst().split("<br>", -1)) {
          surface.offer(name, row.get(1));
          words(row.get(2)).forEach(label -> surface.offer(name, "label " + label));
        }
      } else if (row.size() == 2) {
        String values = row.get(1).substring(row.get(1).lastIndexOf(':') + 1);
        surface.offer("label " + row.getFirst(), "is a label");
        if (row.get(1).contains("; other for any other word")) {
          words(values.substring(0, values.indexOf(';')))
              .forEach(v -> surface.offer("label " + row.getFirst(), "may be " + v));
        }
      }
    }
    return surface;
  }

  /** Reads the settings from the tables in the READMEs of the services and of the node agent. */
  Surface settings() throws IOException {
    Surface surface = new Surface();
    for (List<String> row : rows(root.resolve("platform/README.md"))) {
      if (row.getFirst().startsWith("SITE_RECOVERY_")) {
        surface.offer(row.getFirst(), "property " + row.get(1));
        setting(surface, row.getFirst(), row.get(2));
      }
    }
    for (List<String> row : rows(root.resolve("drbd-agent/README.md"))) {
      if (row.getFirst().matches("[A-Z_]+")) {
        setting(surface, "drbd-agent " + row.getFirst(), row.get(1));
      }
    }
    return surface;
  }

  private static void setting(Surface surface, String subject, String otherwise) {
    if (otherwise.startsWith("required")) {
      surface.demand(subject, otherwise);
    } else {
      surface.offer(subject, otherwise.isEmpty() ? "no default" : "default " + otherwise);
    }
  }

  /** Reads the commands from the pages that {@code --help} prints. Test tools are not stable. */
  Surface commands() throws IOException {
    Surface surface = new Surface();
    for (Path file : files(root.resolve("bin/help"))) {
      String name = file.getFileName().toString().replace(".txt", "");
      if (TEST_TOOL.matcher(name).lookingAt()) {
        continue;
      }
      String page = Files.readString(file);
      surface.offer(name, "is a command");
      Matcher usage = USAGE.matcher(page);
      if (usage.find()) {
        needed(usage.group(1)).stream()
            .filter(word -> !name.endsWith("-" + word))
            .forEach(word -> surface.demand(name, "needs " + word));
      }
      SUBCOMMAND
          .matcher(page)
          .results()
          .forEach(command -> surface.offer(name, "subcommand " + command.group(1)));
      OPTION.matcher(page).results().forEach(option -> option(surface, name, option));
    }
    return surface;
  }

  private static void option(Surface surface, String command, MatchResult found) {
    String subject = command + " " + found.group(2);
    String value = found.group(3);
    surface.offer(subject, value == null ? "has no value" : "has a value");
    if (found.group(1) != null) {
      surface.offer(subject, "short " + found.group(1));
    }
    if (value != null && value.contains("|")) {
      Stream.of(value.split("\\|")).forEach(v -> surface.offer(subject, "may be " + v));
    }
  }

  /** The parts of a usage line that are not in brackets. */
  private static List<String> needed(String usage) {
    String rest = usage;
    for (String before = ""; !before.equals(rest); ) {
      before = rest;
      rest = OPTIONAL.matcher(rest).replaceAll(" ");
    }
    return words(rest.replace("...", " "));
  }

  private static List<String> words(String text) {
    return Stream.of(text.trim().split("\\s+")).filter(word -> !word.isEmpty()).toList();
  }

  private static List<List<String>> rows(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.replace("`", "").substring(1, line.replace("`", "").length() - 1))
        .map(line -> Stream.of(line.split("\\|", -1)).map(String::trim).toList())
        .toList();
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
