package io.siterecovery.tests.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the stored objects of the last release to pgctl, and records its writes. Requests finish
 * at once, so that two versions of pgctl get the same responses.
 */
final class RecordedClusters implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern PATH =
      Pattern.compile(
          "/(\\w+)/(?:api/v1|apis/[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?.*");

  /** How the control plane responds. */
  enum Result {
    COMPLETED("{'state':'Completed','phase':'Completed'}"),
    LOSSY("{'state':'Completed','dataLoss':{'verdict':'Unknown'}}"),
    REFUSED(
        "{'state':'Failed','phase':'Failed','result':'Refused','conditions':["
            + condition("Succeeded", "False")
            + "]}"),
    ROLLED_BACK("{'state':'Failed','conditions':[" + condition("LockHeld", "False") + "]}"),
    NOT_STARTED("{'state':'Failed','conditions':[" + condition("Granted", "True") + "]}"),
    RUNNING("{}");

    private final String status;

    Result(String status) {
      this.status = status.replace('\'', '"');
    }

    private static String condition(String type, String status) {
      return "{'type':'%s','status':'%s','reason':'Test','message':'why'}".formatted(type, status);
    }
  }

  private record Stored(String cluster, String plural, JsonNode object) {}

  final Set<String> writes = new ConcurrentSkipListSet<>();
  private final List<Stored> recorded = new ArrayList<>();
  private final List<Stored> written = new CopyOnWriteArrayList<>();
  private final HttpServer server;
  private volatile Result result = Result.COMPLETED;

  RecordedClusters(Path world, List<String> clusters) throws IOException {
    for (String cluster : clusters) {
      for (String line : Files.readAllLines(world.resolve(cluster + ".jsonl"))) {
        JsonNode entry = JSON.readTree(line);
        recorded.add(
            new Stored(
                cluster,
                entry.path("resource").asText().replaceFirst("\\..*", ""),
                entry.path("object")));
      }
    }
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String address(String cluster) {
    return "http://127.0.0.1:%d/%s".formatted(server.getAddress().getPort(), cluster);
  }

  void reset(Result next) {
    result = next;
    writes.clear();
    written.clear();
    recorded.forEach(one -> markAsJustReported(one.object));
  }

  /** Otherwise pgctl would see a control plane that stops reporting as the recording ages. */
  private static void markAsJustReported(JsonNode object) {
    if (object.path("status") instanceof ObjectNode status && status.has("reportedAt")) {
      status.put("reportedAt", Instant.now().toString());
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
      String query = String.valueOf(exchange.getRequestURI().getQuery());
      Optional<JsonNode> response;
      if (!path.matches() || path.group(3).endsWith("reviews")) {
        response = Optional.of(JSON.readTree("{\"status\":{\"allowed\":true}}"));
      } else if (query.contains("watch=true")) {
        response = Optional.of(JSON.createObjectNode().put("type", "ERROR"));
      } else if (exchange.getRequestMethod().equals("GET")) {
        response = read(path, query);
      } else {
        response =
            Optional.of(
                write(exchange.getRequestMethod(), path, JSON.readTree(exchange.getRequestBody())));
      }
      byte[] body = JSON.writeValueAsBytes(response.orElseGet(JSON::createObjectNode));
      exchange.sendResponseHeaders(response.isPresent() ? 200 : 404, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Optional<JsonNode> read(Matcher path, String query) {
    List<JsonNode> found =
        Stream.concat(written.stream(), recorded.stream())
            .filter(one -> one.cluster.equals(path.group(1)) && one.plural.equals(path.group(3)))
            .map(Stored::object)
            .filter(one ->
                !query.contains("metadata.name=")
                    || query.endsWith("=" + one.at("/metadata/name").asText()))
            .filter(one ->
                path.group(2) == null
                    || path.group(2).equals(one.at("/metadata/namespace").asText()))
            .toList();
    return path.group(4) == null
        ? Optional.of(JSON.valueToTree(Map.of("items", found)))
        : found.stream()
            .filter(one -> path.group(4).equals(one.at("/metadata/name").asText()))
            .findFirst();
  }

  private JsonNode write(String method, Matcher path, JsonNode body) throws IOException {
    boolean isDryRun = body.at("/spec/dryRun").asBoolean() || path.group().contains("-dry-run-");
    if (!isDryRun) {
      writes.add(
          "%s %s %s %s"
              .formatted(
                  method, path.group(1), path.group(3), body.has("kind") ? body.path("spec") : body)
              .strip());
    }
    if (!method.equals("DELETE") && body instanceof ObjectNode object) {
      object.withObject("/metadata").put("namespace", path.group(2));
      boolean passes = isDryRun && result != Result.REFUSED && result != Result.LOSSY;
      object.set("status", JSON.readTree((passes ? Result.COMPLETED : result).status));
      written.add(new Stored(path.group(1), path.group(3), object));
    }
    return body;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
