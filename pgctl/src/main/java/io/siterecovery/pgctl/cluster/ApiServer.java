package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.siterecovery.common.Denials;
import io.siterecovery.common.linstor.Results;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * A client for one server that follows the Kubernetes API conventions: JSON, bearer tokens or
 * client certificates, and {@code Status} objects for errors.
 */
public final class ApiServer {

  /** Ends the message of a 403 that is due to a missing permission. */
  public static final String ROLE_HINT =
      ". Ask an administrator for one of the roles in deploy/rbac-people.yaml";

  private static final String JSON = "application/json";
  private static final String METADATA_ONLY =
      JSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1," + JSON;

  /** These TLS alerts show that the server, or a proxy, is up. */
  private static final Pattern CLIENT_CERTIFICATE_REJECTED =
      Pattern.compile("Received fatal alert: (certificate_|bad_certificate|unknown_ca)");

  /** Looser than DNS names, because the names of roles and bindings allow more characters. */
  private static final Pattern SEGMENT = Pattern.compile("\\w[\\w.:-]*");

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_ATTEMPTS = 5;
  private static final long MAX_SECONDS = 5;

  private final String name;
  private final Config access;
  private final URI address;
  private final Proxy proxy;
  private final Transport transport;

  private final ServerClock clock = new ServerClock(Clock.systemUTC());

  private final Duration timeout;

  /**
   * Does not connect until the first request.
   *
   * @param name the cluster's name in messages
   * @param timeout the timeout for each request
   */
  public ApiServer(String name, Config access, Duration timeout) {
    this.name = name;
    this.access = access;
    this.timeout = timeout;
    this.address = URI.create(access.getMasterUrl().replaceFirst("/$", ""));
    this.proxy = Proxies.of(address, access.getHttpsProxy(), System.getenv());
    this.transport = new Transport(access, proxy);
  }

  public String name() {
    return name;
  }

  public URI address() {
    return address;
  }

  public Config access() {
    return access;
  }

  /** Path of all objects of a kind, or of those in one namespace. */
  public static String path(ResourceKind kind, @Nullable String namespace) {
    return (kind.group().isEmpty() ? "/api/" : "/apis/")
        + kind.apiVersion()
        + (namespace == null || !kind.namespaced()
            ? ""
            : "/namespaces/" + segment("namespace", namespace))
        + "/"
        + kind.plural();
  }

  public static String path(ResourceKind kind, @Nullable String namespace, String object) {
    return path(kind, namespace) + "/" + segment(kind.kind() + " name", object);
  }

  /**
   * Validates a name for use as a path segment.
   *
   * @throws Failure if the name is invalid, since it could select another path or add a query
   */
  public static String segment(String what, String name) {
    if (!SEGMENT.matcher(name).matches()) {
      throw Failure.configuration(
          "invalid %s %s: it must consist of lowercase letters, digits, '-' and '.'"
              .formatted(what, Failure.quoted(name)));
    }
    return name;
  }

  public JsonNode get(String path) {
    return request("GET", path, null);
  }

  /** Returns the object, or empty if it does not exist. */
  public Optional<JsonNode> find(String path) {
    try {
      return Optional.of(get(path));
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public JsonNode create(String path, JsonNode object) {
    return request("POST", path, object);
  }

  /** Replaces an object; its resourceVersion must be the latest. */
  public JsonNode replace(String path, JsonNode object) {
    return request("PUT", path, object);
  }

  /** Deletes an object, or fails with a conflict if it has changed since it was read. */
  public void deleteUnchanged(String path, JsonNode metadata) {
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    options.put("apiVersion", "v1").put("kind", "DeleteOptions");
    options
        .putObject("preconditions")
        .put("uid", metadata.path("uid").asText())
        .put("resourceVersion", metadata.path("resourceVersion").asText());
    request("DELETE", path, options);
  }

  public JsonNode delete(String path) {
    return request("DELETE", path, null);
  }

  /** The authenticated user's name; empty if the server does not report it. */
  public Optional<String> user() {
    ObjectNode review = JsonNodeFactory.instance.objectNode();
    review.put("apiVersion", "authentication.k8s.io/v1").put("kind", "SelfSubjectReview");
    try {
      JsonNode result = create("/apis/authentication.k8s.io/v1/selfsubjectreviews", review);
      return Optional.of(result.at("/status/userInfo/username").asText())
          .filter(name -> !name.isEmpty());
    } catch (Failure e) {
      return Optional.empty();
    }
  }

  /** The objects of a kind. */
  public List<JsonNode> list(ResourceKind kind, @Nullable String namespace) {
    List<JsonNode> items = new ArrayList<>();
    for (JsonNode item : get(path(kind, namespace)).path("items")) {
      items.add(item);
    }
    return items;
  }

  /** Only the {@code metadata} of each object, which is a small part of a VM. */
  public List<JsonNode> listMetadata(ResourceKind kind, @Nullable String namespace) {
    return request("GET", path(kind, namespace), null, METADATA_ONLY)
        .path("items")
        .valueStream()
        .map(item -> item.path("metadata"))
        .toList();
  }

  private JsonNode request(String method, String path, @Nullable JsonNode body) {
    return request(method, path, body, JSON);
  }

  private JsonNode request(String method, String path, @Nullable JsonNode body, String accept) {
    try (InputStream responseBody = send(method, path, body, timeout, accept)) {
      return read(responseBody);
    } catch (JsonProcessingException e) {
      throw new Failure(
          Failure.Kind.REFUSED,
          name + " (" + address + ") did not return JSON. Check the server address");
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /** Opens a watch. Reads block until there is a change or the watch ends. */
  public InputStream stream(String path, Duration readTimeout) {
    try {
      return send("GET", path, null, readTimeout, JSON);
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /** Opens a WebSocket. */
  WebSocket connect(String path, String subprotocol, WebSocket.Listener listener) {
    try {
      return transport
          .client("GET", timeout)
          .newWebSocketBuilder()
          .uri(URI.create(address + path))
          .subprotocol(subprotocol)
          .buildAsync(listener)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof WebSocketHandshakeException handshake
          ? refused(handshake.getResponse().code(), "cannot connect to " + path, path)
          : unreachable(e.getCause() instanceof IOException io ? io : new IOException(e));
    }
  }

  /**
   * Honors Retry-After on HTTP 429. That is safe for writes, because the server did not process
   * them.
   */
  private InputStream send(
      String method, String path, @Nullable JsonNode body, Duration readTimeout, String accept)
      throws IOException {
    HttpClient client = transport.client(method, readTimeout);
    HttpRequest request =
        client
            .newHttpRequestBuilder()
            .uri(address + path)
            .method(method, body == null ? null : JSON, body == null ? null : body.toString())
            .header("Accept", accept)
            .build();
    for (int attempt = 1; ; attempt++) {
      HttpResponse<InputStream> response = sendOnce(client, request);
      String pause = String.valueOf(response.header("Retry-After"));
      if (response.code() != TOO_MANY_REQUESTS
          || attempt == MAX_ATTEMPTS
          || !pause.matches("\\d{1,9}")
          || Long.parseLong(pause) > MAX_SECONDS) {
        return responseBody(response, path);
      }
      response.body().close();
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(Long.parseLong(pause)));
    }
  }

  private HttpResponse<InputStream> sendOnce(HttpClient client, HttpRequest request)
      throws IOException {
    try {
      return client.sendAsync(request, InputStream.class).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
    } catch (IllegalArgumentException invalidHeader) {
      throw Failure.configuration(
          name
              + ": token, as, as-uid and as-groups in the kubeconfig must be ASCII text on one line");
    }
  }

  private static JsonNode read(InputStream body) throws IOException {
    return ResourceJson.mapper()
        .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .readTree(body);
  }

  /** The server's time at its last response, or else ours. */
  public Instant now() {
    return clock.now();
  }

  private InputStream responseBody(HttpResponse<InputStream> response, String path)
      throws IOException {
    int code = response.code();
    clock.set(response.header("Date"));
    ServerClock.LATEST.set(response.header("Date"));
    if (code < 300) {
      return response.body();
    }
    String serverMessage = "";
    String pointer = "";
    try (InputStream error = response.body()) {
      JsonNode status = read(error);
      // A Kubernetes Status, a problem document from the onboarding API, or LINSTOR's
      // results.
      pointer = status.path("pointer").asText();
      serverMessage =
          status.isArray()
              ? String.join(" ", Results.errors(status))
              : status.path("message").asText(problem(status, pointer));
    } catch (JsonProcessingException e) {
      // The response is not from the API server, so only the status code is reported.
    }
    Failure refusal = refused(code, serverMessage, path);
    throw new Failure(refusal.kind(), refusal.sentence(), pointer, code >= 500);
  }

  /** Formats a problem document from the onboarding API, starting with the affected field. */
  private static String problem(JsonNode problem, String pointer) {
    String detail = problem.path("detail").asText("");
    String field = pointer.isEmpty() ? "" : Failure.field(pointer);
    StringBuilder text = new StringBuilder(detail.startsWith(field) ? "" : field + ": ");
    text.append(detail);
    problem.path("faults").forEach(fault -> text.append("\n- ").append(fault.asText()));
    return text.toString();
  }

  private Failure refused(int code, String serverMessage, String path) {
    return switch (code) {
      case 401 ->
          new Failure(
              Failure.Kind.UNAUTHORIZED,
              name
                  + " rejected the credential in the kubeconfig: it has"
                  + " expired or belongs to another cluster. Log in again, or"
                  + " get a new kubeconfig");
      case 403 ->
          Denials.isByAdmission(serverMessage)
              ? new Failure(Failure.Kind.REFUSED, name + ": " + serverMessage)
              : new Failure(
                  Failure.Kind.FORBIDDEN,
                  name + ": permission denied: " + serverMessage + ROLE_HINT);
      case 404 ->
          new Failure(Failure.Kind.NOT_FOUND, name + ": " + or(serverMessage, path + " not found"));
      case 409 ->
          new Failure(
              serverMessage.contains("already exists")
                  ? Failure.Kind.ALREADY_EXISTS
                  : Failure.Kind.CONFLICT,
              name + ": " + or(serverMessage, "conflict"));
      case 410 ->
          new Failure(
              Failure.Kind.EXPIRED,
              name + ": " + or(serverMessage, "the resource version is too old"));
      default ->
          new Failure(
              Failure.Kind.REFUSED,
              name + ": " + or(serverMessage, "the server returned HTTP " + code));
    };
  }

  private static String or(String serverMessage, String otherwise) {
    return serverMessage.isEmpty() ? otherwise : serverMessage;
  }

  private Failure unreachable(IOException e) {
    if (e instanceof SSLException
        && CLIENT_CERTIFICATE_REJECTED.matcher(String.valueOf(e.getMessage())).find()) {
      return refused(401, "", "");
    }
    String why =
        switch (e) {
          case SocketTimeoutException _ -> "request timed out";
          // A timeout while the body is read.
          case IOException _ when e.getCause() instanceof SocketTimeoutException ->
              "request timed out";
          case NoRouteToHostException _ -> "no route to host";
          case ConnectException _ -> "connection refused";
          case UnknownHostException _ -> "no such host";
          case SSLPeerUnverifiedException _ ->
              "TLS: the server's certificate is not valid for "
                  + Objects.requireNonNullElse(access.getTlsServerName(), address.getHost());
          case SSLException tls when String.valueOf(tls.getMessage()).contains("PKIX") ->
              "TLS: the server's certificate is not signed by a CA that the kubeconfig trusts";
          case SSLException tls -> "TLS: " + tls.getMessage();
          default -> String.valueOf(e.getMessage());
        };
    return new Failure(
        Failure.Kind.UNREACHABLE,
        name
            + " ("
            + address
            + (proxy.address() instanceof InetSocketAddress at
                ? ", through the proxy " + at.getHostString() + ":" + at.getPort()
                : "")
            + ") is unreachable: "
            + why);
  }
}
