package io.siterecovery.pgctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;

/** The clusters one (primary), two (DR) and three (quorum) as plain object stores. */
public final class FakeClusters implements AutoCloseable {

  /** By cluster and path. */
  public final Map<String, ObjectNode> objects = new ConcurrentSkipListMap<>();

  /** Successful writes, such as {@code PUT one protectiongroups}. */
  public final List<String> writes = new CopyOnWriteArrayList<>();

  public final Set<String> down = ConcurrentHashMap.newKeySet();

  /** Called with the key of each write before it is checked, to act as another client. */
  public volatile Consumer<String> beforeWrite = _ -> {};

  /** Otherwise every create gets 404, as from an API server without the CRD. */
  public volatile boolean acceptsCreates = true;

  private final Path folder;
  private final HttpServer server;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  public FakeClusters(Path folder) throws IOException {
    this.folder = folder;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
    for (String name : List.of("one", "two", "three")) {
      Files.writeString(
          folder.resolve(name + ".kubeconfig"),
          """
          current-context: c
          contexts: [{name: c, context: {cluster: %s, user: u}}]
          users: [{name: u, user: {token: hunter2}}]
          clusters: [{name: %1$s, cluster: {server: "http://127.0.0.1:%d/%1$s"}}]
          """
              .formatted(name, server.getAddress().getPort()));
    }
    Files.writeString(
        folder.resolve("config"),
        "PRIMARY_CLUSTER=one\nDR_CLUSTER=two\nQUORUM_CLUSTER=three\nDEFAULT_NAMESPACE=shop\n");
  }

  /** Stores an object, and returns it for later changes. */
  public ObjectNode put(String cluster, ResourceKind kind, String id, String yaml) {
    GroupName name = GroupName.of(id, "shop");
    String key = "/" + cluster + ApiServer.path(kind, name.namespace(), name.name());
    try {
      ObjectNode object = (ObjectNode) new YAMLMapper().readTree(yaml);
      object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
      object
          .withObject("/metadata")
          .put("namespace", name.namespace())
          .put("name", name.name())
          .put("uid", cluster + "-" + kind.plural())
          .put("generation", 1)
          .put("resourceVersion", "1");
      objects.put(key, object);
      return object;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Hands the requests below a path to another server. */
  public void serve(String path, HttpHandler handler) {
    server.createContext(path, handler);
  }

  public Connection connection() {
    PrintStream out = new PrintStream(printed, true, UTF_8);
    printed.reset();
    return new Connection(folder, Terminal.plain(out, out));
  }

  /** Returns the exit code. */
  public int run(Function<Connection, Callable<Integer>> command, String... arguments)
      throws Exception {
    Callable<Integer> instance = command.apply(connection());
    Pgctl.withConverters(new CommandLine(instance)).parseArgs(arguments);
    return instance.call();
  }

  /** The output of the last command. */
  public String printed() {
    return printed.toString(UTF_8);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath();
    String[] parts = key.split("/", -1);
    String method = exchange.getRequestMethod();
    try (exchange) {
      if (down.contains(parts[1])) {
        respond(exchange, 503, ResourceJson.mapper().createObjectNode().put("message", "down"));
      } else if (method.equals("GET")) {
        read(exchange, key);
      } else {
        beforeWrite.accept(key);
        JsonNode body = ResourceJson.mapper().readTree(exchange.getRequestBody());
        int code = write(method, key, body);
        if (code == 200) {
          writes.add(method + " " + parts[1] + " " + parts[parts.length - 2]);
        }
        respond(
            exchange,
            code,
            code == 409 && method.equals("POST")
                ? ResourceJson.mapper().createObjectNode().put("message", "already exists")
                : body);
      }
    }
  }

  private void read(HttpExchange exchange, String key) throws IOException {
    ObjectNode list = ResourceJson.mapper().createObjectNode();
    objects.forEach((path, object) -> {
      String collection = path.replaceFirst("/[^/]+$", "");
      if (key.equals(collection) || key.equals(collection.replaceFirst("/namespaces/[^/]+", ""))) {
        list.withArray("/items").add(object);
      }
    });
    boolean exists = objects.containsKey(key) || !key.matches(".*/namespaces/[^/]+/[^/]+/[^/]+");
    respond(exchange, exists ? 200 : 404, objects.getOrDefault(key, list));
  }

  private int write(String method, String key, JsonNode body) {
    if (method.equals("POST") && acceptsCreates) {
      return objects.putIfAbsent(key + "/" + body.at("/metadata/name").asText(), (ObjectNode) body)
              == null
          ? 200
          : 409;
    }
    ObjectNode stored = objects.get(key);
    if (stored == null) {
      return 404;
    }
    JsonNode guard = body.path(method.equals("PUT") ? "metadata" : "preconditions");
    if (!Objects.equals(guard.get("resourceVersion"), stored.at("/metadata/resourceVersion"))) {
      return 409;
    }
    if (method.equals("PUT")) {
      stored.set("spec", body.get("spec"));
    } else {
      objects.remove(key);
    }
    return 200;
  }

  public static void respond(HttpExchange exchange, int code, JsonNode json) throws IOException {
    byte[] body = json.toString().getBytes(UTF_8);
    exchange.sendResponseHeaders(code, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
